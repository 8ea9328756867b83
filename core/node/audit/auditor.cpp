#include "core/node/audit/auditor.hpp"

#include "core/base/assert.hpp"

namespace snowflk::node {

void Auditor::make_progress(const Context& context, Membership& membership) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  sync_members(membership);
  if (context.is_only_member()) return clear_divergence(context, membership);
  const NodeId self = context.options.self;
  const bool is_leader = context.is_leader() && context.members.has(self) &&
                         membership.is_version_active(*context.raft, machine::kFullStateMinVersion);
  const auto participates = [&](NodeId peer) {
    return context.peers().epoch(peer) != 0 && !membership.directories().refuses(peer) &&
           !membership.versions().refuses(peer);
  };
  const LogIndex last = context.raft->log().last_index();
  if (const auto hash_request = comparison_.maybe_start_round(
          context.now, is_leader ? context.term() : Term{}, last, context.records().keydir())) {
    for (const NodeId peer : context.members.ids()) {
      if (!participates(peer)) continue;
      comparison_.expect_reply_from(peer);
      context.send(peer, *hash_request);
    }
    comparison_.expect_reply_from(self);
    on_hash_request(context, self, *hash_request);
  }
  if (const auto answer = comparison_.take_hash_reply()) {
    context.send(comparison_.hash_requester(), *answer);
    comparison_.on_reply(context.now, self, *answer);
  }
  if (const auto round_hashes = comparison_.maybe_finish_round(context.now)) {
    for (const NodeId peer : context.members.ids()) {
      if (participates(peer)) context.send(peer, *round_hashes);
    }
    on_round_hashes(context, membership, self, *round_hashes);
  }
}

void Auditor::sync_members(const Membership& membership) {
  if (comparison_.has_members(membership.members(), membership.configured())) return;
  comparison_.set_members(membership.members(), membership.configured());
}

// A sole member is its own majority, so its state is authoritative. Wait until the configuration is
// applied, because a truncation could otherwise bring the other members back.
void Auditor::clear_divergence(const Context& context, Membership& membership) {
  SNOWFLK_ASSERT(context.is_only_member());
  const LogIndex applied = context.replica.applied();
  if (!comparison_.has_unresolved_divergence() || applied < membership.configured()) return;
  comparison_.clear_divergence();
  membership.directories().set_suspect_slice(comparison_.suspect_slice_midpoint());
  context.emit(StatesCompared{.index = applied});
}

// Only the leader may begin a comparison.
void Auditor::on_hash_request(const Context& context, NodeId from,
                              const wire::CompareRequest& hash_request) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  if (from != context.raft->leader()) return;
  comparison_.on_hash_request(from, hash_request);
  on_applied(context);
}

void Auditor::on_round_hashes(const Context& context, Membership& membership, NodeId from,
                              const wire::ComparisonResult& round_hashes) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  if (from != context.raft->leader()) return;
  if (comparison_.on_round_hashes(context.now, from, round_hashes)) {
    context.emit(StatesCompared{.index = round_hashes.index,
                                .differing = comparison_.result().differing.size(),
                                .disputed = comparison_.has_unresolved_divergence()});
  }
  membership.directories().set_suspect_slice(comparison_.suspect_slice_midpoint());
  if (comparison_.has_unresolved_divergence()) comparison_.schedule_early_round(context.now);
  if (!comparison_.differs_from_majority()) return;
  membership.directories().set_diverged(true);
}

}  // namespace snowflk::node
