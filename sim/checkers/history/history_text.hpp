// Reads and writes client histories in the text formats of snowflk, Jepsen and Porcupine.
//
// docs/test/HISTORIES.md describes the formats. The parser validates its input: it takes any bytes,
// and an error names its line.
#pragma once

#include <expected>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "sim/base/history.hpp"

namespace snowflk::sim {

struct InputError {
  u64 line = 0;      // 1-based line number
  std::string what;  // the error message: "expected ..."
};

SNOWFLK_ENUM(
    HistoryFormat,
    ndjson,    // snowflk's own format: one JSON event per line
    knossos,   // Jepsen's and Knossos' EDN: {:process 0, :type :invoke, :f :write, :value 1}
    porcupine  // Porcupine's key-value logs: {:process 0, :type :invoke, :f :put, :key "x", ...}
);

/// The `f` of an NDJSON nemesis event which says that the servers' clocks may be arbitrarily wrong.
inline constexpr std::string_view kClockFaultsEvent = "clock-faults";

/// Counts the lines that hold no client event, such as unrelated log messages. Blank lines and
/// Jepsen nemesis events are not counted.
struct SkippedLines {
  u64 count = 0;
  u64 first = 0;  // 1-based number of the first skipped line
  void add(u64 line) {
    if (count++ == 0) first = line;
  }
};

/// Input that was accepted, but may not mean what its author intended.
struct InputWarning {
  enum class Kind : u8 {
    missing_value,
    missing_reply,
    missing_key,
    key_type,
    changed_value,
    ignored_field,
    ignored_text,
    ignored_process,
    contradicted_outcome,
    unreadable_time,
    time_order,
  };
  Kind kind = Kind::missing_value;
  u64 line = 0;      // line of the first occurrence
  std::string what;  // describes the first occurrence
  u64 count = 1;
};

namespace maelstrom {
struct WorkloadSpec;
}

struct ReadDiagnostics {
  /// Set by the caller if the events are not those of a store, but of this workload.
  const maelstrom::WorkloadSpec* workload = nullptr;
  SkippedLines skipped{};
  std::vector<InputWarning> warnings{};  // at most one of each kind
  bool has_all_times = true;             // every invocation and every `ok` has a time
  /// An `ok` has an earlier time than an event above it, so the times order more operations than
  /// the lines do.
  bool has_late_completion = false;
  bool has_clock_faults = false;  // the history has the nemesis event kClockFaultsEvent

  void warn(InputWarning::Kind kind, u64 line, std::string what);
};

/// Parses a history, detecting its format from the first characters.
std::expected<History, InputError> read_history(std::string_view text,
                                                ReadDiagnostics& diagnostics);
std::expected<History, InputError> read_history(std::string_view text);

/// Formats `history`, or returns an error that names an operation the format cannot express.
/// `has_clock_faults` is recorded if the history sets a TTL.
std::expected<std::string, std::string> write_history(const History& history,
                                                      HistoryFormat file_format,
                                                      bool has_clock_faults = false);

}  // namespace snowflk::sim
