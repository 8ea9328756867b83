#include "core/node/audit/comparison.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/assert.hpp"

namespace snowflk::node {
namespace {

// Delay before an early round, and timeout of a round, in maximum election timeouts.
constexpr i64 kEarlyRoundTimeouts = 1;
constexpr i64 kRoundTimeouts = 4;  // the timer restarts when the leader's own hash is ready
/// Rounds per maximum election timeout while all keys are being swept.
constexpr i64 kSweepRoundsPerTimeout = 64;
/// Each multiple of this many hashed bytes adds one base delay to the time between rounds.
constexpr u64 kHashedBytesPerDelayUnit = 1U << 20;

/// `hashes` is indexed by member position. 0 means that the member did not reply.
bool has_majority(const raft::Configuration& members, std::span<const u64> hashes, u64 hash) {
  SNOWFLK_ASSERT(hashes.size() == members.ids().size());
  return hash != 0 && members.majority_at([&](std::size_t at) { return hashes[at] == hash; });
}

ComparisonResult evaluate_hashes(std::span<const u64> hashes, const raft::Configuration& members,
                                 std::size_t leader) {
  SNOWFLK_ASSERT(leader < hashes.size());
  u64 majority_hash = 0;  // the hash that a majority reported, or 0
  u64 some_hash = 0;
  for (const u64 hash : hashes) {
    if (hash == 0) continue;
    some_hash = hash;
    if (has_majority(members, hashes, hash)) majority_hash = hash;
  }
  ComparisonResult result;
  if (std::ranges::all_of(hashes, [&](u64 hash) { return hash == 0 || hash == some_hash; })) {
    return result;
  }
  for (std::size_t at = 0; at < hashes.size(); ++at) {
    if (hashes[at] != 0 && hashes[at] != majority_hash) {
      result.differing.push_back(members.ids()[at]);
    }
  }
  SNOWFLK_ASSERT(!result.differing.empty());
  if (majority_hash == 0 || hashes[leader] == 0) {
    result.agreement = Agreement::no_majority;
  } else {
    result.agreement =
        hashes[leader] == majority_hash ? Agreement::outvoted : Agreement::leader_differs;
  }
  return result;
}

}  // namespace

Comparison::Comparison(const Options& options)
    : members_(options.voters),
      self_(options.self),
      timeout_(options.election_timeout_max),
      slice_keys_(options.bounds.slice_keys),
      interval_(static_cast<i64>(options.bounds.timeouts_per_comparison)) {}

void Comparison::set_members(const raft::Configuration& members, LogIndex index) {
  const auto remap_mask = [&](u32 bits) {
    u32 remapped = 0;
    for (const NodeId member : members.ids()) {
      if (members_.has(member) && (bits & bit_of(member)) != 0) {
        remapped |= 1U << members.position(member);
      }
    }
    return remapped;
  };
  suspects_ = remap_mask(suspects_);
  swept_ = remap_mask(swept_);
  members_ = members;
  configured_ = index;
  round_ = {};
  awaited_ = silent_ = 0;
  term_ = {};  // Makes a leader schedule an early round.
  due_at_ = kNever;
  // Removed members no longer count as diverged.
  std::erase_if(result_.differing, [&](NodeId member) { return !members.has(member); });
  if (result_.agreement == Agreement::outvoted && result_.differing.empty()) result_ = {};
}

Duration Comparison::scaled_delay(i64 timeouts) const {
  return timeout_ * (timeouts * static_cast<i64>(1 + hash_.bytes() / kHashedBytesPerDelayUnit));
}

// ---- The leader --------------------------------------------------------------------------------

std::optional<wire::CompareRequest> Comparison::maybe_start_round(Instant now, Term term,
                                                                  LogIndex last_index,
                                                                  const bitcask::Keydir& keys) {
  if (term != term_) {
    term_ = term;
    round_ = {};
    silent_ = 0;
    due_at_ = term == Term{} ? kNever : now + scaled_delay(kEarlyRoundTimeouts);
  }
  if (round_ != LogIndex{} || now < due_at_) return std::nullopt;
  round_ = last_index;
  Slice slice =
      Slice::around(has_unresolved_divergence() ? dispute_.position() : cursor_, keys, slice_keys_);
  // Routine rounds skip slices large enough to stall the members. A sweep must cover every key.
  while (!has_unresolved_divergence() && suspects_ == 0 && slice.is_oversized(keys)) {
    slice = Slice::around(static_cast<u32>(slice.end()), keys, slice_keys_);
  }
  slice_ = slice.code;
  // The round needs a timeout: committing the entry may require sending a snapshot, which an
  // unresolved divergence blocks.
  due_at_ = now + scaled_delay(kRoundTimeouts);
  awaited_ = 0;
  hurried_ = false;
  table_.assign(members_.ids().size() * sizeof(u64), std::byte{0});
  return wire::CompareRequest{.index = round_, .slice = slice_};
}

void Comparison::on_reply(Instant now, NodeId from, const wire::CompareReply& reply) {
  if (reply.index != round_ || reply.slice != slice_ || (awaited_ & bit_of(from)) == 0) return;
  SNOWFLK_ASSERT(table_.size() == members_.ids().size() * sizeof(u64));
  awaited_ &= ~bit_of(from);
  trace::store(table_.data() + position_of(from) * sizeof(u64), reply.hash);
  if (from == self_) due_at_ = now + scaled_delay(kRoundTimeouts);
}

std::optional<wire::ComparisonResult> Comparison::maybe_finish_round(Instant now) {
  if (round_ == LogIndex{} || ((awaited_ & ~silent_) != 0 && now < due_at_)) return std::nullopt;
  if (task_.step == HashStage::hashing) {
    due_at_ = kNever;  // Wait for the leader's own hash.
    return std::nullopt;
  }
  silent_ = 0;
  due_at_ = now + scaled_delay(hurried_ ? kEarlyRoundTimeouts : interval_);
  return wire::ComparisonResult{.index = std::exchange(round_, {}),
                                .slice = slice_,
                                .hashes = table_,
                                .configured = configured_};
}

void Comparison::schedule_early_round(Instant now) {
  hurried_ = true;
  if (term_ != Term{} && round_ == LogIndex{}) {
    due_at_ = std::min(due_at_, now + scaled_delay(kEarlyRoundTimeouts));
  }
}

// ---- Each member -------------------------------------------------------------------------------

void Comparison::on_hash_request(NodeId from, const wire::CompareRequest& hash_request) {
  task_ = {.step = HashStage::waiting,
           .asker = from,
           .index = hash_request.index,
           .slice = hash_request.slice};
}

/// If later entries were applied before the request arrived, the requested state is gone and the
/// node misses the round.
void Comparison::begin_hash(const machine::Replica& replica, const bitcask::Store& store,
                            bitcask::Output out) {
  task_.step = replica.applied() == task_.index ? HashStage::hashing : HashStage::missed;
  if (task_.step == HashStage::hashing) hash_.begin(replica, Slice{task_.slice}, store, out);
}

std::optional<wire::CompareReply> Comparison::take_hash_reply() {
  if (task_.step == HashStage::hashing) {
    const auto hash = hash_.result();
    if (!hash) return std::nullopt;
    task_.hash = *hash;
  } else if (task_.step != HashStage::missed) {
    return std::nullopt;
  }
  task_.step = HashStage::answered;
  return wire::CompareReply{.index = task_.index, .slice = task_.slice, .hash = task_.hash};
}

bool Comparison::on_round_hashes(Instant now, NodeId leader,
                                 const wire::ComparisonResult& round_hashes) {
  if (round_hashes.configured != configured_ || !members_.has(self_) || !members_.has(leader)) {
    return false;
  }
  if (round_hashes.hashes.size() != members_.ids().size() * sizeof(u64)) return false;
  std::array<u64, raft::kMembersMax> all{};
  const std::span<u64> hashes = std::span{all}.first(members_.ids().size());
  u32 answered = 0;
  for (std::size_t at = 0; at < hashes.size(); ++at) {
    hashes[at] = trace::loaded<u64>(round_hashes.hashes.data() + at * sizeof(u64));
    if (hashes[at] != 0) answered |= 1U << at;
  }
  // An answer from before this node was restarted or rebuilt says nothing about its state.
  const u64 own_hash = hashes[position_of(self_)];
  const bool matches_last_request =
      task_.index == round_hashes.index && task_.slice == round_hashes.slice;
  if (own_hash != 0 && (!matches_last_request || own_hash != task_.hash)) return false;

  ComparisonResult result = evaluate_hashes(hashes, members_, position_of(leader));
  result.index = round_hashes.index;
  const Slice slice{round_hashes.slice};
  const bool all_agree = result.agreement == Agreement::all;
  advance_sweep(slice, result, answered);
  // A node that has missed the round learns nothing about its own state.
  const u64 hash_to_confirm = is_state_suspect() ? own_hash : hashes[position_of(leader)];
  bool changed = false;
  if (!track_divergence(slice, result, has_majority(members_, hashes, hash_to_confirm))) {
    changed = result.agreement != result_.agreement || result.differing != result_.differing;
    result_ = std::move(result);
  }
  if (!has_majority(members_, hashes, own_hash)) return changed;
  if (!is_state_suspect()) confirmed_ = round_hashes.index;
  const bool is_sweeping = has_unresolved_divergence() || (suspects_ & answered) != 0;
  if (leader == self_ && all_agree && is_sweeping) {
    due_at_ = now + scaled_delay(1) / kSweepRoundsPerTimeout;
    silent_ = ~answered;
  }
  return changed;
}

void Comparison::advance_sweep(Slice slice, const ComparisonResult& round_result, u32 answered) {
  const u32 responding_suspects = suspects_ & answered;
  if (round_result.agreement != Agreement::all) {
    for (const NodeId member : round_result.differing) suspects_ |= bit_of(member);
    suspicion_.begin(slice);
    swept_ = suspects_;
  } else if (responding_suspects != 0 && slice.has(suspicion_.position())) {
    if ((swept_ & responding_suspects) ==
        0) {  // Other suspects respond now: restart the sweep for them.
      suspicion_.begin(slice);
      swept_ = responding_suspects;
    }
    swept_ &= responding_suspects;
    suspicion_.advance_past(slice);
    if (suspicion_.is_done()) suspects_ &= ~std::exchange(swept_, 0);
  }
  cursor_ = (suspects_ & answered) != 0 ? suspicion_.position() : static_cast<u32>(slice.end());
  SNOWFLK_ASSERT((swept_ & ~suspects_) == 0);  // Only suspects are swept.
}

bool Comparison::track_divergence(Slice slice, const ComparisonResult& round_result,
                                  bool confirmed) {
  if (!round_result.is_unresolved_divergence()) {
    if (std::ranges::binary_search(round_result.differing, self_)) return false;  // Outvoted.
    if (confirmed && slice.has(dispute_.position())) dispute_.advance_past(slice);
    return has_unresolved_divergence() && !dispute_.is_done();
  }
  disputed_in_ = slice.midpoint();
  dispute_.begin(slice);
  // Keep a majority's finding that the leader diverged, even if a member misses a later round.
  return result_.agreement == Agreement::leader_differs &&
         round_result.agreement == Agreement::no_majority &&
         round_result.differing.size() < members_.ids().size();
}

bool Comparison::is_state_suspect() const {
  return result_.agreement == Agreement::no_majority ||
         (has_unresolved_divergence() && std::ranges::binary_search(result_.differing, self_));
}

void Comparison::resume(u32 doubt) {
  if (doubt == 0) return;
  disputed_in_ = doubt;
  dispute_.begin(Slice::from_midpoint(doubt));
  result_.agreement = Agreement::no_majority;
}

bool Comparison::differs_from_majority() const {
  return result_.agreement == Agreement::outvoted &&
         std::ranges::binary_search(result_.differing, self_);
}

}  // namespace snowflk::node
