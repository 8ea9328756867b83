// Sends the frames with which members compare their states, and acts on the result
// (comparison.hpp).
#include "core/node/node.hpp"

namespace snowflk::node {

void Node::compare_states(const Now& now, Effects& effects) {
  if (phase_ != Phase::running || !audits(options_) || options_.voters.size() == 1) return;
  const bool leads = raft_->role() == raft::Role::leader &&
                     versions_.in_use(raft_->commit_index()) >= wire::Compare::kSince;
  const Term term = leads ? raft_->hard_state().current_term : Term{};
  const auto takes_part = [this](NodeId peer) {
    return peers_.epoch(peer) != 0 && !directories_.refuses(peer) && !versions_.refuses(peer);
  };
  const LogIndex last = raft_->log().last_index();
  if (const auto question =
          comparison_.lead(now.monotonic, term, last, replica().records().size())) {
    for (const NodeId peer : options_.voters) {
      if (!takes_part(peer)) continue;
      comparison_.asks(peer);
      send_on_stream(peer, *question, effects);
    }
    comparison_.asks(options_.self);
    on_compare(options_.self, *question);
  }
  if (const auto answer = comparison_.take_answer()) {
    send_on_stream(comparison_.asker(), *answer, effects);
    comparison_.on_reply(now.monotonic, options_.self, *answer);
  }
  if (const auto table = comparison_.conclude(now.monotonic)) {
    for (const NodeId peer : options_.voters) {
      if (takes_part(peer)) send_on_stream(peer, *table, effects);
    }
    on_compared(now, options_.self, *table, effects);
  }
}

void Node::on_compare(NodeId from, const wire::Compare& question) {
  if (from != raft_->leader()) return;
  comparison_.on_question(from, question);
  comparison_.on_applied(replica(), store_, store_output());
}

void Node::on_compared(const Now& now, NodeId from, const wire::Compared& table, Effects& effects) {
  if (from != raft_->leader()) return;
  if (comparison_.on_table(from, table)) {
    effects.events.emplace_back(
        NodeEvent{StatesCompared{.index = table.index,
                                 .differing = comparison_.result().differing.size(),
                                 .disputed = comparison_.is_disputed()}});
  }
  directories_.set_doubt(comparison_.doubt());
  if (comparison_.is_disputed()) comparison_.hurry(now.monotonic);
  if (!comparison_.is_outvoted()) return;
  directories_.set_differs(true);
  follow_store(now, effects);
}

}  // namespace snowflk::node
