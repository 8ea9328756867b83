// Generator version 11: the worlds of version 10, in which members also come and go, leaders hand
// over, clients have sessions, and leaders have leases.
#include <algorithm>

#include "sim/base/clock.hpp"
#include "sim/base/versions.hpp"
#include "sim/swarm/swarm_draws.hpp"

namespace snowflk::sim {
namespace {

/// Members are often changed because a machine is lost.
void draw_lost_machines(Prng& prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  if (first_version(options) < 0) return;  // An earlier version does not notice a wipe.
  faults.rot_nodes_max = (options.nodes - 1) / 2;
  faults.wipe_every = octaves(prng, milliseconds(500), seconds(4));
  faults.wrong_start_ppm = kMillion;
}

/// Some of the nodes found the cluster, and there are others to add. Many clusters begin with one.
void draw_members(Prng prng, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  const u32 drawn = options.nodes;
  const u32 fewer = prng.chance({1, 2}) ? 1 : static_cast<u32>(1 + prng.below(drawn));
  const u32 founders = prng.chance({1, 3}) ? fewer : drawn;
  options.node.founders = founders;
  options.nodes = std::clamp(founders + static_cast<u32>(1 + prng.below(8)), drawn, kNodesMax);
  options.node.joint_changes = prng.chance({5, 6});
  faults.change_every = options.chaos / static_cast<i64>(octaves(prng, u64{8}, u64{128}));
  // Each newcomer may need a snapshot of several segments, and they get it one after the other.
  if (const u64 rate = options.network.bytes_per_second; rate != 0) {
    const u64 bytes = u64{options.nodes - founders} * 6 * options.node.segment_bytes;
    options.converge_within = options.converge_within + seconds(static_cast<i64>(bytes / rate));
  }
  // Only the founders may run earlier versions.
  if (options.versions.size() > founders) options.versions.resize(founders);
  // A change is over after two round trips, so faults at random times seldom meet one.
  const Duration aimed = octaves(prng, milliseconds(100), seconds(1));
  if (prng.chance({1, 2})) faults.aimed_every = aimed;
  if (prng.chance({1, 4})) draw_lost_machines(prng, options);
}

void draw_sessions(Prng prng, WorldOptions& options) {
  options.workload.session_ppm = prng.chance({1, 2}) ? kMillion : kMillion / 2;
  if (prng.chance({1, 3})) options.node.sessions_max = octaves(prng, u64{1}, u64{16});
  if (prng.chance({1, 3})) options.node.session_ms_max = octaves(prng, u64{2}, u64{8000});
  // A single node with damage answers otherwise than the model, so its replies have other sizes.
  const u64 bytes = octaves(prng, u64{1}, u64{4096});
  if (prng.chance({1, 4}) && options.nodes > 1) options.node.session_bytes_max = bytes;
}

/// A lease is most likely to be too long where clocks are at their bound, and where elections come
/// as early as they may.
void draw_leases(Prng prng, WorldOptions& options) {
  NodeTimes& node = options.node;
  node.leases = true;
  if (prng.chance({1, 2})) options.clock.drift_ppm_max = kDriftPpmMax;
  const bool drifts_anew = options.faults.drift_change_every != Duration{0};
  node.lease_drift_ppm = drifts_anew ? kDriftPpmMax : options.clock.drift_ppm_max;
  if (prng.chance({1, 3}) && node.check_quorum && !options.faults.stop_one_by_one &&
      options.faults.roll_back_every == Duration{0}) {
    node.leader_stickiness = false;
  }
}

}  // namespace

WorldOptions draw_eleventh(u64 seed, WorldOptions options) {
  if (options.node.minor < raft::kWholeRaftSince) return options;
  const auto stream = [&](u64 part) { return stream_of(seed, part, Stream::swarm_eleventh); };
  Prng prng = stream(0);
  // These worlds need a leader that stays, or nothing but stops.
  const bool is_strict =
      options.faults.roll_back_every != Duration{0} || options.faults.stop_one_by_one;
  const bool is_lone = options.nodes == 1 && options.faults.rot_nodes_max != 0;
  if (prng.chance({1, 3}) && !is_strict && !is_lone) draw_members(stream(1), options);
  const Duration transfer = octaves(prng, milliseconds(100), seconds(4));
  if (prng.chance({1, 4}) && !is_strict) options.faults.transfer_every = transfer;
  if (prng.chance({1, 3})) draw_sessions(stream(2), options);
  if (prng.chance({1, 4})) draw_leases(stream(3), options);
  return options;
}

}  // namespace snowflk::sim
