// A user's Raft in simulate(), replay() and watch(), and the ways in which it can misbehave.
#include "snowflk/protocol.hpp"

#include <array>
#include <cstdlib>
#include <stdexcept>

#include "sim/host/base/scratch_directory.hpp"
#include "sim/host/testing/child_call.hpp"
#include "snowflk/testing.hpp"
#include "tests/catch.hpp"

namespace snowflk::testing {
namespace {

using protocol::Host;

/// Raft for a single server. Its writes complete later, and it is not copyable.
struct Solo {
  static constexpr std::array messages{"hello"};
  using Slip = void (*)(Solo&, Host&);
  static inline Slip slip = nullptr;  // Injected misbehaviour, called after each proposal.

  Solo(Host& host, const protocol::Stored& stored)
      : state{.term = stored.term, .vote = stored.vote, .last_index = stored.log.size()},
        log(stored.log) {
    host.wake_at(host.now() + host.election_timeout());
  }
  Solo(const Solo&) = delete;
  Solo& operator=(const Solo&) = delete;
  virtual ~Solo() = default;

  static void on_message(Host&, std::uint32_t, std::string_view, std::string_view) {}
  void on_timeout(Host& host) {
    state.role = protocol::Role::leader;
    state.vote = host.settings().id;
    host.store_vote(++state.term, state.vote);
    inherited = log.size();
  }
  virtual void on_proposal(Host& host, std::string_view command) {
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

constexpr const char* kSoloWorld =
    R"({"format": 3, "story": "One server crashes.", "nodes": 1, "duration": "3s",
  "disk": {"sync_mean": "50ms"}, "faults": {"machine_crash_every": "500ms", "down_mean": "10ms"},
  "workload": {"clients": 2, "operations": 30, "think_mean": "100ms"}})";

/// Returns the verdict, the property name and the violation message.
std::string outcome_with(Solo::Slip slip) {
  Solo::slip = slip;
  // The only server crashes so often that a warning reports few answers.
  const SimResult result =
      simulate<Solo>({.seeds = {1, 40}, .scenario = kSoloWorld, .shrink_runs = 0, .strict = false});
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

TEST_CASE("misuse of the host API is reported with the calling function") {
  const std::string misuse = "safety interface";
  is_reported([](Solo&, Host& host) { host.send(1, "hello", ""); }, misuse,
              "to itself, in on_proposal()");
  is_reported([](Solo&, Host& host) { host.send(2, "hello", ""); }, misuse, "the ids are 1 to 1");
  is_reported([](Solo&, Host& host) { host.send(2, "bye", ""); }, misuse, "not in Solo::messages");
  is_reported([](Solo&, Host& host) { host.store_entries(0, {}); }, misuse, "indexes begin at 1");
  is_reported([](Solo&, Host& host) { host.write_entries(9, {}); }, misuse, "ends at 1");
  is_reported([](Solo&, Host& host) { host.random(0); }, misuse, "below 0");
}

TEST_CASE("an impossible Raft state is reported") {
  is_reported([](Solo& solo, Host&) { solo.state.vote = 9; }, "safety interface", "names node 9");
  is_reported([](Solo& solo, Host&) { solo.log[0].command = "x"; }, "safety interface",
              "no client proposed");
  is_reported([](Solo& solo, Host&) { solo.state = {}; }, "safety terms_rise", "went back");
  is_reported([](Solo& solo, Host&) { solo.state.commit_index = 9; }, "safety state_machine_safety",
              "its log ends at 1");
  is_reported([](Solo& solo, Host&) { solo.log[0].command = solo.log.back().command; },
              "safety leader_append_only", "");
}

TEST_CASE("exceptions, crashes and nondeterminism are reported as results") {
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

TEST_CASE("a failure of a non-copyable Raft is shrunk, gets an HTML report, and can be replayed") {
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

/// Its timer depends on the proposals that all objects have got since the run began.
struct SoloWithStaticState : Solo {
  static inline int proposals = 0;

  SoloWithStaticState(Host& host, const protocol::Stored& stored) : Solo(host, stored) {
    if (stored.term == 0) proposals = 0;
  }
  void on_proposal(Host& host, std::string_view command) override {
    Solo::on_proposal(host, command);
    host.wake_at(host.now() + std::chrono::hours{1} + std::chrono::milliseconds{++proposals});
  }
};

TEST_CASE("static state in a class gets a warning, which a strict test does not accept") {
  const host::StderrCapture errors;
  SimOptions options{.seeds = {1, 20},
                     .scenario = R"({"format": 3, "story": "A restart.", "nodes": 1,
    "node": {"election_timeout_min": "150ms", "election_timeout_max": "300ms",
             "heartbeat_interval": "50ms"},
    "workload": {"operations": 600}, "duration": "4s",
    "script": [{"run": "500ms"}, {"crash": 1}, {"restart": 1}, {"run": "3s"}]})",
                     .shrink_runs = 0,
                     .strict = false};
  const SimResult lenient = simulate<SoloWithStaticState>(options);
  INFO(lenient);
  CHECK(lenient.verdict == "pass");
  REQUIRE(lenient.warnings.size() == 1);
  CHECK_THAT(lenient.warnings[0], Catch::Contains("global variables"));
  CHECK_THAT(errors.last_lines(), Catch::Contains("global variables"));
  options.strict = SimOptions{}.strict;
  const SimResult strict = simulate<SoloWithStaticState>(options);
  CHECK(strict.verdict == "inconclusive");
  CHECK(strict.sentence == lenient.warnings[0]);
  CHECK(simulate<Solo>(options).verdict == "pass");
}

struct SlowSolo : Solo {
  SlowSolo(Host& host, const protocol::Stored& stored) : Solo(host, stored) {
    host.wake_at(host.now() + std::chrono::seconds{5});
  }
};

TEST_CASE("the scenario of a failure has the time scale that was measured or given") {
  const auto failure_with = [](int ms) {
    return simulate<SlowSolo>({.shrink_runs = 0, .time_scale = std::chrono::milliseconds{ms}});
  };
  CHECK_THAT(failure_with(0).scenario, Catch::Contains("time_scale"));
  CHECK_THAT(failure_with(7000).scenario, Catch::Contains(R"("7s")"));
  CHECK(failure_with(9).verdict == "mistake");
  CHECK(failure_with(-1).verdict == "mistake");
}

struct AmnesicSolo : Solo {
  AmnesicSolo(Host& host, const protocol::Stored& /*stored*/) : Solo(host, protocol::Stored{}) {}
};
struct ShelteredSolo : AmnesicSolo {
  using AmnesicSolo::AmnesicSolo;
  static constexpr protocol::Survives survives{.down = 0};  // NOLINT(readability-identifier-naming)
};

TEST_CASE("random worlds stay within the fault model of a Raft class") {
  SimOptions options{
      .seeds = {1, 10},
      .scenario = R"({"format": 3, "story": "One server.", "swarm": true, "nodes_max": 1})",
      .shrink_runs = 0};
  CHECK(simulate<AmnesicSolo>(options).verdict == "safety");
  CHECK(simulate<ShelteredSolo>(options).sentence.starts_with("no node may crash"));
  options.strict = false;
  CHECK(simulate<ShelteredSolo>(options).verdict == "pass");
}

struct CheckedSolo : Solo {
  using Solo::Solo;
  [[nodiscard]] bool check() const { return log.empty(); }
};

TEST_CASE("the check() of a Raft class is called after its callbacks") {
  CHECK_THAT(simulate<CheckedSolo>({.scenario = kSoloWorld, .shrink_runs = 0}).sentence,
             Catch::Contains("on_proposal()") && Catch::Contains("it returned false"));
}

struct OptimisticSolo : Solo {
  using Solo::Solo;
  [[nodiscard]] protocol::Progress progress(std::uint32_t /*follower*/) const {
    return {.next_index = log.size() + 2};
  }
};

TEST_CASE("the progress that a Raft class reports is checked") {
  const SimResult found = simulate<OptimisticSolo>(
      {.scenario = R"({"format": 3, "story": "No votes.", "waive": ["elected_by_majority"]})",
       .shrink_runs = 0});
  CHECK(found.property == "replication_progress");
  CHECK_THAT(found.sentence, Catch::Contains("next index 2 and match index 0"));
}

}  // namespace
}  // namespace snowflk::testing
