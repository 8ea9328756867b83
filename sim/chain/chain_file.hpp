// A chain file holds digests of a run, so that two runs can be compared. The first line says which
// run it is, as in a trace. Then, every few thousand events, comes a checkpoint: the digest of all
// inputs and effects so far, and the digest of the whole state (nodes, disks, queue, generators).
// The last line says how the run ended.
//
// The events of a window can be written one by one, with everything that the digests cover. Use
// that for the window in which two runs begin to differ.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/scenario/run/run.hpp"
#include "sim/trace_file/trace_file.hpp"

namespace snowflk::sim::chain {

inline constexpr std::string_view kSchema = "snowflk.chain/1";

/// A run takes some milliseconds for this many events. A digest of the whole state takes about as
/// long, or longer once the logs and the history have grown.
inline constexpr u64 kEventsPerCheckpoint = 2048;
/// If a window's `last` is more than this after its `first`, only every 64th event has a digest of
/// the state. Otherwise every event has one.
inline constexpr u64 kEventsPerState = 64;

/// The events from `first` to `last`, both included.
struct Window {
  u64 first = 0;
  u64 last = 0;
};

/// Writes the lines of a chain file, without the first and the last.
class Writer final : public scenario::Watcher {
 public:
  /// Appends to `out`, borrowed.
  explicit Writer(std::string& out, std::optional<Window> window = {})
      : out_(&out), window_(window) {}
  void event(const World& world, const StepRecord& record) override;
  void ended(const World& world) override;

 private:
  void checkpoint(const World& world);
  [[nodiscard]] bool wants_state(u64 event) const;
  std::string* out_;
  std::optional<Window> window_;
};

/// A line between the first and the last.
struct Line {
  u64 event = 0;  // the digests are those after this event
  i64 at = 0;     // virtual nanoseconds
  std::string digest;
  std::string state;   // empty: the line has no digest of the state
  bool whole = false;  // the line has the event itself too
};
/// Returns nothing if `text` is not such a line.
std::optional<Line> parse_line(std::string_view text);

}  // namespace snowflk::sim::chain
