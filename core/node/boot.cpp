// Starts a node from its directory, and ends its incarnation.
#include <algorithm>

#include "core/node/api/raft_options.hpp"
#include "core/node/node.hpp"

namespace snowflk::node {
namespace {

constexpr std::string_view kStateDiffersText =
    "the state of this node differs from that of the majority: it waits for the leader's snapshot";

/// `terms`: of the entries up to the snapshot.
raft::Log log_of(const bitcask::Recovered& recovered, const std::vector<raft::TermRun>& terms) {
  std::vector<raft::EntryInfo> entries;
  entries.reserve(recovered.entries.size());
  for (const bitcask::RecoveredEntry& entry : recovered.entries) {
    entries.push_back(raft::EntryInfo{
        .term = entry.term, .size = entry.size, .kind = static_cast<raft::EntryKind>(entry.kind)});
  }
  return raft::Log(std::move(entries), terms_until(terms, recovered.floor));
}

}  // namespace

/// Adapts the node's phase to the state of the store. To be called whenever that may have changed.
void Node::follow_store(const Now& now, Effects& effects) {
  switch (store_.state()) {
    case bitcask::StoreState::opening: return;
    case bitcask::StoreState::ready: return follow_ready_store(now, effects);
    case bitcask::StoreState::refusing:
      if (phase_ != Phase::refusing && phase_ != Phase::stopped) refuse(effects);
      return;
    case bitcask::StoreState::failed:
      if (phase_ == Phase::stopped) return;
      halt(store_.disk_failed() ? HaltKind::disk_failed : HaltKind::refused, store_.reason(),
           effects);
      return;
  }
}

void Node::follow_ready_store(const Now& now, Effects& effects) {
  if (installing_ || reopens_ || phase_ == Phase::stopped) return;
  if (!ids_writer_.confirm(store_output())) return;
  if (directories_.differs()) {
    store_.refuse_all(bitcask::rules::kStateDiffers, std::string{kStateDiffersText});
    return refuse(effects);
  }
  if (phase_ == Phase::booting && knows_ids(options_) && !store_.recovered().has_ids) {
    directories_.is_early();
  }
  if (phase_ == Phase::booting && !directories_.begun()) {
    const bool has_term = store_.recovered().term != Term{};
    if (audits(options_) && has_term) directories_.has_lost_ids();
    phase_ = Phase::waiting;
    effects.events.emplace_back(NodeEvent{Waiting{}});
    wait_for_cluster(now, effects);
  }
  if ((phase_ == Phase::booting || phase_ == Phase::waiting) && directories_.begun() &&
      restored()) {
    start(now, effects);
  }
}

void Node::start(const Now& now, Effects& effects) {
  const bitcask::Recovered& recovered = store_.recovered();
  incarnation_ = recovered.incarnation;
  stored_hard_state_ = {.current_term = recovered.term, .voted_for = recovered.vote};
  raft::HardState hard_state = stored_hard_state_;
  const bool may_have_forgotten = hard_state.current_term.value == 0 || directories_.is_reused();
  if (may_have_forgotten && hard_state.current_term < directories_.lost_votes()) {
    // The directory that this one replaces may have voted. Such a vote counts as one for the node
    // itself, so it stands only in later terms. Once that is stored, the node knows all its votes.
    hard_state = {.current_term = directories_.lost_votes(), .voted_for = options_.self};
  }
  raft_.emplace(raft_options(options_), hard_state, log_of(recovered, restore_.terms()),
                recovered.commit, random_, now.monotonic);
  effects.events.emplace_back(NodeEvent{Started{.incarnation = incarnation_,
                                                .term = hard_state.current_term,
                                                .last_index = raft_->log().last_index(),
                                                .commit_index = recovered.commit}});
  store_hard_state();
  if (restore_.index() != LogIndex{}) {
    effects.events.emplace_back(
        NodeEvent{Restored{.index = restore_.index(), .digest = state_digest()}});
  }
  applier_.start(std::vector(recovered.derived), options_.voters.size() > 1);
  last_stamp_ = restore_.stamp();
  versions_.restore(restore_.version_since(), restore_.version());
  directories_.restore(restore_.as_of(), restore_.directories());
  for (LogIndex index = store_.floor().next(); index <= store_.last_index(); index = index.next()) {
    last_stamp_ = std::max(last_stamp_, store_.time_at(index));
    versions_.appended(index, raft_->log().entry(index).kind);
  }
  // The version may have come with a snapshot, or a crash came before the metadata said so.
  store_.need_format(meta_format_of(versions_.begun_by(store_.last_index()).second));
  comparison_.resume(directories_.doubt());
  checkpoint_search_.begin(recovered.unlisted);
  store_.forget_recovered();
  if (restore_.used_copy()) renew_snapshot(effects);
  seen_snapshots_ = store_.snapshots();
  expect_repairs(now.monotonic);
  pause_scrub(now.monotonic);
  phase_ = Phase::running;
  introduce_to_all(effects);
}

/// The store has found rot. Nobody can tell what the log held there, so the node must not vote,
/// lead or answer by it. It tells its clients why, until the damage is repaired (repairs.cpp).
void Node::refuse(Effects& effects) {
  refusing_reason_ = store_.reason();
  phase_ = Phase::refusing;
  leave_raft(effects);
  effects.events.emplace_back(NodeEvent{Refusing{}});
}

void Node::leave_raft(Effects& effects) {
  raft_.reset();
  gate_.clear();
  pending_sends_.clear();
  expire(kNever, effects);  // Answers all who wait: nothing else will.
}

void Node::halt(HaltKind kind, std::string_view reason, Effects& effects) {
  SNOWFLK_ASSERT(phase_ != Phase::stopped);
  phase_ = Phase::stopped;
  raft_.reset();
  gate_.clear();
  effects.halt.push_back(Halt{.kind = kind, .reason = std::string{reason}});
}

/// A node that was asked to stop lets another lead. It may also have won an election that was under
/// way. A single voter goes on, because nobody else could commit its clients' writes.
void Node::stop_leading(const Now& now, Effects& effects) {
  if (raft_->role() != raft::Role::leader || options_.voters.size() == 1) return;
  // The next leader could override what is not committed yet.
  if (proposals_.size() > 0 || reads_.size() > 0) return;
  hand_over_deadline_ = std::min(stop_deadline_, now.monotonic + options_.election_timeout_max * 2);
  raft_->step_down(now.monotonic, raft::StepDownReason::stopping, raft_output_);
  absorb(now, nullptr, effects);
}

/// A node that was asked to stop halts once all requests that it has accepted are answered and all
/// its changes are durable. If that takes too long, as without a new leader, it halts at
/// stop_deadline_.
///
/// A former leader also waits for the next one, until hand_over_deadline_ or until no other node is
/// connected. Meanwhile the others may still forward writes to it. It refuses them: without an
/// answer, their outcome would be unknown. The others may hear of the next leader a little later
/// than this node, so it stays for the time of a heartbeat after that.
void Node::leave_if_stopping(Instant now, Effects& effects) {
  if (phase_ != Phase::running) return;
  const auto reaches = [this](NodeId peer) { return peers_.epoch(peer) != 0; };
  if (hand_over_deadline_ != kNever && !raft_->leader().nobody()) {
    hand_over_deadline_ = std::min(hand_over_deadline_, now + options_.heartbeat_interval);
  }
  const bool handed_over = now >= hand_over_deadline_;
  if (handed_over || std::ranges::none_of(options_.voters, reaches)) hand_over_deadline_ = kNever;
  if (hand_over_deadline_ != kNever) return;
  const bool owes = under_way() > 0 || store_.durable_ticket() < store_.ticket();
  if (owes && now < stop_deadline_) return;
  leave(effects);
}

/// Tells all clients who still wait that they get no answer.
void Node::leave(Effects& effects) {
  const u64 given_up = under_way();
  expire(kNever, effects);
  halt(HaltKind::stopped, "stopped as asked", effects);
  effects.halt.back().given_up = given_up;
}

}  // namespace snowflk::node
