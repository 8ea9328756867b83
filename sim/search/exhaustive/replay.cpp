#include "sim/search/exhaustive/replay.hpp"

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "core/raft/events.hpp"
#include "sim/search/exhaustive/canonical.hpp"
#include "sim/search/exhaustive/stepper.hpp"

namespace snowflk::sim::exhaustive {
namespace {

/// Maps the nodes of an action from canonical positions in `order` to fixed node ids.
Action with_original_node_ids(const Action& action, const NodePermutation& order, u8 nodes) {
  Action mapped_action = action;
  mapped_action.node = order[action.node];
  mapped_action.other = order[action.other];
  mapped_action.asked = 0;
  for (u32 at = 0; at < nodes; ++at) {
    if ((action.asked >> at & 1U) != 0) {
      mapped_action.asked = static_cast<u8>(mapped_action.asked | 1U << order[at]);
    }
  }
  return mapped_action;
}

std::string node_names(u32 nodes) {
  std::string names;
  for (u32 id = 0; id < kNodesMax; ++id) {
    if ((nodes >> id & 1U) != 0) {
      names += fmt::format("{}n{}", names.empty() ? "" : ", ", id + 1);
    }
  }
  return names;
}

std::string describe_message(const ModelMessage& m) {
  switch (m.kind) {
    case MessageKind::request_vote:
      return fmt::format("request_vote, term {}, last entry ({}, term {})", m.term, m.index,
                         m.index_term);
    case MessageKind::request_vote_reply:
      return fmt::format("request_vote_reply, term {}, {}", m.term,
                         m.accepted != 0 ? "vote granted" : "vote refused");
    case MessageKind::append_reply:
      return fmt::format("append_entries_reply, term {}, the logs {} entry {}", m.term,
                         m.accepted != 0 ? "match up to" : "differ at", m.index);
    case MessageKind::append: break;
  }
  std::string entries;
  for (const u8 entry : m.entries) entries += fmt::format(" {}", term_of_entry(entry));
  return fmt::format("append_entries, term {}, after ({}, term {}){}{}, commit {}", m.term, m.index,
                     m.index_term, entries.empty() ? "" : " entries of terms", entries, m.commit);
}

/// Describes the node's new configuration. Returns "" if it is unchanged.
std::string describe_new_members(const ReplayStep& step) {
  const auto latest_configuration = [&](const ModelState& model_state) {
    u8 number = 0;
    for (const u8 entry : model_state.nodes[step.action.node].now.log) {
      if (configuration_of_entry(entry) != 0) number = configuration_of_entry(entry);
    }
    return number;
  };
  const u8 number = latest_configuration(step.after);
  if (number == latest_configuration(step.before)) return {};
  if (number == 0) return "; its voters are the initial members again";
  const ModelConfiguration& now = step.after.configurations.at[number - 1U];
  const u32 learners = now.members & ~now.voting();
  return "; its voters are " + node_names(now.voters) +
         (now.outgoing == 0 ? "" : " jointly with " + node_names(now.outgoing)) +
         (learners == 0 ? "" : ", and its learners " + node_names(learners));
}

std::string describe_action(const ReplayStep& step) {
  const Action& action = step.action;
  const u32 node = action.node + 1U;
  switch (action.kind) {
    case ActionKind::campaign:
      return fmt::format("n{} {}asks {} whether it can win term {}", node,
                         action.steps_down ? "steps down, and " : "",
                         action.asked == 0 ? "nobody" : node_names(action.asked),
                         step.before.nodes[action.node].now.term + 1);
    case ActionKind::change: return fmt::format("n{} starts a membership change", node);
    case ActionKind::heartbeat: return fmt::format("n{} sends heartbeats", node);
    case ActionKind::propose: return fmt::format("n{} accepts a client command", node);
    case ActionKind::crash_losing_unsynced: return fmt::format("n{} crashes", node);
    case ActionKind::crash_keeping_unsynced:
      return fmt::format("n{} crashes, but its unsynced writes survive", node);
    case ActionKind::lose_at_down_node:
    case ActionKind::deliver:
    case ActionKind::drop:
    case ActionKind::duplicate:
    case ActionKind::deliver_out_of_order: break;
  }
  const ModelMessage& message = step.before.links[action.other][action.node].at[action.position];
  const char* verb = action.kind == ActionKind::lose_at_down_node      ? "loses"
                     : action.kind == ActionKind::drop                 ? "does not get"
                     : action.kind == ActionKind::duplicate            ? "gets a copy"
                     : action.kind == ActionKind::deliver_out_of_order ? "gets a reordered message"
                                                                       : "gets";
  return fmt::format("n{} {}{} from n{}: {}", node, action.steps_down ? "steps down, and " : "",
                     verb, action.other + 1U, describe_message(message));
}

}  // namespace

std::optional<Replay> replay(const Bounds& bounds, const Counterexample& counterexample) {
  Replay replayed;
  Stepper stepper{bounds};
  CanonicalEncoder canonical{bounds};
  ModelState model_state = initial_states(bounds)[counterexample.first];
  for (const Action& action : counterexample.actions) {
    canonical.encode(model_state);
    ReplayStep step{.action = with_original_node_ids(action, canonical.order(), bounds.nodes),
                    .before = model_state,
                    .after = model_state,
                    .sent = {}};
    const bool is_last = replayed.steps.size() + 1 == counterexample.actions.size();
    if (is_last && !counterexample.assertion.empty()) {
      replayed.property = "assertion";
      replayed.sentence = counterexample.assertion;
      replayed.steps.push_back(step);
      return replayed;
    }
    stepper.record_sends(&step.sent);
    const StepResult result = stepper.apply(model_state, step.action);
    if (result != (is_last ? StepResult::violated : StepResult::done)) return std::nullopt;
    step.after = model_state;
    replayed.steps.push_back(step);
  }
  replayed.property = stepper.violated()->property;
  replayed.sentence = stepper.violated()->sentence;
  return replayed;
}

std::string describe_step(const ReplayStep& step) {
  std::string text = describe_action(step);
  const ModelNode& before = step.before.nodes[step.action.node];
  const ModelNode& after = step.after.nodes[step.action.node];
  if (step.action.stays_unsynced) text += "; its writes are not synced";
  const auto role = static_cast<raft::Role>(after.role);
  if (step.action.kind == ActionKind::campaign && after.now.term > before.now.term) {
    text += role == raft::Role::candidate
                ? std::string("; it wins the pre-vote, and becomes a candidate")
                : fmt::format("; it loses the pre-vote, and learns of term {}", after.now.term);
  }
  if (role == raft::Role::leader && before.role != after.role) {
    text += fmt::format("; it leads term {}", after.now.term);
  }
  if (after.commit > before.commit) text += fmt::format("; it commits up to {}", after.commit);
  return text + describe_new_members(step);
}

}  // namespace snowflk::sim::exhaustive
