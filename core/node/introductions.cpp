// Which directories the members know, and who takes part (roster.hpp).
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
  if (!knows_ids(options_) || !roster_.has_stored_id()) return;
  const u64 epoch = peers_.epoch(to);
  if (to == options_.self || epoch == 0) return;
  writer_.send(effects, to, Channel::stream, epoch, [&](std::vector<std::byte>& arena) {
    const Term term = raft_ ? raft_->hard_state().current_term : Term{};
    wire::encode(sender(), roster_.introduction(term, introduction_), arena);
  });
}

void Node::introduce_to_all(Effects& effects) {
  const bool all = phase_ == Phase::waiting || options_.introduces;
  for (const NodeId member : options_.voters) {
    if (all || roster_.waits(member)) introduce(member, effects);
  }
}

void Node::on_introduction(const Now& now, NodeId from, const wire::Introduction& said,
                           Effects& effects) {
  const bool refused = roster_.begun() && roster_.refuses(from);
  const NodeId refused_by = roster_.refused_by();
  const bool answers = roster_.hear(from, said);
  if (roster_.begun() && roster_.refuses(from) && !refused) {
    effects.events.emplace_back(NodeEvent{MemberRefused{.member = from}});
  }
  if (!roster_.refused_by().nobody() && refused_by.nobody()) {
    effects.events.emplace_back(NodeEvent{NotKnown{.by = roster_.refused_by()}});
  }
  if (answers) introduce(from, effects);
  follow_store(now, effects);
}

void Node::store_ids() {
  if (ids_writer_.busy()) return;
  const bitcask::DirectoryIds* ids = roster_.unwritten();
  if (ids == nullptr) return;
  ids_writer_.write(*ids, store_output());
}

void Node::on_ids_durable(const Now& now, Effects& effects) {
  roster_.written();
  if (roster_.has_stored_id()) store_.set_has_ids();
  const bool waited = phase_ == Phase::waiting;
  follow_store(now, effects);
  if (waited && phase_ == Phase::running) return;  // It has introduced itself as it started.
  introduce_to_all(effects);
}

}  // namespace snowflk::node
