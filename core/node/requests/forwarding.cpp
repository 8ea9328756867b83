// Forwards client writes from a follower to the leader.
#include <algorithm>

#include "core/base/assert.hpp"
#include "core/base/maybe.hpp"
#include "core/node/requests/requests.hpp"

namespace snowflk::node {

/// Sends the command to the leader and tracks it in `forwards_` until it is answered or its outcome
/// is declared unknown. It is resent only after a definite rejection.
Requests::AdmitResult Requests::forward(const Dependencies& deps, const Origin& origin,
                                        Bytes command, const machine::CommandInfo& command_info) {
  const Context& context = deps.context;
  const NodeId leader = context.raft->leader();
  SNOWFLK_ASSERT(leader != context.options.self);
  if (origin.kind == Origin::Kind::peer) {
    context.answer(origin, machine::NodeError::no_leader);
    return AdmitResult::done;
  }
  SNOWFLK_ASSERT(origin.kind == Origin::Kind::client);
  if (leader.nobody()) return AdmitResult::wait;
  if (is_forwarding_paused_) return AdmitResult::wait;
  const u64 epoch = context.peers().epoch(leader);
  SNOWFLK_MAYBE(epoch == 0);  // The leader may not be connected.
  if (epoch == 0 || forwards_.would_reorder(origin, leader, epoch)) return AdmitResult::wait;
  if (const u16 version = deps.membership.versions().of(leader);
      version != 0 && version < command_info.since) {
    context.refuse(origin, deps.membership.unsupported_command_error(leader, command_info));
    return AdmitResult::done;
  }
  const ForwardId id =
      forwards_.add(leader, epoch, origin, command, context.now + context.options.request_timeout,
                    parked_requests_.first_arrival_time(context.now));
  context.send(leader, wire::Forward{.id = id.value, .command = command});
  return AdmitResult::done;
}

/// Commands are forwarded at most one hop. A leader without log space queues the command. A
/// non-leader rejects it, which tells the peer that it was not executed.
void Requests::on_forward(const Dependencies& deps, NodeId from, const wire::Forward& forward) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(context.phase == Phase::running);
  const u64 epoch = context.peers().epoch(from);
  if (epoch == 0) return;  // The stream is gone, so the answer could not reach the peer.
  const Origin origin = Origin::of_peer(from, epoch, ForwardId{forward.id});
  const bool has_parked_requests = context.is_leader() && !parked_requests_.empty();
  if (has_parked_requests || admit(deps, origin, forward.command) == AdmitResult::wait) {
    park(context, origin, forward.command);
  }
}

/// Without this answer, the peer would wait for its timeout and then report an unknown outcome.
void Requests::reject_forward(const Context& context, NodeId from, const wire::Forward& forward) {
  SNOWFLK_ASSERT(context.phase != Phase::running);
  const u64 epoch = context.peers().epoch(from);
  if (epoch == 0) return;
  context.answer(Origin::of_peer(from, epoch, ForwardId{forward.id}),
                 machine::NodeError::no_leader);
}

void Requests::on_forward_reply(const Context& context, NodeId from,
                                const wire::ForwardReply& reply) {
  SNOWFLK_ASSERT(from != context.options.self);
  SNOWFLK_MAYBE(context.raft && context.now >= context.raft->deadline());
  // Ignore the reply if its request has already been answered or predates a restart.
  const ForwardedCommand* forwarded = forwards_.find(from, ForwardId{reply.id});
  if (forwarded == nullptr) return;
  const auto decoded_reply = machine::decode_reply(reply.reply);
  std::optional<machine::NodeError> error;
  if (decoded_reply) error = machine::node_error_of(decoded_reply->head());
  const bool is_malformed = error && *error == machine::NodeError::malformed;
  // Each attempt has its own timeout, so a leader that keeps rejecting would be asked forever.
  const bool has_time_left = context.now - forwarded->request_arrived_at <
                             context.options.request_timeout + context.options.park_timeout;
  if (error && needs_other_leader(*error) && has_time_left &&
      !forwarded->later_command_may_have_run) {
    is_forwarding_paused_ = true;
    return forwards_.refused(forwarded->id, [&](const ForwardedCommand& rejected) {
      parked_requests_.requeue(
          rejected.origin, rejected.command, rejected.request_arrived_at,
          std::min(context.now + context.options.park_timeout, rejected.deadline),
          ForwardedCommands::retry_sort_key(rejected));
    });
  }
  const Origin origin = forwarded->origin;
  forwards_.on_answered(forwarded->id,
                        [&](const ForwardedCommand& earlier) { fail_forward(context, earlier); });
  if (!decoded_reply) {
    context.answer(origin, machine::NodeError::outcome_unknown);
  } else if (is_malformed) {
    // The command was valid here, so the leader's version must be too old for it.
    context.refuse(origin, "ERR the leader is too old for this command: upgrade it");
  } else {
    context.answer(origin, reply.reply);
  }
}

void Requests::on_peer_down(const Context& context, const PeerDown& input) {
  forwards_.on_stream_broken(input.peer, input.epoch, [&](const ForwardedCommand& forwarded) {
    fail_forward(context, forwarded);
  });
}

/// Fails a forwarded command for which no result will arrive.
void Requests::fail_forward(const Context& context, const ForwardedCommand& forwarded) {
  SNOWFLK_ASSERT(forwarded.origin.kind != Origin::Kind::peer);  // At most one hop.
  context.answer(forwarded.origin, forwarded.refused ? machine::NodeError::no_leader
                                                     : machine::NodeError::outcome_unknown);
}

}  // namespace snowflk::node
