// Which directories the members know, and who takes part (member_directories.hpp).
#include "core/node/node.hpp"

namespace snowflk::node {

/// Introduces the node to all, again and again: the others may have heard it before they knew of
/// the present connection.
void Node::wait_for_cluster(const Now& now, Effects& effects) {
  introduce_at_ = now.monotonic + options_.election_timeout_max;
  introduce_to_all(effects);
}

/// Tells `to` which directories this node knows. If there is no stream, it is told when there is.
void Node::introduce(NodeId to, Effects& effects) {
  if (phase_ != Phase::running && phase_ != Phase::waiting) return;
  if (!knows_ids(options_) || !directories_.has_stored_id()) return;
  if (phase_ == Phase::waiting && directories_.begun()) return;  // It cannot tell its term yet.
  const u64 epoch = peers_.epoch(to);
  if (to == options_.self || epoch == 0) return;
  writer_.send(effects, to, Channel::stream, epoch, [&](std::vector<std::byte>& arena) {
    const Term term = raft_ ? raft_->hard_state().current_term : Term{};
    wire::encode(sender(), directories_.introduction(term, introduction_), arena);
  });
}

void Node::introduce_to_all(Effects& effects) {
  const bool all = phase_ == Phase::waiting || options_.introduces;
  for (const NodeId member : options_.voters) {
    if (all || directories_.waits(member)) introduce(member, effects);
  }
}

void Node::on_introduction(const Now& now, NodeId from, const wire::Introduction& said,
                           Effects& effects) {
  if (phase_ == Phase::running && audits(options_) && directories_.is_replaced(said)) {
    return give_up_directory(from, effects);
  }
  const bool refused = directories_.begun() && directories_.refuses(from);
  const NodeId refused_by = directories_.refused_by();
  const bool answers = directories_.hear(from, said);
  const bool newly_refused = directories_.begun() && directories_.refuses(from) && !refused;
  if (newly_refused) effects.events.emplace_back(NodeEvent{MemberRefused{.member = from}});
  if (!directories_.refused_by().nobody() && refused_by.nobody()) {
    effects.events.emplace_back(NodeEvent{NotKnown{.by = directories_.refused_by()}});
  }
  // A replaced directory may still have been starting when this node introduced itself.
  if (answers || (newly_refused && audits(options_))) introduce(from, effects);
  if (said.begun) comparison_.hurry(now.monotonic);
  follow_store(now, effects);
}

/// A refusal may show that the follower lacks what it has acknowledged, or may just be late. Only
/// the follower can tell.
void Node::doubt_refusal(NodeId from, const raft::AppendEntriesReply& reply, Effects& effects) {
  const Term term = raft_->hard_state().current_term;
  if (reply.success || reply.term != term || raft_->role() != raft::Role::leader) return;
  if (!audits(options_) || versions_.of(from) < wire::Acknowledged::kSince) return;
  const LogIndex match = raft_->progress(from).match_index;
  if (match == LogIndex{} || (reply.conflict_index >= match && reply.match_index > match)) return;
  send_on_stream(
      from,
      wire::Acknowledged{.term = term, .index = match, .entry_term = raft_->log().term_at(match)},
      effects);
}

/// Only the leader of a later term can have removed the entry. So the message may be of any age.
void Node::on_acknowledged(NodeId from, const wire::Acknowledged& said, Effects& effects) {
  if (said.term < raft_->hard_state().current_term) return;
  if (!has_entry(said.index, said.entry_term)) give_up_directory(from, effects);
}

/// The node takes part in nothing more. It starts again once its new id is durable (settle()).
void Node::give_up_directory(NodeId told_by, Effects& effects) {
  effects.events.emplace_back(NodeEvent{OlderCopy{.told_by = told_by}});
  directories_.give_up(random_.next());
  phase_ = Phase::booting;
  reopens_ = true;
  leave_raft(effects);
}

void Node::store_ids() {
  if (ids_writer_.busy()) return;
  const bitcask::DirectoryIds* ids = directories_.unwritten();
  if (ids == nullptr) return;
  ids_writer_.write(*ids, store_output());
}

void Node::on_ids_durable(const Now& now, Effects& effects) {
  directories_.written();
  if (directories_.has_stored_id()) store_.set_has_ids();
  const bool waited = phase_ == Phase::waiting;
  follow_store(now, effects);
  if (waited && phase_ == Phase::running) return;  // It has introduced itself as it started.
  introduce_to_all(effects);
}

}  // namespace snowflk::node
