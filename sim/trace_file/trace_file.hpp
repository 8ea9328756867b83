// Trace files: one run, one JSON object a line. The first line says which run it is, then every
// event follows with its cause, and the last line says how the run ended.
//
// The first line holds the whole scenario, so that a trace can be replayed without any other file.
// A replay writes the same lines again and compares them: equal runs give equal files.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/hash.hpp"
#include "core/base/types.hpp"
#include "sim/base/options.hpp"
#include "sim/base/record.hpp"

namespace snowflk::sim::trace_file {

inline constexpr std::string_view kSchema = "snowflk.trace/1";

/// Which run it is. Two traces with equal identities have equal lines.
struct Identity {
  std::string build;
  u32 generator = 0;
  std::string scenario;       // the name of the file that it was read from
  std::string scenario_text;  // the file's bytes
  u64 scenario_hash = 0;
  u64 seed = 0;
  friend bool operator==(const Identity&, const Identity&) = default;
};

/// How the run ended.
struct Ending {
  static constexpr std::string_view kName = "ending";
  std::string verdict;
  std::string property;  // empty on a pass
  std::string sentence;
  u64 events = 0;
  std::string digest;
  SNOWFLK_FIELDS(Ending, verdict, property, sentence, events, digest);
  friend bool operator==(const Ending&, const Ending&) = default;
};

/// 32 hexadecimal digits.
std::string print(const Digest& digest);

/// JsonWriter writes each byte that is not ASCII as \u00HH, and a JSON reader turns that into
/// UTF-8. This function turns it back into the bytes.
std::string bytes_of(const std::string& text);

// Each appends one line, its end included.
void append_header(std::string& out, const Identity& identity, const WorldOptions& options,
                   std::string_view schema = kSchema);
/// How much of an event its line has: what people look for, or everything that the digest covers.
enum class Extent : u8 { brief, whole };
/// `digest` is that of the run after this event, `state` that of the world.
void append_event(std::string& out, const StepRecord& record, const Digest& digest,
                  Extent extent = Extent::brief, const std::optional<Digest>& state = {});
void append_ending(std::string& out, const Ending& ending);

/// Reads the first line of a file with the schema `wanted`, or says in a sentence what is wrong.
std::expected<Identity, std::string> parse_header(std::string_view line,
                                                  std::string_view wanted = kSchema);
/// Returns nothing if `line` is no ending.
std::optional<Ending> parse_ending(std::string_view line);

/// Describes an event's line: "event 17 at 0.250000s on node 2: frame_delivered".
std::string describe_event(std::string_view line);

}  // namespace snowflk::sim::trace_file
