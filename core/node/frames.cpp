// Validates incoming peer frames and dispatches each message to the responsible component.
#include "core/base/assert.hpp"
#include "core/node/api/advice.hpp"
#include "core/node/parts.hpp"

namespace snowflk::node {
namespace {

void note_room(const Context& context, NodeId from, const wire::Room& room) {
  const Instant until = context.now + context.options.election_timeout_max;
  context.outbox.peers().set_full_until(from, room.full ? until : Instant{});
}

}  // namespace

void Parts::on(const Context& context, const FrameReceived& input) {
  // While restarting from a leader's snapshot, the node still relays replies to forwarded commands.
  const bool only_replies = phase_ == Phase::booting && requests_.forwarded() > 0;
  const bool hears = phase_ == Phase::running || phase_ == Phase::waiting || is_repairing();
  if (!hears && !only_replies) return;
  const NodeId from = input.from;
  const auto frame = wire::decode(options_.cluster, input.frame, options_.version);
  if (!frame) return context.emit(FrameRejected{.from = from, .fault = frame.error()});
  if (frame->from != from || frame->from == options_.self) {
    return context.emit(FrameRejected{.from = from, .fault = wire::FrameFault::sender});
  }
  if (only_replies) {
    const auto* reply = std::get_if<wire::ForwardReply>(&frame->body);
    if (reply != nullptr) requests_.on_forward_reply(context, from, *reply);
    return;
  }
  if (phase_ != Phase::refusing) membership_.note_version(context, from, frame->minor);
  if (const auto* has = std::get_if<wire::TypeVersion>(&frame->body)) {
    return membership_.type_versions().on_frame(context, from, *has);
  }
  if (const auto said = membership_.introduced_by(context, *frame)) {
    const auto* directories = std::get_if<wire::Directories>(&frame->body);
    return on_introduction(context, *said, directories != nullptr && directories->asks);
  }
  if (phase_ == Phase::refusing) return on_message_while_damaged(context, from, frame->body);
  if (phase_ != Phase::running || membership_.awaits_introduction(context, *frame)) return;
  if (membership_.takes_from(context, from, frame->body)) on_message(context, from, frame->body);
}

void Parts::on_introduction(const Context& context, const Introduced& said, bool asks) {
  if (!membership_.on_introduction(context, said, asks)) {
    // Initial members that lost their disks may have bootstrapped a second cluster while members
    // added later keep running. The two logs would then hold different entries with the same index
    // and term, which Raft cannot detect.
    if (said.table.has_changed() && !membership_.directories().table().has_changed()) {
      return halt(context, HaltKind::refused,
                  "the cluster of member " + std::to_string(said.from.value) +
                      " expects a different data directory for this node, and has changed its "
                      "membership without this one. " +
                      std::string{kJoinAnewAdvice});
    }
    return give_up_directory(context, said.from);
  }
  if (phase_ == Phase::refusing) return;
  if (said.begun) auditor_.hurry(context.now);
  update_phase(context);
}

void Parts::on_message(const Context& context, NodeId from, const wire::Body& body) {
  SNOWFLK_ASSERT(phase_ == Phase::running && from != options_.self);
  LogClock& clock = replicator_.clock();
  const Overloaded route{
      [&](const wire::AppendEntriesView& view) {
        requests_.on_leader_heard();
        const bool takes =
            disk_.takes_entries(context, view.message.entry_count, view.payloads().size());
        replicator_.on_append_entries(context.now, *raft_, membership_, from, view, takes);
        handle_raft_output(context, &view);
      },
      [&](const wire::Forward& forward) { requests_.on_forward(lend(context), from, forward); },
      [&](const wire::ForwardReply& reply) { requests_.on_forward_reply(context, from, reply); },
      [&](const wire::InstallSnapshot& part) { installer_.on_part(context, from, part, {}); },
      [&](const wire::InstallState& state) {
        installer_.on_part(context, from, state.part, StatePiece{state.offset, state.hash});
      },
      [&](const wire::InstallSnapshotReply& reply) {
        if (!catch_up_.on_reply(context, from, reply)) return;
        raft_->on_snapshot(from, reply.last_included_index, replicator_.raft_output());
        handle_raft_output(context);
      },
      [&](const wire::Repair& request) { on_repair(context, from, request); },
      [&](const wire::Rebuild& request) {
        repairer_.on_damaged_peer(context, from);
        if (catch_up_.on_rebuild(context, membership_, from, request)) {
          step_down(context, raft::StepDownReason::newer_term);
        }
      },
      [&](const wire::Room& room) { note_room(context, from, room); },
      [&](const wire::Compare& question) { auditor_.on_question(context, from, question); },
      [&](const wire::CompareReply& reply) { auditor_.on_reply(context.now, from, reply); },
      [&](const wire::Compared& table) {
        auditor_.on_table(context, membership_, from, table);
        update_phase(context);
      },
      [&](const wire::Acknowledged& said) {
        if (Membership::is_older_copy(context, said)) give_up_directory(context, from);
      },
      [&](const wire::Behind& told) { on_behind(context, from, told); },
      [&](const wire::NoRoom& said) { catch_up_.on_no_room(context, from, said); },
      [&](const wire::ClockReading& it) { clock.voters().on_reading(context, from, it); },
      [&](const wire::ClockProbe& it) { clock.voters().on_probe(context, from, it); },
      [](const wire::RepairReply&) {},  // Late replies: the repair is over.
      [](const wire::RebuildReply&) {},
      [](const wire::Hello&) {},  // The driver's transport handles Hello and Ping.
      [](const wire::Ping&) {},
      [](const wire::Introduction&) {},
      [](const wire::Directories&) {},
      [](const wire::Report&) {},
      [](const wire::Replicates&) {},
      [](const wire::TypeVersion&) {},
      [&]<class Message>(const Message& message) {
        if constexpr (std::is_same_v<Message, raft::TimeoutNow>) {
          if (!is_fit_to_lead(context)) return;
        } else if constexpr (std::is_same_v<Message, raft::LeaseRequest>) {
          if (message.term >= context.term()) membership_.want_promise(context, message.duration);
        } else if constexpr (std::is_same_v<Message, raft::RequestVote> ||
                             std::is_same_v<Message, raft::TransferVote>) {
          LogClock::tell(context, membership_.versions(), from);
        }
        raft_->on(context.now, from, message, {}, replicator_.raft_output());
        handle_raft_output(context);
        if constexpr (std::is_same_v<Message, raft::AppendEntriesReply>) {
          membership_.doubt_refusal(context, from, message);
        }
      },
  };
  std::visit(route, body);
}

void Parts::on_message_while_damaged(const Context& context, NodeId from, const wire::Body& body) {
  SNOWFLK_ASSERT(phase_ == Phase::refusing);
  SNOWFLK_ASSERT(!raft_);
  if (membership_.directories().refuses(from) || !repairer_.has_begun()) return;
  if (installer_.is_installing() || repairer_.is_dropping()) return;
  const auto take = [&](const wire::InstallSnapshot& part, const std::optional<StatePiece>& piece) {
    if (repairer_.accepts_part(part)) installer_.take_part(context, from, part, piece);
  };
  const Overloaded route{
      [&](const wire::Repair& request) { on_repair(context, from, request); },
      [&](const wire::RepairReply& reply) { repairer_.on_reply(context, from, reply); },
      [&](const wire::RebuildReply& reply) { repairer_.on_reply(reply); },
      [&](const wire::InstallSnapshot& part) { take(part, std::nullopt); },
      [&](const wire::InstallState& state) {
        take(state.part, StatePiece{state.offset, state.hash});
      },
      [&](const wire::Behind& told) { on_behind(context, from, told); },
      [](const auto&) {},
  };
  std::visit(route, body);
}

void Parts::on_repair(const Context& context, NodeId from, const wire::Repair& request) {
  compactor_.expect_repairs(context);
  repairer_.on_request(context, from, request);
}

void Parts::on_behind(const Context& context, NodeId from, const wire::Behind& told) {
  const Installer::Facts facts{
      .is_merging = compactor_.is_merging(),
      .refuses_entries = disk_.out_of_space(context) || disk_.has_spent_its_share(context),
      .may_drop_data = options_.repairs && options_.reserves && !stopping_,
      .can_be_rebuilt = repairer_.accepts({told.held_term, told.held_index}),
      .reserve_bytes = disk_.room().reserve_bytes};
  if (!installer_.on_behind(context, from, told, facts)) return;
  repairer_.begin_drop(context);
  refuse(context);
}

}  // namespace snowflk::node
