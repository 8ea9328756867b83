// Keeps the directory small: when a snapshot or a merge begins. Continues from a snapshot at a
// start.
#include <algorithm>

#include "core/node/node.hpp"
#include "core/trace/codec.hpp"

namespace snowflk::node {
namespace {

/// A snapshot is worth it when so many segments can leave the log. At rest, one is enough.
constexpr std::size_t kSegmentsMin = 2;
/// Entries that a start would apply again: a second's work.
constexpr u64 kEntriesMax = 1ULL << 18;
/// Sealed segments that stay in the log for followers that are a little behind.
constexpr std::size_t kSegmentsForFollowers = 1;
/// The same while peers may ask for repairs. Each start seals a segment.
constexpr std::size_t kSegmentsForRepairs = 3;
/// Keys that have changed since the last snapshot: what is noted of them takes memory.
constexpr u64 kChangesMax = 1ULL << 20;

}  // namespace

/// Reads the snapshot, if there is one. Returns whether the state machine is ready for the log.
bool Node::restored() {
  if (!restore_.begun()) {
    if (compacts()) applier_.replica().records().track();
    restore_.begin(store_, listing_.files(), options_, applier_.replica(), store_output());
  }
  return restore_.done();
}

void Node::on_restored(const ReadDone& input, Effects& effects) {
  machine::Replica& replica = applier_.replica();
  const bitcask::ReadStatus fetched =
      restore_.on_read(input.id, input.bytes, replica, store_output());
  if (fetched == bitcask::ReadStatus::rot)
    store_.refuse_rotten(restore_.rotten(), 0, store_output());
  if (fetched == bitcask::ReadStatus::failed && !restore_.refusal().empty()) {
    halt(HaltKind::refused, "the snapshot is refused: " + restore_.refusal(), effects);
  } else if (fetched == bitcask::ReadStatus::failed) {
    halt(HaltKind::disk_failed, "the disk could not read the snapshot", effects);
  }
}

/// What the node knows besides the keys, after the last entry that was applied.
std::vector<std::byte> Node::snapshot_state() const {
  std::vector<std::byte> terms;
  std::vector<std::byte> machine;
  std::vector<std::byte> directories;
  encode_directories(directories_.ids(), directories);
  encode_terms(terms_until(raft_->log(), applier_.applied()), terms);
  save_machine(replica().machine(), versions_.in_use(applier_.applied()), machine);
  const auto [since, version] = versions_.begun_by(applier_.applied());
  std::vector<std::byte> encoded;
  trace::encode(SnapshotState{.index = applier_.applied(),
                              .digest = state_digest(),
                              .stamp = last_stamp_,
                              .version_since = since,
                              .version = version,
                              .as_of = directories_.as_of(),
                              .directories = directories,
                              .terms = terms,
                              .machine = machine},
                encoded);
  return encoded;
}

bool Node::can_compact() const {
  return phase_ == Phase::running && compacts() &&
         versions_.in_use(raft_->commit_index()) >= wire::kSinceOf<wire::InstallSnapshot>;
}

bool Node::snapshot_is_due(const bitcask::Snapshots::Kept& kept) const {
  if (applier_.applied() == LogIndex{} || snapshots_.step() != bitcask::SnapshotStep::idle)
    return false;
  if (!can_compact()) return false;
  if (snapshots_.is_distrusted() || snapshot_lacks_shape()) return true;
  if (rebuilds_.waits_for(store_.snapshot(), applier_.applied())) return true;
  if (told_ == Told::snapshot && store_.snapshot() < told_at_) return true;
  if (!is_full() && snapshots_.wastes_space(replica().records(), store_)) return true;
  const bool hurries = store_.is_quiet() || is_full() || store_.is_retiring();
  const std::size_t worth_it = hurries ? 1 : kSegmentsMin;
  return store_.leaving_segments(kept.after, kept.segments) >= worth_it ||
         !merges_.ready().empty() || replica().records().changes() >= kChangesMax ||
         applier_.applied() - store_.snapshot() >= kEntriesMax;
}

/// What stays of the log, so that followers need no snapshot.
bitcask::Snapshots::Kept Node::kept_of_log(Instant now) const {
  if (options_.voters.size() == 1) return {.after = applier_.applied()};
  bitcask::Snapshots::Kept kept{.after = applier_.applied(),
                                .segments = is_full() ? 0 : kSegmentsForFollowers};
  if (now < expects_repairs_until_ && !is_full() && told_ == Told::nothing) {
    kept.segments = kSegmentsForRepairs;
  }
  kept.after = kept_for_followers(now);
  return kept;
}

void Node::on(const Now&, const Compact&, Effects&) {
  if (!can_compact()) return;
  told_ = Told::snapshot;
  told_at_ = applier_.applied();
}

void Node::compact(const Now& now, Effects& effects) {
  if (!compacts()) return;
  const bitcask::Output out = store_output();
  bitcask::Records& records = applier_.replica().records();
  if (expects_repairs_until_ == kNever && !raft_->leader().nobody()) expect_repairs(now.monotonic);
  bound_what_is_kept(now.monotonic, effects);
  const bitcask::Snapshots::Kept kept = kept_of_log(now.monotonic);
  const u64 room = is_full() ? reserve_.bytes() : UINT64_MAX;
  if (snapshot_is_due(kept) && store_.can_edit()) snapshots_.begin(records, store_, room / 16);
  compacts_on_ = snapshots_.go_on(now.monotonic, kept, records, store_, out);
  if (snapshots_.wants_state()) {
    const u64 emptied = merges_.ready().useless.size();
    if (emptied != 0) effects.events.emplace_back(NodeEvent{FilesMerged{.files = emptied}});
    snapshots_.freeze(applier_.applied(), snapshot_state(), merges_.take_ready(), records);
  }
  // Each snapshot lets segments leave the log, and only these can be merged.
  const bool idle =
      !is_merging() && snapshots_.step() == bitcask::SnapshotStep::idle && store_.can_edit();
  if (idle && told_ == Told::snapshot && store_.snapshot() >= told_at_) {
    told_ = Told::merge;
    merged_after_ = UINT64_MAX;
  } else if (idle && told_ == Told::merge && merged_after_ == store_.snapshots() &&
             merges_.ready().empty()) {
    told_ = Told::nothing;  // The last merge has found nothing to do.
  }
  // Deletions take too little of the log to cause a snapshot.
  const bool has_garbage = store_.is_quiet() && merges_.is_outdated(records);
  if (idle && (merged_after_ != store_.snapshots() || has_garbage)) {
    merged_after_ = store_.snapshots();
    merges_.begin(records, store_, told_ == Told::merge || is_full(), room / 4 * 3);
  }
  compacts_on_ = merges_.go_on(now.monotonic, records, store_, out) || compacts_on_;
  if (options_.copies_hints) {
    hint_copies_.go_on(listing_.files(), !is_full() && !snapshots_.is_distrusted(), store_, out);
  }
  if (idle && !is_merging() && merges_.ready().empty()) laggards_.merged();
  if (store_.snapshots() == seen_snapshots_) return;
  seen_snapshots_ = store_.snapshots();
  raft_->compact(store_.floor());
  pending_sends_.clear();  // They may carry entries that are gone.
  effects.events.emplace_back(
      NodeEvent{SnapshotTaken{.index = store_.snapshot(), .floor = store_.floor()}});
}

}  // namespace snowflk::node
