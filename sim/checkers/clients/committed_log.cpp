#include "sim/checkers/clients/committed_log.hpp"

#include "core/base/hash.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::sim {

// The leader's own commands change no key of the model, so they count as no-ops.
void CommittedLog::observe(const StepView& view) {
  const auto make_no_op = [&](LogIndex index) -> CommittedEntry& {
    set_payload_hash(index.value - 1, hash64(Bytes{}, 0));
    return entries_[index.value - 1];
  };
  for_each_event(
      view, [&](const node::Applied& applied) { record_if_first_apply(view, applied); },
      [&](const node::ValueRestored& event) { make_no_op(event.index); },
      [&](const node::ClockLeadRecorded& event) {
        make_no_op(event.index).clock_lead_ms = event.lead_ms;
      });
}

void CommittedLog::record_if_first_apply(const StepView& view, const node::Applied& applied) {
  if (applied.index.value != entries_.size() + 1) return;  // another node applied it before
  const i64 clock_lead_ms = entries_.empty() ? 0 : entries_.back().clock_lead_ms;
  CommittedEntry& entry = entries_.emplace_back();
  entry.clock_lead_ms = clock_lead_ms;
  entry.term = applied.term;
  entry.payload_hash = applied.payload_hash;
  entry.client_events = view.client_events;
  entry.applied_by = view.node;
  entry.applied_at = view.at;
  const auto context = view.replica->context_of(applied.index);
  if (!context) return;
  entry.time = context->time;
  entry.version = context->version;
  entry.has_steady_time = entry.version >= wire::kPreviousProtocolVersion;
  if (entries_.size() == 1) bounds_ = *context->bounds;
}

}  // namespace snowflk::sim
