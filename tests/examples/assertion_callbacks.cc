// Calls an assertion from each kind of callback of snowflk/testing.hpp, for assertions.sh. It
// includes neither Catch2 nor GoogleTest, so it is compiled only once.
#include "tests/examples/assertion_callbacks.hpp"

#include <array>
#include <iostream>

#include "snowflk/rapidcheck.hpp"

namespace {

std::string_view chosen;

void enter(std::string_view callback) {
  if (callback == chosen) assert_negative(7);
}

struct Add {
  static Add draw(snowflk::Random&) {
    enter("draw");
    return {};
  }
};
struct Get {};

struct Counter {
  using commands = snowflk::Commands<Add, Get>;
  int total = 0;
  void apply(const Add&) {
    enter("apply");
    total += 1;
  }
  static void read(const Get&) { enter("read"); }
  void check() const {
    if (total > 1) enter("check");
    if (total > 1) enter("replay");
  }
};

struct Upgraded {
  static constexpr snowflk::Version version{2};  // NOLINT(readability-identifier-naming)
  using previous = Counter;
  using commands = Counter::commands;
  int total = 0;
  static Upgraded upgrade(const Counter& older) {
    enter("upgrade");
    return {older.total};
  }
  void apply(const Add&) { total += 1; }
  static void read(const Get&) {}
};

struct Raft {  // NOLINT(cppcoreguidelines-special-member-functions)
  using Host = snowflk::protocol::Host;
  static constexpr std::array messages{"hello"};
  Raft(Host& host, const snowflk::protocol::Stored&) {
    enter("raft_constructor");
    host.wake_at(host.now() + host.election_timeout());
  }
  ~Raft() { enter("raft_destructor"); }
  static void on_timeout(Host&) { enter("raft_timeout"); }
  static void on_message(Host&, std::uint32_t, std::string_view, std::string_view) {}
  static void on_proposal(Host&, std::string_view) {}
  static snowflk::protocol::Status status() {
    enter("raft_status");
    return {};
  }
  static snowflk::protocol::Entry entry(std::uint64_t) { return {}; }
};

struct Store {
  using Host = snowflk::stores::Host;
  static constexpr std::array messages{"hello"};
  Store(Host&, const snowflk::stores::Start&) {}
  static void on_message(Host&, std::uint32_t, std::string_view, std::string_view) {}
  static void on_request(Host&, const snowflk::stores::Request&) { enter("store_request"); }
};

void property(const snowflk::RunView& run) {
  if (run.event == 20) assert_negative(7);
}

snowflk::SimResult result_of_chosen() {
  const snowflk::SimOptions options{
      .seeds = {1, 2},
      .scenario = R"({"story": "s", "nodes": 1, "duration": "1s", "workload": {"operations": 20}})",
      .failures = "failures",
      .shrink_runs = chosen == "check" ? 2000U : 0U};
  if (chosen == "watch") return snowflk::watch<Counter>({options.scenario}, property);
  if (chosen == "replay") return snowflk::replay<Counter>("two_adds.json", options);
  if (chosen == "upgrade") return snowflk::simulate<Upgraded>({.seeds = {1, 6}, .shrink_runs = 0});
  if (chosen == "store_request") return snowflk::simulate<Store>(options);
  if (chosen.starts_with("raft_")) return snowflk::simulate<Raft>(options);
  return snowflk::simulate<Counter>(options);
}

}  // namespace

bool run_callback(const char* name) {
  chosen = name;
  if (chosen == "always") {
    return rc::check([](const snowflk::SimWorld& world) { snowflk::always(world, property); });
  }
  const snowflk::SimResult result = result_of_chosen();
  std::cerr << result << '\n';
  return static_cast<bool>(result);
}
