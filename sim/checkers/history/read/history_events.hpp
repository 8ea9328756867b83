// Builds a History from the invocation and completion events in a file.
//
// This holds the logic common to all formats: a process runs one operation at a time, a completion
// must match an invocation, and register (read, write, cas, txn), mutex (acquire, release) and
// key-value (get, put, append) operations are translated to Redis commands.
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/checkers/history/history_text.hpp"
#include "sim/checkers/history/read/edn.hpp"
#include "sim/checkers/history/read/field_names.hpp"
#include "sim/checkers/history/read/scalar_types.hpp"
#include "sim/checkers/history/read/workload_events.hpp"

namespace snowflk::sim {

using ParseStatus = std::expected<void, std::string>;

enum class EventType : u8 { invoke, ok, fail, info };
std::optional<EventType> parse_event_type(std::string_view word);

/// One read or write in a transaction.
struct TxnStep {
  bool writes = false;
  std::string key;
  std::optional<std::string> value;
};

/// An event of a register, a mutex or a key-value log. `value` is empty where the file says nil.
struct ParsedEvent {
  u64 process = 0;
  Instant at;
  EventType type = EventType::invoke;
  std::string f;  // Jepsen's :f: read, write, cas, txn; acquire, release; get, put, append
  std::string key;
  std::optional<std::string> value;
  std::optional<std::string> old_value;  // the expected value of a cas
  std::vector<TxnStep> steps;            // the reads and writes of a txn
  std::string error;                     // the text or name that explains a failure
  u64 line = 0;
  bool has_time = false;   // `at` is a recorded time, not a line number
  bool has_key = false;    // the file names the key
  bool has_value = false;  // the file gives a value, which may be nil
  IgnoredFields ignored_fields;
};

class HistoryEvents {
 public:
  explicit HistoryEvents(ReadDiagnostics& diagnostics) : diagnostics_(diagnostics) {
    if (diagnostics.workload != nullptr) workload_events_.emplace(*diagnostics.workload);
  }

  /// If so, add_workload_event() takes all events.
  [[nodiscard]] bool has_workload() const { return workload_events_.has_value(); }
  ParseStatus add_workload_event(const nlohmann::json& event, u64 ordinal) {
    return workload_events_->add(event, ordinal, history_);
  }

  /// Records the invocation `event` as the command `words`.
  ParseStatus invoke(const ParsedEvent& event, const std::vector<std::string>& words);
  /// Checks that a completion has the same command and key as the process's pending invocation. `f`
  /// is case-insensitive; an empty `key` matches any key.
  ParseStatus check_matches_invocation(u64 process, std::string_view f, std::string_view key) const;
  /// Records a completion. `reply` is RESP2, or empty if it was not recorded.
  ParseStatus finish(const ParsedEvent& event, std::string_view reply);
  /// The process's pending operation, if any.
  [[nodiscard]] std::optional<OperationId> pending_operation(u64 process) const;
  /// The invocation event of the process's pending operation, or null.
  [[nodiscard]] const ParsedEvent* invocation(u64 process) const;
  /// Skips an event of the process `name` that is not a known client operation.
  void skip_named_process(std::string_view name, bool is_info, u64 line);
  /// The number of the client whose process is the keyword or string `name`.
  u64 named_process(const std::string& name);
  /// The text of a key. Warns if the history also has that text with another type.
  std::string key_text(const Edn& key, u64 line);
  /// The text of a value, which differs from that of any value of another type.
  std::string value_text(const Edn& value);
  ReadDiagnostics& diagnostics() { return diagnostics_; }
  [[nodiscard]] const History& history() const { return history_; }
  History take() { return std::move(history_); }

 private:
  struct Timestamp {
    i64 time = 0;
    u64 line = 0;  // 0 if no timestamp was seen
  };
  struct PendingOperation {
    OperationId id;
    ParsedEvent invocation;
    Timestamp latest;  // the latest timestamp seen up to the invocation
  };
  void record_time(const ParsedEvent& event);
  void warn_if_key_missing(const ParsedEvent& event);

  ReadDiagnostics& diagnostics_;
  History history_;
  std::optional<WorkloadEvents> workload_events_;
  std::map<u64, PendingOperation> pending_by_process_;  // by process
  std::map<std::string, u64> process_numbers_;
  ScalarTypes key_types_;
  ScalarTypes value_types_;
  Timestamp latest_timestamp_;
  u64 last_keyed_op_line_ = 0;    // line of the last register operation with a key
  u64 last_keyless_op_line_ = 0;  // line of the last register operation without a key
};

/// Whether `f` is an operation of a register, a mutex or a key-value log.
bool is_client_function(std::string_view f);
/// Adds the event, or returns an error message.
ParseStatus add_jepsen_event(const ParsedEvent& event, HistoryEvents& events);

/// Processes that have no number in the file get one from here on.
inline constexpr u64 kSyntheticProcessBase = 1'000'000'000;

/// The key of a register without a name.
inline constexpr std::string_view kRegisterKey = "register";

/// Sets the value of `event`, and its key if the value is [key value]. REQUIRES: its type, `f` and
/// key are set.
ParseStatus set_event_value(const Edn& value, ParsedEvent& event, HistoryEvents& events);
/// Adds the event {:process ...}, or returns an error message.
ParseStatus add_edn_event(const Edn& edn, HistoryEvents& events);

/// Adds the event on one line of NDJSON or EDN. A blank line has none.
ParseStatus add_event_line(std::string_view line, u64 line_number, HistoryEvents& events);

// The following functions require line endings normalized to '\n'.
std::expected<History, InputError> read_json(std::string_view text, ReadDiagnostics& diagnostics);
std::expected<History, InputError> read_edn(std::string_view text, ReadDiagnostics& diagnostics);
/// Skips leading whitespace and comment lines.
std::string_view skip_leading_comments(std::string_view text);
/// Returns true if the text is a Jepsen history.txt, or a log that contains events.
bool has_jepsen_lines(std::string_view text);
std::expected<History, InputError> read_jepsen_lines(std::string_view text,
                                                     ReadDiagnostics& diagnostics);

}  // namespace snowflk::sim
