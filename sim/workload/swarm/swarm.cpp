#include "sim/workload/swarm/swarm.hpp"

#include <algorithm>

#include "sim/workload/swarm/modes.hpp"
#include "sim/workload/swarm/table.hpp"

namespace snowflk::sim {
namespace {

/// Sets up rolling upgrades of a user-defined state machine. Nodes usually start on an older
/// version, and restart often enough that some also downgrade.
void enable_state_machine_upgrades(u64 seed, WorldOptions& options) {
  options.versions.clear();
  options.faults.upgrade_every = Duration{0};
  Prng prng = stream_of(seed, 0, Stream::swarm_type_versions);
  const u32 older_version_count = options.type->newest_version() - options.type->oldest_version();
  if (older_version_count == 0 || prng.chance({1, 4})) return;
  options.node.older_version_starts =
      prng.chance({1, 2}) ? 1
                          : static_cast<u32>(2 + prng.below(std::max(older_version_count - 1, 2U)));
  if (options.faults.roll_back_every != Duration{0}) return;  // Restarts would hide a rollback.
  if (options.faults.stop_every != Duration{0} || options.chaos == Duration{0}) return;
  options.faults.stop_every = Duration{options.chaos.value / static_cast<i64>(2 + prng.below(6))};
}

}  // namespace

WorldOptions swarm_options(u64 seed, Mode mode, const machine::Type& type) {
  WorldOptions options;
  options.seed = seed;
  options.type = &type;
  options.system = &row_of(mode).system();
  options.node.bootstraps = options.system == &full_system();
  switch (mode) {
    case Mode::lite: swarm::draw_lite_mode_world(options); break;
    case Mode::swarm: swarm::run_generator_steps(options); break;
    case Mode::beyond:
      swarm::run_generator_steps(options);
      swarm::draw_beyond_fault_model(options);
      break;
    case Mode::protocol:
    default: swarm::draw_raft_only_world(options); break;
  }
  if (type.newest_version() > 1) enable_state_machine_upgrades(seed, options);
  SNOWFLK_ASSERT(!invalid(options));
  return options;
}

}  // namespace snowflk::sim
