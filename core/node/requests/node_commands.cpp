// Leader-side handling of membership, transfer and session commands (machine/node_command.hpp).
#include "core/base/assert.hpp"
#include "core/node/requests/requests.hpp"

namespace snowflk::node {
namespace {

/// Formats the error for a rejected membership change. BUSY means that a retry may succeed.
std::string membership_error_text(const raft::ChangeRefusal& refusal) {
  using Reason = raft::ChangeRefusal::Reason;
  switch (refusal.reason) {
    case Reason::not_ready: break;
    case Reason::under_way: return "BUSY another membership change is in progress";
    case Reason::too_many:
      return "ERR the old and the new members are more than " + std::to_string(raft::kMembersMax);
    case Reason::behind:
      return "BUSY " + text_of(std::vector{refusal.node}) +
             " has not caught up, or does not answer";
    case Reason::no_majority:
      return "ERR the reachable members would not be a majority after this change";
  }
  return std::string{machine::kNoLeaderText};
}

}  // namespace

Requests::AdmitResult Requests::admit_node_command(const Dependencies& deps, const Origin& origin,
                                                   Bytes command,
                                                   const machine::NodeCommand& node_command) {
  SNOWFLK_ASSERT(
      deps.membership.is_version_active(*deps.context.raft, machine::kNodeCommandsMinVersion));
  switch (node_command.op) {
    case machine::NodeOp::change_members: return change_members(deps, origin, node_command.body);
    case machine::NodeOp::transfer: return transfer(deps, origin, node_command.subject);
    case machine::NodeOp::close_session: return admit_write(deps, origin, command);
    case machine::NodeOp::begin_type:
    case machine::NodeOp::switch_type:
    case machine::NodeOp::restore_value:
    case machine::NodeOp::set_clock_lead:  // Only the leader itself proposes these.
      deps.context.answer(origin, machine::NodeError::malformed);
      return AdmitResult::done;
    case machine::NodeOp::open_session: break;
  }
  const NodeBounds& bounds = deps.context.options.bounds;
  std::vector<std::byte> command_with_limits;
  trace::encode(machine::NodeCommand{.op = node_command.op,
                                     .bounds = {.sessions = bounds.sessions_max,
                                                .bytes = bounds.session_bytes_max,
                                                .idle_ms = bounds.session_ms_max}},
                command_with_limits);
  return admit_write(deps, origin, command_with_limits);
}

/// Starts a membership change. The client gets its reply when the first configuration entry is
/// applied, because from then on the change cannot be rolled back.
Requests::AdmitResult Requests::change_members(const Dependencies& deps, const Origin& origin,
                                               Bytes changes) {
  using Reason = raft::ChangeRefusal::Reason;
  const Context& context = deps.context;
  SNOWFLK_ASSERT(context.is_leader());
  const auto refuse = [&](std::string_view text) {
    context.refuse(origin, text);
    return AdmitResult::done;
  };
  if (context.members.is_joint()) {
    return refuse(membership_error_text({.reason = Reason::under_way}));
  }
  const auto next = deps.membership.configuration_after_changes(changes);
  if (!next) return refuse(next.error());
  if (!has_space(deps, next->encoded_bytes())) return AdmitResult::wait;
  raft::Output& output = deps.replicator.raft_output();
  if (!deps.raft->refusal_of(context.now, *next)) {
    const auto is_connected = [&](NodeId member) {
      return member == context.options.self || context.peers().epoch(member) != 0;
    };
    if (!next->holds_for_majority(is_connected)) {
      return refuse(membership_error_text({Reason::no_majority}));
    }
    const Instant arrived_at = parked_requests_.first_arrival_time(context.now);
    const bool majority_reachable =
        reachability_probe_.has_majority(context, *deps.raft, *next, arrived_at, output);
    on_raft_output(context, deps.replicator.process_raft_output(context, deps.membership));
    if (!majority_reachable) {
      retry_at_ = reachability_probe_.next_probe_at();
      return AdmitResult::wait;
    }
  }
  const auto refusal = deps.raft->change(context.now, *next, output);
  if (refusal) {
    return refusal->reason == Reason::not_ready ? AdmitResult::wait
                                                : refuse(membership_error_text(*refusal));
  }
  await_entry(deps, origin, output.configured);
  return AdmitResult::done;
}

/// Starts a leadership transfer and replies with the target's id, without waiting for completion.
Requests::AdmitResult Requests::transfer(const Dependencies& deps, const Origin& origin,
                                         u64 target) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(context.is_leader());
  SNOWFLK_ASSERT(context.raft->transferee().nobody());
  const auto refuse = [&](const std::string& text) {
    context.refuse(origin, text);
    return AdmitResult::done;
  };
  if (!context.outbox.budget().has_budget_to_answer()) return AdmitResult::wait;
  const NodeId to = target == 0 ? deps.membership.successor(context)
                                : NodeId{static_cast<u32>(std::min<u64>(target, UINT32_MAX))};
  const std::string name = text_of(std::vector{to});
  if (to.nobody() && context.is_only_voter()) return refuse("ERR there is no other voter");
  if (to.nobody()) return refuse("BUSY no other voter answers and has room on its disk");
  if (!context.members.has(to)) return refuse("ERR there is no " + name);
  if (!context.members.stays_voter(to)) return refuse("ERR " + name + " is not a voter");
  if (to != context.options.self) {
    if (!deps.membership.is_transfer_candidate(context, to)) {
      return refuse("BUSY " + name + " does not answer, or has no room on its disk");
    }
    deps.raft->transfer(context.now, to, deps.replicator.raft_output());
    on_raft_output(context, deps.replicator.process_raft_output(context, deps.membership));
  }
  std::vector<std::byte> reply;
  machine::ReplyWriter{reply}.integer(to.value);
  context.answer(origin, reply);
  return AdmitResult::done;
}

}  // namespace snowflk::node
