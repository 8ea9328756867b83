// A model of the members as the operator sees them. It reads the text of each administrative
// command and shares no code with the core, so a wrong parser or planner cannot agree with itself.
#pragma once

#include <array>
#include <map>
#include <string>
#include <vector>

#include "sim/engine/world/world.hpp"
#include "sim/systems/full/check/causes/node_timeline.hpp"

namespace snowflk::sim {

struct ModelMembers {
  struct Member {
    bool is_voter = false;
    std::string address;
    friend bool operator==(const Member&, const Member&) = default;
  };
  std::map<u64, Member> by_id;
  u64 highest_id = 0;  // of any member so far
  friend bool operator==(const ModelMembers&, const ModelMembers&) = default;
};

class OperatorModel {
 public:
  /// Records the committed membership changes, except those that a scenario has preloaded.
  void observe(const StepView& view, u64 preloaded_entry_count);
  /// Checks that a leader activates a protocol version only if each member has run it, or a
  /// RAFT.GIVEUP has named that member. Call after each step.
  Finding observe_versions(const History& history, const StepView& view);
  /// Checks that each change was asked for, that each acknowledged one was made, that RAFT.TRANSFER
  /// names its target, and that an acknowledged RAFT.GIVEUP has activated a version.
  [[nodiscard]] Finding check(const History& history, CheckedProperties& checked) const;

 private:
  struct Change {
    LogIndex index;
    u64 client_events = 0;  // the length of the history when it was first applied
    ModelMembers before;
    ModelMembers after;
  };
  static bool could_make(const History& history, const Operation& operation, const Change& change);

  /// A node may apply an entry in the step in which it halts, so entries are read when appended.
  std::map<std::pair<LogIndex, Term>, Change> appended_changes_;
  std::vector<Change> changes_;                      // the committed ones
  std::array<u16, kNodesMax> newest_version_run_{};  // indexed by node id - 1
  /// For each protocol version, the length of the history when its entry was first applied.
  std::map<u16, u64> activations_;
};

/// Checks that a leader calls a change invalid only if the model does.
Finding check_change_refusals(const World& world, const StepView& view,
                              const NodeTimeline& timeline);

}  // namespace snowflk::sim
