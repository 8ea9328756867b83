// The handshake ("introduction") in which members exchange their data directory ids.
#include "core/node/api/part_options.hpp"
#include "core/node/membership/membership.hpp"

#include <algorithm>

namespace snowflk::node {

Membership::Membership(const Options& options)
    : self_(options.self),
      founders_(options.voters),
      members_(options.voters),
      directories_({.cluster = options.cluster, .node = options.self}, options.voters,
                   options.joins),
      versions_(options.voters, options.self, options.version, options.first_version),
      type_versions_(options) {}

void Membership::open(const Options& options, const Booted& input) {
  if (!knows_ids(options)) return directories_.know_none();
  ids_writer_.open(input.files, input.ids);
  directories_.open(bitcask::decode_ids(input.ids), public_entropy(options, input.entropy));
  if (options.trusts_state) directories_.set_doubt(0);
}

/// The handshake is resent periodically: a peer forgets one that arrives before its `PeerUp`.
void Membership::wait_for_cluster(const Context& context) {
  SNOWFLK_ASSERT(context.phase == Phase::waiting);
  introduce_at_ = context.now + context.options.election_timeout_max;
  introduce_to_all(context);
}

/// Sends the known directory ids to `to`. Without a stream, they are sent when one is established.
void Membership::introduce(const Context& context, NodeId to) {
  const bool damaged = context.phase == Phase::refusing;
  if (context.phase != Phase::running && context.phase != Phase::waiting && !damaged) return;
  if (!knows_ids(context.options) || !directories_.has_stored_id()) return;
  if (context.phase == Phase::waiting && directories_.begun()) {
    return;  // Raft has not started, so there is no term to report yet.
  }
  const Term term = context.raft ? context.term() : Term{};
  const bool asks = directories_.shown_by(to) == 0;
  if (context.options.version >= wire::Directories::kSince) {
    wire::Directories said = directories_.directories(term, introduction_);
    said.damaged = damaged;
    said.asks = asks;
    context.send(to, said);
    if (!asks && versions_.of(to) >= wire::Directories::kSince) return;
  }
  // Older versions would mistake a corrupt node's term for the current term.
  if (damaged) return;
  if (const auto said = directories_.introduction(term, introduction_)) context.send(to, *said);
}

void Membership::introduce_to_all(const Context& context) {
  const bool all = context.phase == Phase::waiting || context.options.introduces;
  context.peers().for_each_connected([&](NodeId peer) {
    if (all || directories_.waits(peer)) introduce(context, peer);
  });
}

void Membership::on_peer_up(const Context& context, NodeId peer) {
  directories_.forget(peer);
  if (context.phase == Phase::waiting || context.options.introduces) introduce(context, peer);
  type_versions_.forget(peer);
  type_versions_.introduce(context, peer);
}

/// Any node may connect, so drop all state about non-members to bound memory.
void Membership::on_peer_down(NodeId peer) {
  type_versions_.forget(peer);
  if (members_.has(peer) || directories_.table().find(peer) != nullptr) return;
  directories_.forget(peer);
  versions_.forget_stranger(peer);
}

std::optional<Introduced> Membership::introduced_by(const Context& context,
                                                    const wire::Frame& frame) const {
  if (const auto* said = std::get_if<wire::Directories>(&frame.body)) {
    return Introduced::of(frame.from, *said);
  }
  const auto* said = std::get_if<wire::Introduction>(&frame.body);
  const bool has_both = std::min(frame.minor, context.options.version) >= wire::Directories::kSince;
  if (said == nullptr || has_both) return std::nullopt;
  return Introduced::of(frame.from, *said, founders_.ids());
}

bool Membership::on_introduction(const Context& context, const Introduced& said, bool asks) {
  if (context.phase == Phase::running && audits(context.options) &&
      directories_.is_replaced(said)) {
    return false;
  }
  const NodeId from = said.from;
  if (context.phase == Phase::refusing) {
    if (directories_.begun()) directories_.hear(said);
    if (asks && said.begun && !said.damaged) introduce(context, from);
    return true;
  }
  const bool refused = directories_.begun() && directories_.refuses(from);
  const bool removed = directories_.is_removed();
  const NodeId refused_by = directories_.refused_by();
  const bool answers = directories_.hear(said) || (asks && said.begun);
  const bool newly_refused = directories_.begun() && directories_.refuses(from) && !refused;
  if (newly_refused) context.emit(MemberRefused{.member = from});
  if (directories_.is_removed() && !removed) context.emit(Removed{});
  if (!directories_.refused_by().nobody() && refused_by.nobody()) {
    context.emit(NotKnown{.by = directories_.refused_by()});
  }
  // Resend to a member that has missed a directory replacement. It may still have been booting when
  // the first handshake arrived.
  const bool is_behind =
      newly_refused || (said.begun && said.table.as_of < directories_.stored_as_of());
  if (answers || (is_behind && audits(context.options))) introduce(context, from);
  return true;
}

/// The peer's handshake may have been dropped while this node was booting. Forwarded commands do
/// not affect any quorum, so they are accepted without one.
bool Membership::awaits_introduction(const Context& context, const wire::Frame& frame) {
  if (!context.options.introduces || directories_.shown_by(frame.from) != 0) return false;
  if (std::min(frame.minor, context.options.version) < wire::Directories::kSince) return false;
  if (std::holds_alternative<wire::Forward>(frame.body) ||
      std::holds_alternative<wire::ForwardReply>(frame.body) ||
      std::holds_alternative<wire::Introduction>(frame.body)) {
    return false;
  }
  if (context.now >= ask_at_) {
    ask_at_ = context.now + context.options.heartbeat_interval;
    introduce(context, frame.from);
  }
  return true;
}

/// A rejection that suggests lost entries may just be a delayed message. Only the follower can
/// tell.
void Membership::doubt_refusal(const Context& context, NodeId from,
                               const raft::AppendEntriesReply& reply) const {
  const Term term = context.term();
  if (reply.success || reply.term != term || !context.leads()) return;
  if (!members_.has(from)) return;
  if (!audits(context.options) || versions_.of(from) < wire::Acknowledged::kSince) return;
  const LogIndex match = context.raft->progress(from).match_index;
  if (match == LogIndex{} || (reply.conflict_index >= match && reply.match_index > match)) return;
  context.send(from,
               wire::Acknowledged{
                   .term = term, .index = match, .entry_term = context.raft->log().term_at(match)});
}

/// Only a leader of a later term could have truncated the acknowledged entry, so this check is
/// valid however long the message was delayed.
bool Membership::is_older_copy(const Context& context, const wire::Acknowledged& said) {
  if (said.term < context.term()) return false;
  return !context.has_entry(said.index, said.entry_term);
}

bool Membership::can_replace(const machine::AdminCommand& command) const {
  const i64 number = command.operands[0];
  const i64 directory = command.operands[1];
  if (number < 1 || number > UINT32_MAX || directory <= 0) return false;
  const NodeId member{static_cast<u32>(number)};
  return members_.has(member) && directories_.refuses(member) &&
         directories_.shown_by(member) == static_cast<u64>(directory);
}

void Membership::store_ids(const Context& context) {
  const Phase phase = context.phase;
  const bool owes_ids = phase != Phase::stopped && directories_.owes_reason();
  if (phase != Phase::running && phase != Phase::waiting && !owes_ids) return;
  if (!knows_ids(context.options) || ids_writer_.busy()) return;
  if (const auto ids = directories_.unwritten()) ids_writer_.write(*ids, context.out());
}

bool Membership::on_done(const Context& context, u64 up_to) {
  if (!ids_writer_.on_done(up_to, context.out())) return false;
  directories_.written();
  if (directories_.has_stored_id()) context.store.set_has_ids();
  return true;
}

}  // namespace snowflk::node
