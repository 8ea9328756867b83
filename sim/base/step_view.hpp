// What a check sees of one step of one node: its events, its messages, and its log after the step.
//
// Everything is borrowed for the duration of observe(). A check copies what it needs, so that it
// stays a value and can be forked with the world.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <variant>

#include "core/base/types.hpp"
#include "core/node/api/boundary.hpp"
#include "core/raft/events.hpp"
#include "core/raft/raft.hpp"
#include "sim/base/checked_properties.hpp"
#include "sim/base/impossible.hpp"
#include "sim/base/text/configuration_text.hpp"
#include "sim/base/violation.hpp"

namespace snowflk::node {
class Node;
}

namespace snowflk::sim {

struct StepView {
  NodeId node;
  Instant at;     // virtual time, the world's
  u64 event = 0;  // the world's id of this step's event
  std::span<const node::Event> events;
  std::span<const node::Send> sends;
  std::span<const node::Reply> replies;
  std::span<const bitcask::DiskRead> reads;
  std::span<const node::Halt> halt;  // at most one
  NodeId heard_from;                 // who sent the frame that this step took in; nobody: no frame
  Bytes heard;                       // that frame, as it arrived
  bool heard_wrong = false;          // the node must refuse it: it is damaged or foreign
  Impossible impossible = Impossible::none;  // came in place of that frame, which is then empty
  u64 client_events = 0;                     // the length of the clients' history so far
  Term term;                                 // the node's current term; zero until it runs
  NodeId voted_for;                          // in that term
  raft::Role role = raft::Role::follower;
  LogIndex commit;                // its commitIndex
  LogIndex applied;               // the last entry that its state machine has applied
  Instant clock;                  // the node's own monotonic clock
  WallTime wall;                  // and its wall clock
  Instant deadline = kNever;      // when it must be stepped at the latest, by that clock
  bool told_to_campaign = false;  // a script ordered an election without a pre-vote
  bool told_to_stop = false;
  bool booted = false;       // This is the first step of its process.
  bool undisturbed = false;  // so far no process crashed, no link was cut, and no order was forced
  bool began_anew = false;   // if it has started in this step: with a new directory
  bool rolled_back = false;  // its directory was ever set back to an older copy
  bool lost_directory = false;           // it has had another directory, or another id of it
  bool any_diverged = false;             // the state of some node was ever changed behind its back
  bool disk_harmed = false;              // its disk was ever damaged, or has failed a read
  bool disk_reads = false;               // a read of its disk is under way
  bool writes_pending = false;           // of a user's Raft: a write has not completed
  bool woken_in_vain = false;            // a deadline woke it, and the next has passed too
  std::optional<u64> task;               // if so: a number that changes with each background task
  u64 task_steps = 0;                    // and how many steps one may take
  const raft::Log* log = nullptr;        // null until the node runs
  const raft::Raft* raft = nullptr;      // likewise, and for a user's Raft
  const node::Node* state = nullptr;     // of a whole node; null also in tests that need no node
  CheckedProperties* checked = nullptr;  // null: nobody counts

  void note_checked(Property property) const {
    if (checked != nullptr) checked->note(property);
  }
  std::nullopt_t skip(Property property, SkipReason why) const {
    return checked != nullptr ? checked->skip(property, why) : std::nullopt;
  }
};

/// What a step costs the simulator: 1, and more for each entry and for the bytes that it moves.
u64 work_of(const node::Effects& effects);

/// What observe() returns: nothing, or the promise that this step broke.
using Finding = std::optional<Violation>;

/// As std::visit, but with no table of functions. So an alternative that `visit` ignores costs
/// nothing, and a check ignores nearly all.
template <class Visit, class... Ts>
[[gnu::always_inline]] inline void visit_inline(const std::variant<Ts...>& value, Visit&& visit) {
  ((std::holds_alternative<Ts>(value) ? void(visit(*std::get_if<Ts>(&value))) : void()), ...);
}

/// Passes each event of the step to the handler for its type, if there is one.
template <class... Handlers>
void for_each_event(const StepView& view, Handlers... handlers) {
  const Overloaded visit{handlers..., [](const auto&) {}};
  for (const node::Event& joined : view.events) {
    visit_inline(joined, [&](const auto& module) { visit_inline(module, visit); });
  }
}

/// Null if the event has another type.
template <class T>
const T* event_if(const node::Event& event) {
  const T* found = nullptr;
  const Overloaded visit{[&](const T& wanted) { found = &wanted; }, [](const auto&) {}};
  visit_inline(event, [&](const auto& module) { visit_inline(module, visit); });
  return found;
}

template <class T>
bool has_event(std::span<const node::Event> events) {
  return std::ranges::any_of(
      events, [](const node::Event& event) { return event_if<T>(event) != nullptr; });
}

/// Whether the node took in an AppendEntries of its current leader.
bool hears_leader(const StepView& view);

/// Why the node refused the frame that it was given; nothing: it did not.
std::optional<wire::FrameFault> frame_refusal(std::span<const node::Event> events);

// These are cold, so that compilers keep the making of a violation out of the code that runs.
/// "3" for node 3.
[[gnu::cold]] inline std::string text_of(NodeId node) { return std::to_string(node.value); }
[[gnu::cold]] inline std::string entry_text(LogIndex index, Term term) {
  return "entry " + std::to_string(index.value) + " of term " + std::to_string(term.value);
}
/// Its message is "node 3 <what> (at 1.234567 s)".
[[gnu::cold]] Violation violation_in(const StepView& view, ViolatedProperty property,
                                     const std::string& what, std::string_view rule = {});
/// "1.234567 s"
[[gnu::cold]] std::string text_of(Instant at);

}  // namespace snowflk::sim
