// What a node does while its disk is full, or those of its peers are (bitcask/io/reserve.hpp).
//
// The reserve is for getting out of that: for deletions, elections, snapshots and merges. Other
// writes are refused, and reads go on.
#include <algorithm>

#include "core/node/node.hpp"

namespace snowflk::node {

/// A merge must fit into the reserve. So no segment is larger, and those that use it are small.
void Node::size_segments() {
  if (!options_.reserves) return;
  const u64 reserved = reserve_.bytes();
  if (reserved == 0) {
    return store_.set_sizes(
        {.most = 4 * bitcask::kSegmentBytesMin, .least = bitcask::kSegmentBytesMin});
  }
  const u64 small =
      std::max(bitcask::align_up(reserved / 16, bitcask::kBlockBytes), bitcask::kSegmentBytesMin);
  store_.set_sizes({.most = is_full() ? small : reserved,
                    .least = small,
                    .gathered = reserved / 4,
                    .headroom = is_full() ? reserved / 8 : 0});
}

void Node::on_no_space() {
  if (!reserve_.release(store_output())) return;
  size_segments();
  store_.retry();
}

/// The reserve is taken back only when nothing needs it.
bool Node::needs_reserve() const {
  return is_full() && (is_compacting() || snapshot_receiver_.lacks_space());
}

void Node::watch_room(const Now& now, Effects& effects) {
  if (!options_.reserves) return;
  const bool still_full = !needs_reserve() && reserve_.go_on(now.monotonic, store_output());
  if (is_full() != full_.has_value()) {
    effects.events.emplace_back(NodeEvent{RoomChanged{.full = is_full()}});
    full_.reset();
    if (is_full()) full_ = FullDisk{.since = now.monotonic};
    tell_room(now.monotonic, effects);
  }
  if (!full_) return;
  if (now.monotonic >= full_->tell_at) tell_room(now.monotonic, effects);
  if (still_full && full_->merged_at < applier_.applied()) {
    full_->merged_at = applier_.applied();
    on(now, Compact{}, effects);
  }
  if (can_give_way(now.monotonic)) {
    raft_->step_down(now.monotonic, raft::StepDownReason::disk_full, raft_output_);
    absorb(now, nullptr, effects);
  }
}

Instant Node::room_deadline() const {
  return std::min(needs_reserve() ? kNever : reserve_.deadline(), full_ ? full_->tell_at : kNever);
}

void Node::tell_room(Instant now, Effects& effects) {
  if (full_) full_->tell_at = now + options_.heartbeat_interval;
  for (const NodeId peer : options_.voters) send_on_stream(peer, wire::Room{is_full()}, effects);
}

bool Node::majority_has_room(Instant now) const {
  if (!is_full() && !peers_.any_is_full(now)) return true;
  return peers_.with_room(now) + (is_full() ? 0 : 1) >= raft::majority(options_.voters.size());
}

/// Equal disks get full at almost the same time. So a leader first waits for what the others say.
bool Node::is_newly_full(Instant now) const {
  return is_full() && (!full_ || now < full_->since + options_.heartbeat_interval * 2);
}

/// Whether this node leads, and a majority with room could do without it.
bool Node::can_give_way(Instant now) const {
  if (raft_->role() != raft::Role::leader || is_newly_full(now)) return false;
  const auto fit = std::ranges::count_if(options_.voters, [&](NodeId voter) {
    const raft::Progress& progress = raft_->progress(voter);
    const bool follows = progress.match_index != LogIndex{} &&
                         now - progress.last_contact < options_.election_timeout_min;
    return peers_.epoch(voter) != 0 && follows && !peers_.is_full(voter, now);
  });
  return static_cast<std::size_t>(fit) >= raft::majority(options_.voters.size());
}

/// The next leader commits nothing before a majority has its whole log, even on full disks. So the
/// uncommitted entries must fit into a reserve. At worst, each of them takes a block more.
bool Node::strains_reserve(Instant now) const {
  if (reserve_.bytes() == 0 || options_.voters.size() == 1) return false;
  const u64 entries = raft_->log().last_index() - raft_->commit_index();
  const u64 padding = is_full() || peers_.any_is_full(now) ? entries * bitcask::kBlockBytes : 0;
  return raft_->uncommitted_bytes() + padding > reserve_.bytes() / 4;
}

/// A full node lets the others stand first. It does not wait for ever: they may be unable to win.
bool Node::yields_election(Instant now) {
  constexpr u32 kTurn = 3;
  return full_ && majority_has_room(now) && ++full_->timeouts % kTurn != 0;
}

/// While the others go on with all writes, a full follower spends a quarter of its reserve to keep
/// up. The rest is for its merges.
bool Node::has_spent_its_share(Instant now) const {
  return full_ && majority_has_room(now) && full_->spent >= reserve_.bytes() / 4;
}

bool Node::spends_reserve_on(Instant now, u64 bytes) {
  if (has_spent_its_share(now)) return false;
  if (full_ && majority_has_room(now)) full_->spent += bytes;
  return true;
}

}  // namespace snowflk::node
