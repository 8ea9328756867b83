// Compares the nodes' keys, values, expiry times, sessions and watches with the reference model
// throughout the log. This catches a wrong state even if it is overwritten before a client reads
// it.
//
// Checksums of the state are sampled during the run and compared later, because the model needs the
// client history. Does not verify unsampled indexes, values on a faulted disk, or user-defined
// state machines.
#pragma once

#include <vector>

#include "sim/checkers/clients/sessionless_run.hpp"

namespace snowflk::sim {

class World;

class Disk;

/// Identifies one stage of one crash-recovery probe, so that it can be repeated.
struct RecoveryStage {
  u64 probe_seed = 0;
  u32 number = 0;  // as counted by ProbeTrace
};

class ReferenceModelChecker {
 public:
  /// Samples the state after each snapshot restore and after some applies (fewer as it grows).
  void observe(const World& world, const StepView& view);
  /// Samples the state, including values, that `node` recovered in a power-loss probe.
  void observe_probe(const node::Node& node, const Disk& disk, Instant at, EventId event,
                     RecoveryStage stage);
  /// Checks and discards the collected samples.
  Finding check(const SessionlessRun& run, u64 preloaded_entry_count, CheckedProperties& checked);
  /// The probe that took the sample for which check() last failed. Empty if no probe did.
  [[nodiscard]] std::optional<RecoveryStage> failed_probe() const { return failed_probe_; }

  struct Sample {
    NodeId node;
    Instant at;
    u64 index = 0;
    EventId event{};
    std::optional<RecoveryStage> probe{};
    u64 keys = 0;  // checksum of the keys and their expiry times
    std::optional<u64> values{};
    SessionlessRun::SessionCount sessions{};
    std::vector<std::byte> watches{};  // in snapshot encoding; empty if not sampled
  };

 private:
  std::vector<Sample> samples_;
  std::optional<SkipReason> skip_reason_;
  std::optional<RecoveryStage> failed_probe_;
};

}  // namespace snowflk::sim
