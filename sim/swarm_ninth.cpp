// What generator version 9 adds: minor 5 of the wire, and members that are bad for a long time.
#include <array>

#include "sim/swarm_draws.hpp"

namespace snowflk::sim {
namespace {

/// Each kind has one seed of so many.
constexpr u64 kSeedsPerNinthKind = 24;
using NinthKind = void (*)(Prng, WorldOptions&);
constexpr std::array<NinthKind, 1> kNinthKinds{&damage_a_lone_node};

}  // namespace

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
