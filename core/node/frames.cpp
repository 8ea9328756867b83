// The gate for frames of peers: decodes and judges each once, and hands on typed messages.
#include <algorithm>

#include "core/base/maybe.hpp"
#include "core/node/node.hpp"

namespace snowflk::node {
namespace {

/// Whether the command was refused because another node leads, or will lead soon.
bool needs_other_leader(const machine::ReplyValue& reply) {
  const bool refused =
      reply.kind == machine::ReplyKind::error && reply.error == machine::ErrorKind::refused;
  if (!refused) return false;
  return as_text(reply.bytes) == machine::kNoLeaderText ||
         as_text(reply.bytes) == machine::kOverriddenText;
}

}  // namespace

void Node::on(const Now& now, const FrameReceived& input, Effects& effects) {
  // A node that starts again from a leader's snapshot still has clients who wait for their leader.
  const bool only_replies = phase_ == Phase::booting && !forwards_.empty();
  const bool hears = phase_ == Phase::running || phase_ == Phase::waiting || is_repairing();
  if (!hears && !only_replies) return;
  const auto frame = wire::decode(options_.cluster, input.frame, options_.version);
  if (!frame) {
    effects.events.emplace_back(
        NodeEvent{FrameRejected{.from = input.from, .fault = frame.error()}});
    return;
  }
  if (frame->from != input.from || frame->from == options_.self) {
    effects.events.emplace_back(
        NodeEvent{FrameRejected{.from = input.from, .fault = wire::FrameFault::sender}});
    return;
  }
  if (phase_ == Phase::refusing) {
    return on_frame_while_damaged(now, input.from, frame->body, effects);
  }
  if (only_replies) {
    const auto* reply = std::get_if<wire::ForwardReply>(&frame->body);
    if (reply != nullptr) on_forward_reply(now, input.from, *reply, effects);
    return;
  }
  if (frame->minor != versions_.of(input.from)) note_version(input.from, frame->minor, effects);
  if (const auto* said = std::get_if<wire::Introduction>(&frame->body)) {
    return on_introduction(now, input.from, *said, effects);
  }
  if (phase_ != Phase::running || directories_.refuses(input.from)) return;
  if (versions_.refuses(input.from) && !takes_from_older(input.from, frame->body, effects)) return;
  on_message(now, input.from, frame->body, effects);
}

void Node::on_message(const Now& now, NodeId from, const wire::Body& body, Effects& effects) {
  std::visit(
      Overloaded{
          [&](const wire::AppendEntriesView& view) { on_append_entries(now, from, view, effects); },
          [&](const wire::Forward& forward) { on_forward(now, from, forward, effects); },
          [&](const wire::ForwardReply& reply) { on_forward_reply(now, from, reply, effects); },
          [&](const wire::InstallSnapshot& message) {
            on_snapshot_part(now, from, message, std::nullopt, effects);
          },
          [&](const wire::InstallState& state) {
            const StatePiece piece{.offset = state.offset, .hash = state.hash};
            on_snapshot_part(now, from, state.part, piece, effects);
          },
          [&](const wire::InstallSnapshotReply& reply) {
            on_snapshot_reply(now, from, reply, effects);
          },
          [&](const wire::Repair& request) { on_repair(now, from, request, effects); },
          [&](const wire::Rebuild& request) { on_rebuild(now, from, request, effects); },
          [&](const wire::Room& room) {
            const Instant until = now.monotonic + options_.election_timeout_max;
            peers_.set_full_until(from, room.full ? until : Instant{});
          },
          [&](const wire::Compare& question) { on_compare(from, question); },
          [&](const wire::CompareReply& reply) {
            comparison_.on_reply(now.monotonic, from, reply);
          },
          [&](const wire::Compared& table) { on_compared(now, from, table, effects); },
          [&](const wire::Acknowledged& said) { on_acknowledged(from, said, effects); },
          [&](const wire::Behind& told) { on_behind(now.monotonic, from, told, effects); },
          [&](const wire::NoRoom& said) { on_no_room(now.monotonic, from, said, effects); },
          [](const wire::RepairReply&) {},  // These two come late.
          [](const wire::RebuildReply&) {},
          [](const wire::Hello&) {},  // Hello and Ping are for the driver's links.
          [](const wire::Ping&) {},
          [](const wire::Introduction&) {},
          [](const wire::Replicates&) {},
          [&]<class Message>(const Message& message) {
            raft_->on(now.monotonic, from, message, {}, raft_output_);
            absorb(now, nullptr, effects);
            if constexpr (std::is_same_v<Message, raft::AppendEntriesReply>) {
              doubt_refusal(from, message, effects);
            }
          },
      },
      body);
}

void Node::send_on_stream(NodeId to, const wire::Message& message, Effects& effects) {
  const u64 epoch = peers_.epoch(to);
  if (epoch == 0) return;
  writer_.send(effects, to, Channel::stream, epoch,
               [&](std::vector<std::byte>& arena) { wire::encode(sender(), message, arena); });
}

void Node::on_append_entries(const Now& now, NodeId from, const wire::AppendEntriesView& view,
                             Effects& effects) {
  awaits_leader_ = false;
  raft::AppendEntries message = view.message;
  view.copy_infos(entry_infos_);
  // Without room for the entries, the message still counts as a heartbeat with a consistency check.
  // The leader sends the entries again.
  const u64 bytes = view.payloads().size();
  const bool fits = message.entry_count == 0 || store_.can_append(bytes);
  if (!fits) refused_room_ = std::max(refused_room_, bytes);
  if (!fits || !spends_reserve_on(now.monotonic, bytes)) {
    message.entry_count = 0;
    entry_infos_.clear();
  }
  raft_->on(now.monotonic, from, raft::Message{message}, entry_infos_, raft_output_);
  absorb(now, &view, effects);
}

/// A peer forwards a write of its client. It is never forwarded a second time. A leader without
/// room lets it wait; a node that does not lead refuses it, so the peer knows that nothing has
/// happened.
void Node::on_forward(const Now& now, NodeId from, const wire::Forward& forward, Effects& effects) {
  const u64 epoch = peers_.epoch(from);
  if (epoch == 0) return;  // The stream is gone, so the answer could not reach the peer.
  const Origin origin = Origin::of_peer(from, epoch, ForwardId{forward.id});
  const bool leads = phase_ == Phase::running && raft_->role() == raft::Role::leader;
  const bool others_wait = leads && !parking_.empty();
  if (others_wait || admit(now, origin, forward.command, effects) == Admitted::wait) {
    park(now, origin, forward.command, effects);
  }
}

void Node::on_forward_reply(const Now& now, NodeId from, const wire::ForwardReply& reply,
                            Effects& effects) {
  SNOWFLK_MAYBE(raft_ && now.monotonic >= raft_->deadline());
  // Nobody may wait for it: the client was answered already, or asked an earlier incarnation.
  const Forwarded* forwarded = forwards_.find(from, ForwardId{reply.id});
  if (forwarded == nullptr) return;
  const auto read = machine::decode_reply(reply.reply);
  if (read && needs_other_leader(read->head()) && !forwarded->overtaken) {
    awaits_leader_ = true;
    return forwards_.refused(forwarded->id, [&](const Forwarded& again) {
      parking_.add_again(again.origin, again.command,
                         std::min(now.monotonic + options_.park_timeout, again.deadline),
                         Forwards::rank_of(again));
    });
  }
  const Origin origin = forwarded->origin;
  forwards_.answered(forwarded->id,
                     [&](const Forwarded& before) { give_up_forward(before, effects); });
  if (!read) {
    answer_error(origin, machine::ErrorKind::unknown, machine::kOutcomeUnknownText, effects);
  } else if (read->head().kind == machine::ReplyKind::error &&
             as_text(read->head().bytes) == machine::kMalformedText) {
    // This node has checked the command, so the other one is too old for it.
    answer_error(origin, machine::ErrorKind::refused,
                 "ERR the leader is too old for this command: upgrade it", effects);
  } else {
    answer(origin, reply.reply, effects);
  }
}

/// The command gets no answer from a leader.
void Node::give_up_forward(const Forwarded& forwarded, Effects& effects) {
  if (forwarded.refused) {
    answer_error(forwarded.origin, machine::ErrorKind::refused, machine::kNoLeaderText, effects);
  } else {
    answer_error(forwarded.origin, machine::ErrorKind::unknown, machine::kOutcomeUnknownText,
                 effects);
  }
}

}  // namespace snowflk::node
