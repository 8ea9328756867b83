// A chain file is a sequence of digests of one run. Comparing two of them locates nondeterminism
// without storing full traces. The header line identifies the run, as in a trace. Every few
// thousand events there is a checkpoint line with two digests: one of all inputs and effects so
// far, and one of the full state (nodes, disks, event queue, random generators). The last line
// holds the verdict.
//
// Events inside a chosen window are written individually, with every field that the digests cover.
// Use this to inspect the window in which two runs first diverge.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/report/trace_file/trace_file.hpp"
#include "sim/scenario/run/run.hpp"

namespace snowflk::sim::chain {

inline constexpr std::string_view kSchema = "snowflk.chain/1";

/// Simulating this many events takes a few milliseconds. Hashing the full state takes about as
/// long, or longer once the logs and the history have grown.
inline constexpr u64 kEventsPerCheckpoint = 2048;
/// In a window that spans more than this many events, only every 64th event gets a state digest. In
/// a shorter window every event does.
inline constexpr u64 kEventsPerStateDigest = 64;

/// The events from `first` to `last`, both included.
struct EventWindow {
  u64 first = 0;
  u64 last = 0;
};

/// Writes the body of a chain file. The caller writes the header and the verdict line.
class Writer final : public scenario::Watcher {
 public:
  /// Appends to `out`, which must outlive the writer.
  explicit Writer(std::string& out, std::optional<EventWindow> window = {})
      : out_(&out), window_(window) {}
  void event(const World& world, const StepRecord& record) override;
  void ended(const World& world) override;

 private:
  void checkpoint(const World& world);
  [[nodiscard]] bool needs_state_digest(u64 event) const;
  std::string* out_;
  std::optional<EventWindow> window_;
};

/// A parsed body line: a checkpoint, or an event inside the window.
struct ChainLine {
  u64 event = 0;  // the digests were taken after this event
  i64 at = 0;     // virtual nanoseconds
  std::string digest;
  std::string state;            // state digest; empty if the line has none
  bool has_full_event = false;  // the line also contains the full event
};
/// Returns nullopt if `text` is not a valid body line.
std::optional<ChainLine> parse_line(std::string_view text);

}  // namespace snowflk::sim::chain
