#include "sim/check/raft/state_machine_safety.hpp"

#include "core/base/describe.hpp"

namespace snowflk::sim {
namespace {

Violation violation(const StepView& view, const std::string& description) {
  return violation_of("state_machine_safety", "node " + text_of(view.node) + " " + description +
                                                  " (at " + text_of(view.at) + ")");
}

}  // namespace

Finding StateMachineSafety::observe(const StepView& view) {
  Finding finding;
  const auto keep_first_finding = [&](Finding found) {
    if (!finding) finding = std::move(found);
  };
  for_each_event(
      view, [&](const node::Started& event) { keep_first_finding(on_started(view, event)); },
      [&](const node::Restored& event) { keep_first_finding(on_restored(view, event.index)); },
      [&](const raft::CommitAdvanced& event) {
        keep_first_finding(on_committed(view, event.commit_index));
        // The node stopped in this step, so its log is unavailable, but the commit still happened.
        if (view.log == nullptr) progress_[view.node].commit_index = event.commit_index;
      },
      [&](const node::Applied& event) { keep_first_finding(on_applied(view, event)); },
      [&](const raft::LogTruncated& event) { keep_first_finding(on_truncated(view, event.from)); });
  return finding;
}

Finding StateMachineSafety::on_started(const StepView& view, const node::Started& started) {
  progress_[view.node] = Progress{};
  if (started.commit_index > started.last_index) {
    return violation(view, "started with commit index " +
                               std::to_string(started.commit_index.value) + " and a log of " +
                               std::to_string(started.last_index.value) + " entries");
  }
  return on_committed(view, started.commit_index);
}

/// Checks that a restored snapshot covers only committed entries.
Finding StateMachineSafety::on_restored(const StepView& view, LogIndex index) {
  Progress& progress = progress_[view.node];
  progress.applied_index = index;
  if (index <= progress.commit_index) return std::nullopt;
  return violation(view, "restored a snapshot up to entry " + std::to_string(index.value) +
                             ", but its commit index is only " +
                             std::to_string(progress.commit_index.value));
}

Finding StateMachineSafety::on_committed(const StepView& view, LogIndex commit_index) {
  Progress& progress = progress_[view.node];
  if (commit_index < progress.commit_index) {
    return violation(view, "lowered its commit index from " +
                               std::to_string(progress.commit_index.value) + " to " +
                               std::to_string(commit_index.value));
  }
  if (view.log == nullptr) return std::nullopt;
  if (commit_index > view.log->last_index()) {
    return violation(view, "committed index " + std::to_string(commit_index.value) +
                               ", but its log ends at index " +
                               std::to_string(view.log->last_index().value));
  }
  for (LogIndex index = progress.commit_index.next(); index <= commit_index; index = index.next()) {
    const Term term = view.log->term_at(index);
    Entry& entry_record = entry_at(index);
    if (entry_record.term != Term{} && entry_record.term != term) {
      return violation(view, "committed " + entry_text(index, term) + ", where node " +
                                 text_of(entry_record.committed_by) + " committed " +
                                 entry_text(index, entry_record.term));
    }
    if (entry_record.term == Term{}) entry_record.committed_by = view.node;
    entry_record.term = term;
  }
  progress.commit_index = commit_index;
  return std::nullopt;
}

Finding StateMachineSafety::on_applied(const StepView& view, const node::Applied& applied) {
  Progress& progress = progress_[view.node];
  if (applied.index != progress.applied_index.next()) {
    return violation(view, "applied entry " + std::to_string(applied.index.value) +
                               " after entry " + std::to_string(progress.applied_index.value) +
                               ", expected entry " +
                               std::to_string(progress.applied_index.next().value));
  }
  progress.applied_index = applied.index;
  if (applied.index > progress.commit_index) {
    return violation(view, "applied " + entry_text(applied.index, applied.term) +
                               ", but its commit index is only " +
                               std::to_string(progress.commit_index.value));
  }
  Entry& entry_record = entry_at(applied.index);
  // Without the node's log, on_committed() could not record the entry's term.
  if (entry_record.term == Term{} && view.log == nullptr) {
    entry_record.term = applied.term;
    entry_record.committed_by = view.node;
  }
  if (entry_record.term != applied.term) {
    return violation(view, "applied " + entry_text(applied.index, applied.term) + ", where " +
                               entry_text(applied.index, entry_record.term) + " is committed");
  }
  if (entry_record.applied_by.nobody()) {
    entry_record.applied_by = view.node;
    entry_record.payload_hash = applied.payload_hash;
    return std::nullopt;
  }
  if (entry_record.payload_hash == applied.payload_hash) return std::nullopt;
  return violation(view, "applied " + entry_text(applied.index, applied.term) +
                             " with a payload that differs from that on node " +
                             text_of(entry_record.applied_by));
}

Finding StateMachineSafety::on_truncated(const StepView& view, LogIndex from) const {
  const auto progress = progress_.find(view.node);
  if (progress == progress_.end() || from > progress->second.commit_index) return std::nullopt;
  return violation(view, "truncated its log from index " + std::to_string(from.value) +
                             ", though its commit index is " +
                             std::to_string(progress->second.commit_index.value));
}

StateMachineSafety::Entry& StateMachineSafety::entry_at(LogIndex index) {
  if (entries_.size() <= index.value) entries_.resize(index.value + 1);
  return entries_[index.value];
}

}  // namespace snowflk::sim
