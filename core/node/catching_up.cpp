// What a leader keeps for followers that are behind, and how a full follower makes room to catch
// up.
//
// A follower may drop its data if a majority without it holds a committed entry that it lacks. Each
// committed entry in its own log comes before that one, so that majority has them all. And its
// members never drop theirs for that entry or an earlier one, because they do not lack it. So of
// all who drop their data, the one with the latest entry leaves a majority that has not. Until it
// is rebuilt (rebuild.hpp), the follower counts nowhere.
#include <algorithm>
#include <array>

#include "core/node/node.hpp"

namespace snowflk::node {
namespace {

/// A follower that lacks more than so many sealed segments gets a snapshot.
constexpr std::size_t kSegmentsForOne = 8;
/// A leader that is short of room keeps no more log for followers than so many times its reserve.
constexpr u64 kReservesWhenShort = 2;
/// A follower waits for room as long as a snapshot would take at 125 MB a second.
constexpr Duration kWaitPerByte{8};

/// How many sealed segments have entries after `index`.
std::size_t sealed_after(const bitcask::Store& store, LogIndex index) {
  return store.sealed_segments() - store.leaving_segments(index, 0);
}

}  // namespace

// ---- The leader --------------------------------------------------------------------------------

/// Entries that are not applied stay in any case, so they do not count. They may wait for just this
/// follower.
bool Node::may_keep_log_after(LogIndex index) const {
  const std::size_t sealed = sealed_after(store_, index);
  const std::size_t unapplied = std::min(sealed, sealed_after(store_, applier_.applied()));
  if (!is_short_of_room()) return sealed - unapplied <= kSegmentsForOne + helped_segments_;
  const u64 bytes = store_.bytes_of_sealed(sealed) - store_.bytes_of_sealed(unapplied);
  return sealed - unapplied <= kSegmentsForOne && bytes <= kReservesWhenShort * reserve_.bytes();
}

/// All entries after this one stay in the log.
LogIndex Node::kept_for_followers(Instant now) const {
  LogIndex after = applier_.applied();
  if (snapshot_sender_.active()) after = std::min(after, snapshot_sender_.index());
  if (raft_->role() != raft::Role::leader) return after;
  for (const NodeId voter : options_.voters) {
    const raft::Progress& progress = raft_->progress(voter);
    if (progress.match_index >= after || progress.state == raft::ProgressState::snapshot) continue;
    const bool answers = now - progress.last_contact < options_.election_timeout_max * 2;
    const bool has_room = now >= laggards_.of(voter).no_log_until;
    if (answers && has_room && may_keep_log_after(progress.match_index)) {
      after = progress.match_index;
    }
  }
  return after;
}

/// The log grows during an install. Without it, the follower would need one snapshot after another.
/// But if it grows by more than the snapshot, the follower is slower than the clients.
void Node::bound_what_is_kept(Instant now, Effects& effects) {
  const bool sends = snapshot_sender_.active();
  if (sends) helped_segments_ = snapshot_sender_.bytes() / store_.segment_bytes();
  helped_segments_ = std::min(helped_segments_, store_.sealed_segments());
  const bool holds_back =
      store_.sealed_segments() > 2 &&
      sealed_after(store_, kept_for_followers(now)) >= sealed_after(store_, applier_.applied()) + 2;
  reserve_.look_ahead(now, sends || holds_back, listing_.bytes(), store_output());
  if (!sends) return;
  if (!may_keep_log_after(snapshot_sender_.index()) ||
      (is_short_of_room() && store_.withholds_files())) {
    give_up_install(now, is_short_of_room() ? Hindrance::own_room : Hindrance::too_slow, effects);
  }
}

/// The follower keeps what it has received, so the next try may go on there.
void Node::give_up_install(Instant now, Hindrance why, Effects& effects) {
  const NodeId follower = snapshot_sender_.to();
  effects.events.emplace_back(NodeEvent{InstallGivenUp{.member = follower, .why = why}});
  laggards_.give_up(follower,
                    why == Hindrance::no_room ? now : now + options_.election_timeout_max * 8);
  // Not even a quiet leader begins again in its next step.
  Instant& until = laggards_.of(follower).no_snapshot_until;
  until = std::max(until, now + options_.heartbeat_interval);
  snapshot_sender_.end(store_);
}

/// Notes since when each follower is behind, and tells those that may lack room.
void Node::watch_followers(const Now& now, Effects& effects) {
  const Term term = raft_->hard_state().current_term;
  if (!laggards_.is_due(now.monotonic, options_.heartbeat_interval, term)) return;
  const LogIndex commit = raft_->commit_index();
  for (const NodeId voter : options_.voters) {
    if (voter == options_.self) continue;
    const raft::Progress& progress = raft_->progress(voter);
    std::optional<WallTime>& since = laggards_.of(voter).lacks_since;
    const LogIndex lacked = std::max(progress.match_index, store_.floor()).next();
    const bool is_unknown =
        progress.match_index == LogIndex{} && progress.state == raft::ProgressState::probe;
    if (progress.match_index >= commit || is_unknown) {
      since.reset();
    } else if (!since || progress.match_index >= store_.floor()) {
      since = lacked <= commit ? store_.time_at(lacked) : now.wall;
    }
    // A follower that cannot write what it has taken answers nothing, so its position is unknown.
    const bool is_stuck = progress.match_index < commit && peers_.is_full(voter, now.monotonic);
    const bool may_lack_room = is_served_by(voter, commit) || is_stuck;
    if (!may_lack_room || versions_.in_use(commit) < wire::kSinceOf<wire::Behind>) continue;
    const LogIndex held = held_without(voter, now.monotonic);
    send_on_stream(voter,
                   wire::Behind{.held_index = held,
                                .held_term = raft_->log().term_at(held),
                                .bytes = store_.stored_bytes()},
                   effects);
  }
}

/// The last committed entry that a majority has which could rebuild `follower`; 0: there is none.
LogIndex Node::held_without(NodeId follower, Instant now) const {
  if (!can_compact() || is_full() || comparison_.is_in_doubt()) return {};
  std::array<LogIndex, raft::kVotersMax> matches{};
  std::size_t count = 0;
  for (const NodeId voter : options_.voters) {
    const raft::Progress& progress = raft_->progress(voter);
    const bool is_fit = now - progress.last_contact < options_.election_timeout_min &&
                        progress.state != raft::ProgressState::snapshot &&
                        rebuilds_.needed_by(voter) == LogIndex{} && !peers_.is_full(voter, now);
    const bool counts = voter != follower && (is_fit || voter == options_.self);
    matches[count++] = counts ? progress.match_index : LogIndex{};
  }
  const auto held = raft::reached_by_majority<LogIndex>(std::span{matches}.first(count));
  return std::min(held, raft_->commit_index());
}

void Node::on_no_room(Instant now, NodeId from, const wire::NoRoom& said, Effects& effects) {
  if (raft_->role() != raft::Role::leader || !std::ranges::binary_search(options_.voters, from)) {
    return;
  }
  Laggards::Follower& follower = laggards_.of(from);
  if (now >= follower.no_log_until) {
    effects.events.emplace_back(NodeEvent{MemberLacksRoom{.member = from}});
  }
  follower.no_log_until = now + options_.election_timeout_max;
  if (!said.for_snapshot) return;
  follower.no_snapshot_until = follower.no_log_until;
  if (snapshot_sender_.to() == from) give_up_install(now, Hindrance::no_room, effects);
}

// ---- The follower ------------------------------------------------------------------------------

void Node::on_behind(Instant now, NodeId from, const wire::Behind& told, Effects& effects) {
  if (raft_ && raft_->leader() != from) return;
  if (raft_ && is_merging()) return shortage_.end();
  const bool for_snapshot = snapshot_receiver_.lacks_space();
  if (!for_snapshot && !(raft_ && (out_of_space() || has_spent_its_share(now)))) return;
  const Duration timeout = options_.election_timeout_max;
  const Duration lasted = shortage_.lasts(
      now, {.last = store_.last_index(), .part = snapshot_receiver_.next_part()}, timeout);
  if (lasted < timeout) return;
  // The snapshot may have shrunk, so that it would fit in the place of what came of it.
  const u64 received = snapshot_receiver_.bytes();
  if (for_snapshot && told.bytes <= received && snapshot_receiver_.can_drop() &&
      shortage_.tries(told.bytes)) {
    shortage_.end();
    return snapshot_receiver_.drop(store_);
  }
  const bool has_waited = lasted >= timeout + kWaitPerByte * static_cast<i64>(told.bytes);
  const u64 own = store_.stored_bytes();
  const bool would_fit = own != 0 && told.bytes + reserve_.bytes() <= own + received;
  if (has_waited && would_fit && can_do_without_data(told)) {
    effects.events.emplace_back(NodeEvent{DataDropped{}});
    data_drop_.begin();
    store_.refuse_dropped();
    return refuse(effects);
  }
  if (for_snapshot || has_waited) send_on_stream(from, wire::NoRoom{for_snapshot}, effects);
}

/// Whether the others hold all that this node may have acknowledged, and can rebuild it.
bool Node::can_do_without_data(const wire::Behind& told) const {
  if (!options_.repairs || !options_.reserves || stopping_) return false;
  if (told.held_index == LogIndex{}) return false;
  if (raft_) return !has_entry(told.held_index, told.held_term);
  return rebuild_.accepts({told.held_term, told.held_index});
}

/// Ends with a start that finds the data gone, and so asks for a snapshot.
void Node::drop_data(const Now& now, Effects& effects) {
  if (!listing_.is_settled(disk_)) return;
  forget_chores();
  if (!data_drop_.go_on(listing_.files(), disk_)) return;
  phase_ = Phase::booting;  // Nothing is repaired yet.
  reopen(now, effects);
}

}  // namespace snowflk::node
