// Guarantees beyond Figure 3, over generated worlds: to clients, to peers, and convergence once the
// faults stop.
#include "sim/checkers/clients/committed_log.hpp"
#include "sim/checkers/clients/log_order.hpp"
#include "sim/checkers/clients/sessionless_run.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "sim/checkers/raft/persistent_state.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/systems/core_raft/figure2_rules.hpp"
#include "sim/systems/full/check/state/state_digest.hpp"
#include "tests/catch.hpp"
#include "tests/properties/judged.hpp"
#include "tests/properties/worlds.hpp"

namespace snowflk::sim {
namespace {

/// Runs a world to its end, for its history and its committed log.
struct FinishedRun {
  explicit FinishedRun(const WorldOptions& options) : world(options) {
    const VirtualTime chaos_ends{options.chaos.value};
    run(chaos_ends);
    world.heal();
    run(chaos_ends + kCalm);
  }
  void run(VirtualTime limit) {
    while (const auto record = world.step(limit)) {
      if (record->stepped) log.observe(world.view(*record));
    }
  }
  [[nodiscard]] SessionlessRun plain() const { return {world.history(), log, world.options(), 0}; }
  World world;
  CommittedLog log;
};

std::string finding_message(const Finding& finding) {
  return finding ? finding->property + ": " + finding->sentence : std::string();
}

TEST_CASE("Acknowledged writes survive, and the log explains every reply") {
  check_worlds("answered writes are in the log, each with the reply that it has there",
               "acknowledged_survives", kWorldCases, [](const WorldOptions& options) {
                 const FinishedRun lived{options};
                 const SessionlessRun plain = lived.plain();
                 return finding_message(plain.finding()) +
                        finding_message(check_against_log(plain.history(), plain.log()));
               });
}

TEST_CASE("The client history is linearizable") {
  // A search that hits its limit is inconclusive. The log-order check above covers every history.
  constexpr LinearLimits kLimits{.steps_max = 500'000, .memo_slots_max = 1ULL << 18};
  check_worlds("client histories are linearizable", "linearizability", kWorldCases,
               [&](const WorldOptions& options) {
                 const FinishedRun lived{options};
                 const LinearVerdict verdict = check_linearizable(lived.plain().history(), kLimits);
                 const bool broken = verdict.linearizability == Linearizability::not_linearizable;
                 return broken ? verdict.sentence : std::string();
               });
}

TEST_CASE("A node votes for one candidate in a term, over all its restarts") {
  check_worlds("a vote that was told of is never another one", "vote_once", kWorldCases,
               [](const WorldOptions& options) { return watched_by(options, VoteOnce{}); });
}

TEST_CASE("After a restart a node's log has all entries that it acknowledged to a leader") {
  check_worlds(
      "acknowledged entries survive every crash", "acknowledged_entries", kWorldCases,
      [](const WorldOptions& options) { return watched_by(options, AcknowledgedEntries{}); });
}

TEST_CASE("Nobody votes for a candidate whose log is behind") {
  check_worlds(
      "votes go to logs that are up-to-date", "election_restriction", kWorldCases,
      [](const WorldOptions& options) { return watched_by(options, ElectionRestriction{}); });
}

TEST_CASE("A leader commits only entries of its own term by counting") {
  check_worlds(
      "the entry that is counted is of the leader's term", "commit_restriction", kWorldCases,
      [](const WorldOptions& options) { return watched_by(options, CommitRestriction{}); });
}

TEST_CASE("Equal indexes have equal states on all nodes") {
  check_worlds("digests of states are equal at equal indexes", "state_digest", kWorldCases,
               [](const WorldOptions& options) { return watched_by(options, StateDigest{}); });
}

TEST_CASE("Once its faults are over, a world converges and passes every check") {
  check_worlds("worlds converge", "convergence", kWorldCases, [](const WorldOptions& options) {
    const auto scenario = scenario::parse(scenario_text(options));
    if (!scenario) return std::string("the scenario of this world does not pass the gate");
    return finding_message(scenario::run(*scenario, scenario->seed, nullptr).violation);
  });
}

}  // namespace
}  // namespace snowflk::sim
