#include "sim/check/checks.hpp"

#include "sim/check/node/frame_reading.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

bool Checks::waive(const Violation& violation) {
  if (!scope_.waives(violation.property)) return false;
  if (waived_.empty()) waived_ = violation.property;
  if (violation.kind == ViolationKind::linearizability) {
    warn("waived_history",
         "a waiver hides wrong answers to clients, such as a lost write or a stale read; remove it "
         "to see them");
  }
  return true;
}

void Checks::keep_violation(Violation&& violation) {
  if (violation_ && !waive(*violation_)) return;
  // A spinning node stops virtual time from advancing, so the run cannot continue even if waived.
  if (!waive(violation) || violation.property == "spinning_node") violation_ = std::move(violation);
}

void Checks::finish(const World& world, bool searches) {
  if (violation_ && waive(*violation_)) violation_.reset();
  if (!violation_) check_history(world, searches);
}

bool Checks::search_was_cut() const {
  const auto was_cut = [&](Property property) {
    return checked_.skip_reason_at(property.index) == SkipReason::search_limit;
  };
  return was_cut("linearizability") || was_cut("history_search");
}

StepView Checks::observe(const World& world, const StepRecord& record) {
  StepView view = world.view(record);
  view.checked = &checked_;
  keep(spinning_node_.observe(view));
  view.note_checked("spinning_node");
  check_step(world, view);
  if (world.violation()) keep(Finding{world.violation()});
  if (!view.heard_from.nobody()) keep(frame_reading(record, checked_));
  if (!violation_) check_host(world, record, view);
  return view;
}

}  // namespace snowflk::sim
