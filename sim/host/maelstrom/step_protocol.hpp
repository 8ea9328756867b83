// The protocol between the simulator and the code that controls a Maelstrom program from inside:
// the preloaded library (preload/) or the WASI host (wasi_host.cjs).
//
// A *launcher* is a process that starts nodes. It greets with the line "ready", or "refused
// REASON", and then answers each command with one line:
//
//   start INPUT OUTPUT   opens these two pipes, starts a node on them, and answers with its id
//   end ID               ends that node, and answers with its status as wait(2) encodes it
//
// A node reads a StepHeader and its payload, runs until all its threads wait, and writes records.
// The last record of a step is any but `output` and `error_output`.
#pragma once

#include <cstddef>
#include <cstdint>

namespace snowflk::maelstrom {

// NOLINTBEGIN(performance-enum-size): the headers must have no padding.
enum class StepKind : std::uint32_t {
  run,                 // The payload is appended to standard input.
  run_without_delays,  // Like `run`, but no thread is delayed. Used during initialization.
  describe_threads,    // Asks for a `threads` record, which ends the node.
  stop                 // The node exits without an answer.
};

struct StepHeader {
  StepKind kind = StepKind::run;
  std::uint32_t size = 0;
  std::int64_t now_ns = 0;  // the node's clock, which is 0 when the run begins
  std::uint64_t seed = 0;
  std::int64_t polling_pause_ns = 0;  // the longest pause for a loop that polls without sleeping
};

enum class RecordKind : std::uint32_t {
  output,        // bytes of standard output
  error_output,  // bytes of standard error
  idle,          // the time of the next timer as an int64, or kNoDeadline
  threads,       // one line for each thread
  // These records end the node. Their text completes a sentence that starts with "node 2".
  failed,
  unsupported,
  deadlock  // The text is as for `threads`.
};

// NOLINTEND(performance-enum-size)

struct RecordHeader {
  RecordKind kind = RecordKind::output;
  std::uint32_t size = 0;
};

inline constexpr std::int64_t kNoDeadline = INT64_MAX;
/// The limit for a step's input, and for its output.
inline constexpr std::size_t kStepBytesMax = 16 << 20;

// A launcher with the preloaded library inherits these descriptors. They are high, so that a
// program's own descriptors keep their usual numbers.
inline constexpr int kLibraryFile = 900;
inline constexpr int kCommandFile = 901;  // the same pipe as standard input
inline constexpr int kAnswerFile = 902;   // the same pipe as standard output
/// The variable that holds the seed and the time for everything before the first step, as two
/// hexadecimal numbers of 16 digits each.
inline constexpr const char* kStartupVariable = "SNOWFLK_STARTUP";

inline constexpr const char* kGoBuildAdvice =
    "build it for WASI with Go 1.21 or later: GOOS=wasip1 GOARCH=wasm go build -o node.wasm";

}  // namespace snowflk::maelstrom
