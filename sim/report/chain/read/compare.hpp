// Finds where two runs first diverge. Comparing two chain files narrows the divergence to a window
// of events; comparing two traces, or two such windows, gives the event and the field.
//
// This only compares files. The caller performs the runs.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report/chain/chain_file.hpp"

namespace snowflk::sim::chain {

/// A chain file or a trace, split into lines.
struct RunFile {
  trace_file::Identity identity;
  bool is_chain = false;  // false for a trace
  std::string_view header;
  std::vector<std::string_view> lines;  // without the header and the verdict line
  std::optional<trace_file::TraceFooter> trace_footer;
};
/// Parses a chain file or a trace, or returns an error message. The result points into `text`.
std::expected<RunFile, std::string> parse_run_file(std::string_view text);

/// Returns the reason why the runs cannot be compared, such as different scenarios or seeds, or
/// nullopt if they should be identical.
std::optional<std::string> incomparable_reason(const RunFile& a, const RunFile& b);

/// The window of events in which two chain files first diverge.
struct Divergence {
  EventWindow window;
  bool effects = false;  // true if inputs or effects differ, false if only the state does
};
/// Which digests to compare. State digests are not comparable across builds whose classes have
/// different members.
enum class CompareMode : u8 { effects, effects_and_state };
/// Returns nullopt if all checkpoints match. A missing or corrupt line counts as a difference.
std::optional<Divergence> find_divergence(
    const RunFile& a, const RunFile& b, CompareMode compare_mode = CompareMode::effects_and_state);

/// The first event that differs.
struct Difference {
  u64 event = 0;
  std::string what;         // "event 4711 at 1.203000s on node 2: frame_delivered append_entries"
  std::string field;        // "effects: sends[0].leader_commit"
  std::string a;            // the field's value in the first run
  std::string b;            // the field's value in the second run
  bool state_only = false;  // inputs and effects are equal, the state after the event is not
};
std::optional<Difference> difference_of(const RunFile& a, const RunFile& b,
                                        CompareMode compare_mode = CompareMode::effects_and_state);
/// The number of events that are recorded in full, rather than only covered by a checkpoint.
u64 count_events(const RunFile& run_file);

/// Formats the difference as one line.
std::string print(const Difference& difference);

}  // namespace snowflk::sim::chain
