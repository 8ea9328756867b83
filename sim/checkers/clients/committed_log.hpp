// The checkers' record of the committed log: the entry first applied at each index, and the length
// of the client history at that moment. It gives the order in which operations took effect.
#pragma once

#include <vector>

#include "core/base/bounds.hpp"
#include "core/base/describe.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

struct CommittedEntry {
  Term term;
  u64 payload_hash = 0;
  u64 client_events = 0;         // history length when the entry was first applied
  NodeId applied_by;             // the first node to apply the entry
  WallTime time;                 // timestamp assigned by the leader
  u16 version = 0;               // protocol version in effect at this entry
  Instant applied_at{};          // simulator time, unaffected by clock faults
  bool has_steady_time = false;  // the leader's timestamps follow its monotonic clock
  i64 clock_lead_ms = 0;         // how far the log says that its time is ahead of Unix time
};

class CommittedLog {
 public:
  void observe(const StepView& view);
  /// Entry i has index i + 1.
  [[nodiscard]] const std::vector<CommittedEntry>& entries() const { return entries_; }
  /// Overrides the payload hash of entries()[position], e.g. to treat that entry as a no-op.
  void set_payload_hash(std::size_t position, u64 hash) { entries_[position].payload_hash = hash; }
  /// The resource limits that the nodes were configured with.
  [[nodiscard]] const NodeBounds& bounds() const { return bounds_; }

 private:
  void record_if_first_apply(const StepView& view, const node::Applied& applied);
  std::vector<CommittedEntry> entries_;
  NodeBounds bounds_;
};

}  // namespace snowflk::sim
