// Fault coverage (`--ledger`): counts how often each fault class hit each protocol phase, and which
// outcomes each coverage point had. Cases that never occurred show what a campaign has not tested.
// Collecting coverage does not affect the run.
#pragma once

#include <array>
#include <bitset>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/scenario/coverage/coverage_points.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::scenario {

/// What a node is doing when a fault hits it. Several phases can apply at once. A cluster-wide
/// fault counts for the phases of all nodes.
enum class ProtocolPhase : u8 {
  election,     // campaigning, or the cluster has no leader
  replication,  // leading, with uncommitted entries
  commit,       // its commit index is lower than the leader's
  apply,        // it has not applied all entries up to its commit index
  durability,   // log writes or syncs are pending
  rotation,     // creating or removing files
  recovery,     // recovering from disk
  reads,        // a client waits for a read
  snapshot,     // taking a snapshot
  merge,        // merging Bitcask files
  install,      // sending, receiving or installing a snapshot
  repair,       // repairing corruption
  rest,         // idle
};
inline constexpr std::size_t kProtocolPhaseCount =
    static_cast<std::size_t>(ProtocolPhase::rest) + 1;
SNOWFLK_NAMES(ProtocolPhase, election, replication, commit, apply, durability, rotation, recovery,
              reads, snapshot, merge, install, repair, rest);

/// Hit counts by fault class (in FaultCounts order) and phase, and coverage point outcomes.
struct FaultCoverageCounts {
  std::array<std::array<u64, kProtocolPhaseCount>, kFaultCounterCount> hits_by_fault_and_phase{};
  PointOutcomes point_outcomes = PointOutcomes(all_coverage_points().size());
  void add(const FaultCoverageCounts& other);
  SNOWFLK_STATE(hits_by_fault_and_phase, point_outcomes);
};

class FaultCoverageCollector final : public Watcher {
 public:
  void event(const World& world, const StepRecord& record) override;
  [[nodiscard]] FaultCoverageCounts counts() const {
    return {counts_.hits_by_fault_and_phase, point_recorder_.outcomes()};
  }

 private:
  void add(const FaultCounts& new_faults, NodeId target);
  void track_pending_reads(const World& world, const StepRecord& record);

  FaultCoverageCounts counts_;
  CoveragePointRecorder point_recorder_;
  FaultCounts previous_counters_{};  // fault counters as of the previous event
  std::vector<std::bitset<kProtocolPhaseCount>>
      phases_by_node_;              // by node: its phases after its last event
  std::vector<bool> read_pending_;  // per client: whether a read is pending
};

/// The coverage gaps: reachable fault and phase pairs that never occurred ("wipe x reads"), and
/// coverage points that were never true or never false.
std::vector<std::string> coverage_gaps(const FaultCoverageCounts& counts);
/// The number of fault and phase pairs that coverage_gaps() expects.
std::size_t expected_fault_phase_count();
/// `coverage_case_names` lists every case that coverage_gaps() can return, and
/// `coverage_case_counts` their hit counts in the same order. A coverage point outcome counts at
/// most once.
std::vector<std::string> coverage_case_names();
std::vector<u64> coverage_case_counts(const FaultCoverageCounts& counts);
/// Formats the counts as a JSON line with the keys "seeds", "pairs", "marks" and "never".
std::string fault_coverage_json(const FaultCoverageCounts& counts, u64 seeds);

}  // namespace snowflk::sim::scenario
