// Refinement: each step of a node must be one that the specification of Raft (spec/server.hpp)
// allows, as one action or as a few in a row.
//
// Owns how a step is read as actions: first the message that the node received, then what it did on
// its own. It also checks that the messages which the node sends are true. It trusts only four
// kinds of events: that the node has started, perhaps from a snapshot, has refused a message, or
// has become leader. All else comes from the node's variables after the step and from the frames
// that it receives and sends. The content of a configuration is taken from the leader that appends
// it, so every other node must come to the same. The cost depends on what has changed.
#pragma once

#include <vector>

#include "sim/base/step_view.hpp"
#include "sim/check/spec/server.hpp"

namespace snowflk::sim {

/// Is called after each action.
class ActionListener {
 public:
  ActionListener() = default;
  ActionListener(const ActionListener&) = delete;
  ActionListener& operator=(const ActionListener&) = delete;
  virtual ~ActionListener() = default;
  /// `peer`: the sender of the message that caused the action; nobody: no message did.
  virtual void taken(const StepView& view, spec::Action action, NodeId peer,
                     const spec::Server& server) = 0;
};

class Refinement {
 public:
  /// `servers`: how many there are. `founders`: as for spec::Server. REQUIRES: 1 <= servers <=
  /// spec::kServersMax.
  explicit Refinement(u32 servers = 3, u32 founders = 0);

  /// `listener` may be null.
  Finding observe(const StepView& view, ActionListener* listener = nullptr);
  [[nodiscard]] const spec::Server& server(NodeId node) const {
    return nodes_[node.value - 1].server;
  }

 private:
  struct NodeState {
    spec::Server server;
    bool has_started = false;
    LogIndex received{};  // the last entry of a leader's snapshot, from which it may start next
    std::size_t next_run = 0;  // the run of its log to compare first in a quiet step
    std::size_t runs_compared = 0;
    u64 log_changes = 0;
  };
  u32 founders_;
  std::vector<NodeState> nodes_;
  spec::Configs configs_;
  std::vector<Term> terms_;  // the terms of a message's entries; reused
};

}  // namespace snowflk::sim
