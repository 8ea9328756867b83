#include "sim/check/clients/log_order.hpp"

#include <algorithm>
#include <map>

#include "sim/base/text/command_text.hpp"
#include "sim/check/clients/typed_replay.hpp"
#include "sim/history/linearizability.hpp"

namespace snowflk::sim {
namespace {

std::string joined(std::span<const std::string_view> words) {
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
class LogOrder {
 public:
  template <class... Arguments>
  LogOrder(const History& history, const CommittedLog& log, const Arguments&... arguments)
      : history_(history),
        log_(log),
        replay_(history, arguments...),
        positions_(history.operations().size(), kUnmatched) {}

  Finding run(const Waiver& waive = {}) {
    waive_ = waive;
    if (!replay_.advance_to(log_, log_.entries().size())) {
      return unless_waived(unknown_entry());
    }
    std::vector<std::vector<u64>> entries(replay_.classes().size());
    for (u64 entry = 0; entry < replay_.size(); ++entry) {
      if (replay_.class_of(entry) != Replay::kNoClass) {
        entries[replay_.class_of(entry)].push_back(entry);
      }
    }
    for (u32 at = 0; at < entries.size(); ++at) {
      if (Finding finding = match(replay_.classes()[at], entries[at])) return finding;
    }
    if (Finding finding = unless_waived(check_order())) return finding;
    return unless_waived(linearize_reads());
  }

 private:
  static constexpr u64 kUnmatched = UINT64_MAX;

  Finding unless_waived(const Finding& finding) const {
    return finding && waive_ && waive_(*finding) ? std::nullopt : finding;
  }

  Finding unknown_entry() const {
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
  [[nodiscard]] u64 applied_event(u64 entry) const { return log_.entries()[entry].client_events; }

  /// Matches each acknowledged operation to an entry with the same payload. Greedily assigns each
  /// entry, in log order, to the eligible operation that returned first. This finds a complete
  /// matching whenever one exists.
  Finding match(const typename Replay::PayloadClass& payload_class, std::span<const u64> entries) {
    std::vector<OperationId> waiting;
    std::size_t next = 0;
    u64 indeterminate = 0;     // operations of unknown outcome that may have led to this entry
    std::optional<u64> start;  // entry that a script preloaded into the log
    for (const u64 entry : entries) {
      for (; next < payload_class.operations.size(); ++next) {
        const OperationId id = payload_class.operations[next];
        if (operation(id).invoked_event >= applied_event(entry)) break;
        if (operation(id).outcome == Outcome::ok) waiting.push_back(id);
        if (may_have_executed(operation(id).outcome)) indeterminate += 1;
      }
      if (payload_class.preloaded_index == entry + 1) {
        start = entry;
        continue;
      }
      if (match_earliest_return(waiting, entry)) continue;
      if (indeterminate != 0) {
        indeterminate -= 1;
      } else if (Finding finding = unless_waived(unrequested_entry(payload_class, entry))) {
        return finding;
      }
    }
    // If the preloaded entry was lost, an identical client command may have taken its index.
    if (start) match_earliest_return(waiting, *start);
    return find_unmatched(payload_class, entries);
  }

  Finding find_unmatched(const typename Replay::PayloadClass& payload_class,
                         std::span<const u64> entries) const {
    for (const OperationId id : payload_class.operations) {
      const bool answered = operation(id).outcome == Outcome::ok;
      if (!answered || positions_[id.value] != kUnmatched) continue;
      if (Finding finding = unless_waived(unmatched_write(id, entries))) return finding;
    }
    return std::nullopt;
  }

  static bool may_have_executed(Outcome outcome) {
    return outcome == Outcome::pending || outcome == Outcome::unknown;
  }

  /// Assigns `entry` to the earliest-returning operation in `waiting` that got the entry's reply
  /// and did not return before the entry was applied. Returns false if there is none.
  bool match_earliest_return(std::vector<OperationId>& waiting, u64 entry) {
    auto soonest = waiting.end();
    for (auto at = waiting.begin(); at != waiting.end(); ++at) {
      const std::string_view reply = history_.reply(operation(*at));
      if (!reply.empty() && reply != replay_.reply(entry)) continue;
      if (operation(*at).returned_event < applied_event(entry)) continue;
      const bool sooner = soonest == waiting.end() ||
                          operation(*at).returned_event < operation(*soonest).returned_event;
      if (sooner) soonest = at;
    }
    if (soonest == waiting.end()) return false;
    positions_[soonest->value] = entry + 1;
    waiting.erase(soonest);
    return true;
  }

  Finding unrequested_entry(const typename Replay::PayloadClass& payload_class, u64 entry) const {
    return violation_of("linearizability",
                        "entry " + std::to_string(entry + 1) + " of term " +
                            std::to_string(log_.entries()[entry].term.value) + " (" +
                            joined(payload_class.words) +
                            ") matches no request of a client: a command was executed twice or "
                            "despite a refusal, or its reply differs");
  }

  Finding unmatched_write(OperationId id, std::span<const u64> entries) const {
    const std::string what = describe(history_, id);
    for (const u64 entry : entries) {
      const bool taken = std::ranges::find(positions_, entry + 1) != positions_.end();
      if (taken) continue;
      return violation_of("linearizability",
                          what + " contradicts entry " + std::to_string(entry + 1) +
                              " of the log, whose reply is " + reply_text(replay_.reply(entry)));
    }
    return violation_of("acknowledged_survives", what + " is in no committed entry");
  }

  /// Checks that each client's pipelined writes took effect in the order they were sent.
  Finding check_order() const {
    std::map<u64, OperationId> newest;  // last write visited, per client
    std::vector<OperationId> writes;
    for (const typename Replay::PayloadClass& payload_class : replay_.classes()) {
      // Skip identical commands, whose relative order cannot be determined.
      if (payload_class.operations.size() == 1) writes.push_back(payload_class.operations[0]);
    }
    std::ranges::sort(writes);
    for (const OperationId id : writes) {
      if (operation(id).outcome != Outcome::ok || positions_[id.value] == kUnmatched) continue;
      const auto [before, first] = newest.try_emplace(operation(id).process % kProcessIdStride, id);
      if (!first && positions_[before->second.value] > positions_[id.value]) {
        return violation_of("client_order", describe(history_, id) +
                                                " took effect before an earlier command of the "
                                                "same client: " +
                                                describe(history_, before->second));
      }
      before->second = id;
    }
    return std::nullopt;
  }

  // ---- Matching reads to states ---------------------------------------------------------------

  /// Visits the reads in return order and assigns each the earliest state that yields its reply,
  /// which constrains later reads the least.
  Finding linearize_reads() {
    std::vector<OperationId> returned;
    for (u32 at = 0; at < history_.operations().size(); ++at) {
      if (history_.operations()[at].outcome == Outcome::ok) returned.push_back(OperationId{at});
    }
    std::ranges::sort(returned, {}, [&](OperationId id) { return operation(id).returned_event; });
    std::vector<u64> seen(history_.events() + 1, 0);  // newest log index observed before each event
    u64 newest = 0;
    u64 event = 0;
    std::vector<std::string_view> words;
    for (const OperationId id : returned) {
      for (; event <= operation(id).returned_event; ++event) seen[event] = newest;
      history_.words(operation(id), words);
      auto read = replay_.as_read(words);
      if constexpr (requires { read->recorded; }) {
        if (read) read->recorded = history_.reply(operation(id));
      }
      if (read && !history_.reply(operation(id)).empty()) {
        const u64 oldest = seen[operation(id).invoked_event];
        if (Finding finding = linearize_read(id, *read, oldest)) return finding;
      }
      if (positions_[id.value] != kUnmatched) newest = std::max(newest, positions_[id.value]);
    }
    return std::nullopt;
  }

  bool read_matches_state(OperationId id, const typename Replay::Read& read, u64 entries) {
    reply_.clear();
    replay_.answer(read, entries, reply_);
    return reply_ == history_.reply(operation(id));
  }

  Finding linearize_read(OperationId id, const typename Replay::Read& read, u64 oldest) {
    u64 newest = oldest;
    while (newest < log_.entries().size() &&
           applied_event(newest) <= operation(id).returned_event) {
      newest += 1;
    }
    for (u64 entries = oldest; entries <= newest; ++entries) {
      if (!read_matches_state(id, read, entries)) continue;
      positions_[id.value] = entries;
      return std::nullopt;
    }
    return violation_of("linearizability",
                        describe(history_, id) + " fits no state between entry " +
                            std::to_string(oldest) + ", which others had seen before, and entry " +
                            std::to_string(newest) + ", the last one applied by then");
  }

  const History& history_;
  const CommittedLog& log_;
  Replay replay_;
  Waiver waive_;
  std::vector<u64> positions_;  // log index at which each operation took effect
  std::string reply_;
};

}  // namespace

Finding check_against_log(const History& history, const CommittedLog& log, u64 starting_entries,
                          const Waiver& waive) {
  return LogOrder<LogReplay>{history, log, starting_entries}.run(waive);
}

Finding check_against_user_type(const History& history, const CommittedLog& log,
                                const kv::Service& service) {
  using States = TypedReplay::States;
  if (Finding finding = LogOrder<TypedReplay>{history, log, service, States::kept}.run()) {
    return finding;
  }
  TypedReplay kept{history, service, States::kept};
  TypedReplay rebuilt{history, service, States::rebuilt};
  const u64 size = log.entries().size();
  const bool known = kept.advance_to(log, size) && rebuilt.advance_to(log, size);
  SNOWFLK_ASSERT(known);
  for (u64 entry = 0; entry < size; ++entry) {
    if (kept.reply(entry) == rebuilt.reply(entry)) continue;
    return violation_of(
        "rebuilt_state",
        "entry " + std::to_string(entry + 1) + " (" +
            joined(kept.classes()[kept.class_of(entry)].words) + ") is answered with " +
            reply_text(kept.reply(entry)) +
            " by replicas, and "
            "with " +
            reply_text(rebuilt.reply(entry)) +
            " by a state that was rebuilt from its encoding. Does apply() depend on "
            "the order in a hash table, on an address or on something that is not a field?");
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
