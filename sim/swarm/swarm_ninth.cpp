// What generator version 9 adds: minor 5 of the wire, and members that are bad for a long time.
#include <array>

#include "sim/swarm/swarm_draws.hpp"

namespace snowflk::sim {
namespace {

/// Short delays and a steady load, so that the leader stays unless a fault deposes it.
void write_steadily(Prng& prng, WorldOptions& options) {
  options.nodes = prng.chance({1, 3}) ? 5 : 3;
  options.chaos = seconds(8);
  options.network.delay_min = options.network.delay_mean =
      octaves(prng, microseconds(200), milliseconds(2));
  options.network.duplicate_ppm = maybe_ppm(prng, 10'000, 200'000);
  options.network.reorder_ppm = maybe_ppm(prng, 10'000, 200'000);
  options.network.late_answer_ppm = maybe_ppm(prng, 10'000, 500'000);
  options.network.straggler_ppm = maybe_ppm(prng, 1'000, 50'000);
  options.disk = DiskOptions{};
  options.workload = {.clients = 3, .operations = 400, .think_mean = milliseconds(50)};
  options.workload.keys = static_cast<u32>(octaves(prng, 4, 400));
  options.workload.value_bytes = static_cast<u32>(octaves(prng, 16, 4'000));
  options.node.segment_bytes = 64 << 10;
  options.node.batch_bytes_max = 16 << 10;
  options.faults.down_mean = octaves(prng, milliseconds(20), milliseconds(500));
}

/// An operator sets a follower back to older copies of its directory.
void use_older_copies(Prng prng, WorldOptions& options) {
  write_steadily(prng, options);
  options.node.introductions = true;
  options.faults.rot_nodes_max = 1;
  options.faults.roll_back_every = octaves(prng, milliseconds(100), milliseconds(800));
}

/// The states of a minority change in silence, while nodes crash and leaders change.
void let_states_diverge(Prng prng, WorldOptions& options) {
  write_steadily(prng, options);
  FaultOptions& faults = options.faults;
  faults.rot_nodes_max = (options.nodes - 1) / 2;
  faults.diverge_every = octaves(prng, milliseconds(200), seconds(2));
  faults.process_crash_every = maybe_every(prng, seconds(2), seconds(16));
  faults.machine_crash_every = maybe_every(prng, seconds(2), seconds(16));
  faults.effect_crash_every = maybe_every(prng, seconds(1), seconds(8));
  faults.partition_every = maybe_every(prng, seconds(2), seconds(8));
  options.converge_within = seconds(60);
}

/// One seed in this many draws each kind.
constexpr u64 kSeedsPerNinthKind = 32;
constexpr std::array kNinthKinds{&weaken_members, &use_older_copies, &let_states_diverge,
                                 &damage_a_lone_node, &bound_state};

}  // namespace

std::span<const Focus> ninth_focuses() { return kNinthKinds; }

bool may_be_of_ninth_kind(u64 seed) {
  return stream_of(seed, 0, Stream::swarm_ninth).below(kSeedsPerNinthKind) < kNinthKinds.size();
}

WorldOptions draw_ninth(u64 seed, WorldOptions options, bool calm) {
  Prng prng = stream_of(seed, 0, Stream::swarm_ninth);
  const u64 kind = prng.below(kSeedsPerNinthKind);
  // Half of the clusters that begin in an earlier version go from minor 3 to 4, the others to 5.
  const bool from_third = prng.chance({1, 2}) && first_version(options) < 0;
  if (!from_third) options.node.minor = wire::kFrameMinor;
  if (calm || options.nodes < 3 || kind >= kNinthKinds.size()) return options;

  // These worlds have the configuration of a server.
  WorldOptions made = calmed(options);
  made.versions.clear();
  made.node.minor = wire::kFrameMinor;
  made.node.check_quorum = made.node.leader_stickiness = true;
  made.node.compacts = made.node.repairs = made.node.reserves = made.node.copies_hints = true;
  made.workload.readers = 0;
  kNinthKinds[kind](stream_of(seed, 1, Stream::swarm_ninth), made);
  return made;
}

}  // namespace snowflk::sim
