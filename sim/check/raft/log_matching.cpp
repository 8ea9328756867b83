#include "sim/check/raft/log_matching.hpp"

#include "core/base/describe.hpp"

namespace snowflk::sim {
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

}  // namespace snowflk::sim
