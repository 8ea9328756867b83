// Generator version 10: one draw for all worlds. Most nodes are configured as a server is, any
// bound may be small, and the focuses of versions 8 and 9 combine with all faults and each other.
#include <algorithm>
#include <bit>

#include "sim/base/versions.hpp"
#include "sim/swarm/swarm_draws.hpp"

namespace snowflk::sim {
namespace {

/// Each fault that is on stays on with this chance.
void thin_faults(Prng& prng, Ratio stays, WorldOptions& options) {
  const WorldOptions calm = calmed(options);
  const auto thin = [&]<class Group>(Group& group, const Group& off) {
    const auto one = [&](const auto& field) {
      const bool is_fault = field.name.ends_with("_every_ns") || field.name.ends_with("_ppm") ||
                            field.name == "bytes_per_second" || field.name == "queue_max" ||
                            field.name == "left_out_max";
      if (is_fault && !prng.chance(stays)) group.*field.member = off.*field.member;
    };
    with_fields<Group>([&](const auto&... field) { (one(field), ...); });
  };
  thin(options.network, calm.network);
  thin(options.disk, calm.disk);
  thin(options.faults, calm.faults);
}

void draw_newer_faults(Prng& prng, FaultOptions& faults) {
  faults.lane_stall_every = maybe_every(prng, seconds(2), seconds(30));
  faults.io_error_every = maybe_every(prng, seconds(2), seconds(30));
  faults.command_every = maybe_every(prng, milliseconds(250), seconds(4));
}

/// Runs with small segments, so that they soon take snapshots and merge files.
void draw_sizes(Prng& prng, WorldOptions& options) {
  WorkloadOptions& workload = options.workload;
  if (prng.chance({1, 2})) {
    options.chaos = options.chaos / 2;
    workload.operations /= 2;
  }
  const bool more_keys = prng.chance({1, 2});
  const auto keys = static_cast<u32>(octaves(prng, 8, 128));
  if (more_keys) workload.keys = std::max(workload.keys, keys);
  if (prng.chance({1, 4})) return;
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = octaves(prng, 1 << 10, 16 << 10);
}

/// A small bound is at most about four times the square root of the shipped one.
void draw_bounds(Prng& prng, NodeBounds& bounds) {
  constexpr Ratio kShares[] = {{0, 1}, {1, 8}, {1, 4}, {1, 2}};
  const Ratio share = kShares[prng.below(std::size(kShares))];
  for (const BoundRow& row : kBoundRows) {
    if (row.field.member == &NodeBounds::sessions_max) break;  // The rest came later.
    const u64 least = std::max<u64>(row.least, 1);
    const u64 root = u64{1} << (std::bit_width(row.shipped) / 2);
    const u64 small = octaves(prng, least, std::min(row.shipped, std::max(4 * least, 4 * root)));
    if (prng.chance(share)) bounds.*row.field.member = small;
  }
}

/// A timeout bounds a queue too: with a brief one, some of its requests are refused and others not.
void draw_brief_waits(Prng prng, NodeTimes& node) {
  if (prng.chance({1, 6})) node.park_timeout = octaves(prng, milliseconds(4), milliseconds(100));
}

/// No world may go beyond what a cluster must recover from (docs/test/SWARM.md).
void keep_within_bounds(WorldOptions& options) {
  FaultOptions& faults = options.faults;
  const u32 minority = (options.nodes - 1) / 2;
  const bool is_lone = options.nodes == 1 && faults.rot_nodes_max != 0;
  if (is_lone) {  // It has no peer to repair its log and its metadata from.
    faults.wipe_every = faults.lost_file_every = faults.lost_vote_every = Duration{0};
    faults.diverge_every = Duration{0};
  } else {
    faults.rot_nodes_max = std::min(faults.rot_nodes_max, minority);
  }
  faults.left_out_max = options.node.check_quorum ? std::min(faults.left_out_max, minority) : 0;
  faults.spares_new_cluster = options.node.introductions;
  options.disk.weak_nodes = std::min(options.disk.weak_nodes, minority);
  options.workload.readers = std::min(options.workload.readers, options.workload.clients - 1);
  if (!options.versions.empty()) options.versions.resize(options.nodes);
  // The healing starts a node after a drawn time. After a power cut, each client may wait in vain
  // on its connection for as long as it is patient.
  const Duration waits =
      faults.down_mean * 20 + options.workload.timeout * options.workload.clients;
  // Then the clients share up to a hundred last reads, each of up to six messages.
  const Duration way = options.network.delay_min + options.network.delay_mean;
  const Duration reads =
      way * (6 * std::min(options.workload.keys, 100U) / options.workload.clients);
  options.converge_within = std::max(options.converge_within, seconds(10) + waits + reads);
  // Earlier versions notice neither a wipe nor a state that differs.
  if (first_version(options) < 0) faults.wipe_every = faults.diverge_every = Duration{0};
  if (!options.node.repairs || !options.node.compacts) faults.diverge_every = Duration{0};
  if (faults.diverge_every == Duration{0}) return;
  faults.left_out_max = 0;  // Only a majority of right states ends a dispute.
  // A node that cannot read a value of a slice gives no answer, until the scrub has found that.
  if (options.node.scrub_interval == Duration{0}) options.node.scrub_interval = seconds(8);
  // A comparison comes every ten election timeouts, and covers one slice of the keys.
  constexpr i64 kSlicesMax = 16;
  u64& slice = options.node.slice_keys;
  slice = std::min(std::max<u64>(slice, 1 + options.workload.keys / u64{kSlicesMax / 4}),
                   kShippedBounds.slice_keys);
  options.converge_within = options.converge_within + seconds(30) +
                            options.node.election_timeout_max * (3 * 10 * kSlicesMax);
}

/// Before minor 5, replicas of a type could differ at its bound. A cluster whose nodes introduce
/// themselves begins with that rule too.
WorldOptions fit_state_bound(WorldOptions options) {
  NodeTimes& node = options.node;
  const bool is_older = minor_of(node.minor, first_version(options)) < machine::kWholeStateSince;
  if (is_older || node.introductions) node.state_bytes_max = kShippedBounds.state_bytes_max;
  return options;
}

Focus any_focus(Prng& prng) {
  const std::span<const Focus> eighth = eighth_focuses();
  const std::span<const Focus> ninth = ninth_focuses();
  const u64 number = prng.below(eighth.size() + ninth.size());
  return number < eighth.size() ? eighth[number] : ninth[number - eighth.size()];
}

/// Applies one of all focuses to `options`.
void focus(Prng& prng, WorldOptions& options) {
  Focus chosen = any_focus(prng);
  // Such a world takes five times the CPU time of the others, so it comes half as often.
  if (chosen == &weaken_members && prng.chance({1, 2})) chosen = any_focus(prng);
  const Prng own{prng.next(), 0, 0};
  if (options.nodes >= 3) chosen(own, options);
}

/// A world with one focus and no other fault. Any other fault may depose the leader or excuse a
/// node, and then the strictest checks are silent.
WorldOptions with_focus_alone(Prng prng, const WorldOptions& drawn, u32 earlier_minor) {
  WorldOptions options = calmed(drawn);
  options.versions.clear();
  options.node.check_quorum = options.node.leader_stickiness = true;
  options.workload.readers = 0;
  focus(prng, options);
  if (first_version(options) < 0 && prng.chance({1, 2})) {
    options.node.minor = earlier_minor;
    options.node.introductions = false;  // Minor 3 has none, and a new cluster needs them from all.
  }
  return options;
}

/// A world in which the faults that were drawn meet `focuses` focuses, and aimed faults.
WorldOptions with_all_faults(Prng prng, WorldOptions options, u32 focuses, u32 earlier_minor) {
  draw_newer_faults(prng, options.faults);
  // A focus shows most where the cluster makes progress, so such worlds have fewer other faults.
  // Logs conflict most where leaders change often, so most other worlds keep all of theirs.
  constexpr u32 kEighths[] = {2, 4, 8, 8, 8, 8};
  const auto eighths =
      focuses == 0 ? kEighths[prng.below(std::size(kEighths))] : static_cast<u32>(prng.below(4));
  thin_faults(prng, {eighths, 8}, options);
  const bool aims = prng.chance({2, 3}) || eighths == 0;
  const Duration aimed = octaves(prng, milliseconds(250), seconds(4));
  if (aims) options.faults.aimed_every = aimed;
  for (u32 left = focuses; left > 0; --left) {
    const WorldOptions before = options;
    const Prng same = prng;
    focus(prng, options);
    // Only a leader that stays notices an older copy.
    if (options.faults.roll_back_every != Duration{0}) {
      return with_focus_alone(same, before, earlier_minor);
    }
  }
  // Most focuses have clients that wait for each answer.
  const bool at_once = prng.chance({1, 4});
  const auto pipeline = static_cast<u32>(octaves(prng, 2, 64));
  if (at_once && !options.faults.stop_one_by_one) options.workload.pipeline = pipeline;
  return options;
}

}  // namespace

WorldOptions draw_tenth(u64 seed, WorldOptions options, bool calm) {
  Prng prng = stream_of(seed, 0, Stream::swarm_tenth);
  NodeTimes& node = options.node;
  const u32 earlier_minor = node.minor;
  const bool from_third = prng.chance({1, 4}) && first_version(options) < 0;
  if (!from_third) node.minor = wire::kFrameMinor;
  if (prng.chance({7, 8})) node.compacts = node.repairs = node.reserves = node.copies_hints = true;
  node.introductions = prng.chance({1, 3});
  draw_sizes(prng, options);
  draw_bounds(prng, node);
  draw_brief_waits(stream_of(seed, 1, Stream::swarm_tenth), node);
  if (calm) return fit_state_bound(options);

  const bool is_alone = prng.chance({2, 7}) && options.nodes >= 3 && !from_third;
  const u32 some = prng.chance({1, 5}) ? 2 : 1;
  const u32 focuses = prng.chance({1, 3}) && !from_third ? some : 0;
  options = is_alone ? with_focus_alone(prng, options, earlier_minor)
                     : with_all_faults(prng, options, focuses, earlier_minor);
  keep_within_bounds(options);
  return fit_state_bound(options);
}

}  // namespace snowflk::sim
