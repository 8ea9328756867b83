// Finds damage and repairs it from the peers. Helps peers with theirs.
//
// A damaged node takes no part in Raft. It waits for its disk, surveys its directory, and patches
// what it can (block_repair.hpp). If that fails, it asks for a snapshot (rebuild.hpp). Then it
// starts again.
#include <algorithm>

#include "core/node/node.hpp"

namespace snowflk::node {

// ---- The damaged node --------------------------------------------------------------------------

bool Node::is_repairing() const {
  if (phase_ != Phase::refusing || !options_.repairs) return false;
  // No peer can tell it how it has voted.
  const bitcask::Rot* rot = store_.rot();
  if (rot == nullptr || rot->rule == bitcask::rules::kTwoVotes) return false;
  return options_.voters.size() > 1 || !block_repair_.is_stuck();
}

void Node::repair(const Now& now, Effects& effects) {
  if (stopping_) return leave(effects);
  if (installing_) return;
  if (data_drop_.active()) return drop_data(now, effects);
  const bool settled = listing_.is_settled(disk_) && !directories_.owes_reason();
  if (store_.survey() == nullptr) {
    if (store_.is_surveying() || !settled) return;
    forget_chores();
    return store_.begin_survey(listing_.files(), store_output());
  }
  if (!block_repair_.has_begun()) begin_repair(now.monotonic);
  const bitcask::Keydir& keys = replica().records().keydir();
  if (const auto question =
          block_repair_.go_on(now.monotonic, options_, peers_, keys, store_output())) {
    send_on_stream(question->to, question->message, effects);
  }
  if (block_repair_.done()) {
    if (settled) reopen(now, effects);
    return;
  }
  ask_for_rebuild(now.monotonic, effects);
  compacts_on_ = false;
  take_snapshot(now, effects);
}

void Node::begin_repair(Instant now) {
  const bitcask::Rot* rot = store_.rot();
  SNOWFLK_ASSERT(rot != nullptr);
  // If the last patch of this place has not lasted, new files are the better cure.
  const bool again = last_rot_ && last_rot_->file == rot->file && last_rot_->offset == rot->offset;
  last_rot_ = *rot;
  rebuild_ = {.token = random_.next(), .ask_at = again ? now : kNever};
  block_repair_.begin(store_, again ? now + options_.election_timeout_max * 4 : now);
}

void Node::ask_for_rebuild(Instant now, Effects& effects) {
  if (options_.voters.size() == 1) rebuild_.ask_at = kNever;
  if (options_.voters.size() > 1 && rebuild_.ask_at == kNever && block_repair_.is_stuck()) {
    effects.events.emplace_back(NodeEvent{SnapshotWanted{}});
    rebuild_.ask_at = now;
  }
  if (now < rebuild_.ask_at) return;
  rebuild_.ask_at = now + options_.election_timeout_min;
  const bitcask::Survey* survey = store_.survey();
  SNOWFLK_ASSERT(survey != nullptr);
  // A new directory may not have stored yet that it must not vote up to lost_votes().
  const bool unstored = survey->meta.term == Term{} ||
                        (directories_.is_reused() && survey->meta.term < directories_.lost_votes());
  const Term term = unstored ? directories_.lost_votes().next() : survey->meta.term;
  const wire::Rebuild request{
      .token = rebuild_.token, .last_term = term, .members = wire::members_hash(options_.voters)};
  for (const NodeId peer : options_.voters) send_on_stream(peer, request, effects);
}

Instant Node::repair_deadline() const {
  if (installing_) return store_.deadline();
  if (data_drop_.active()) return kNever;
  if (!is_repairing() || !block_repair_.has_begun() || block_repair_.done()) return kNever;
  if (compacts_on_) return Instant{0};
  return std::min({block_repair_.deadline(), rebuild_.ask_at, snapshot_receiver_.deadline()});
}

/// The node does not introduce itself meanwhile: it cannot tell a new member the current term.
void Node::on_frame_while_damaged(const Now& now, NodeId from, const wire::Body& body,
                                  Effects& effects) {
  const auto* said = std::get_if<wire::Introduction>(&body);
  if (said != nullptr && directories_.begun()) directories_.hear(from, *said);
  if (directories_.refuses(from) || !block_repair_.has_begun() || installing_ ||
      data_drop_.active())
    return;
  const auto take = [&](const wire::InstallSnapshot& part, const std::optional<StatePiece>& piece) {
    const LogEnd end{part.last_included_term, part.last_included_index};
    if (!rebuild_.accepts(end)) return;
    rebuild_.sender_term = part.term;
    take_part(from, part, piece);
  };
  std::visit(Overloaded{
                 [&](const wire::Repair& request) { on_repair(now, from, request, effects); },
                 [&](const wire::RepairReply& reply) {
                   if (!block_repair_.on_reply(from, reply, store_output())) return;
                   effects.events.emplace_back(NodeEvent{CopyReceived{
                       .from = from, .index = reply.index, .bytes = reply.data.size()}});
                 },
                 [&](const wire::RebuildReply& reply) { rebuild_.hear(reply); },
                 [&](const wire::InstallSnapshot& part) { take(part, std::nullopt); },
                 [&](const wire::InstallState& state) {
                   take(state.part, StatePiece{.offset = state.offset, .hash = state.hash});
                 },
                 [&](const wire::Behind& told) { on_behind(now.monotonic, from, told, effects); },
                 [](const auto&) {},
             },
             body);
}

// ---- Its peers ---------------------------------------------------------------------------------

/// Nodes find damage in their logs when they start, and often start together. So a node keeps more
/// of its log after a start or a peer's question, until it has known a leader for a while.
void Node::expect_repairs(Instant now) {
  if (!options_.repairs) return;
  const Duration wait = options_.election_timeout_max * limits::kRepairWaitTimeouts;
  expects_repairs_until_ = raft_ && !raft_->leader().nobody() ? now + wait : kNever;
}

void Node::on_repair(const Now& now, NodeId from, const wire::Repair& request, Effects& effects) {
  pause_scrub(now.monotonic);
  expect_repairs(now.monotonic);
  const raft::Log* log = raft_ ? &raft_->log() : nullptr;
  const auto copy =
      request.index == LogIndex{}
          ? copies_.of_value(from, replica().records().find(request.key), store_output())
          : copies_.of_entry(from, request.index, log, store_, store_output());
  if (copy) send_on_stream(copy->to, copy->reply, effects);
}

void Node::on_rebuild(const Now& now, NodeId from, const wire::Rebuild& request, Effects& effects) {
  peers_.set_out_until(from, now.monotonic + options_.election_timeout_max);
  pause_scrub(now.monotonic);
  if (raft_->role() != raft::Role::leader || !can_compact()) return;
  if (request.members != wire::members_hash(options_.voters)) return;
  const LogEnd end{raft_->log().last_term(), raft_->log().last_index()};
  if (request.last_term > end.term) {
    // It may have acknowledged entries of a later leader. If not, the next election helps.
    raft_->step_down(now.monotonic, raft::StepDownReason::newer_term, raft_output_);
    return absorb(now, nullptr, effects);
  }
  const Instant until = now.monotonic + options_.election_timeout_max * 8;
  const LogEnd needed = rebuilds_.ask(from, request.token, end, until);
  send_on_stream(
      from,
      wire::RebuildReply{
          .token = request.token, .last_log_term = needed.term, .last_log_index = needed.index},
      effects);
}

// ---- The scrub ---------------------------------------------------------------------------------

/// A node that finds damage is out until it is repaired. So it looks only while the cluster can do
/// without it: the others are a majority, all are there, and none is damaged.
void Node::pause_scrub(Instant now) {
  if (!options_.repairs || options_.scrub_interval == Duration{0}) return;
  if (options_.voters.size() < 3) return;
  scrub_.pause(now + std::max(options_.scrub_interval, options_.election_timeout_max * 2));
}

void Node::scrub(Instant now) {
  if (now < scrub_.deadline()) return;
  const bool all_are_there = std::ranges::all_of(options_.voters, [&](NodeId voter) {
    return voter == options_.self || (peers_.epoch(voter) != 0 && !directories_.refuses(voter));
  });
  if (!all_are_there || raft_->leader().nobody()) {
    return scrub_.pause(now + options_.election_timeout_max);
  }
  scrub_.go_on(now, options_.scrub_interval, replica().records().keydir(), store_, store_output());
}

void Node::on_scrubbed(const ReadDone& input, Effects& effects) {
  const bitcask::Keydir& keys = replica().records().keydir();
  const bitcask::Scrub::Finding found =
      scrub_.on_read(input.id, input.bytes, keys, store_, store_output());
  if (found == bitcask::Scrub::Finding::hint) renew_snapshot(effects);
  if (found == bitcask::Scrub::Finding::record)
    store_.refuse_rotten(scrub_.rotten(), store_output());
}

/// The snapshot is damaged, but the state in memory is not. So this needs no peer.
void Node::renew_snapshot(Effects& effects) {
  if (!snapshots_.is_distrusted()) effects.events.emplace_back(NodeEvent{SnapshotDamaged{}});
  snapshots_.distrust();
}

}  // namespace snowflk::node
