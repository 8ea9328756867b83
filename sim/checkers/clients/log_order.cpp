#include "sim/checkers/clients/log_order.hpp"

#include <algorithm>
#include <map>

#include "sim/base/text/command_text.hpp"
#include "sim/checkers/clients/typed_replay.hpp"
#include "sim/checkers/history/linearizability.hpp"

namespace snowflk::sim {
namespace {

std::string join_words(std::span<const std::string_view> words) {
  std::string text;
  for (const std::string_view word : words) {
    if (!text.empty()) text += ' ';
    append_value(text, word);
  }
  return text;
}

/// Checks one history against one log. `Replay` executes the log: LogReplay on the reference model,
/// or TypedReplay on a user-defined state machine.
template <class Replay>
class LogOrderChecker {
 public:
  template <class... Arguments>
  LogOrderChecker(const History& history, const CommittedLog& log, const Arguments&... arguments)
      : history_(history),
        log_(log),
        replay_(history, arguments...),
        linearization_indexes_(history.operations().size(), kUnmatched) {}

  Finding run(const Waiver& waive = {}) {
    is_waived_ = waive;
    if (!replay_.advance_to(log_, log_.entries().size())) {
      return unless_waived(unknown_entry_violation());
    }
    std::vector<std::vector<u64>> entries(replay_.classes().size());
    for (u64 entry = 0; entry < replay_.size(); ++entry) {
      if (replay_.payload_class_of(entry) != Replay::kNoClass) {
        entries[replay_.payload_class_of(entry)].push_back(entry);
      }
    }
    for (u32 at = 0; at < entries.size(); ++at) {
      if (Finding finding = match_writes_to_entries(replay_.classes()[at], entries[at])) {
        return finding;
      }
    }
    if (Finding finding = unless_waived(check_pipeline_order())) return finding;
    return unless_waived(linearize_reads());
  }

 private:
  static constexpr u64 kUnmatched = UINT64_MAX;

  Finding unless_waived(const Finding& finding) const {
    return finding && is_waived_ && is_waived_(*finding) ? std::nullopt : finding;
  }

  Finding unknown_entry_violation() const {
    const u64 entry = replay_.size();
    return violation_of("acknowledged_survives",
                        "entry " + std::to_string(entry + 1) + " of term " +
                            std::to_string(log_.entries()[entry].term.value) +
                            ", applied by node " + text_of(log_.entries()[entry].applied_by) +
                            ", was not requested by any client");
  }

  // ---- Matching writes to log entries ---------------------------------------------------------

  [[nodiscard]] const Operation& operation(OperationId id) const { return history_.operation(id); }
  /// The length of the clients' history when the entry was applied.
  [[nodiscard]] u64 history_length_at_apply(u64 entry) const {
    return log_.entries()[entry].client_events;
  }

  /// Matches each acknowledged operation to an entry with the same payload. Greedily assigns each
  /// entry, in log order, to the eligible operation that returned first. This finds a complete
  /// matching whenever one exists.
  Finding match_writes_to_entries(const typename Replay::PayloadClass& payload_class,
                                  std::span<const u64> entries) {
    std::vector<OperationId> unmatched_ops;
    std::size_t next = 0;
    // Operations of unknown outcome that may have produced the current entry.
    u64 indeterminate_op_count = 0;
    std::optional<u64> preloaded_entry;  // entry that a script preloaded into the log
    for (const u64 entry : entries) {
      for (; next < payload_class.operations.size(); ++next) {
        const OperationId id = payload_class.operations[next];
        if (operation(id).invoked_event >= history_length_at_apply(entry)) break;
        if (operation(id).outcome == Outcome::ok) unmatched_ops.push_back(id);
        if (may_have_executed(operation(id).outcome)) indeterminate_op_count += 1;
      }
      if (payload_class.preloaded_index == entry + 1) {
        preloaded_entry = entry;
        continue;
      }
      if (match_earliest_return(unmatched_ops, entry)) continue;
      if (indeterminate_op_count != 0) {
        indeterminate_op_count -= 1;
      } else if (Finding finding =
                     unless_waived(unrequested_entry_violation(payload_class, entry))) {
        return finding;
      }
    }
    // If the preloaded entry was lost, an identical client command may have taken its index.
    if (preloaded_entry) match_earliest_return(unmatched_ops, *preloaded_entry);
    return check_all_writes_matched(payload_class, entries);
  }

  Finding check_all_writes_matched(const typename Replay::PayloadClass& payload_class,
                                   std::span<const u64> entries) const {
    for (const OperationId id : payload_class.operations) {
      const bool is_acknowledged = operation(id).outcome == Outcome::ok;
      if (!is_acknowledged || linearization_indexes_[id.value] != kUnmatched) continue;
      if (Finding finding = unless_waived(unmatched_write_violation(id, entries))) {
        finding->site.operations = {id};
        return finding;
      }
    }
    return std::nullopt;
  }

  static bool may_have_executed(Outcome outcome) {
    return outcome == Outcome::pending || outcome == Outcome::unknown;
  }

  /// Assigns `entry` to the earliest-returning operation in `unmatched_ops` that got the entry's
  /// reply and did not return before the entry was applied. Returns false if there is none.
  bool match_earliest_return(std::vector<OperationId>& unmatched_ops, u64 entry) {
    auto earliest_return = unmatched_ops.end();
    for (auto at = unmatched_ops.begin(); at != unmatched_ops.end(); ++at) {
      const std::string_view reply = history_.reply(operation(*at));
      if (!reply.empty() && reply != replay_.reply(entry)) continue;
      if (operation(*at).returned_event < history_length_at_apply(entry)) continue;
      const bool returns_earlier =
          earliest_return == unmatched_ops.end() ||
          operation(*at).returned_event < operation(*earliest_return).returned_event;
      if (returns_earlier) earliest_return = at;
    }
    if (earliest_return == unmatched_ops.end()) return false;
    linearization_indexes_[earliest_return->value] = entry + 1;
    unmatched_ops.erase(earliest_return);
    return true;
  }

  Finding unrequested_entry_violation(const typename Replay::PayloadClass& payload_class,
                                      u64 entry) const {
    return violation_of(
        "linearizability",
        "entry " + std::to_string(entry + 1) + " of term " +
            std::to_string(log_.entries()[entry].term.value) + " (" +
            join_words(payload_class.words) +
            ") matches no client request: the command was executed twice, was executed although it "
            "was rejected, or its client got a reply other than " +
            reply_text(replay_.reply(entry)));
  }

  Finding unmatched_write_violation(OperationId id, std::span<const u64> entries) const {
    const std::string description = describe(history_, id);
    for (const u64 entry : entries) {
      const bool is_matched =
          std::ranges::find(linearization_indexes_, entry + 1) != linearization_indexes_.end();
      if (is_matched) continue;
      return violation_of("linearizability",
                          description + " contradicts entry " + std::to_string(entry + 1) +
                              " of the log, whose reply is " + reply_text(replay_.reply(entry)));
    }
    return violation_of("acknowledged_survives", description + " is in no committed entry");
  }

  /// Checks that each client's pipelined writes took effect in the order they were sent.
  Finding check_pipeline_order() const {
    std::map<u64, OperationId> newest;  // last write visited, per client
    std::vector<OperationId> writes;
    for (const typename Replay::PayloadClass& payload_class : replay_.classes()) {
      // Skip identical commands, whose relative order cannot be determined.
      if (payload_class.operations.size() == 1) writes.push_back(payload_class.operations[0]);
    }
    std::ranges::sort(writes);
    for (const OperationId id : writes) {
      if (operation(id).outcome != Outcome::ok || linearization_indexes_[id.value] == kUnmatched) {
        continue;
      }
      const auto [previous_write, is_first_write] =
          newest.try_emplace(operation(id).process % kProcessIdStride, id);
      if (!is_first_write &&
          linearization_indexes_[previous_write->second.value] > linearization_indexes_[id.value]) {
        return violation_of("client_order", describe(history_, id) +
                                                " took effect before an earlier command of the "
                                                "same client: " +
                                                describe(history_, previous_write->second));
      }
      previous_write->second = id;
    }
    return std::nullopt;
  }

  // ---- Matching reads to states ---------------------------------------------------------------

  /// Visits the reads in return order and assigns each the earliest state that yields its reply,
  /// which constrains later reads the least.
  Finding linearize_reads() {
    std::vector<OperationId> completed_ops;
    for (u32 at = 0; at < history_.operations().size(); ++at) {
      if (history_.operations()[at].outcome == Outcome::ok) {
        completed_ops.push_back(OperationId{at});
      }
    }
    std::ranges::sort(completed_ops, {},
                      [&](OperationId id) { return operation(id).returned_event; });
    // For each history event, the highest log index that any client had observed before it.
    std::vector<u64> newest_seen_before_event(history_.events() + 1, 0);
    u64 newest = 0;
    u64 event = 0;
    std::vector<std::string_view> words;
    for (const OperationId id : completed_ops) {
      for (; event <= operation(id).returned_event; ++event) {
        newest_seen_before_event[event] = newest;
      }
      history_.words(operation(id), words);
      auto read = replay_.parse_read_command(words);
      if constexpr (requires { read->recorded; }) {
        if (read) read->recorded = history_.reply(operation(id));
      }
      if (read && !history_.reply(operation(id)).empty()) {
        const u64 earliest_index =
            first_timely_index(id, *read, newest_seen_before_event[operation(id).invoked_event]);
        if (Finding finding = linearize_read(id, *read, earliest_index)) {
          finding->site.operations = {id};
          return finding;
        }
      }
      if (linearization_indexes_[id.value] != kUnmatched) {
        newest = std::max(newest, linearization_indexes_[id.value]);
      }
    }
    return std::nullopt;
  }

  /// A read that gets the time must see an entry whose timestamp is recent, so skips those that
  /// were applied well before it was sent.
  u64 first_timely_index(OperationId id, const typename Replay::Read& read, u64 index) const {
    if constexpr (requires { replay_.needs_time(read); }) {
      constexpr Duration kTimestampAgeMax = milliseconds(20);  // a tick, plus drift and rounding
      const auto is_outdated = [&](const CommittedEntry& entry) {
        return entry.has_steady_time &&
               entry.applied_at + kTimestampAgeMax < operation(id).invoked_at;
      };
      while (replay_.needs_time(read) && index != 0 && index < log_.entries().size() &&
             is_outdated(log_.entries()[index - 1])) {
        index += 1;
      }
    }
    return index;
  }

  bool read_matches_state(OperationId id, const typename Replay::Read& read, u64 entries) {
    reply_.clear();
    replay_.append_read_reply(read, entries, reply_);
    return reply_ == history_.reply(operation(id));
  }

  Finding linearize_read(OperationId id, const typename Replay::Read& read, u64 earliest_index) {
    u64 newest = earliest_index;
    while (newest < log_.entries().size() &&
           history_length_at_apply(newest) <= operation(id).returned_event) {
      newest += 1;
    }
    for (u64 entries = earliest_index; entries <= newest; ++entries) {
      if (!read_matches_state(id, read, entries)) continue;
      linearization_indexes_[id.value] = entries;
      return std::nullopt;
    }
    // `reply_` now holds the model's reply in the newest of the candidate states.
    return violation_of("linearizability",
                        describe(history_, id) + " matches no state between entry " +
                            std::to_string(earliest_index) +
                            ", the newest one already observed, and entry " +
                            std::to_string(newest) +
                            ", the last one applied by then (at which the reply would be " +
                            reply_text(reply_) + ")");
  }

  const History& history_;
  const CommittedLog& log_;
  Replay replay_;
  Waiver is_waived_;
  std::vector<u64> linearization_indexes_;  // log index at which each operation took effect
  std::string reply_;
};

}  // namespace

Finding check_against_log(const History& history, const CommittedLog& log,
                          u64 preloaded_entry_count, const Waiver& waive) {
  return LogOrderChecker<LogReplay>{history, log, preloaded_entry_count}.run(waive);
}

Finding check_against_user_type(const History& history, const CommittedLog& log,
                                const kv::Service& service) {
  using ReloadMode = TypedReplay::ReloadMode;
  if (Finding finding =
          LogOrderChecker<TypedReplay>{history, log, service, ReloadMode::without_reloads}.run()) {
    return finding;
  }
  TypedReplay without_reloads{history, service, ReloadMode::without_reloads};
  TypedReplay with_reloads{history, service, ReloadMode::with_reloads};
  const u64 size = log.entries().size();
  const bool replayed_all =
      without_reloads.advance_to(log, size) && with_reloads.advance_to(log, size);
  SNOWFLK_ASSERT(replayed_all);
  for (u64 entry = 0; entry < size; ++entry) {
    if (without_reloads.reply(entry) == with_reloads.reply(entry)) continue;
    return violation_of(
        "rebuilt_state",
        "entry " + std::to_string(entry + 1) + " (" +
            join_words(without_reloads.classes()[without_reloads.payload_class_of(entry)].words) +
            ") is answered with " + reply_text(without_reloads.reply(entry)) +
            " by replicas, and "
            "with " +
            reply_text(with_reloads.reply(entry)) +
            " by a state that was serialized and reloaded. Does apply() depend on "
            "hash table iteration order, on a memory address or on data that is not serialized?");
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
