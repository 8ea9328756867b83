#include "sim/systems/full/converge/converge.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "sim/check/convergence/participants.hpp"
#include "sim/check/convergence/unrest.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/systems/full/converge/full_rules.hpp"
#include "sim/systems/full/converge/operator_duties.hpp"
#include "sim/systems/full/converge/type_switch.hpp"
#include "sim/systems/full/faults/replacement.hpp"
#include "sim/systems/full/probes/rest.hpp"
#include "sim/systems/raft/final_reads.hpp"
#include "sim/systems/raft/final_writes.hpp"
#include "sim/systems/raft/find_rest.hpp"

namespace snowflk::sim::scenario {
namespace {

/// The members tell their versions on streams, which may take a while to recover.
bool switches_type(RunState& run, VirtualTime limit) {
  const World& world = run.world;
  if (world.options().safety_only || core_size(world) != world.member_ids().size()) return true;
  if (world.options().type->newest_version() > 1) run.checks->judged().note("type_switch");
  if (!missing_type_switch(world)) return true;
  while (missing_type_switch(world) && world.now() < limit) {
    if (!run.run_for(world.options().node.heartbeat_interval)) return false;
  }
  run.violation = missing_type_switch(world);
  return !run.violation && find_rest(run, limit);
}

/// A healthy cluster wastes nothing. Damaged disks, left-out nodes, a dispute and a segment for
/// each entry may cost more.
std::optional<SkipReason> excuse_of_rest(const RunState& run) {
  const World& world = run.world;
  if (world.options().safety_only) return SkipReason::beyond_bounds;
  if (core_size(world) != world.member_ids().size()) return SkipReason::members_missing;
  if (!unrest_of(run).empty()) return SkipReason::not_at_rest;
  if (is_split(world)) return SkipReason::tampered;
  if (world.options().node.compacts_on_request || !run.manner.tries_rest) {
    return SkipReason::no_feature;
  }
  return std::nullopt;
}

bool lacks_majority(RunState& run) {
  excuse_rest(SkipReason::no_majority, run.checks->judged());
  return is_excused(run);
}

bool rests_well(RunState& run) {
  const World& world = run.world;
  if (const auto why = excuse_of_rest(run)) {
    excuse_rest(*why, run.checks->judged());
    return true;
  }
  return run.take_trial(judge_rest(world, *run.checks));
}

}  // namespace

bool full_nodes_converge(RunState& run, VirtualTime limit) {
  if (!admit_new_directories(run, limit)) return false;
  if (!find_rest(run, limit)) return false;
  const auto waits_as_copy = [&](NodeId node) {
    const bool is_new = run.world.host(node).rolled_back || run.world.host(node).lost_id ||
                        node.value > founders_of(run.world.options());
    return is_new && waits_for_replacement(run.world, node);
  };
  // An older copy may have learned only now what it is, and a node may have been added only now.
  if (std::ranges::any_of(run.world.nodes(), waits_as_copy)) {
    if (!admit_new_directories(run, limit) || !find_rest(run, limit)) return false;
  }
  if (!majority_is_possible(run.world)) {
    return lacks_majority(run);
  }
  if (!switches_type(run, limit) || !serves_writes(run, limit)) return false;
  if (!majority_is_possible(run.world)) return lacks_majority(run);
  if (run.world.options().workload.clients > 0) {
    if (!final_reads(run, limit)) return false;
  }
  if (run.world.options().safety_only && !unrest_of(run).empty()) {
    run.say(fmt::format("not at rest, which is allowed beyond the bounds: {}", unrest_of(run)));
  } else if (majority_is_possible(run.world)) {
    say_rest(run);
  }
  return rests_well(run);
}

}  // namespace snowflk::sim::scenario
