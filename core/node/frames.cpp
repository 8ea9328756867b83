// Validates incoming peer frames and dispatches each message to the responsible component.
#include "core/base/assert.hpp"
#include "core/node/api/advice.hpp"
#include "core/node/parts.hpp"

namespace snowflk::node {
namespace {

void record_peer_disk_status(const Context& context, NodeId from,
                             const wire::DiskSpaceStatus& disk_space) {
  const Instant until = context.now + context.options.election_timeout_max;
  context.outbox.peers().set_disk_full_until(from, disk_space.full ? until : Instant{});
}

}  // namespace

void Parts::on(const Context& context, const FrameReceived& input) {
  // While restarting from a leader's snapshot, the node still relays replies to forwarded commands.
  const bool relays_only_forward_replies = phase_ == Phase::booting && requests_.forwarded() > 0;
  const bool accepts_frames =
      phase_ == Phase::running || phase_ == Phase::waiting || is_repairing();
  const NodeId from = input.from;
  const auto frame = wire::decode(options_.cluster, input.frame, options_.version);
  // A peer may still take this node for the leader that it was before a restart or a corruption.
  if (phase_ != Phase::running && frame && frame->from == from) {
    const auto* forward = std::get_if<wire::Forward>(&frame->body);
    if (forward != nullptr) return Requests::reject_forward(context, from, *forward);
  }
  if (!accepts_frames && !relays_only_forward_replies) return;
  if (!frame) return context.emit(FrameRejected{.from = from, .fault = frame.error()});
  if (frame->from != from || frame->from == options_.self) {
    return context.emit(FrameRejected{.from = from, .fault = wire::FrameFault::sender});
  }
  if (relays_only_forward_replies) {
    const auto* reply = std::get_if<wire::ForwardReply>(&frame->body);
    if (reply != nullptr) requests_.on_forward_reply(context, from, *reply);
    return;
  }
  if (phase_ != Phase::refusing) membership_.record_peer_version(context, from, frame->minor);
  if (const auto* type_version = std::get_if<wire::TypeVersion>(&frame->body)) {
    return membership_.type_versions().on_frame(context, from, *type_version);
  }
  if (const auto* other = std::get_if<wire::OtherHistory>(&frame->body)) {
    return on_other_history(context, from, *other);
  }
  if (const auto* directories = std::get_if<wire::Directories>(&frame->body)) {
    const auto handshake = PeerHandshake::of(from, *directories);
    if (handshake) return on_directory_handshake(context, *handshake, *frame);
  }
  if (phase_ == Phase::refusing) return on_message_while_damaged(context, from, frame->body);
  if (phase_ != Phase::running || membership_.awaits_handshake(context, *frame)) return;
  if (membership_.accepts_message_from(context, from, frame->body)) {
    on_message(context, from, frame->body);
  }
}

void Parts::on_directory_handshake(const Context& context, const PeerHandshake& peer_message,
                                   const wire::Frame& frame) {
  // The previous release does not tell its age, but was there first.
  if (frame.minor < wire::OtherHistory::kMinProtocolVersion &&
      membership_.directories().is_from_other_history(peer_message)) {
    on_other_history(context, frame.from, {membership_.directories().own(), WallTime{}});
    if (phase_ == Phase::stopped) return;
  }
  const bool asks = std::get<wire::Directories>(frame.body).asks;
  if (!membership_.on_directory_handshake(context, peer_message, asks)) {
    // Initial members that lost their disks may have bootstrapped a second cluster while members
    // added later keep running. The two logs would then hold different entries with the same index
    // and term, which Raft cannot detect.
    const DirectoryTable& table = membership_.directories().table();
    if (peer_message.table.has_membership_changed() && !table.has_membership_changed()) {
      return halt(context, HaltKind::refused,
                  "the cluster of member " + std::to_string(peer_message.from.value) +
                      " expects a different data directory for this node, and has changed its "
                      "membership without this node's participation. " +
                      std::string{kRejoinAdvice});
    }
    return discard_directory_id(context, peer_message.from);
  }
  if (phase_ == Phase::refusing) return;
  if (peer_message.begun) auditor_.schedule_early_round(context.now);
  update_phase(context);
}

void Parts::on_other_history(const Context& context, NodeId from, const wire::OtherHistory& other) {
  const MemberDirectories& directories = membership_.directories();
  if (other.directory != directories.own() ||
      !directories.has_bootstrapped_after(other.created_at)) {
    return;
  }
  halt(context, HaltKind::refused,
       "this node has bootstrapped a second cluster: member " + std::to_string(from.value) +
           " belongs to an older one with the same id (if you discarded that one, see "
           "MEMBERS.md). " +
           std::string{kRejoinAdvice});
}

constexpr Overloaded kIgnoredWhileRunning{
    [](const wire::RepairReply&) {},  // Late replies to a finished repair.
    [](const wire::RebuildReply&) {},
    [](const wire::Hello&) {},  // The driver's transport handles Hello and Ping.
    [](const wire::Ping&) {},
    [](const wire::Directories&) {},
    [](const wire::OtherHistory&) {},
    [](const wire::Report&) {},
    [](const wire::ReplicatedTypeInfo&) {},
    [](const wire::TypeVersion&) {},
};

void Parts::on_append_entries(const Context& context, NodeId from,
                              const wire::AppendEntriesView& view) {
  requests_.on_leader_contact();
  const bool outruns_final_snapshot =
      takes_final_snapshot_ && view.message.prev_log_index + view.size() > store_.last_index();
  const bool has_capacity =
      !outruns_final_snapshot &&
      disk_.accepts_entries(context, view.message.entry_count, view.payloads().size());
  replicator_.on_append_entries(context.now, *raft_, membership_, from, view, has_capacity);
  handle_raft_output(context, &view);
}

void Parts::on_message(const Context& context, NodeId from, const wire::Body& body) {
  SNOWFLK_ASSERT(phase_ == Phase::running && from != options_.self);
  LogClock& clock = replicator_.clock();
  const Overloaded route{
      [&](const wire::AppendEntriesView& view) { on_append_entries(context, from, view); },
      [&](const wire::Forward& forward) {
        requests_.on_forward(request_dependencies(context), from, forward);
      },
      [&](const wire::ForwardReply& reply) { requests_.on_forward_reply(context, from, reply); },
      [&](const wire::InstallSnapshot& part) { installer_.on_chunk(context, from, part, {}); },
      [&](const wire::InstallState& state) {
        installer_.on_chunk(context, from, state.part,
                            SnapshotStatePiece{state.offset, state.hash});
      },
      [&](const wire::InstallSnapshotReply& reply) {
        if (!catch_up_.on_reply(context, from, reply)) return;
        raft_->on_snapshot(from, reply.last_included_index, replicator_.raft_output());
        handle_raft_output(context);
      },
      [&](const wire::Repair& request) { on_repair_request(context, from, request); },
      [&](const wire::ValueRequest& request) { value_source_.on_request(from, request); },
      [&](const wire::ValueReply& reply) { on_value_reply(context, from, reply); },
      [&](const wire::Rebuild& request) {
        repairer_.on_damaged_peer(context, from);
        if (catch_up_.on_rebuild_request(context, membership_, from, request)) {
          step_down(context, raft::StepDownReason::newer_term);
        }
      },
      [&](const wire::DiskSpaceStatus& space) { record_peer_disk_status(context, from, space); },
      [&](const wire::CompareRequest& hash_request) {
        auditor_.on_hash_request(context, from, hash_request);
      },
      [&](const wire::CompareReply& reply) { auditor_.on_reply(context.now, from, reply); },
      [&](const wire::ComparisonResult& table) {
        auditor_.on_round_hashes(context, membership_, from, table);
        update_phase(context);
      },
      [&](const wire::LastAcknowledged& peer_message) {
        if (Membership::proves_rollback(context, peer_message)) discard_directory_id(context, from);
      },
      [&](const wire::FollowerBehind& notice) { on_follower_behind(context, from, notice); },
      [&](const wire::NoDiskSpace& notice) {
        catch_up_.on_follower_out_of_space(context, from, notice);
      },
      [&](const wire::ClockReading& time) { clock.voters().on_clock_reading(context, from, time); },
      [&](const wire::ClockProbe& probe) { clock.voters().on_probe(context, from, probe); },
      kIgnoredWhileRunning,
      [&]<class Message>(const Message& message) {
        if constexpr (std::is_same_v<Message, raft::TimeoutNow>) {
          if (!may_start_election(context)) return;
        } else if constexpr (std::is_same_v<Message, raft::LeaseRequest>) {
          if (message.term >= context.term()) {
            membership_.raise_lease_duration(context, message.duration);
          }
        } else if constexpr (std::is_same_v<Message, raft::RequestVote> ||
                             std::is_same_v<Message, raft::TransferVote>) {
          VoterClocks::send_clock_reading(context, from);
        }
        raft_->on(context.now, from, message, {}, replicator_.raft_output());
        handle_raft_output(context);
        if constexpr (std::is_same_v<Message, raft::AppendEntriesReply>) {
          membership_.probe_for_rollback(context, from, message);
        }
      },
  };
  std::visit(route, body);
}

void Parts::on_message_while_damaged(const Context& context, NodeId from, const wire::Body& body) {
  SNOWFLK_ASSERT(phase_ == Phase::refusing);
  SNOWFLK_ASSERT(!raft_);
  if (membership_.directories().refuses(from) || !repairer_.has_begun()) return;
  if (installer_.is_installing() || repairer_.is_discarding_data()) return;
  const auto accept_chunk = [&](const wire::InstallSnapshot& part,
                                const std::optional<SnapshotStatePiece>& piece) {
    if (repairer_.accepts_chunk(part)) installer_.store_chunk(context, from, part, piece);
  };
  const Overloaded route{
      [&](const wire::Repair& request) { on_repair_request(context, from, request); },
      [&](const wire::RepairReply& reply) { repairer_.on_reply(context, from, reply); },
      [&](const wire::RebuildReply& reply) { repairer_.on_reply(reply); },
      [&](const wire::InstallSnapshot& part) { accept_chunk(part, std::nullopt); },
      [&](const wire::InstallState& state) {
        accept_chunk(state.part, SnapshotStatePiece{state.offset, state.hash});
      },
      [&](const wire::FollowerBehind& notice) { on_follower_behind(context, from, notice); },
      [](const auto&) {},
  };
  std::visit(route, body);
}

void Parts::on_repair_request(const Context& context, NodeId from, const wire::Repair& request) {
  compactor_.retain_log_for_repairs(context);
  repairer_.on_request(context, from, request);
}

void Parts::on_value_reply(const Context& context, NodeId from, const wire::ValueReply& reply) {
  const auto command = value_restorer_.on_reply(context, from, reply);
  if (!command || stopping_) return;
  // If the log cannot accept the entry now, the next pass tries again.
  requests_.propose_own_entry(request_dependencies(context), raft::EntryKind::command, *command);
}

void Parts::on_follower_behind(const Context& context, NodeId from,
                               const wire::FollowerBehind& notice) {
  const Installer::NodeStatus node_status{
      .is_merging = compactor_.is_merging(),
      .refuses_entries = disk_.out_of_space(context) || disk_.reserve_quota_exhausted(context),
      .may_drop_data = options_.reserves && !stopping_,
      .can_be_rebuilt = repairer_.accepts_snapshot_up_to({notice.held_term, notice.held_index}),
      .reserve_bytes = disk_.disk_space().reserve_bytes};
  if (!installer_.on_follower_behind(context, from, notice, node_status)) return;
  repairer_.begin_discarding_data(context);
  go_out_of_service(context);
}

}  // namespace snowflk::node
