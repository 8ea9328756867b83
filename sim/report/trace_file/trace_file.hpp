// A trace file records one run as one JSON object per line: a header that identifies the run, every
// event with its cause, and finally the verdict.
//
// The header embeds the scenario, so a trace can be replayed without any other file. A replay
// regenerates the lines and compares them: identical runs produce identical files.
#pragma once

#include <expected>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/hash.hpp"
#include "core/base/types.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"

namespace snowflk::sim::trace_file {

inline constexpr std::string_view kSchema = "snowflk.trace/1";

/// Identifies a run. Traces with equal identities have identical lines.
struct Identity {
  std::string build;
  std::string scenario;       // name of the scenario file
  std::string scenario_text;  // contents of the scenario file
  u64 scenario_hash = 0;
  u64 seed = 0;
  friend bool operator==(const Identity&, const Identity&) = default;
};

/// How the run ended.
struct TraceFooter {
  static constexpr std::string_view kName = "ending";
  std::string verdict;
  std::string property;  // empty on a pass
  std::string sentence;  // the violation message
  u64 events = 0;
  std::string digest;
  SNOWFLK_FIELDS(TraceFooter, verdict, property, sentence, events, digest);
  friend bool operator==(const TraceFooter&, const TraceFooter&) = default;
};

/// JsonWriter writes each byte that is not ASCII as \u00HH, and a JSON reader turns that into
/// UTF-8. This function turns it back into the bytes.
std::string bytes_of(const std::string& text);

// Each of these functions appends one newline-terminated line.
void append_header(std::string& out, const Identity& identity, const WorldOptions& options,
                   std::string_view schema = kSchema);
/// How much of an event to write: the commonly needed fields, or everything that the digest covers.
enum class DetailLevel : u8 { brief, whole };
/// `digest` is the run's digest after this event, and `state` the digest of the world's state.
void append_event(std::string& out, const StepRecord& record, const Digest& digest,
                  DetailLevel detail_level = DetailLevel::brief,
                  const std::optional<Digest>& state = {});
/// `inputs` are the hashes of real files and variables, by name.
void append_footer(std::string& out, const TraceFooter& footer,
                   const std::map<std::string, std::string>& inputs = {});

/// Parses the header line of a file with the schema `expected_schema`, or returns an error message.
std::expected<Identity, std::string> parse_header(std::string_view line,
                                                  std::string_view expected_schema = kSchema);
/// Parses the final verdict line. Returns nullopt if `line` is not one.
std::optional<TraceFooter> parse_footer(std::string_view line);

std::map<std::string, std::string> parse_inputs(std::string_view footer_line);
/// Describes an event's line: "event 17 at 0.250000s on node 2: frame_delivered". Returns "its end"
/// for any other line, such as the footer.
std::string describe_event(std::string_view line);

}  // namespace snowflk::sim::trace_file
