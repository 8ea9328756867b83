#include "sim/checkers/checks.hpp"

#include "sim/checkers/node/frame_validation.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

bool Checks::waive(const Violation& violation) {
  if (!scope_.waives(violation.property)) return false;
  if (waived().empty()) first_waived_ = violation;
  if (violation.kind == ViolationKind::linearizability) {
    warn("waived_history",
         "a waived property hides wrong answers to clients, such as a lost write or a stale read; "
         "remove the waiver to see them");
  }
  return true;
}

void Checks::record_violation(Violation&& violation) {
  if (violation_ && !waive(*violation_)) return;
  // A spinning node stops virtual time from advancing, so the run cannot continue even if waived.
  if (!waive(violation) || violation.property == "spinning_node") violation_ = std::move(violation);
}

void Checks::finish(const World& world, bool force_linearizability_search) {
  if (violation_ && waive(*violation_)) violation_.reset();
  if (!violation_) check_history(world, force_linearizability_search);
}

bool Checks::search_hit_limit() const {
  const auto skipped_for_search_limit = [&](Property property) {
    return checked_properties_.skip_reason_at(property.index) == SkipReason::search_limit;
  };
  return skipped_for_search_limit("linearizability") || skipped_for_search_limit("history_search");
}

StepView Checks::observe(const World& world, const StepRecord& record) {
  StepView view = world.view(record);
  view.checked = &checked_properties_;
  record_finding(spinning_node_.observe(view));
  view.mark_property_checked("spinning_node");
  check_step(world, view);
  if (world.violation()) record_finding(Finding{world.violation()});
  if (!view.received_from.nobody()) {
    record_finding(check_frame_validation(record, checked_properties_));
  }
  if (!violation_) run_costly_checks(world, record, view);
  return view;
}

}  // namespace snowflk::sim
