// A user's Raft in simulate(), replay() and watch(), and the ways in which it can misbehave.
#include "snowflk/protocol.hpp"

#include <array>
#include <cstdlib>
#include <stdexcept>

#include "sim/host/base/scratch_directory.hpp"
#include "snowflk/testing.hpp"
#include "tests/catch.hpp"

namespace snowflk::testing {
namespace {

using protocol::Host;

/// Raft for a single server. Its writes complete later, and it is not copyable.
struct Solo {
  static constexpr std::array messages{"hello"};
  using Slip = void (*)(Solo&, Host&);
  static inline Slip slip = nullptr;  // It follows each proposal.

  Solo(Host& host, const protocol::Stored& stored)
      : state{.term = stored.term, .vote = stored.vote, .last_index = stored.log.size()},
        log(stored.log) {
    host.wake_at(host.now() + host.election_timeout());
  }
  Solo(const Solo&) = delete;
  Solo& operator=(const Solo&) = delete;
  ~Solo() = default;

  static void on_message(Host&, std::uint32_t, std::string_view, std::string_view) {}
  void on_timeout(Host& host) {
    state.role = protocol::Role::leader;
    state.vote = host.settings().id;
    host.store_vote(++state.term, state.vote);
    inherited = log.size();
  }
  void on_proposal(Host& host, std::string_view command) {
    log.push_back({state.term, std::string{command}});
    host.write_entries(++state.last_index, {&log.back(), 1});
    if (slip != nullptr) slip(*this, host);
  }
  void on_written(Host&, std::uint64_t number) { state.commit_index = inherited + number; }
  [[nodiscard]] protocol::Status status() const { return state; }
  [[nodiscard]] const protocol::Entry& entry(std::uint64_t index) const {
    return log.at(index - 1);
  }

  protocol::Status state;
  std::vector<protocol::Entry> log;
  std::uint64_t inherited = 0;
};

constexpr const char* kSoloWorld = R"({"story": "One server crashes.", "nodes": 1, "duration": "3s",
  "disk": {"sync_mean": "50ms"}, "faults": {"machine_crash_every": "500ms", "down_mean": "10ms"},
  "workload": {"clients": 2, "operations": 30, "think_mean": "100ms"}})";

/// The verdict, the property and the sentence.
std::string outcome_with(Solo::Slip slip) {
  Solo::slip = slip;
  const SimResult result =
      simulate<Solo>({.seeds = {1, 40}, .scenario = kSoloWorld, .shrink_runs = 0});
  Solo::slip = nullptr;
  return result.verdict + " " + result.property + ": " + result.sentence;
}

void is_reported(Solo::Slip slip, const std::string& start, const std::string& part) {
  CHECK_THAT(outcome_with(slip), Catch::Contains(start) && Catch::Contains(part));
}

TEST_CASE("a Raft passes if it waits for its writes, and fails if it does not") {
  CHECK(outcome_with(nullptr) == "pass : ");
  is_reported([](Solo& solo, Host&) { solo.state.commit_index = solo.log.size(); },
              "safety committed_is_stored", "stored on no node");
}

TEST_CASE("a wrong call of the host is named, with the function that made it") {
  const std::string misuse = "safety interface";
  is_reported([](Solo&, Host& host) { host.send(1, "hello", ""); }, misuse,
              "to itself, in on_proposal()");
  is_reported([](Solo&, Host& host) { host.send(2, "hello", ""); }, misuse, "the ids are 1 to 1");
  is_reported([](Solo&, Host& host) { host.send(2, "bye", ""); }, misuse, "not in Solo::messages");
  is_reported([](Solo&, Host& host) { host.store_entries(0, {}); }, misuse, "indexes begin at 1");
  is_reported([](Solo&, Host& host) { host.write_entries(9, {}); }, misuse, "ends at 1");
  is_reported([](Solo&, Host& host) { host.random(0); }, misuse, "below 0");
}

TEST_CASE("a state that no Raft can have is named") {
  is_reported([](Solo& solo, Host&) { solo.state.vote = 9; }, "safety interface", "names node 9");
  is_reported([](Solo& solo, Host&) { solo.log[0].command = "x"; }, "safety interface",
              "no client proposed");
  is_reported([](Solo& solo, Host&) { solo.state = {}; }, "safety terms_rise", "went back");
  is_reported([](Solo& solo, Host&) { solo.state.commit_index = 9; }, "safety state_machine_safety",
              "its log ends at 1");
  is_reported([](Solo& solo, Host&) { solo.log[0].command = solo.log.back().command; },
              "safety leader_append_only", "");
}

TEST_CASE("an exception, a crash and a run that does not repeat are results") {
  is_reported([](Solo&, Host&) { throw std::runtime_error{"a\nb"}; }, "safety no_exception",
              R"(throws in on_proposal(): "a\nb")");
  is_reported([](Solo&, Host&) { std::abort(); }, "assertion", "");
  is_reported(
      [](Solo&, Host& host) {
        const auto outside = std::chrono::steady_clock::now().time_since_epoch();
        host.wake_at(host.now() + std::chrono::hours{1} + outside);
      },
      "nondeterminism", "");
}

TEST_CASE("a failure of a Raft that cannot be copied is shrunk, has a page, and can be replayed") {
  host::ScratchDirectory scratch;
  REQUIRE(scratch.make());
  const SimResult found = simulate<Solo>({.failures = scratch.file("")});
  INFO(found);
  CHECK(found.property == "elected_by_majority");
  CHECK(found.remark.empty());
  CHECK_THAT(found.scenario, Catch::Contains("\"nodes\": 2"));
  CHECK_THAT(found.page, Catch::Contains("<html"));
  CHECK(replay<Solo>(found.scenario_file, {.shrink_runs = 0}).sentence == found.sentence);
}

TEST_CASE("a property sees the role and the log of a user's Raft") {
  const SimResult seen = watch<Solo>({kSoloWorld}, [](const RunView& run) {
    const RunView::Node& node = run.nodes[0];
    if (node.leads() && node.commit_index > 0) throw std::runtime_error{node.log->text_at(1)};
  });
  CHECK(seen.property == "your_property");
  CHECK_THAT(seen.sentence, Catch::Contains("SET "));
}

}  // namespace
}  // namespace snowflk::testing
