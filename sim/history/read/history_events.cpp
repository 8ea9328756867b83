#include "sim/history/read/history_events.hpp"

#include <algorithm>

#include "core/kv/command_table.hpp"
#include "sim/base/text/encoding.hpp"
#include "sim/history/model.hpp"
#include "sim/history/sessions.hpp"

namespace snowflk::sim {
namespace {

std::string upper(std::string_view word) {
  std::string text{word};
  for (char& c : text) c = 'a' <= c && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  return text;
}

/// Whether the command is an operator's, or opens or closes a session. The judge skips those.
bool touches_no_key(std::string_view name) {
  const kv::CommandSpec* spec = kv::command_table().find(as_bytes(name));
  return spec != nullptr && (spec->flags & (kv::kOfNode | kv::kAdmin)) != 0 &&
         spec->name != "snowflk.call";
}

}  // namespace

std::optional<EventType> parse_event_type(std::string_view word) {
  if (word == "invoke") return EventType::invoke;
  if (word == "ok") return EventType::ok;
  if (word == "fail") return EventType::fail;
  if (word == "info") return EventType::info;
  return std::nullopt;
}

std::optional<OperationId> HistoryEvents::running(u64 process) const {
  const auto found = running_.find(process);
  if (found == running_.end()) return std::nullopt;
  return found->second.id;
}

Validity HistoryEvents::invoke(const PlainEvent& event, const std::vector<std::string>& words) {
  const u64 process = event.process;
  const std::vector<std::string_view> views(words.begin(), words.end());
  const auto command = parse_command(without_call(views));
  if (!command && !touches_no_key(views.front())) {
    return std::unexpected("expected a supported command, found " + command.error());
  }
  if (running(process)) {
    return std::unexpected("expected process " + std::to_string(process) +
                           " to end its operation before it begins another");
  }
  running_[process] = {history_.invoke(process, event.at, views), upper(event.f), event.key};
  return {};
}

Validity HistoryEvents::fits(u64 process, std::string_view f, std::string_view key) const {
  const auto begun = running_.find(process);
  if (begun == running_.end()) return {};
  const auto expected = [&](std::string_view what, std::string_view began, std::string_view found) {
    return std::unexpected("expected the end of " + std::string{what} + " " +
                           std::string{began.substr(0, 40)} + ", which process " +
                           std::to_string(process) + " began, found " +
                           std::string{found.substr(0, 40)});
  };
  if (begun->second.f != upper(f)) return expected("the command", begun->second.f, f);
  if (!key.empty() && begun->second.key != key) {
    return expected("an operation on key", begun->second.key, key);
  }
  return {};
}

Validity HistoryEvents::finish(u64 process, Instant at, EventType type, std::string_view reply) {
  const std::optional<OperationId> operation = running(process);
  if (!operation) {
    return std::unexpected("expected an invoke of process " + std::to_string(process) +
                           " before this event");
  }
  SNOWFLK_ASSERT(type != EventType::invoke);
  Outcome outcome = Outcome::unknown;
  if (type == EventType::ok) outcome = Outcome::ok;
  if (type == EventType::fail) outcome = Outcome::failed;
  history_.complete(*operation, at, outcome, outcome == Outcome::ok ? reply : std::string_view{});
  running_.erase(process);
  return {};
}

namespace {

using MaybeWords = std::expected<std::vector<std::string>, std::string>;

/// MGET if all steps read, MSET if all write, else TXN.
MaybeWords words_of_txn(const PlainEvent& event) {
  const auto writes = std::ranges::count(event.steps, true, &TxnStep::writes);
  const bool only_reads = writes == 0;
  const bool only_writes = writes == std::ssize(event.steps);
  std::vector<std::string> words{only_reads ? "MGET" : only_writes ? "MSET" : "TXN"};
  for (const TxnStep& step : event.steps) {
    if (step.writes && !step.value) return std::unexpected("expected a value in [:w key value]");
    if (!only_reads && !only_writes) words.emplace_back(step.writes ? "w" : "r");
    words.push_back(step.key);
    if (!only_reads) words.push_back(step.writes ? *step.value : "");
  }
  return words;
}

std::string reply_of_txn(const PlainEvent& event) {
  std::string out;
  if (std::ranges::all_of(event.steps, &TxnStep::writes)) return std::string{reply::kOk};
  reply::array(event.steps.size(), out);
  for (const TxnStep& step : event.steps) {
    step.writes ? void(out += reply::kOk) : reply::bulk_or_nil(step.value, out);
  }
  return out;
}

/// The key of a mutex: that of the event, if it has one.
std::string mutex_of(const PlainEvent& event) {
  return event.key == kRegisterKey ? "mutex" : event.key;
}

/// To a register and to a key-value log, nil and a missing key are the same.
MaybeWords words_of(const PlainEvent& event) {
  using Words = std::vector<std::string>;
  if (event.f == "txn") return words_of_txn(event);
  if (event.f == "acquire") return Words{"SET", mutex_of(event), "held", "NX"};
  if (event.f == "release") return Words{"DEL", mutex_of(event)};
  if (event.f == "read" || event.f == "get") return Words{"GET", event.key};
  if (event.f == "append") {
    if (!event.value) return std::unexpected("expected a value to append");
    // Appending nothing to a missing key leaves it missing, where APPEND would create an empty
    // value.
    if (event.value->empty()) return Words{"GET", event.key};
    return Words{"APPEND", event.key, *event.value};
  }
  if (event.f == "write" || event.f == "put") {
    const bool clears = !event.value || (event.f == "put" && event.value->empty());
    if (clears) return Words{"DEL", event.key};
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

std::string reply_of(const PlainEvent& event) {
  std::string out;
  if (event.f == "txn") return reply_of_txn(event);
  if (event.f == "release") return ":1\r\n";
  if (event.f == "cas" || event.f == "acquire") return std::string{reply::kOk};
  if (event.f != "read" && event.f != "get") return out;
  if (!event.value || (event.f == "get" && event.value->empty())) return std::string{reply::kNil};
  reply::bulk(*event.value, out);
  return out;
}

}  // namespace

Validity add_plain_event(const PlainEvent& event, HistoryEvents& events) {
  // If the register has no name, or the value contained the key, the end need not repeat it.
  const std::string_view key = event.key == kRegisterKey ? std::string_view{} : event.key;
  if (event.type != EventType::invoke) {
    if (const Validity valid = events.fits(event.process, event.f, key); !valid) return valid;
    return events.finish(event.process, event.at, event.type, reply_of(event));
  }
  const MaybeWords words = words_of(event);
  if (!words) return std::unexpected(words.error());
  return events.invoke(event, *words);
}

namespace {

/// Reads any of the formats.
std::expected<History, InputError> read_form(std::string_view text, SkippedLines& skipped) {
  const std::string_view rest = without_first_comments(text);
  if (rest.empty()) return History{};
  const std::size_t inner = rest.find_first_not_of(" \t\n,{[(");
  const char first = inner == std::string_view::npos ? '\0' : rest[inner];
  const bool opened = rest[0] == '{' || rest[0] == '[';
  if (rest[0] == '#' || rest[0] == '(' || (opened && std::string_view{":#;"}.contains(first))) {
    return read_edn(text, skipped);
  }
  // The lines of a log may begin with a bracket too.
  if ((!opened || first != '"') && has_jepsen_lines(text)) return read_jepsen_lines(text, skipped);
  if (opened) return read_json(text);
  const auto before = std::ranges::count(text.substr(0, text.size() - rest.size()), '\n');
  return std::unexpected(
      InputError{.line = static_cast<u64>(before) + 1,
                 .what = "expected events as JSON objects ({\"process\": ...}), as EDN maps "
                         "({:process ...}), or as lines of Jepsen (0 :invoke :write 1)"});
}

/// `text` with "\n" for each "\r\n", and for each other "\r".
std::string with_plain_line_ends(std::string_view text) {
  std::string plain;
  plain.reserve(text.size());
  char before = '\0';
  for (const char c : text) {
    if (c != '\n' || before != '\r') plain += c == '\r' ? '\n' : c;
    before = c;
  }
  return plain;
}

}  // namespace

std::expected<History, InputError> read_history(std::string_view text, SkippedLines& skipped) {
  if (is_utf16(text)) return std::unexpected(InputError{.line = 1, .what = kUtf16Refusal});
  if (text.starts_with(kUtf8Mark)) text.remove_prefix(kUtf8Mark.size());
  auto history = text.contains('\r') ? read_form(with_plain_line_ends(text), skipped)
                                     : read_form(text, skipped);
  // An empty history would pass and so hide that nothing was recorded.
  if (history && history->operations().empty()) {
    return std::unexpected(InputError{.line = 1, .what = "expected events of clients, found none"});
  }
  return history;
}

std::expected<History, InputError> read_history(std::string_view text) {
  SkippedLines skipped;
  return read_history(text, skipped);
}

}  // namespace snowflk::sim
