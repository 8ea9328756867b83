#include "sim/checkers/probe_trace.hpp"

#include "sim/checkers/checks.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

void ProbeTrace::begin_stage(const World& copy, std::string_view action) {
  if (has_ended_) return;
  stage_count_ += 1;
  if (observer() == nullptr) return;
  observer_->probe_action(
      copy, "the run continues on a copy, where a probe " + std::string{action} +
                (stages() == 1 ? "" : " (its earlier stages passed, and are not shown)"));
}

void show_failed_probe(const World& world, const Checks& checks, std::string_view sentence,
                       ProbeObserver& observer) {
  const Checks::FailedProbe& failed = checks.failed_probe();
  if (!failed.probe || failed.event != world.counters().events) return;
  if (!sentence.contains(failed.sentence)) return;
  const auto repeat = [&](ProbeTrace trace) {
    const std::unique_ptr<Checks> copy = checks.clone();
    copy->set_failed_probe({});
    failed.probe(world, *copy, &trace);
    return trace.stages();
  };
  const u32 stage = failed.stage != 0 ? failed.stage : repeat({});
  if (stage != 0) repeat({observer, stage});
}

}  // namespace snowflk::sim
