#include "core/node/audit/auditor.hpp"

#include "core/base/assert.hpp"

namespace snowflk::node {

void Auditor::go_on(const Context& context, Membership& membership) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  if (!audits(context.options)) return;
  follow_members(membership);
  if (context.is_alone()) return end_dispute(context, membership);
  const NodeId self = context.options.self;
  const bool leads = context.leads() && context.members.has(self) &&
                     membership.uses(*context.raft, wire::Compare::kSince);
  const auto takes_part = [&](NodeId peer) {
    return context.peers().epoch(peer) != 0 && !membership.directories().refuses(peer) &&
           !membership.versions().refuses(peer);
  };
  const LogIndex last = context.raft->log().last_index();
  if (const auto question = comparison_.lead(context.now, leads ? context.term() : Term{}, last,
                                             context.records().keydir())) {
    for (const NodeId peer : context.members.ids()) {
      if (!takes_part(peer)) continue;
      comparison_.asks(peer);
      context.send(peer, *question);
    }
    comparison_.asks(self);
    on_question(context, self, *question);
  }
  if (const auto answer = comparison_.take_answer()) {
    context.send(comparison_.asker(), *answer);
    comparison_.on_reply(context.now, self, *answer);
  }
  if (const auto table = comparison_.conclude(context.now)) {
    for (const NodeId peer : context.members.ids()) {
      if (takes_part(peer)) context.send(peer, *table);
    }
    on_table(context, membership, self, *table);
    SNOWFLK_ASSERT(!comparison_.is_outvoted());  // A leader cannot be outvoted.
  }
}

void Auditor::follow_members(const Membership& membership) {
  if (comparison_.has_members(membership.members(), membership.configured())) return;
  comparison_.set_members(membership.members(), membership.configured());
}

// A sole member is its own majority, so its state is authoritative. Wait until the configuration is
// applied, because a truncation could otherwise bring the other members back.
void Auditor::end_dispute(const Context& context, Membership& membership) {
  SNOWFLK_ASSERT(context.is_alone());
  const LogIndex applied = context.replica.applied();
  if (!comparison_.is_disputed() || applied < membership.configured()) return;
  comparison_.end_dispute();
  membership.directories().set_doubt(comparison_.doubt());
  context.emit(StatesCompared{.index = applied});
}

// Only the leader may begin a comparison.
void Auditor::on_question(const Context& context, NodeId from, const wire::Compare& question) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  if (from != context.raft->leader()) return;
  comparison_.on_question(from, question);
  on_applied(context);
}

void Auditor::on_table(const Context& context, Membership& membership, NodeId from,
                       const wire::Compared& table) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  if (from != context.raft->leader()) return;
  if (comparison_.on_table(context.now, from, table)) {
    context.emit(StatesCompared{.index = table.index,
                                .differing = comparison_.result().differing.size(),
                                .disputed = comparison_.is_disputed()});
  }
  membership.directories().set_doubt(comparison_.doubt());
  if (comparison_.is_disputed()) comparison_.hurry(context.now);
  if (!comparison_.is_outvoted()) return;
  membership.directories().set_differs(true);
}

}  // namespace snowflk::node
