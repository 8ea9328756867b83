// User types in simulated clusters: correct ones pass, and sources of replica divergence are
// detected and reported.
#include <memory>
#include <stdexcept>
#include <unordered_set>

#include "core/typed/typed_service.hpp"
#include "sim/scenario/run/run.hpp"
#include "snowflk/map.hpp"
#include "snowflk/replicated.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

/// A scenario of random worlds that replicate `State`.
template <class State>
scenario::Scenario worlds_of() {
  static const std::unique_ptr<kv::Service> kService = typed::make_service(type_of<State>());
  scenario::Scenario random;
  random.type = kService.get();
  random.swarm = true;
  return random;
}

/// The first violation in random worlds of a program that replicates `State`; empty: none of
/// `seeds` worlds has one.
template <class State>
std::string violation_of(u64 seeds) {
  const scenario::Scenario random = worlds_of<State>();
  for (u64 seed = 1; seed <= seeds; ++seed) {
    const scenario::RunResult result = scenario::run(random, seed, nullptr, {});
    if (result.violation) return result.violation->property + ": " + result.violation->sentence;
  }
  return {};
}

struct Add {
  std::int32_t by = 0;
};
struct Get {};

struct Sound {
  using commands = Commands<Add, Get>;
  std::int64_t total = 0;
  std::int64_t apply(const Add& add) { return total += add.by; }
  std::int64_t read(const Get&) const { return total; }
};

struct Rent {};
struct Stamp {
  static constexpr bool begins_span = false;
};
struct IsRented {};
struct Rented {
  using commands = Commands<Rent, Stamp, IsRented>;
  std::int64_t until = 0;
  void apply(const Rent&, const Context& at) { until = at.time.time_since_epoch().count() + 1000; }
  void apply(const Stamp&, const Context&) { until += 1; }
  bool read(const IsRented&, const Context& at) const {
    return at.time.time_since_epoch().count() < until;
  }
};

/// A world that is too short for a snapshot.
constexpr std::string_view kCalmWorld = R"({"format": 3, "story": "No faults.", "duration": "3s",
  "workload": {"clients": 2, "operations": 20}})";

/// The violation in a scenario of a program that replicates `State`, or an empty string.
template <class State>
std::string violation_in(std::string_view text) {
  const auto script = scenario::parse(text, *worlds_of<State>().type);
  REQUIRE(script);
  const auto violation = scenario::run(*script, 1, nullptr).violation;
  return violation ? violation->property + ": " + violation->sentence : "";
}

TEST_CASE("a lease is not given while log time may lag") {
  CHECK(violation_in<Rented>(R"({"format": 3, "story": "The clock of n3 is slow.",
      "node": {"bootstraps": false}, "script": [
      {"jump": 3, "ms": -3600000}, {"after": "100ms", "campaign": 1},
      {"after": "1s", "crash": "all"}, {"after": "20s", "restart": [1, 3]},
      {"after": "200ms", "campaign": 1},
      {"after": "300ms", "propose": ["rent"], "as": "early"}, {"until": "answered"},
      {"propose": ["stamp"], "as": "other"}, {"until": "answered"},
      {"after": "200ms", "expect": {"state": {"until": 1}}},
      {"restart": 2}, {"after": "1s", "propose": ["rent"], "as": "late"},
      {"until": {"reply": {"late": "OK"}}}]})") == "");
}

TEST_CASE("a read sees that a lease has ended, although nothing was written since") {
  CHECK(violation_in<Rented>(R"({"format": 3, "story": "An idle lease.",
      "script": [{"until": "leader"}, {"propose": ["rent"]}, {"until": "answered"},
      {"after": "900ms", "propose": ["isrented"], "to": 2, "as": "early"},
      {"after": "200ms", "propose": ["isrented"], "to": 2, "as": "late"},
      {"until": {"reply": {"early": 1, "late": 0}}}]})") == "");
  CHECK(violation_of<Rented>(20).empty());
}

template <bool ValidatesFirst>
struct Spending {
  using commands = Commands<Add, Get>;
  std::int64_t total = 0;
  void apply(const Add& add) {
    if (!ValidatesFirst || add.by % 2 == 0) total += add.by;
    if (add.by % 2 != 0) throw std::runtime_error{"odd"};
  }
  std::int64_t read(const Get&) const { return total; }
};

TEST_CASE("a command that changes the state and then throws is found") {
  CHECK(violation_of<Spending<true>>(3).empty());
  const std::string said = violation_of<Spending<false>>(3);
  INFO(said);
  CHECK(said.starts_with("errors_change_nothing: "));
  CHECK(said.contains("(add "));
  CHECK(said.contains("odd"));
}

TEST_CASE("a correct type passes in random worlds, and so does a map") {
  CHECK(violation_of<Sound>(40).empty());
  CHECK(violation_of<Map<std::string, std::vector<int>>>(40).empty());
}

struct Push {
  std::string text;
};
struct Pop {};
struct Queue {
  using commands = Commands<Push, Add, Pop, Get>;
  std::vector<std::string> texts;
  void apply(const Push& push) { texts.push_back(push.text); }
  void apply(const Add& add) { texts.push_back(std::to_string(add.by)); }
  void apply(const Pop&) {
    if (!texts.empty()) texts.pop_back();
  }
  std::int64_t read(const Get&) const { return std::ssize(texts); }
};

/// Runs the first worlds in which Queue has a small size limit, and counts snapshot chunks.
class SmallBounds final : public scenario::Watcher {
 public:
  /// The first property violated, or an empty string.
  std::string make_step_violation() {
    const scenario::Scenario random = worlds_of<Queue>();
    for (u64 seed = 1, worlds = 0; worlds < 6 || (worlds < 40 && pieces == 0); ++seed) {
      const WorldOptions options = scenario::run_options(random, seed);
      if (options.node.state_bytes_max > 1'000 || options.node.state_bytes_max < 16) continue;
      worlds += 1;
      if (members_may_change(options)) continue;
      const scenario::RunResult result = scenario::run_with_options(random, options, this);
      if (result.violation) return result.violation->property + ": " + result.violation->sentence;
    }
    return {};
  }
  void event(const World&, const StepRecord& record) override {
    if (!std::holds_alternative<FrameDelivered>(record.what)) return;
    pieces += wire::frame_kind(record.bytes) == wire::kFrameKindOf<wire::InstallState> ? 1 : 0;
  }
  void narrate(const World&, std::string_view) override {}

  int pieces = 0;
};

TEST_CASE("replicas agree at a small size limit, and their states are sent in chunks") {
  SmallBounds worlds;
  CHECK(worlds.make_step_violation().empty());
  CHECK(worlds.pieces > 0);
}

struct Shared {
  using commands = Commands<Add, Get>;
  std::int64_t total = 0;
  std::int64_t seen = 0;
  std::int64_t apply(const Add& add) {
    static std::int64_t calls = 0;  // shared by all replicas in this process
    seen = ++calls;
    return total += add.by;
  }
  std::int64_t read(const Get&) const { return total; }
};

TEST_CASE("replicas with different fields are found, with the entry and the field") {
  // The command is named only while the node has it in memory, as it does in this world.
  const std::string said = violation_in<Shared>(kCalmWorld);
  INFO(said);
  CHECK(said.starts_with("equal_states: replicas "));
  CHECK(said.find(" differ after entry ") != std::string::npos);
  CHECK(said.find(", add ") != std::string::npos);
  CHECK(said.find(": field seen is ") != std::string::npos);
}

struct Forgetful {
  using commands = Commands<Add, Get>;
  static constexpr auto fields() { return std::tuple{Member{"total", &Forgetful::total}}; }
  std::int64_t total = 0;
  std::int64_t last = 0;  // missing from the list of serialized fields
  std::int64_t apply(const Add& add) {
    total += add.by + last;
    last = 1;
    return total;
  }
  std::int64_t read(const Get&) const { return total; }
};

TEST_CASE("a state that its encoding does not fully capture is detected") {
  const std::string said = violation_in<Forgetful>(kCalmWorld);
  INFO(said);
  CHECK(said.starts_with("rebuilt_state: entry "));
  CHECK(said.find(" by a state that was serialized and reloaded") != std::string::npos);
}

struct Stale {
  using commands = Commands<Add, Get>;
  std::int64_t total = 0;
  std::int64_t apply(const Add& add) { return total += add.by; }
  std::int64_t read(const Get&) const {
    static std::int64_t reads = 0;
    return total + (++reads % 50 == 0 ? 1 : 0);
  }
};

TEST_CASE("a reply that matches no state is detected") {
  const std::string said = violation_of<Stale>(3);
  INFO(said);
  CHECK(said.starts_with("linearizability: "));
}

}  // namespace
}  // namespace snowflk::sim
