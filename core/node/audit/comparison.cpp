#include "core/node/audit/comparison.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/base/assert.hpp"

namespace snowflk::node {
namespace {

// Delay before an early round, and timeout of a round, in maximum election timeouts.
constexpr i64 kEarlyRoundDelayInElectionTimeouts = 1;
// The round's timer restarts when the leader's own hash is ready.
constexpr i64 kRoundDeadlineInElectionTimeouts = 4;
/// Rounds per maximum election timeout while all keys are being swept.
constexpr i64 kSweepRoundsPerTimeout = 64;
/// Expensive rounds run less often: delays are multiplied by 1 + hashed bytes / this constant.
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
  u64 any_reported_hash = 0;
  for (const u64 hash : hashes) {
    if (hash == 0) continue;
    any_reported_hash = hash;
    if (has_majority(members, hashes, hash)) majority_hash = hash;
  }
  ComparisonResult result;
  if (std::ranges::all_of(hashes,
                          [&](u64 hash) { return hash == 0 || hash == any_reported_hash; })) {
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
      round_delay_unit_(options.election_timeout_max),
      keys_per_slice_(options.bounds.slice_keys),
      timeouts_per_round_(static_cast<i64>(options.bounds.timeouts_per_comparison)) {}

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
  suspect_members_ = remap_mask(suspect_members_);
  suspects_being_rechecked_ = remap_mask(suspects_being_rechecked_);
  members_ = members;
  config_index_ = index;
  round_log_index_ = {};
  awaited_members_ = unresponsive_members_ = 0;
  term_ = {};  // Makes a leader schedule an early round.
  round_deadline_ = kNever;
  // Removed members no longer count as diverged.
  std::erase_if(result_.differing, [&](NodeId member) { return !members.has(member); });
  if (result_.agreement == Agreement::outvoted && result_.differing.empty()) result_ = {};
}

Duration Comparison::scaled_delay(i64 timeouts) const {
  return round_delay_unit_ *
         (timeouts * static_cast<i64>(1 + hash_.bytes() / kHashedBytesPerDelayUnit));
}

// ---- The leader --------------------------------------------------------------------------------

std::optional<wire::CompareRequest> Comparison::maybe_start_round(Instant now, Term term,
                                                                  LogIndex last_index,
                                                                  const bitcask::Keydir& keys) {
  if (term != term_) {
    term_ = term;
    round_log_index_ = {};
    unresponsive_members_ = 0;
    round_deadline_ =
        term == Term{} ? kNever : now + scaled_delay(kEarlyRoundDelayInElectionTimeouts);
  }
  if (round_log_index_ != LogIndex{} || now < round_deadline_) return std::nullopt;
  round_log_index_ = last_index;
  KeySlice slice = KeySlice::around(
      has_unresolved_divergence() ? divergence_sweep_.position() : next_slice_position_, keys,
      keys_per_slice_);
  // Skip slices that would take too long to hash, unless a mismatch requires checking every key.
  while (!has_unresolved_divergence() && suspect_members_ == 0 && slice.is_oversized(keys)) {
    slice = KeySlice::around(static_cast<u32>(slice.end()), keys, keys_per_slice_);
  }
  round_slice_code_ = slice.code;
  // The round needs a timeout: committing the entry may require sending a snapshot, which an
  // unresolved divergence blocks.
  round_deadline_ = now + scaled_delay(kRoundDeadlineInElectionTimeouts);
  awaited_members_ = 0;
  early_round_requested_ = false;
  collected_hashes_.assign(members_.ids().size() * sizeof(u64), std::byte{0});
  return wire::CompareRequest{.index = round_log_index_, .slice = round_slice_code_};
}

void Comparison::on_reply(Instant now, NodeId from, const wire::CompareReply& reply) {
  if (reply.index != round_log_index_ || reply.slice != round_slice_code_ ||
      (awaited_members_ & bit_of(from)) == 0) {
    return;
  }
  SNOWFLK_ASSERT(collected_hashes_.size() == members_.ids().size() * sizeof(u64));
  awaited_members_ &= ~bit_of(from);
  trace::store(collected_hashes_.data() + position_of(from) * sizeof(u64), reply.hash);
  if (from == self_) round_deadline_ = now + scaled_delay(kRoundDeadlineInElectionTimeouts);
}

std::optional<wire::ComparisonResult> Comparison::maybe_finish_round(Instant now) {
  if (round_log_index_ == LogIndex{} ||
      ((awaited_members_ & ~unresponsive_members_) != 0 && now < round_deadline_)) {
    return std::nullopt;
  }
  if (hash_request_.hash_stage == HashStage::hashing) {
    round_deadline_ = kNever;  // Wait for the leader's own hash.
    return std::nullopt;
  }
  unresponsive_members_ = 0;
  round_deadline_ = now + scaled_delay(early_round_requested_ ? kEarlyRoundDelayInElectionTimeouts
                                                              : timeouts_per_round_);
  return wire::ComparisonResult{.index = std::exchange(round_log_index_, {}),
                                .slice = round_slice_code_,
                                .hashes = collected_hashes_,
                                .configured = config_index_};
}

void Comparison::schedule_early_round(Instant now) {
  early_round_requested_ = true;
  if (term_ != Term{} && round_log_index_ == LogIndex{}) {
    round_deadline_ =
        std::min(round_deadline_, now + scaled_delay(kEarlyRoundDelayInElectionTimeouts));
  }
}

// ---- Each member -------------------------------------------------------------------------------

void Comparison::on_hash_request(NodeId from, const wire::CompareRequest& hash_request) {
  hash_request_ = {.hash_stage = HashStage::waiting,
                   .hash_requester = from,
                   .index = hash_request.index,
                   .slice = hash_request.slice};
}

/// If later entries were applied before the request arrived, the requested state is gone and the
/// node misses the round.
void Comparison::begin_hash(const machine::Replica& replica, const bitcask::Store& store,
                            bitcask::Output out) {
  hash_request_.hash_stage =
      replica.applied() == hash_request_.index ? HashStage::hashing : HashStage::missed;
  if (hash_request_.hash_stage == HashStage::hashing) {
    hash_request_.abstains = replica.records().lost_values() != 0;
    hash_.begin(replica, KeySlice{hash_request_.slice}, store, out);
  }
}

std::optional<wire::CompareReply> Comparison::take_hash_reply() {
  if (hash_request_.hash_stage == HashStage::hashing) {
    const auto hash = hash_.result();
    if (!hash) return std::nullopt;
    hash_request_.hash = *hash;
  } else if (hash_request_.hash_stage != HashStage::missed) {
    return std::nullopt;
  }
  hash_request_.hash_stage = HashStage::answered;
  return wire::CompareReply{.index = hash_request_.index,
                            .slice = hash_request_.slice,
                            .hash = hash_request_.abstains ? 0 : hash_request_.hash};
}

bool Comparison::on_round_hashes(Instant now, NodeId leader,
                                 const wire::ComparisonResult& round_hashes) {
  if (round_hashes.configured != config_index_ || !members_.has(self_) || !members_.has(leader)) {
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
      hash_request_.index == round_hashes.index && hash_request_.slice == round_hashes.slice;
  if (own_hash != 0 && (!matches_last_request || own_hash != hash_request_.hash)) return false;
  // A member that has abstained is still outvoted if the others are a majority without it.
  if (matches_last_request && hash_request_.abstains &&
      has_majority(members_, hashes, hashes[position_of(leader)])) {
    hashes[position_of(self_)] = hash_request_.hash;
  }

  ComparisonResult result = evaluate_hashes(hashes, members_, position_of(leader));
  result.index = round_hashes.index;
  const KeySlice slice{round_hashes.slice};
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
  if (!is_state_suspect()) last_agreed_index_ = round_hashes.index;
  const bool is_sweeping = has_unresolved_divergence() || (suspect_members_ & answered) != 0;
  if (leader == self_ && all_agree && is_sweeping) {
    round_deadline_ = now + scaled_delay(1) / kSweepRoundsPerTimeout;
    unresponsive_members_ = ~answered;
  }
  return changed;
}

void Comparison::advance_sweep(KeySlice slice, const ComparisonResult& round_result, u32 answered) {
  const u32 responding_suspects = suspect_members_ & answered;
  if (round_result.agreement != Agreement::all) {
    for (const NodeId member : round_result.differing) suspect_members_ |= bit_of(member);
    suspect_sweep_.begin(slice);
    suspects_being_rechecked_ = suspect_members_;
  } else if (responding_suspects != 0 && slice.has(suspect_sweep_.position())) {
    if ((suspects_being_rechecked_ & responding_suspects) == 0) {
      // None of the members being rechecked replied, but other diverged members did. Start over
      // for those.
      suspect_sweep_.begin(slice);
      suspects_being_rechecked_ = responding_suspects;
    }
    suspects_being_rechecked_ &= responding_suspects;
    suspect_sweep_.advance_past(slice);
    if (suspect_sweep_.is_done()) suspect_members_ &= ~std::exchange(suspects_being_rechecked_, 0);
  }
  next_slice_position_ = (suspect_members_ & answered) != 0 ? suspect_sweep_.position()
                                                            : static_cast<u32>(slice.end());
  SNOWFLK_ASSERT((suspects_being_rechecked_ & ~suspect_members_) == 0);  // Only suspects are swept.
}

bool Comparison::track_divergence(KeySlice slice, const ComparisonResult& round_result,
                                  bool confirmed) {
  if (!round_result.is_unresolved_divergence()) {
    // A majority disagrees with this node, which will therefore be rebuilt.
    if (std::ranges::binary_search(round_result.differing, self_)) return false;
    if (confirmed && slice.has(divergence_sweep_.position())) divergence_sweep_.advance_past(slice);
    return has_unresolved_divergence() && !divergence_sweep_.is_done();
  }
  divergent_slice_ = slice.midpoint();
  divergence_sweep_.begin(slice);
  // Keep a majority's finding that the leader diverged, even if a member misses a later round.
  return result_.agreement == Agreement::leader_differs &&
         round_result.agreement == Agreement::no_majority &&
         round_result.differing.size() < members_.ids().size();
}

bool Comparison::is_state_suspect() const {
  return result_.agreement == Agreement::no_majority ||
         (has_unresolved_divergence() && std::ranges::binary_search(result_.differing, self_));
}

void Comparison::resume(u32 suspect_slice_midpoint) {
  if (suspect_slice_midpoint == 0) return;
  divergent_slice_ = suspect_slice_midpoint;
  divergence_sweep_.begin(KeySlice::from_midpoint(suspect_slice_midpoint));
  result_.agreement = Agreement::no_majority;
}

bool Comparison::differs_from_majority() const {
  return result_.agreement != Agreement::no_majority &&
         std::ranges::binary_search(result_.differing, self_);
}

}  // namespace snowflk::node
