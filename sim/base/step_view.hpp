// A checker's view of one node step: the events, the messages, and the log after the step.
//
// All data is borrowed for the duration of `observe()`. A checker must copy what it keeps, because
// checkers are copied when a world is forked.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <variant>

#include "core/base/types.hpp"
#include "core/io/boundary.hpp"
#include "core/raft/events.hpp"
#include "core/raft/raft.hpp"
#include "sim/base/checked_properties.hpp"
#include "sim/base/forged_messages.hpp"
#include "sim/base/replica_state.hpp"
#include "sim/base/step_events.hpp"
#include "sim/base/text/raft_text.hpp"
#include "sim/base/violation.hpp"

namespace snowflk::node {
class Node;
}

namespace snowflk::sim {

struct StepView {
  NodeId node;
  Instant at;     // global virtual time
  u64 event = 0;  // the world's id of this step's event
  StepEvents events;
  std::span<const node::Send> sends;
  std::span<const node::Reply> replies;
  std::span<const bitcask::DiskRead> reads;
  std::span<const node::Halt> halt;  // at most one
  NodeId received_from;              // sender of the frame received in this step, if any
  Bytes received_frame;  // empty if the step received no frame, or the frame was ignored or forged
  bool frame_is_invalid = false;                   // the frame is corrupt or incompatible
  ForgedMessage impossible = ForgedMessage::none;  // set if the received frame was forged
  u64 client_events = 0;                           // the length of the clients' history so far
  Term term;                                       // the node's current term; zero until it runs
  NodeId voted_for;                                // the node's vote in `term`
  raft::Role role = raft::Role::follower;
  LogIndex commit;               // the node's commit index
  LogIndex applied;              // the last entry that its state machine has applied
  Instant clock;                 // the node's own monotonic clock
  WallTime wall;                 // the node's wall clock
  Instant deadline = kNever;     // the next timer deadline, on the monotonic clock
  bool campaign_forced = false;  // a script ordered an election without a pre-vote
  bool stop_requested = false;
  bool booted = false;       // This is the first step of its process.
  bool undisturbed = false;  // no crash so far, and no active partition or PCT scheduling
  bool started_on_new_directory =
      false;  // the node's latest start was its first on a new data directory
  bool disk_read_in_flight = false;    // a disk read is in flight
  bool writes_pending = false;         // for a user's Raft: a write is in flight
  bool deadline_still_due = false;     // a timer fired, and the new deadline is already due
  std::optional<u64> task;             // with `deadline_still_due`: identifies the background task
  u64 task_steps_max = 0;              // the maximum number of steps for `task`
  const raft::Log* log = nullptr;      // null until the node runs
  const raft::Raft* raft = nullptr;    // null until the node runs, and for a user's Raft
  bool changes_single_voters = false;  // A change of one voter needs no joint configuration.
  const ReplicaState* replica = instance_of<ReplicaState>();
  const node::Node* state = nullptr;     // set only for full nodes, and read only in sim/systems
  CheckedProperties* checked = nullptr;  // null if property coverage is not recorded

  void mark_property_checked(Property property) const {
    if (checked != nullptr) checked->note(property);
  }
  std::nullopt_t skip(Property property, SkipReason reason) const {
    return checked != nullptr ? checked->skip(property, reason) : std::nullopt;
  }
};

/// Estimates the CPU cost of a step: 1, plus terms for its events and the bytes that it moves.
u64 estimate_step_cost(const node::Effects& effects);

/// The result of a checker: a violation, or nullopt if the step is correct.
using Finding = std::optional<Violation>;

/// Passes each event of the step to the handler for its type, if there is one. The handlers'
/// parameter types are the checker's subscription: a step without such events is skipped.
template <class... Handlers>
void for_each_event(const StepView& view, Handlers... handlers) {
  view.events.for_each(handlers...);
}

/// Whether the node received an AppendEntries from its current leader in this step.
bool received_leader_append(const StepView& view);

/// Returns why the node rejected the received frame, or nullopt if it did not.
std::optional<wire::FrameFault> frame_rejection(const StepEvents& events);

// Marked cold to keep message formatting out of the hot path.
/// Formats a node id as a decimal number.
[[gnu::cold]] inline std::string text_of(NodeId node) { return std::to_string(node.value); }
[[gnu::cold]] inline std::string entry_text(LogIndex index, Term term) {
  return "entry " + std::to_string(index.value) + " of term " + std::to_string(term.value);
}
/// Builds a violation with the message "node 3 <what> (at 1.234567 s)".
[[gnu::cold]] Violation make_step_violation(const StepView& view, ViolatedProperty property,
                                            const std::string& what, std::string_view rule = {});
/// Formats a time as "1.234567 s".
[[gnu::cold]] std::string text_of(Instant at);

}  // namespace snowflk::sim
