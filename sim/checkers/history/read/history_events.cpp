#include "sim/checkers/history/read/history_events.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/kv/command_table.hpp"
#include "sim/base/text/encoding.hpp"
#include "sim/checkers/history/model.hpp"
#include "sim/checkers/history/sessions.hpp"

namespace snowflk::sim {
namespace {

std::string to_ascii_uppercase(std::string_view word) {
  std::string text{word};
  for (char& c : text) c = 'a' <= c && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return text;
}

/// Returns true for admin commands and for opening or closing a session. The checker skips these.
bool touches_no_key(std::string_view name) {
  const kv::CommandSpec* spec = kv::command_table().find(as_bytes(name));
  return spec != nullptr && (spec->flags & (kv::kNodeCommand | kv::kAdmin)) != 0 &&
         spec->name != "snowflk.call";
}

bool is_plain_read(const ParsedEvent& event) { return event.f == "read" || event.f == "get"; }

/// Maelstrom's errors for an operation that was executed, and found another value or none.
bool error_means_nil(const ParsedEvent& event) {
  if (event.type != EventType::fail) return false;
  if (event.error == "precondition-failed") return event.f == "cas";
  return event.error == "key-does-not-exist" && (event.f == "cas" || is_plain_read(event));
}

bool is_plain_write(const ParsedEvent& event) {
  return event.f == "write" || event.f == "put" || event.f == "append" || event.f == "cas";
}

}  // namespace

void ReadDiagnostics::warn(InputWarning::Kind kind, u64 line, std::string what) {
  const auto earlier = std::ranges::find(warnings, kind, &InputWarning::kind);
  if (earlier == warnings.end()) {
    warnings.push_back({.kind = kind, .line = line, .what = std::move(what)});
  } else {
    earlier->count += 1;
  }
}

std::optional<EventType> parse_event_type(std::string_view word) {
  if (word == "invoke") return EventType::invoke;
  if (word == "ok") return EventType::ok;
  if (word == "fail") return EventType::fail;
  if (word == "info") return EventType::info;
  return std::nullopt;
}

std::optional<OperationId> HistoryEvents::pending_operation(u64 process) const {
  const auto found = pending_by_process_.find(process);
  if (found == pending_by_process_.end()) return std::nullopt;
  return found->second.id;
}

const ParsedEvent* HistoryEvents::invocation(u64 process) const {
  const auto found = pending_by_process_.find(process);
  return found == pending_by_process_.end() ? nullptr : &found->second.invocation;
}

void HistoryEvents::skip_named_process(std::string_view name, bool is_info, u64 line) {
  if (name == "nemesis") return;
  diagnostics_.skipped.add(line);
  if (is_info) return;
  diagnostics_.warn(
      InputWarning::Kind::ignored_process, line,
      fmt::format("the operation of :{} is unknown, so it is not checked", name.substr(0, 40)));
}

u64 HistoryEvents::named_process(const std::string& name) {
  return process_numbers_.emplace(name, kSyntheticProcessBase + process_numbers_.size())
      .first->second;
}

std::string HistoryEvents::key_text(const Edn& key, u64 line) {
  if (key_types_.has_other_type(key)) {
    diagnostics_.warn(
        InputWarning::Kind::key_type, line,
        fmt::format("the key {} is a {} here but not above; both are checked as one key",
                    key.text.substr(0, 40), name_of(key.kind)));
  }
  return key.text;
}

std::string HistoryEvents::value_text(const Edn& value) {
  if (!value_types_.has_other_type(value)) return value.text;
  return fmt::format("{} (a {})", value.text, name_of(value.kind));
}

void HistoryEvents::record_time(const ParsedEvent& event) {
  if (!event.has_time && (event.type == EventType::invoke || event.type == EventType::ok)) {
    diagnostics_.has_all_times = false;
  }
  if (event.has_time && event.type == EventType::ok && event.at.value < latest_timestamp_.time) {
    diagnostics_.has_late_completion = true;
  }
  if (event.has_time && (latest_timestamp_.line == 0 || event.at.value >= latest_timestamp_.time)) {
    latest_timestamp_ = {.time = event.at.value, .line = event.line};
  }
}

void HistoryEvents::warn_if_key_missing(const ParsedEvent& event) {
  const bool keyless = !event.has_key && event.key == kRegisterKey;
  if (keyless && event.f != "txn" && !event.ignored_fields.key_like_name.empty()) {
    return diagnostics_.warn(InputWarning::Kind::missing_key, event.line,
                             fmt::format(R"(the field "{}" is ignored; a key must be named "key")",
                                         event.ignored_fields.key_like_name));
  }
  if (!is_plain_read(event) && !is_plain_write(event)) return;
  const bool had_keyed_and_keyless_ops = last_keyed_op_line_ != 0 && last_keyless_op_line_ != 0;
  (keyless ? last_keyless_op_line_ : last_keyed_op_line_) = event.line;
  if (had_keyed_and_keyless_ops || last_keyed_op_line_ == 0 || last_keyless_op_line_ == 0) return;
  diagnostics_.warn(
      InputWarning::Kind::missing_key, last_keyless_op_line_,
      fmt::format(
          "this operation has no key, unlike line {}, so it is checked as a separate register",
          last_keyed_op_line_));
}

ParseStatus HistoryEvents::invoke(const ParsedEvent& event, const std::vector<std::string>& words) {
  const u64 process = event.process;
  const std::vector<std::string_view> views(words.begin(), words.end());
  const auto command = parse_command(without_session_prefix(views));
  if (!command && !touches_no_key(views.front())) {
    return std::unexpected("expected a supported command, found " + command.error());
  }
  if (pending_operation(process)) {
    return std::unexpected("expected process " + std::to_string(process) +
                           " to complete its pending operation before it invokes another");
  }
  warn_if_key_missing(event);
  record_time(event);
  pending_by_process_[process] = {history_.invoke(process, event.at, views), event,
                                  latest_timestamp_};
  return {};
}

ParseStatus HistoryEvents::check_matches_invocation(u64 process, std::string_view f,
                                                    std::string_view key) const {
  const ParsedEvent* pending = invocation(process);
  if (pending == nullptr) return {};
  const auto expected = [&](std::string_view what, std::string_view invoked_text,
                            std::string_view found) {
    return std::unexpected("expected the completion of " + std::string{what} + " " +
                           std::string{invoked_text.substr(0, 40)} + ", which process " +
                           std::to_string(process) + " invoked, found " +
                           std::string{found.substr(0, 40)});
  };
  if (to_ascii_uppercase(pending->f) != to_ascii_uppercase(f)) {
    return expected("the command", to_ascii_uppercase(pending->f), f);
  }
  if (!key.empty() && pending->key != key) {
    return expected("an operation on key", pending->key, key);
  }
  return {};
}

ParseStatus HistoryEvents::finish(const ParsedEvent& event, std::string_view reply) {
  const auto pending = pending_by_process_.find(event.process);
  if (pending == pending_by_process_.end()) {
    return std::unexpected("expected an invoke of process " + std::to_string(event.process) +
                           " before this event");
  }
  SNOWFLK_ASSERT(event.type != EventType::invoke);
  Outcome outcome = Outcome::unknown;
  if (event.type == EventType::ok) outcome = Outcome::ok;
  if (event.type == EventType::fail) outcome = Outcome::failed;
  // Threads read the clock before they log, so neighbouring times may be out of order. But no
  // operation ends before an event that was logged before it began.
  const Timestamp& latest = pending->second.latest;
  if (outcome == Outcome::ok && event.has_time && latest.line != 0 &&
      event.at.value < latest.time) {
    diagnostics_.warn(InputWarning::Kind::time_order, event.line,
                      fmt::format("this event has an earlier time than line {}, but events are "
                                  "checked in the order of the file",
                                  latest.line));
  }
  record_time(event);
  history_.complete(pending->second.id, event.at, outcome,
                    outcome == Outcome::ok ? reply : std::string_view{});
  pending_by_process_.erase(pending);
  return {};
}

namespace {

using CommandOrError = std::expected<std::vector<std::string>, std::string>;

/// MGET if all steps read, MSET if all write, else TXN.
CommandOrError txn_command(const ParsedEvent& event) {
  const auto writes = std::ranges::count(event.steps, true, &TxnStep::writes);
  const bool only_reads = writes == 0;
  const bool only_writes = writes == std::ssize(event.steps);
  std::vector<std::string> words{only_reads ? "MGET" : only_writes ? "MSET" : "TXN"};
  for (const TxnStep& step : event.steps) {
    if (step.writes && !step.value) return std::unexpected("expected a value in [:w key value]");
    if (!only_reads && !only_writes) words.emplace_back(step.writes ? "w" : "r");
    words.push_back(event.has_key ? event.key + "/" + step.key : step.key);
    if (!only_reads) words.push_back(step.writes ? *step.value : "");
  }
  return words;
}

std::string txn_reply(const ParsedEvent& event) {
  std::string out;
  if (std::ranges::all_of(event.steps, &TxnStep::writes)) return std::string{reply::kOk};
  reply::array(event.steps.size(), out);
  for (const TxnStep& step : event.steps) {
    step.writes ? void(out += reply::kOk) : reply::bulk_or_nil(step.value, out);
  }
  return out;
}

/// The key that models a mutex: the event's key, or "mutex" if it has none.
std::string mutex_key(const ParsedEvent& event) {
  return event.key == kRegisterKey ? "mutex" : event.key;
}

/// Translates the operation to a Redis command. A nil value corresponds to a missing key.
CommandOrError to_redis_command(const ParsedEvent& event) {
  using Words = std::vector<std::string>;
  if (event.f == "txn") return txn_command(event);
  if (event.f == "acquire") return Words{"SET", mutex_key(event), "held", "NX"};
  if (event.f == "release") return Words{"DEL", mutex_key(event)};
  if (is_plain_read(event)) return Words{"GET", event.key};
  if (event.f == "append") {
    if (!event.value) return std::unexpected("expected a value to append");
    // Appending nothing to a missing key leaves it missing, where APPEND would create an empty
    // value.
    if (event.value->empty()) return Words{"GET", event.key};
    return Words{"APPEND", event.key, *event.value};
  }
  if (event.f == "write" || event.f == "put") {
    const bool deletes_key = !event.value || (event.f == "put" && event.value->empty());
    if (deletes_key) return Words{"DEL", event.key};
    return Words{"SET", event.key, *event.value};
  }
  if (event.f == "cas") {
    if (!event.value) return std::unexpected("expected [old new] as the value of cas");
    if (!event.old_value) return Words{"SET", event.key, *event.value, "NX"};
    return Words{"SET", event.key, *event.value, "IFEQ", *event.old_value};
  }
  return std::unexpected(
      "expected read, write, cas, txn, acquire, release, get, put or append, "
      "found '" +
      event.f.substr(0, 40) + "'");
}

std::string to_redis_reply(const ParsedEvent& event) {
  std::string out;
  if (event.f == "txn") return txn_reply(event);
  if (event.f == "release") return ":1\r\n";
  if (event.f == "cas" || event.f == "acquire") return std::string{reply::kOk};
  if (!is_plain_read(event)) return out;
  if (!event.value || (event.f == "get" && event.value->empty())) return std::string{reply::kNil};
  reply::bulk(*event.value, out);
  return out;
}

/// Checks that an `ok` event is consistent with its invocation. It may omit the written values.
ParseStatus check_completion(const ParsedEvent& call, const ParsedEvent& end,
                             ReadDiagnostics& diagnostics) {
  const auto differs = [](const auto& invoked, const auto& completed) {
    return completed && !completed->empty() && completed != invoked;
  };
  bool changed = is_plain_write(end) &&
                 (differs(call.value, end.value) || differs(call.old_value, end.old_value));
  if (!call.steps.empty() &&
      (end.has_value || !std::ranges::all_of(call.steps, &TxnStep::writes))) {
    const auto same_access = [](const TxnStep& a, const TxnStep& b) {
      return a.writes == b.writes && a.key == b.key;
    };
    if (!std::ranges::equal(call.steps, end.steps, same_access)) {
      return std::unexpected(fmt::format(
          "expected the reads and writes of the txn in line {}, in the same order", call.line));
    }
    changed = !std::ranges::equal(call.steps, end.steps, [&](const TxnStep& a, const TxnStep& b) {
      return !a.writes || !differs(a.value, b.value);
    });
  }
  if (changed) {
    diagnostics.warn(InputWarning::Kind::changed_value, end.line,
                     fmt::format("this {} completes with a different value than it was invoked "
                                 "with; only the value in line {} is used",
                                 end.f, call.line));
  }
  return {};
}

}  // namespace

bool is_client_function(std::string_view f) {
  static constexpr std::string_view kFunctions[] = {"read",    "write", "cas", "txn",   "acquire",
                                                    "release", "get",   "put", "append"};
  return std::ranges::find(kFunctions, f) != std::end(kFunctions);
}

ParseStatus add_jepsen_event(const ParsedEvent& event, HistoryEvents& events) {
  const bool is_ok = event.type == EventType::ok;
  const bool needs_value =
      event.type == EventType::invoke ? is_plain_write(event) : is_ok && is_plain_read(event);
  if (needs_value && !event.has_value) {
    events.diagnostics().warn(InputWarning::Kind::missing_value, event.line,
                              fmt::format("this {} has no value, so nil is assumed{}", event.f,
                                          event.ignored_fields.hint()));
  }
  // A completion need not repeat the key.
  const std::string_view key = event.has_key ? event.key : std::string_view{};
  if (event.type != EventType::invoke) {
    ParseStatus parse_status = events.check_matches_invocation(event.process, event.f, key);
    const ParsedEvent* call = events.invocation(event.process);
    if (parse_status && is_ok && call != nullptr) {
      parse_status = check_completion(*call, event, events.diagnostics());
    }
    if (!parse_status) return parse_status;
    if (!error_means_nil(event)) return events.finish(event, to_redis_reply(event));
    ParsedEvent answer = event;
    answer.type = EventType::ok;
    return events.finish(answer, reply::kNil);
  }
  const CommandOrError words = to_redis_command(event);
  if (!words) return std::unexpected(words.error());
  return events.invoke(event, *words);
}

namespace {

/// Reads any of the formats.
std::expected<History, InputError> read_any_format(std::string_view text,
                                                   ReadDiagnostics& diagnostics) {
  const std::string_view rest = skip_leading_comments(text);
  if (rest.empty()) return History{};
  const std::size_t first_inner_offset = rest.find_first_not_of(" \t\n,{[(");
  const char first = first_inner_offset == std::string_view::npos ? '\0' : rest[first_inner_offset];
  const bool starts_with_bracket = rest[0] == '{' || rest[0] == '[';
  if (rest[0] == '#' || rest[0] == '(' ||
      (starts_with_bracket && std::string_view{":#;"}.contains(first))) {
    return read_edn(text, diagnostics);
  }
  // The lines of a log may begin with a bracket too.
  if ((!starts_with_bracket || first != '"') && has_jepsen_lines(text)) {
    return read_jepsen_lines(text, diagnostics);
  }
  if (starts_with_bracket) return read_json(text, diagnostics);
  const auto before = std::ranges::count(text.substr(0, text.size() - rest.size()), '\n');
  return std::unexpected(
      InputError{.line = static_cast<u64>(before) + 1,
                 .what = "expected events as JSON objects ({\"process\": ...}), as EDN maps "
                         "({:process ...}), or as Jepsen log lines (0 :invoke :write 1)"});
}

/// Normalizes "\r\n" and "\r" to "\n".
std::string normalize_line_endings(std::string_view text) {
  std::string normalized;
  normalized.reserve(text.size());
  char before = '\0';
  for (const char c : text) {
    if (c != '\n' || before != '\r') normalized += c == '\r' ? '\n' : c;
    before = c;
  }
  return normalized;
}

}  // namespace

std::expected<History, InputError> read_history(std::string_view text,
                                                ReadDiagnostics& diagnostics) {
  const auto utf8 = utf8_text_of(text);
  if (!utf8) return std::unexpected(InputError{.line = 1, .what = kUtf16Error});
  text = *utf8;
  auto history = text.contains('\r') ? read_any_format(normalize_line_endings(text), diagnostics)
                                     : read_any_format(text, diagnostics);
  // An empty history would pass and so hide that nothing was recorded.
  if (history && history->operations().empty()) {
    return std::unexpected(InputError{.line = 1, .what = "expected client events, found none"});
  }
  return history;
}

std::expected<History, InputError> read_history(std::string_view text) {
  ReadDiagnostics diagnostics;
  return read_history(text, diagnostics);
}

}  // namespace snowflk::sim
