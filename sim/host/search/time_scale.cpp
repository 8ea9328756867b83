#include "sim/host/search/time_scale.hpp"

#include "core/base/quantity.hpp"
#include "sim/engine/state/pack.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/user_code.hpp"
#include "sim/host/run/scope.hpp"

namespace snowflk::host {

sim::Scope with_time_scale(const Target& target, sim::Scope scope, Budget budget) {
  const sim::System& system = target.system();
  system.worlds->complete_scope(scope);
  if (scope.time_scale != Duration{0} || target.user_code == nullptr) return scope;
  const auto measure = [&] {
    sim::discard_stderr();
    start_user_code_watchdog();
    return pack(system.worlds->measure_time_scale(target.user_code, scope));
  };
  const auto start = std::chrono::steady_clock::now();
  const auto result = sim::run_isolated(measure, [&] {
    return !budget || std::chrono::steady_clock::now() - start < *budget + std::chrono::seconds{3};
  });
  if (!result || result->status != sim::RunStatus::finished) {
    warn(
        "the time scale could not be measured, because the nodes crashed or were too slow; set it "
        "with --time-scale");
    return scope;
  }
  const auto measured = unpack<sim::MeasuredTimeScale>(result->text);
  scope.time_scale = measured.scale;
  if (scope.is_scaled()) {
    print_error(fmt::format(
        "the nodes have timeouts of about {}, so runs last {} times as long as usual (see "
        "--time-scale)",
        snowflk::print(scope.time_scale), scope.time_scale.value / sim::kDefaultTimeScale.value));
  }
  if (measured.ignored_timer != Duration{0}) {
    warn(
        fmt::format("a node sets a timer of {}, which will hardly ever fire in these runs; set "
                    "--time-scale to the longest timeout that you want to test",
                    snowflk::print(measured.ignored_timer)));
  }
  return scope;
}

OrExit<LoadedScenario> with_scope_and_time_scale(OrExit<LoadedScenario> swarm,
                                                 const sim::Scope& scope, Budget budget) {
  if (!swarm) return swarm;
  return with_scope(swarm, with_time_scale(swarm->target, scope, budget));
}

}  // namespace snowflk::host
