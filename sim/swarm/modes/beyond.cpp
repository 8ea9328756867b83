#include "sim/base/octaves.hpp"
#include "sim/swarm/modes/modes.hpp"
#include "sim/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

void draw_beyond(u32 generator, WorldOptions& options) {
  Prng prng = stream_of(options.seed, 0, Stream::swarm_beyond);
  options.safety_only = true;
  options.converge_within = seconds(5);  // for violations that show only after the faults
  // Any number of nodes, also more than the cluster can do without.
  options.faults.rot_nodes_max = static_cast<u32>(1 + prng.below(options.nodes));
  options.faults.rot_every = octaves(prng, milliseconds(250), seconds(8));
  options.faults.machine_crash_every = octaves(prng, milliseconds(500), seconds(20));
  avoid_keys_in_doubt(options);
  options.faults.wrong_start_ppm = 0;  // All nodes could be wiped: that is a new cluster.
  // The crashes would hide a rollback, and then no node can keep its promises.
  if (generator >= 10) options.faults.roll_back_every = Duration{0};
  options.disk.garbage_ppm = maybe_ppm(prng, 1'000, 500'000);
  if (options.faults.upgrade_every != Duration{0}) options.faults.upgrade_ahead_max = 2;
}

}  // namespace snowflk::sim::swarm
