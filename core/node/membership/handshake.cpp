// The handshake in which members exchange their data directory ids.
#include "core/node/api/part_options.hpp"
#include "core/node/membership/membership.hpp"

#include <algorithm>

namespace snowflk::node {

Membership::Membership(const Options& options)
    : self_(options.self),
      initial_members_(options.voters),
      members_(options.voters),
      directories_({.cluster = options.cluster, .node = options.self}, options.voters,
                   options.joins),
      versions_(options.voters, options.self, options.version, options.first_version),
      type_versions_(options) {}

void Membership::open(const Context& context, const Booted& input) {
  const Options& options = context.options;
  ids_writer_.open(input.files, input.ids);
  directories_.open(
      bitcask::decode_directory_ids(input.ids), directory_id_entropy(input.entropy),
      options.version >= wire::OtherHistory::kMinProtocolVersion ? context.wall : WallTime{});
  if (options.clears_suspected_divergence) directories_.set_suspect_slice(0);
}

/// The handshake is resent periodically: a peer forgets one that arrives before its `PeerUp`.
void Membership::wait_for_cluster(const Context& context) {
  SNOWFLK_ASSERT(context.phase == Phase::waiting);
  resend_handshake_at_ = context.now + context.options.election_timeout_max;
  send_handshake_to_all(context);
}

/// Sends the known directory ids to `to`. If `to` is not connected, on_peer_up() sends them later.
void Membership::send_handshake(const Context& context, NodeId to) {
  const bool damaged = context.phase == Phase::refusing;
  if (context.phase != Phase::running && context.phase != Phase::waiting && !damaged) return;
  if (!directories_.has_stored_id()) return;
  if (context.phase == Phase::waiting && directories_.begun()) {
    return;  // Raft has not started, so there is no term to report yet.
  }
  const Term term = context.raft ? context.term() : Term{};
  wire::Directories handshake = directories_.directories(term, handshake_buffer_);
  handshake.damaged = damaged;
  handshake.asks = directories_.announced_id_of(to) == 0;
  context.send(to, handshake);
}

void Membership::send_handshake_to_all(const Context& context) {
  const bool send_to_all =
      context.phase == Phase::waiting || context.options.always_sends_handshake;
  context.peers().for_each_connected([&](NodeId peer) {
    if (send_to_all || directories_.awaits_admission(peer)) send_handshake(context, peer);
  });
}

void Membership::on_peer_up(const Context& context, NodeId peer) {
  directories_.forget(peer);
  if (context.phase == Phase::waiting || context.options.always_sends_handshake) {
    send_handshake(context, peer);
  }
  type_versions_.forget(peer);
  type_versions_.send_handshake(context, peer);
}

/// Any node may connect, so drop all state about non-members to bound memory.
void Membership::on_peer_down(NodeId peer) {
  type_versions_.forget(peer);
  if (members_.has(peer) || directories_.table().find(peer) != nullptr) return;
  directories_.forget(peer);
  versions_.forget_non_member(peer);
}

bool Membership::on_directory_handshake(const Context& context, const PeerHandshake& peer_message,
                                        bool asks) {
  if (context.phase == Phase::running && directories_.is_replaced(peer_message)) {
    return false;
  }
  const NodeId from = peer_message.from;
  if (directories_.is_from_other_history(peer_message) &&
      context.options.version >= wire::OtherHistory::kMinProtocolVersion) {
    context.send(from, wire::OtherHistory{peer_message.own, directories_.created_at()});
  }
  if (context.phase == Phase::refusing) {
    if (directories_.begun()) directories_.on_handshake(peer_message);
    if (asks && peer_message.begun && !peer_message.damaged) send_handshake(context, from);
    return true;
  }
  const bool was_refused = directories_.begun() && directories_.refuses(from);
  const bool was_removed = directories_.is_removed();
  const NodeId first_refusing_member = directories_.first_refusing_member();
  const bool should_reply = directories_.on_handshake(peer_message) || (asks && peer_message.begun);
  const bool newly_refused = directories_.begun() && directories_.refuses(from) && !was_refused;
  if (newly_refused) context.emit(MemberRefused{.member = from});
  if (directories_.is_removed() && !was_removed) context.emit(Removed{});
  if (!directories_.first_refusing_member().nobody() && first_refusing_member.nobody()) {
    context.emit(DirectoryRejected{.by = directories_.first_refusing_member()});
  }
  // Resend to a member that has missed a directory replacement. It may still have been booting when
  // the first handshake arrived.
  const bool is_behind =
      newly_refused ||
      (peer_message.begun && peer_message.table.as_of < directories_.durable_table_index());
  if (should_reply || is_behind) send_handshake(context, from);
  return true;
}

/// Requests the peer's handshake again, because this node drops handshakes that arrive while it is
/// booting. Forwarded client commands and their replies affect no quorum, so they are accepted
/// before the handshake.
bool Membership::awaits_handshake(const Context& context, const wire::Frame& frame) {
  if (!context.options.always_sends_handshake || directories_.announced_id_of(frame.from) != 0) {
    return false;
  }
  if (std::holds_alternative<wire::Forward>(frame.body) ||
      std::holds_alternative<wire::ForwardReply>(frame.body)) {
    return false;
  }
  if (context.now >= next_handshake_request_at_) {
    next_handshake_request_at_ = context.now + context.options.heartbeat_interval;
    send_handshake(context, frame.from);
  }
  return true;
}

/// An AppendEntries rejection below the match index means either that the follower lost
/// acknowledged entries or that the reply is stale. The leader cannot tell which, so it asks the
/// follower to check its log.
void Membership::probe_for_rollback(const Context& context, NodeId from,
                                    const raft::AppendEntriesReply& reply) const {
  const Term term = context.term();
  if (reply.success || reply.term != term || !context.is_leader()) return;
  if (!members_.has(from)) return;
  const LogIndex match = context.raft->progress(from).match_index;
  if (match == LogIndex{} || (reply.conflict_index >= match && reply.match_index > match)) return;
  context.send(from,
               wire::LastAcknowledged{
                   .term = term, .index = match, .entry_term = context.raft->log().term_at(match)});
}

/// Only a leader of a later term could have truncated the acknowledged entry, so this check is
/// valid however long the message was delayed.
bool Membership::proves_rollback(const Context& context,
                                 const wire::LastAcknowledged& peer_message) {
  if (peer_message.term < context.term()) return false;
  return !context.has_entry(peer_message.index, peer_message.entry_term);
}

bool Membership::can_replace(const machine::AdminCommand& command) const {
  const i64 number = command.operands[0];
  const i64 directory = command.operands[1];
  if (number < 1 || number > UINT32_MAX || directory <= 0) return false;
  const NodeId member{static_cast<u32>(number)};
  return members_.has(member) && directories_.refuses(member) &&
         directories_.announced_id_of(member) == static_cast<u64>(directory);
}

void Membership::persist_directory_ids(const Context& context) {
  const Phase phase = context.phase;
  const bool must_write_ids =
      phase != Phase::stopped && directories_.must_persist_rollback_or_divergence();
  if (phase != Phase::running && phase != Phase::waiting && !must_write_ids) return;
  if (ids_writer_.busy()) return;
  if (const auto ids = directories_.begin_persist()) ids_writer_.write(*ids, context.out());
}

bool Membership::on_done(const Context& context, u64 up_to) {
  if (!ids_writer_.on_done(up_to, context.out())) return false;
  directories_.on_persisted();
  if (directories_.has_stored_id()) context.store.set_has_ids();
  return true;
}

}  // namespace snowflk::node
