// Turns the events of a file into a history: which process did what, and how it ended.
//
// Owns what all formats share: a process runs one operation at a time, an end follows its
// beginning, and the operations of registers (read, write, cas, txn), of mutexes (acquire, release)
// and of key-value logs (get, put, append) are translated into our commands.
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/history/history_text.hpp"
#include "sim/history/read/edn.hpp"
#include "sim/history/read/field_names.hpp"

namespace snowflk::sim {

using Validity = std::expected<void, std::string>;

enum class EventType : u8 { invoke, ok, fail, info };
std::optional<EventType> parse_event_type(std::string_view word);

/// A step of a txn.
struct TxnStep {
  bool writes = false;
  std::string key;
  std::optional<std::string> value;
};

/// An event of a register, a mutex or a key-value log. `value` is empty where the file says nil.
struct PlainEvent {
  u64 process = 0;
  Instant at;
  EventType type = EventType::invoke;
  std::string f;  // read, write, cas, txn; acquire, release; get, put, append
  std::string key;
  std::optional<std::string> value;
  std::optional<std::string> old_value;  // of cas
  std::vector<TxnStep> steps;            // of txn
  u64 line = 0;
  bool has_time = false;   // `at` is a recorded time, not the line
  bool has_key = false;    // the file names the key
  bool has_value = false;  // the file gives a value, which may be nil
  UnreadFields unread;
};

class HistoryEvents {
 public:
  explicit HistoryEvents(ReadDiagnostics& diagnostics) : diagnostics_(diagnostics) {}

  /// Begins the operation that `event` names, as the command `words`.
  Validity invoke(const PlainEvent& event, const std::vector<std::string>& words);
  /// Checks that an end names the same command and the same key as the operation that the process
  /// has begun. `f` may be in any case; an empty `key` matches any key.
  Validity fits(u64 process, std::string_view f, std::string_view key) const;
  /// `reply` is RESP2; empty: not recorded.
  Validity finish(const PlainEvent& event, std::string_view reply);
  /// The operation that the process has begun and not ended.
  [[nodiscard]] std::optional<OperationId> running(u64 process) const;
  /// The event that began that operation, or null.
  [[nodiscard]] const PlainEvent* invocation(u64 process) const;
  /// Skips an event whose process is the keyword `name`.
  void skip_named_process(std::string_view name, bool invokes, u64 line);
  ReadDiagnostics& diagnostics() { return diagnostics_; }
  [[nodiscard]] const History& history() const { return history_; }
  History take() { return std::move(history_); }

 private:
  struct Timestamp {
    i64 time = 0;
    u64 line = 0;  // 0: none
  };
  struct Running {
    OperationId id;
    PlainEvent invocation;
    Timestamp latest;  // among the events up to the invocation
  };
  void record_time(const PlainEvent& event);
  void check_key(const PlainEvent& event);

  ReadDiagnostics& diagnostics_;
  History history_;
  std::map<u64, Running> running_;  // by process
  Timestamp latest_;
  u64 keyed_line_ = 0;    // of the last register operation with a key
  u64 keyless_line_ = 0;  // and without one
};

/// Adds the event, or returns what was expected instead.
Validity add_plain_event(const PlainEvent& event, HistoryEvents& events);

/// The key of a register without a name.
inline constexpr std::string_view kRegisterKey = "register";

/// Sets the value of `event`, and its key if the value is [key value]. REQUIRES: its type, `f` and
/// key are set.
Validity set_event_value(const Edn& value, PlainEvent& event);
/// Adds the event {:process ...}, or returns what was expected instead.
Validity add_edn_event(const Edn& edn, HistoryEvents& events);

// In all of these, a line ends with '\n' alone.
std::expected<History, InputError> read_json(std::string_view text, ReadDiagnostics& diagnostics);
std::expected<History, InputError> read_edn(std::string_view text, ReadDiagnostics& diagnostics);
/// The text from its first character on that is neither blank nor in a line of comment.
std::string_view without_first_comments(std::string_view text);
/// Whether the text is a history.txt, or a log with events.
bool has_jepsen_lines(std::string_view text);
std::expected<History, InputError> read_jepsen_lines(std::string_view text,
                                                     ReadDiagnostics& diagnostics);

}  // namespace snowflk::sim
