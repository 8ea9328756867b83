#include "sim/search/recording/guarded_run.hpp"

#include <exception>

#include "sim/base/workers.hpp"

namespace snowflk::sim::search {
namespace {

/// Passes all events on to a recorder, if there is one.
class RecorderForwarder final : public CancellableWatcher {
 public:
  RecorderForwarder(scenario::Watcher* recorder, SearchContext& context)
      : CancellableWatcher(context), recorder_(recorder) {}
  void event(const World& world, const StepRecord& record) override {
    if (recorder_ != nullptr) recorder_->event(world, record);
  }
  void narrate(const World& world, std::string_view text) override {
    if (recorder_ != nullptr) recorder_->narrate(world, text);
  }

 private:
  scenario::Watcher* recorder_;
};

struct FatalInputReached : std::exception {};

void run_with_input_tap(scenario::RunState& run, const InputTap& tap) {
  run.change().tap_inputs(tap);
  static_cast<void>(execute_script(run));
  finish(run);
}

/// Returns the 1-based number of the last input before the child process dies, or UINT64_MAX if it
/// survives.
u64 find_crashing_input_number(const scenario::Scenario& scenario, const WorldOptions& options,
                               SearchContext& context) {
  const auto count = std::static_pointer_cast<u64>(shared_memory(sizeof(u64)));
  const auto work = [&](u64) {
    scenario::RunState run{scenario, options, nullptr};
    run_with_input_tap(run, [&](const auto&...) { *count += 1; });
    *count = UINT64_MAX;
    return std::string{};
  };
  context.run_each(1, work, [](const SeedResult&) { return false; });
  return *count;
}

}  // namespace

scenario::RunStateBase run_guarded(const scenario::Scenario& scenario, const WorldOptions& options,
                                   scenario::Watcher* recorder, SearchContext& context) {
  u64 inputs_left = context.uses_external_program
                        ? UINT64_MAX
                        : find_crashing_input_number(scenario, options, context);
  if (inputs_left == 0) return {scenario, options, nullptr};
  RecorderForwarder watcher{recorder, context};
  scenario::RunState run{scenario, options, &watcher};
  const node::Effects no_effects;
  try {
    run_with_input_tap(run, [&](const Host& at, const node::Input&, const StepRecord& record) {
      if (--inputs_left != 0) return;
      StepRecord last = record;
      last.effects = &no_effects;
      // End-of-run probes use copies of the world and are not recorded.
      if (&at == &run.world.host(at.id)) watcher.event(run.world, last);
      throw FatalInputReached{};
    });
  } catch (const FatalInputReached&) {
    SNOWFLK_ASSERT(inputs_left == 0);
  }
  run.watcher = nullptr;
  return std::move(static_cast<scenario::RunStateBase&>(run));
}

}  // namespace snowflk::sim::search
