#include "sim/checkers/raft/figure3.hpp"

#include "core/base/describe.hpp"

namespace snowflk::sim {

Finding ElectionSafety::observe(const StepView& view) {
  Finding finding;
  for_each_event(view, [&](const raft::BecameLeader& elected) {
    view.mark_property_checked("election_safety");
    const auto [earlier_election, is_first_leader] =
        leaders_.try_emplace(elected.term, ElectionRecord{.node = view.node, .at = view.at});
    if (is_first_leader || finding) return;
    if (allows_reelection_in_term_ && earlier_election->second.node == view.node) return;
    finding = violation_of("election_safety",
                           "node " + text_of(view.node) + " became leader of term " +
                               std::to_string(elected.term.value) + " at " + text_of(view.at) +
                               ", but node " + text_of(earlier_election->second.node) +
                               " has led that term since " + text_of(earlier_election->second.at));
  });
  return finding;
}

namespace {

Violation violation(const StepView& view, Term term, const std::string& description) {
  return violation_of("leader_append_only", "node " + text_of(view.node) + ", the leader of term " +
                                                std::to_string(term.value) + ", " + description +
                                                " at " + text_of(view.at));
}

}  // namespace

Finding LeaderAppendOnly::observe(const StepView& view) {
  Finding finding;
  for_each_event(
      view,
      [&](const raft::BecameLeader& elected) {
        leader_log_ends_[view.node] = LeaderLogEnd{
            .term = elected.term, .last_index = elected.last_log_index, .last_term = {}};
      },
      [&](const raft::LogTruncated& truncated) {
        const auto leader_entry = leader_log_ends_.find(view.node);
        if (leader_entry == leader_log_ends_.end() || finding) return;
        finding = violation(view, leader_entry->second.term,
                            "truncated its log from index " + std::to_string(truncated.from.value));
      },
      [&](const raft::SteppedDown&) { leader_log_ends_.erase(view.node); },
      [&](const node::Started&) { leader_log_ends_.erase(view.node); });
  const auto leader_entry = leader_log_ends_.find(view.node);
  if (leader_entry == leader_log_ends_.end() || view.log == nullptr) return finding;
  view.mark_property_checked("leader_append_only");
  if (!finding) finding = check_log(view, leader_entry->second);
  leader_entry->second.last_index = view.log->last_index();
  leader_entry->second.last_term = view.log->last_term();
  return finding;
}

Finding LeaderAppendOnly::check_log(const StepView& view, const LeaderLogEnd& previous_end) const {
  if (view.log->last_index() < previous_end.last_index) {
    return violation(view, previous_end.term,
                     "lost entry " + std::to_string(previous_end.last_index.value) +
                         " of its log (which now ends at index " +
                         std::to_string(view.log->last_index().value) + ")");
  }
  // The last term is not yet recorded in the step in which the node is elected.
  const bool has_last_term = previous_end.last_term != Term{};
  if (has_last_term && view.log->term_at(previous_end.last_index) != previous_end.last_term) {
    return violation(view, previous_end.term,
                     "overwrote entry " + std::to_string(previous_end.last_index.value) +
                         " of term " + std::to_string(previous_end.last_term.value) +
                         " with an entry of term " +
                         std::to_string(view.log->term_at(previous_end.last_index).value));
  }
  return std::nullopt;
}

namespace {

Violation violation(const StepView& view, LogIndex index, Term term, NodeId other,
                    const std::string& description) {
  return violation_of("log_matching", "nodes " + text_of(other) + " and " + text_of(view.node) +
                                          " have an entry of index " + std::to_string(index.value) +
                                          " and term " + std::to_string(term.value) + ", but " +
                                          description + " (seen at " + text_of(view.at) + ")");
}

}  // namespace

Finding LogMatching::observe(const StepView& view) {
  // A node may append entries and stop in the same step. The entries that survive are checked when
  // it starts again.
  const bool has_log = view.log != nullptr;
  Finding finding;
  const auto keep_first_finding = [&](Finding found) {
    if (!finding) finding = std::move(found);
  };
  for_each_event(
      view,
      [&](const raft::EntriesAppended& batch) {
        if (!has_log || batch.count == 0) return;
        view.mark_property_checked("log_matching");
        keep_first_finding(
            check_appended_range(view, batch.first, batch.first + (batch.count - 1)));
      },
      [&](const node::Started& started) {
        if (!has_log) return;
        keep_first_finding(check_appended_range(view, view.log->first_index(), started.last_index));
      },
      [&](const node::Applied& entry) { keep_first_finding(check_applied(view, entry)); });
  return finding;
}

Finding LogMatching::check_appended_range(const StepView& view, LogIndex first, LogIndex last) {
  SNOWFLK_ASSERT(view.log != nullptr);
  for (LogIndex index = first; index <= last; index = index.next()) {
    if (index > view.log->last_index()) break;  // truncated again in the same step
    if (Finding finding = check_entry(view, index)) return finding;
  }
  return std::nullopt;
}

Finding LogMatching::check_entry(const StepView& view, LogIndex index) {
  const raft::EntryInfo& info = view.log->entry(index);
  const Term previous = view.log->term_at(index.previous());
  EntryRecord& entry_record = find_or_add_record(index, info.term);
  if (entry_record.node.nobody()) {
    entry_record.node = view.node;
    entry_record.previous_term = previous;
    entry_record.size = info.size;
    entry_record.kind = info.kind;
    return std::nullopt;
  }
  if (entry_record.previous_term != previous) {
    return violation(view, index, info.term, entry_record.node,
                     "the entries before it are of terms " +
                         std::to_string(entry_record.previous_term.value) + " and " +
                         std::to_string(previous.value));
  }
  if (entry_record.size != info.size || entry_record.kind != info.kind) {
    return violation(view, index, info.term, entry_record.node,
                     "with different kinds or sizes: " + std::to_string(entry_record.size) +
                         " and " + std::to_string(info.size) + " bytes");
  }
  return std::nullopt;
}

Finding LogMatching::check_applied(const StepView& view, const node::Applied& applied) {
  EntryRecord& entry_record = find_or_add_record(applied.index, applied.term);
  if (entry_record.node.nobody()) entry_record.node = view.node;
  if (!entry_record.applied) {
    entry_record.applied = true;
    entry_record.payload_hash = applied.payload_hash;
    return std::nullopt;
  }
  if (entry_record.payload_hash == applied.payload_hash) return std::nullopt;
  return violation(view, applied.index, applied.term, entry_record.node, "with different payloads");
}

LogMatching::EntryRecord& LogMatching::find_or_add_record(LogIndex index, Term term) {
  if (first_record_by_index_.size() <= index.value) {
    first_record_by_index_.resize(index.value + 1, 0);
  }
  for (u32 at = first_record_by_index_[index.value]; at != 0; at = entry_records_[at].next) {
    if (entry_records_[at].term == term) return entry_records_[at];
  }
  EntryRecord new_record;
  new_record.term = term;
  new_record.next = first_record_by_index_[index.value];
  first_record_by_index_[index.value] = static_cast<u32>(entry_records_.size());
  return entry_records_.emplace_back(new_record);
}

Finding LeaderCompleteness::observe(const StepView& view) {
  Finding finding;
  for_each_event(
      view,
      [&](const raft::BecameLeader& leader) {
        leader_terms_[view.node] = leader.term;
        if (!finding) finding = check_new_leader(view, leader.term);
      },
      [&](const raft::CommitAdvanced& advanced) {
        on_commit_advanced(view, advanced.commit_index);
      },
      [&](const raft::SteppedDown&) { leader_terms_.erase(view.node); },
      [&](const node::Started&) { leader_terms_.erase(view.node); });
  return finding;
}

void LeaderCompleteness::on_commit_advanced(const StepView& view, LogIndex commit_index) {
  const auto leader_entry = leader_terms_.find(view.node);
  if (leader_entry == leader_terms_.end() || view.log == nullptr) {
    return;  // only leaders commit entries
  }
  if (commit_index > view.log->last_index()) return;
  LastCommit& last = last_committed_[leader_entry->second];
  if (commit_index < last.index) return;
  last = LastCommit{
      .index = commit_index, .term = view.log->term_at(commit_index), .leader = view.node};
}

Finding LeaderCompleteness::check_new_leader(const StepView& view, Term term) const {
  if (view.log == nullptr) return std::nullopt;
  for (const auto& [commit_term, last] : last_committed_) {
    if (commit_term >= term) break;
    view.mark_property_checked("leader_completeness");
    if (view.log->contains(last.index, last.term)) continue;
    return violation_of(
        "leader_completeness",
        "node " + text_of(view.node) + " became leader of term " + std::to_string(term.value) +
            " at " + text_of(view.at) + " without entry " + std::to_string(last.index.value) +
            " of term " + std::to_string(last.term.value) + ", which node " + text_of(last.leader) +
            " committed in term " + std::to_string(commit_term.value));
  }
  return std::nullopt;
}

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
