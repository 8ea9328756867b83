// Aggregates events that are too frequent to print individually in a run with many operations:
// commands, log entries, clock jumps and failed reads. Each count is printed as one summary line
// ahead of a later regular line.
#pragma once

#include <array>
#include <list>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"
#include "sim/base/history.hpp"
#include "sim/base/virtual_time.hpp"
#include "sim/report/story/actor.hpp"

namespace snowflk::sim::story {

/// A summary line, with the time and node of the last event that it covers.
struct SummaryLine {
  VirtualTime at;
  Actor actor;
  std::string text;
};

class EventSummary {
 public:
  /// Counts a command that a client sent (Outcome::pending), or that ended with `outcome`.
  void outcome(VirtualTime at, Outcome outcome);
  void clock_jump(VirtualTime at, NodeId node) { clock_jumps_.add(at, node); }
  void failed_read(VirtualTime at, NodeId node) { failed_reads_.add(at, node); }
  /// The leader appended, or committed, the entries from `first` to `last`. REQUIRES:
  /// matches_leader(leader).
  void append(VirtualTime at, const Actor& leader, LogIndex first, LogIndex last);
  void commit(VirtualTime at, const Actor& leader, LogIndex first, LogIndex last);
  /// Returns true unless entries from a different leader or term are still waiting to be printed.
  [[nodiscard]] bool matches_leader(const Actor& leader) const;

  /// Removes and returns the summary lines that are due at `now`, in time order. Unless `flush_all`
  /// is set, client, clock and disk counts are held until they span one second.
  std::list<SummaryLine> take(VirtualTime now, bool flush_all);

 private:
  struct Range {
    LogIndex first;
    LogIndex last;
    [[nodiscard]] bool empty() const { return last.value == 0; }
  };
  /// The times of the first and the last event that are counted.
  struct TimeSpan {
    std::optional<VirtualTime> since;
    VirtualTime last;
    void add(VirtualTime at);
    [[nodiscard]] bool is_due(VirtualTime now, bool flush_all) const;
  };
  /// How often one type of minor fault occurred, and on which nodes.
  struct FaultCounter {
    TimeSpan span;
    u64 count = 0;
    u32 nodes = 0;  // bitmask; bit 0 is node 1
    void add(VirtualTime at, NodeId node);
  };
  void extend_range(Range& range, VirtualTime at, const Actor& leader, Range added);
  [[nodiscard]] std::string describe_leader_activity() const;
  [[nodiscard]] std::string describe_client_activity() const;
  static void flush_fault_counter(FaultCounter& faults, std::string_view singular,
                                  std::string_view plural, VirtualTime now, bool flush_all,
                                  std::list<SummaryLine>& lines);

  Actor leader_;
  VirtualTime last_leader_event_at_;
  Range appends_;
  Range commits_;
  TimeSpan clients_;
  std::array<u64, 4> outcomes_{};  // indexed by Outcome; `pending` counts requests sent
  FaultCounter clock_jumps_;
  FaultCounter failed_reads_;
};

}  // namespace snowflk::sim::story
