#include "sim/report/page/history/history_page.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "core/trace/json.hpp"
#include "sim/report/page/history/history_labels.hpp"
#include "sim/report/page/page_data.hpp"

namespace snowflk::sim::page {
namespace {

constexpr std::size_t kReportKeysMax = 1000;
constexpr std::size_t kFirstKeyRowsMax = 10'000;
constexpr std::size_t kOtherKeysRowsMax = 40'000;  // total for all other keys
constexpr std::size_t kKeyNamesShownMax = 4;

/// Parses the commands of a history. A command is valid until the next one is parsed.
class CommandReader {
 public:
  explicit CommandReader(const History& history) : history_(history) {}
  /// REQUIRES: the checker supports the operation's command.
  Command operator()(OperationId id) { return parse(id).value(); }
  /// Returns an error for commands that the checker skips, such as admin commands.
  std::expected<Command, std::string> parse(OperationId id) {
    history_.words(history_.operation(id), words_);
    return parse_command(words_);
  }

 private:
  const History& history_;
  std::vector<std::string_view> words_;
};

struct ShownKey {
  const KeyLinearization* key = nullptr;
  std::set<std::string_view> names = {};
  std::vector<OperationId> unchecked_ops = {};  // failed operations and unanswered reads
};

/// Sorts the keys: the one that the checker reported, other non-linearizable keys, undecided keys,
/// then the rest.
std::vector<ShownKey> keys_to_show(std::span<const KeyLinearization> keys,
                                   std::span<const OperationId> counterexample) {
  std::vector<ShownKey> shown;
  for (const KeyLinearization& key : keys) shown.push_back({.key = &key});
  const auto rank = [&](const ShownKey& shown_key) {
    if (shown_key.key->linearizability == Linearizability::linearizable) return 3;
    if (shown_key.key->linearizability == Linearizability::undecided) return 2;
    return !counterexample.empty() &&
                   std::ranges::binary_search(shown_key.key->operations, counterexample[0])
               ? 0
               : 1;
  };
  std::ranges::sort(shown, {}, [&](const ShownKey& shown_key) {
    return std::pair{rank(shown_key), shown_key.key - keys.data()};
  });
  shown.resize(std::min(shown.size(), kReportKeysMax));
  return shown;
}

/// Fills in each key's names, and the operations on it that the checker ignored.
void collect_key_details(const History& history, std::vector<ShownKey>& shown) {
  CommandReader command_of{history};
  std::map<std::string_view, ShownKey*> by_name;
  std::vector<bool> is_checked(history.operations().size());
  for (ShownKey& shown_key : shown) {
    for (const OperationId id : shown_key.key->operations) {
      is_checked[id.value] = true;
      const Command command = command_of(id);
      for (std::size_t at = 0; at < command.key_count(); ++at) {
        shown_key.names.insert(command.key(at));
      }
    }
    for (const std::string_view name : shown_key.names) by_name[name] = &shown_key;
  }
  for (OperationId id; id.value < is_checked.size(); ++id.value) {
    if (is_checked[id.value]) continue;
    const auto command = command_of.parse(id);
    for (std::size_t at = 0; command && at < command->key_count(); ++at) {
      const auto found = by_name.find(command->key(at));
      if (found == by_name.end()) continue;
      std::vector<OperationId>& unchecked_ops = found->second->unchecked_ops;
      if (unchecked_ops.empty() || unchecked_ops.back() != id) unchecked_ops.push_back(id);
    }
  }
}

struct LinearizationRow {
  OperationId id;
  std::size_t linearization_position = 0;  // 1-based position in the linearization; 0 if not in it
  u64 effective_after_event = 0;           // if linearized, it takes effect right after this event
};

/// Lists the linearized operations, then the first one that cannot be linearized, then the rest.
/// Operations that had no effect are placed by invocation time.
std::vector<LinearizationRow> linearization_rows(const History& history, const ShownKey& shown) {
  const KeyLinearization& key = *shown.key;
  std::vector<OperationId> linearized_ops = key.order;
  if (key.blocked_operation) linearized_ops.push_back(*key.blocked_operation);
  std::ranges::sort(linearized_ops);
  std::vector<OperationId> unlinearized_ops = shown.unchecked_ops;
  std::ranges::set_difference(key.operations, linearized_ops, std::back_inserter(unlinearized_ops));
  std::ranges::sort(unlinearized_ops);
  std::vector<LinearizationRow> rows;
  std::vector<LinearizationRow> deferred_rows;
  auto other = unlinearized_ops.begin();
  u64 effective_after_event = 0;
  for (std::size_t at = 0; at < key.order.size(); ++at) {
    effective_after_event =
        std::max(effective_after_event, history.operation(key.order[at]).invoked_event);
    for (; other != unlinearized_ops.end() &&
           history.operation(*other).invoked_event < effective_after_event;
         ++other) {
      (history.operation(*other).outcome == Outcome::ok ? deferred_rows : rows)
          .push_back({.id = *other});
    }
    rows.push_back({.id = key.order[at],
                    .linearization_position = at + 1,
                    .effective_after_event = effective_after_event});
  }
  if (key.blocked_operation) rows.push_back({.id = *key.blocked_operation});
  rows.insert(rows.end(), deferred_rows.begin(), deferred_rows.end());
  for (; other != unlinearized_ops.end(); ++other) rows.push_back({.id = *other});
  return rows;
}

/// Writes one key's rows as JSON, replaying its linearization on the model to get the values.
class KeyRowsJsonWriter {
 public:
  KeyRowsJsonWriter(const History& history, const ShownKey& shown,
                    std::span<const OperationId> counterexample, trace::JsonWriter& json)
      : history_(history),
        shown_key_(shown),
        counterexample_(counterexample),
        json_(json),
        command_of_(history) {}

  void write(std::size_t rows_max, bool is_inconclusive) {
    const KeyLinearization& key = *shown_key_.key;
    const std::vector<LinearizationRow> rows = linearization_rows(history_, shown_key_);
    json_.begin_object().key("names").begin_array();
    std::size_t names = 0;
    for (const std::string_view name : shown_key_.names) {
      if (++names <= kKeyNamesShownMax) json_.value(word_label(name));
    }
    json_.end_array().member("joined", names);
    json_.member("verdict", is_inconclusive ? "inconclusive" : name_of(key.linearizability));
    json_.member("proven", key.is_proven_longest).member("operations", rows.size());
    json_.member("ordered", key.order.size()).key("rows").begin_array();
    const auto blocked_operation = std::ranges::find_if(
        rows, [&](const auto& row) { return row.id == key.blocked_operation; });
    const std::size_t failure_row =
        key.blocked_operation ? static_cast<std::size_t>(blocked_operation - rows.begin()) : 0;
    const std::size_t end = std::min(rows.size(), std::max(failure_row + rows_max / 4, rows_max));
    for (std::size_t at = 0; at < rows.size(); ++at) {
      const bool in_counterexample = std::ranges::binary_search(counterexample_, rows[at].id);
      const bool is_shown =
          (at < end && at + rows_max >= end) ||
          (in_counterexample && ++rows_outside_window_ <= kExtraCounterexampleRowsMax);
      if (rows[at].linearization_position != 0) model_.apply(command_of_(rows[at].id));
      if (is_shown) write_row(rows[at], at, in_counterexample);
    }
    json_.end_array().end_object();
  }

 private:
  // limit on reported operations that are shown outside the row window
  static constexpr std::size_t kExtraCounterexampleRowsMax = 100;

  void write_row(const LinearizationRow& row, std::size_t row_index, bool in_counterexample) {
    const Operation& operation = history_.operation(row.id);
    const Command command = command_of_(row.id);
    const std::string_view reply = history_.reply(operation);
    json_.begin_object().member("place", row_index);
    json_.member("process", std::to_string(operation.process));
    json_.member("command", command_label(command.words)).member("reply", reply_label(reply));
    json_.member("invoked", operation.invoked_event);
    json_.member("from", instant_text(operation.invoked_at));
    if (operation.returned_event != kNoEvent) {
      json_.member("returned", operation.returned_event);
      json_.member("to", instant_text(operation.returned_at));
    }
    if (operation.outcome == Outcome::failed) json_.member("failed", true);
    if (in_counterexample) json_.member("named", true);
    if (row.linearization_position != 0) {
      json_.member("step", row.linearization_position).member("after", row.effective_after_event);
      json_.member("value", values_label(command, model_, shown_key_.names.size() > 1));
    }
    if (row.id == shown_key_.key->blocked_operation) {
      json_.member("stuck", mismatch(command, reply));
    }
    json_.end_object();
  }

  /// Returns why `command` cannot be linearized next, or "" if it can. This applies it to the
  /// model, so no other command may be applied afterwards.
  std::string mismatch(const Command& command, std::string_view actual_reply) {
    const std::string_view expected = model_.apply(command);
    return actual_reply.empty() || actual_reply == expected
               ? ""
               : mismatch_label(command, expected, actual_reply);
  }

  const History& history_;
  const ShownKey& shown_key_;
  std::span<const OperationId> counterexample_;
  trace::JsonWriter& json_;
  CommandReader command_of_;
  Model model_;
  std::size_t rows_outside_window_ = 0;
};

}  // namespace

std::string history_page(const History& history, std::span<const KeyLinearization> keys,
                         std::span<const OperationId> counterexample,
                         std::string_view header_fields, bool is_inconclusive) {
  std::vector<ShownKey> shown = keys_to_show(keys, counterexample);
  collect_key_details(history, shown);
  std::string text;
  trace::JsonWriter json{text};
  json.begin_object().member("operations", history.operations().size());
  json.member("partitions", keys.size()).key("keys").begin_array();
  for (std::size_t at = 0; at < shown.size(); ++at) {
    const std::size_t rows_per_key = std::min(kFirstKeyRowsMax, kOtherKeysRowsMax / shown.size());
    KeyRowsJsonWriter{history, shown[at], counterexample, json}.write(
        at == 0 ? kFirstKeyRowsMax : rows_per_key, is_inconclusive);
  }
  json.end_array().end_object();
  constexpr std::array<std::string_view, 1> kNoNames{""};
  return PageData{0}.pack(std::string{header_fields} + ",\"history\":" + text,
                          {.kinds = kNoNames, .messages = kNoNames});
}

}  // namespace snowflk::sim::page
