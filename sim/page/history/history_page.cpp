#include "sim/page/history/history_page.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "core/trace/json.hpp"
#include "sim/page/history/history_labels.hpp"
#include "sim/page/page_data.hpp"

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
  std::vector<OperationId> ignored = {};  // failed operations and unanswered reads
};

/// Sorts the keys: the one that the checker reported, other non-linearizable keys, undecided keys,
/// then the rest.
std::vector<ShownKey> keys_to_show(std::span<const KeyLinearization> keys,
                                   std::span<const OperationId> counterexample) {
  std::vector<ShownKey> shown;
  for (const KeyLinearization& key : keys) shown.push_back({.key = &key});
  const auto rank = [&](const ShownKey& each) {
    if (each.key->judgement == Linearizability::linearizable) return 3;
    if (each.key->judgement == Linearizability::undecided) return 2;
    return !counterexample.empty() &&
                   std::ranges::binary_search(each.key->operations, counterexample[0])
               ? 0
               : 1;
  };
  std::ranges::sort(shown, {}, [&](const ShownKey& each) {
    return std::pair{rank(each), each.key - keys.data()};
  });
  shown.resize(std::min(shown.size(), kReportKeysMax));
  return shown;
}

/// Fills in each key's names, and the operations on it that the checker ignored.
void collect_key_details(const History& history, std::vector<ShownKey>& shown) {
  CommandReader command_of{history};
  std::map<std::string_view, ShownKey*> by_name;
  std::vector<bool> is_checked(history.operations().size());
  for (ShownKey& each : shown) {
    for (const OperationId id : each.key->operations) {
      is_checked[id.value] = true;
      const Command command = command_of(id);
      for (std::size_t at = 0; at < command.key_count(); ++at) each.names.insert(command.key(at));
    }
    for (const std::string_view name : each.names) by_name[name] = &each;
  }
  for (OperationId id; id.value < is_checked.size(); ++id.value) {
    if (is_checked[id.value]) continue;
    const auto command = command_of.parse(id);
    for (std::size_t at = 0; command && at < command->key_count(); ++at) {
      const auto found = by_name.find(command->key(at));
      if (found == by_name.end()) continue;
      std::vector<OperationId>& ignored = found->second->ignored;
      if (ignored.empty() || ignored.back() != id) ignored.push_back(id);
    }
  }
}

struct OrderRow {
  OperationId id;
  std::size_t step = 0;  // 1-based position in the linearization; 0 if not in it
  u64 after = 0;         // if linearized, it takes effect right after this event
};

/// Lists the linearized operations, then the first one that cannot be linearized, then the rest.
/// Operations that had no effect are placed by invocation time.
std::vector<OrderRow> order_rows(const History& history, const ShownKey& shown) {
  const KeyLinearization& key = *shown.key;
  std::vector<OperationId> placed = key.order;
  if (key.stuck) placed.push_back(*key.stuck);
  std::ranges::sort(placed);
  std::vector<OperationId> others = shown.ignored;
  std::ranges::set_difference(key.operations, placed, std::back_inserter(others));
  std::ranges::sort(others);
  std::vector<OrderRow> rows;
  std::vector<OrderRow> later;
  auto other = others.begin();
  u64 after = 0;
  for (std::size_t at = 0; at < key.order.size(); ++at) {
    after = std::max(after, history.operation(key.order[at]).invoked_event);
    for (; other != others.end() && history.operation(*other).invoked_event < after; ++other) {
      (history.operation(*other).outcome == Outcome::ok ? later : rows).push_back({.id = *other});
    }
    rows.push_back({.id = key.order[at], .step = at + 1, .after = after});
  }
  if (key.stuck) rows.push_back({.id = *key.stuck});
  rows.insert(rows.end(), later.begin(), later.end());
  for (; other != others.end(); ++other) rows.push_back({.id = *other});
  return rows;
}

/// Writes one key's rows as JSON, replaying its linearization on the model to get the values.
class KeyWriter {
 public:
  KeyWriter(const History& history, const ShownKey& shown,
            std::span<const OperationId> counterexample, trace::JsonWriter& json)
      : history_(history),
        shown_(shown),
        counterexample_(counterexample),
        json_(json),
        command_of_(history) {}

  void write(std::size_t rows_max) {
    const KeyLinearization& key = *shown_.key;
    const std::vector<OrderRow> rows = order_rows(history_, shown_);
    json_.begin_object().key("names").begin_array();
    std::size_t names = 0;
    for (const std::string_view name : shown_.names) {
      if (++names <= kKeyNamesShownMax) json_.value(word_label(name));
    }
    json_.end_array().member("joined", names).member("verdict", name_of(key.judgement));
    json_.member("proven", key.is_proven).member("operations", rows.size());
    json_.member("ordered", key.order.size()).key("rows").begin_array();
    const auto stuck =
        std::ranges::find_if(rows, [&](const auto& row) { return row.id == key.stuck; });
    const std::size_t focus = key.stuck ? static_cast<std::size_t>(stuck - rows.begin()) : 0;
    const std::size_t end = std::min(rows.size(), std::max(focus + rows_max / 4, rows_max));
    for (std::size_t at = 0; at < rows.size(); ++at) {
      const bool in_counterexample = std::ranges::binary_search(counterexample_, rows[at].id);
      const bool is_shown = (at < end && at + rows_max >= end) ||
                            (in_counterexample && ++outside_window_ <= kOutsideWindowMax);
      if (rows[at].step != 0) model_.apply(command_of_(rows[at].id));
      if (is_shown) write_row(rows[at], at, in_counterexample);
    }
    json_.end_array().end_object();
  }

 private:
  // limit on reported operations that are shown outside the row window
  static constexpr std::size_t kOutsideWindowMax = 100;

  void write_row(const OrderRow& row, std::size_t row_index, bool in_counterexample) {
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
    if (row.step != 0) {
      json_.member("step", row.step).member("after", row.after);
      json_.member("value", values_label(command, model_, shown_.names.size() > 1));
    }
    if (row.id == shown_.key->stuck) json_.member("stuck", mismatch(command, reply));
    json_.end_object();
  }

  /// Returns why `command` cannot be linearized next, or "" if it can. This applies it to the
  /// model, so no other command may be applied afterwards.
  std::string mismatch(const Command& command, std::string_view got) {
    const std::string_view expected = model_.apply(command);
    return got.empty() || got == expected ? "" : mismatch_label(command, expected, got);
  }

  const History& history_;
  const ShownKey& shown_;
  std::span<const OperationId> counterexample_;
  trace::JsonWriter& json_;
  CommandReader command_of_;
  Model model_;
  std::size_t outside_window_ = 0;
};

}  // namespace

std::string history_page(const History& history, std::span<const KeyLinearization> keys,
                         std::span<const OperationId> counterexample,
                         std::string_view header_fields) {
  std::vector<ShownKey> shown = keys_to_show(keys, counterexample);
  collect_key_details(history, shown);
  std::string text;
  trace::JsonWriter json{text};
  json.begin_object().member("operations", history.operations().size());
  json.member("partitions", keys.size()).key("keys").begin_array();
  for (std::size_t at = 0; at < shown.size(); ++at) {
    const std::size_t rows_per_key = std::min(kFirstKeyRowsMax, kOtherKeysRowsMax / shown.size());
    KeyWriter{history, shown[at], counterexample, json}.write(at == 0 ? kFirstKeyRowsMax
                                                                      : rows_per_key);
  }
  json.end_array().end_object();
  constexpr std::array<std::string_view, 1> kNone{""};
  return PageData{0}.pack(std::string{header_fields} + ",\"history\":" + text,
                          {.kinds = kNone, .messages = kNone});
}

}  // namespace snowflk::sim::page
