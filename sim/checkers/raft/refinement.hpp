// Refinement checker: every step of a node must correspond to a sequence of actions that the
// executable Raft specification (spec/server.hpp) allows.
//
// A step maps to the action for the received message, if any, followed by the node's spontaneous
// actions. Outgoing messages must be consistent with the specification's state. The checker trusts
// the node's trace events only for startup, snapshots, rejected messages and becoming leader. It
// infers everything else from the node's variables after the step and from the frames in and out. A
// configuration is taken from the leader that appends it, and all other nodes must agree with it.
// The cost is proportional to what changed.
//
// Does not verify liveness, timing, pre-votes, reads or entry payloads.
#pragma once

#include <vector>

#include "sim/base/step_view.hpp"
#include "sim/checkers/spec/server.hpp"

namespace snowflk::sim {

/// Receives each specification action that a step maps to.
class ActionListener {
 public:
  ActionListener() = default;
  ActionListener(const ActionListener&) = delete;
  ActionListener& operator=(const ActionListener&) = delete;
  virtual ~ActionListener() = default;
  /// `peer` sent the message that triggered the action. It is NodeId{} for a spontaneous action.
  virtual void on_spec_action(const StepView& view, spec::Action action, NodeId peer,
                              const spec::Server& server) = 0;
};

class Refinement {
 public:
  /// Tracks `servers` nodes, of which the first `initial_voter_count` are initial voters (0 means
  /// all). REQUIRES: 1 <= servers <= spec::kServersMax.
  explicit Refinement(u32 servers = 3, u32 initial_voter_count = 0);

  /// `listener` may be null.
  Finding observe(const StepView& view, ActionListener* listener = nullptr);
  [[nodiscard]] const spec::Server& server(NodeId node) const {
    return nodes_[node.value - 1].server;
  }

 private:
  struct NodeState {
    spec::Server server;
    bool has_started = false;
    LogIndex received_snapshot_index{};  // last index of a received snapshot that is awaiting
                                         // installation
    std::size_t next_term_run = 0;       // next run of equal terms to compare in an idle step
    std::size_t term_runs_compared = 0;
    u64 log_changes = 0;
  };
  u32 initial_voter_count_;
  std::vector<NodeState> nodes_;
  spec::Configs configs_;
  std::vector<Term> entry_terms_;  // scratch: the terms of a message's entries
};

}  // namespace snowflk::sim
