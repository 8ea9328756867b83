#include "sim/base/log_uniform.hpp"
#include "sim/swarm/modes/modes.hpp"
#include "sim/swarm/subjects/subjects.hpp"

namespace snowflk::sim::swarm {

void draw_beyond_fault_model(WorldOptions& options) {
  Prng prng = stream_of(options.seed, 0, Stream::swarm_beyond_fault_model);
  options.safety_only = true;
  options.converge_within = seconds(5);  // for violations that show only after the faults
  // Corruption may hit any number of nodes, including a majority.
  options.faults.corruptible_nodes_max = static_cast<u32>(1 + prng.below(options.nodes));
  options.faults.bit_rot_every = log_uniform(prng, milliseconds(250), seconds(8));
  options.faults.machine_crash_every = log_uniform(prng, milliseconds(500), seconds(20));
  avoid_indeterminate_keys(options);
  // Bootstrapping all wiped nodes would start a new cluster.
  options.faults.wrong_bootstrap_ppm = 0;
  // Crashes could hide a rollback, and an undetected rollback breaks safety.
  options.faults.roll_back_every = Duration{0};
  options.disk.garbage_ppm = random_ppm_or_zero(prng, 1'000, 500'000);
}

}  // namespace snowflk::sim::swarm
