#include "sim/check/clients/committed_log.hpp"

#include "core/node/membership/versions.hpp"
#include "core/node/node.hpp"

namespace snowflk::sim {

void CommittedLog::record_if_first_apply(const StepView& view, const node::Applied& applied) {
  if (applied.index.value != entries_.size() + 1) return;  // another node applied it before
  CommittedEntry& entry = entries_.emplace_back();
  entry.term = applied.term;
  entry.payload_hash = applied.payload_hash;
  entry.client_events = view.client_events;
  entry.applied_by = view.node;
  entry.applied_at = view.at;
  // Depends on the kind of node: the log checkers are shared, but only full nodes have timestamps.
  if (view.state == nullptr) return;
  entry.time = view.state->store().time_at(applied.index);
  entry.version = view.state->versions().in_use(applied.index);
  if (entries_.size() == 1) bounds_ = view.state->options().bounds;
}

}  // namespace snowflk::sim
