// Counts what is too frequent for a line each in a run of many operations: commands, entries, clock
// jumps, failed reads. The counts are told in one line before the next line of another kind.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/types.hpp"
#include "sim/base/history.hpp"
#include "sim/base/virtual_time.hpp"
#include "sim/story/actor.hpp"

namespace snowflk::sim::story {

/// A line that waits: the time and the node of the last event in it.
struct KeptBack {
  VirtualTime at;
  Actor actor;
  std::string text;
};

class Gathered {
 public:
  /// Counts a command that a client sent (Outcome::pending), or that ended with `outcome`.
  void outcome(VirtualTime at, Outcome outcome);
  void clock_jump(VirtualTime at, NodeId node) { jumps_.add(at, node); }
  void failed_read(VirtualTime at, NodeId node) { failed_reads_.add(at, node); }
  /// The leader appended, or committed, the entries from `first` to `last`. REQUIRES:
  /// is_of(leader).
  void append(VirtualTime at, const Actor& leader, LogIndex first, LogIndex last);
  void commit(VirtualTime at, const Actor& leader, LogIndex first, LogIndex last);
  /// Whether entries of `leader` can be added: none of another leader or term are waiting.
  [[nodiscard]] bool is_of(const Actor& leader) const;

  /// The lines that are due at `now`, in the order of time. Counts of clients, clocks and disks
  /// wait until they cover a second, unless `all`.
  std::vector<KeptBack> take(VirtualTime now, bool all);

 private:
  struct Range {
    LogIndex first;
    LogIndex last;
    [[nodiscard]] bool empty() const { return last.value == 0; }
  };
  /// The times of the first and the last event that are counted.
  struct Span {
    std::optional<VirtualTime> since;
    VirtualTime last;
    void add(VirtualTime at);
    [[nodiscard]] bool is_due(VirtualTime now, bool all) const;
  };
  /// A small fault: how often it came, and on which nodes.
  struct Faults {
    Span span;
    u64 count = 0;
    u32 nodes = 0;  // bit id - 1
    void add(VirtualTime at, NodeId node);
  };
  void widen(Range& range, VirtualTime at, const Actor& leader, Range more);
  [[nodiscard]] std::string phrase_leader() const;
  [[nodiscard]] std::string phrase_clients() const;
  static void take_faults(Faults& faults, std::string_view one, std::string_view many,
                          VirtualTime now, bool all, std::vector<KeptBack>& lines);

  Actor leader_;
  VirtualTime leader_at_;
  Range appends_;
  Range commits_;
  Span clients_;
  std::array<u64, 4> outcomes_{};  // by Outcome; pending counts what was asked
  Faults jumps_;
  Faults failed_reads_;
};

}  // namespace snowflk::sim::story
