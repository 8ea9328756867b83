// Compares a node's bookkeeping with the simulator's ground truth: its peers' match indexes and
// protocol versions, its list of files, and whether its disk is full. Detects only overstatements,
// not information that is merely out of date.
#pragma once

#include "core/node/node.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class World;

/// REQUIRES: the node runs core/raft.
Finding check_bookkeeping(const World& world, const StepView& view);

/// Samples the steps after which a checker runs a probe, i.e. an experiment on a copy of the node.
///
/// Selects about one step in `sample_period`, and fewer for large nodes so that the copying cost
/// per step stays constant. The choice is a hash of the time, so replaying a recorded schedule
/// probes the same steps. REQUIRES: a full node.
inline bool is_sampled_for_probe(const StepView& view, u64 sample_period) {
  constexpr u64 kSamplingSizeUnit = 1024;
  const u64 sample_hash = mix64(static_cast<u64>(view.at.value) + view.node.value);
  if (sample_hash % sample_period != 0) return false;
  const u64 entries =
      view.log == nullptr ? 0 : view.log->last_index().next() - view.log->first_index();
  const u64 entry_and_key_count = view.state->replica().records().keydir().size() + entries;
  return sample_hash / sample_period % (1 + entry_and_key_count / kSamplingSizeUnit) == 0;
}

}  // namespace snowflk::sim
