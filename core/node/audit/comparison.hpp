// The replica consistency check: members compare state hashes at the same log index, so that
// divergence never goes unnoticed.
//
// In each round, the leader picks its last log index and a slice of the key space. Each member
// hashes its state right after applying that entry (state_hash.hpp). The leader broadcasts the
// table of all hashes, and every member evaluates it in the same way. Nothing is written to the
// log.
//
// - Members whose hash differs from a majority's are "outvoted". They go out of service until they
//   are rebuilt from a leader's snapshot (rebuild.hpp). An outvoted leader gives up leadership.
// - Unless a majority agrees with the leader, the divergence is unresolved. The other members keep
//   serving, but a leader whose own state is suspect sends no snapshots, because it might overwrite
//   the correct state. The divergence is resolved only when a majority has agreed with a leader on
//   all keys, since any key may have caused a differing reply. Missing replies never resolve it. A
//   suspect node remains suspect across restarts, unless the operator marks its state as trusted or
//   removes all other members.
// - A member that has lost values to corruption reports no hash, so that it never outvotes one that
//   still has them. It can be outvoted itself.
//
// A round runs soon after an election or a member's start, and then periodically. After a mismatch,
// rounds sweep the whole key space in quick succession, starting at the mismatch. They also do so
// when a previously diverged member responds again.
//
// The check does not detect errors that are identical on all replicas, or say which key differs.
#pragma once

#include <optional>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/node/api/options.hpp"
#include "core/node/audit/state_hash.hpp"
#include "core/raft/configuration.hpp"
#include "core/wire/audit_messages.hpp"

namespace snowflk::node {

SNOWFLK_ENUM(Agreement,
             all,             // all reported hashes match
             outvoted,        // a majority agrees with the leader, and some members do not
             leader_differs,  // a majority agrees, but not with the leader
             no_majority  // hashes differ; no hash has a majority, or the leader's hash is missing
);

/// The outcome of one round of the consistency check.
struct ComparisonResult {
  LogIndex index{};
  Agreement agreement = Agreement::all;
  /// The members that differ from the majority or, if there is no majority, all that replied.
  std::vector<NodeId> differing{};
  [[nodiscard]] bool is_unresolved_divergence() const {
    return agreement == Agreement::leader_differs || agreement == Agreement::no_majority;
  }
  SNOWFLK_STATE(index, agreement, differing);
};

class Comparison {
 public:
  explicit Comparison(const Options& options);
  /// Switches to the configuration at `index` and abandons any round in flight.
  void set_members(const raft::Configuration& members, LogIndex index);
  [[nodiscard]] bool has_members(const raft::Configuration& members, LogIndex index) const {
    return index == config_index_ && (index == LogIndex{} || members == members_);
  }

  // ---- The leader ---------------------------------------------------------------------------

  /// Must be called in every step. `term` is the current term if this node is the leader, otherwise
  /// 0. Returns the request if a round starts. The caller must then call `expect_reply_from()` for
  /// each recipient, including this node.
  std::optional<wire::CompareRequest> maybe_start_round(Instant now, Term term, LogIndex last_index,
                                                        const bitcask::Keydir& keys);
  void expect_reply_from(NodeId member) { awaited_members_ |= bit_of(member); }
  void on_reply(Instant now, NodeId from, const wire::CompareReply& reply);
  /// Returns the members' hashes if the round has finished. Valid until the next call.
  std::optional<wire::ComparisonResult> maybe_finish_round(Instant now);
  /// Schedules the next round early. Called when a member has started.
  void schedule_early_round(Instant now);
  [[nodiscard]] Instant deadline() const { return round_deadline_; }

  // ---- Each member --------------------------------------------------------------------------

  void on_hash_request(NodeId from, const wire::CompareRequest& hash_request);
  /// Must be called after every request and every applied entry.
  void on_applied(const machine::Replica& replica, const bitcask::Store& store,
                  bitcask::Output out) {
    if (hash_request_.hash_stage == HashStage::waiting &&
        replica.applied() >= hash_request_.index) {
      begin_hash(replica, store, out);
    }
  }
  /// Handles a completed disk read. Returns false if another component issued it.
  bool on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
               const bitcask::Store& store, bitcask::Output out) {
    return hash_.on_read(id, bytes, store, out);
  }
  /// Returns the hash reply for `hash_requester()` once it is ready. Each reply is returned only
  /// once.
  std::optional<wire::CompareReply> take_hash_reply();
  [[nodiscard]] NodeId hash_requester() const { return hash_request_.hash_requester; }
  /// Evaluates the hashes sent by `leader`. Returns whether the result changed, ignoring its index.
  bool on_round_hashes(Instant now, NodeId leader, const wire::ComparisonResult& round_hashes);

  /// The result of the last round, or of the round that found a still unresolved divergence.
  [[nodiscard]] const ComparisonResult& result() const { return result_; }
  [[nodiscard]] bool has_unresolved_divergence() const {
    return result_.is_unresolved_divergence();
  }
  /// Whether this node's state is suspect: a divergence is unresolved, and no majority has agreed
  /// with this node.
  [[nodiscard]] bool is_state_suspect() const;
  /// If this node's state is suspect, identifies the key range whose hashes differed, encoded by
  /// `KeySlice::midpoint()`. Otherwise 0.
  [[nodiscard]] u32 suspect_slice_midpoint() const {
    return is_state_suspect() ? divergent_slice_ : 0;
  }
  /// Marks the state as suspect again, given the value of `suspect_slice_midpoint()` from before a
  /// restart.
  void resume(u32 suspect_slice_midpoint);
  /// Clears an unresolved divergence. Called when no other member is left.
  void clear_divergence() { result_ = {}; }
  /// Whether the last reply had no hash because a value was unreadable or lost.
  [[nodiscard]] bool last_hash_failed() const {
    return hash_request_.abstains || hash_.result() == u64{0};
  }
  /// Whether the last round found that this node differs from a majority.
  [[nodiscard]] bool differs_from_majority() const;
  /// The last index at which this node agreed with a majority, or 0 if it has not since startup.
  [[nodiscard]] LogIndex confirmed() const { return last_agreed_index_; }
  [[nodiscard]] const StateHash& hash() const { return hash_; }

 private:
  enum class HashStage : u8 { idle, waiting, hashing, missed, answered };
  /// The most recent hash request from a leader.
  struct HashRequest {
    HashStage hash_stage = HashStage::idle;
    NodeId hash_requester{};
    LogIndex index{};
    u64 slice = 0;
    u64 hash = 0;
    bool abstains = false;  // the reply omits the hash, because this node has lost values
    SNOWFLK_STATE(hash_stage, hash_requester, index, slice, hash, abstains);
  };

  void begin_hash(const machine::Replica& replica, const bitcask::Store& store,
                  bitcask::Output out);
  void advance_sweep(KeySlice slice, const ComparisonResult& round_result, u32 answered);
  /// Updates the progress towards resolving a divergence with `round_result`, the result for
  /// `slice`. Returns true if that result must not replace `result_`.
  bool track_divergence(KeySlice slice, const ComparisonResult& round_result, bool confirmed);
  [[nodiscard]] std::size_t position_of(NodeId member) const { return members_.position(member); }
  [[nodiscard]] u32 bit_of(NodeId member) const { return 1U << position_of(member); }
  /// Returns `timeouts` maximum election timeouts, scaled up if the last hash was expensive.
  [[nodiscard]] Duration scaled_delay(i64 timeouts) const;

  raft::Configuration members_;
  LogIndex config_index_;  // log index of `members_`
  NodeId self_;
  Duration round_delay_unit_;
  u64 keys_per_slice_;
  i64 timeouts_per_round_;  // time between rounds, in maximum election timeouts

  Term term_;                        // current term if this node is the leader, otherwise 0
  Instant round_deadline_ = kNever;  // start of the next round, or timeout of the current one
  LogIndex round_log_index_;         // log index of the current round, or 0 if there is none
  u64 round_slice_code_ = 0;         // `KeySlice::code` of the current round
  u32 awaited_members_ = 0;          // bit mask of members that have not replied yet
  u32 unresponsive_members_ = 0;  // bit mask of unresponsive members that a sweep does not wait for
  bool early_round_requested_ = false;       // an early round was requested during the current one
  std::vector<std::byte> collected_hashes_;  // the current round's hashes, one u64 per member

  HashRequest hash_request_;
  StateHash hash_;
  u64 next_slice_position_ =
      0;  // key space position of the next round, unless a divergence is unresolved
  // Bit mask of the members that diverged and have not matched on all keys since.
  u32 suspect_members_ = 0;
  u32 suspects_being_rechecked_ =
      0;  // the suspects that have replied in every round of the current sweep
  KeySpaceSweep suspect_sweep_;  // keys on which `suspect_members_` must still match
  u32 divergent_slice_ = 0;  // `KeySlice::midpoint()` of the slice with the unresolved divergence
  KeySpaceSweep
      divergence_sweep_;  // keys that a majority must still confirm to resolve the divergence
  ComparisonResult result_;
  LogIndex last_agreed_index_;
  SNOWFLK_STATE(members_, config_index_, self_, round_delay_unit_,
                SNOWFLK_NOT_STATE(keys_per_slice_, timeouts_per_round_), term_, round_deadline_,
                round_log_index_, round_slice_code_, awaited_members_, unresponsive_members_,
                early_round_requested_, collected_hashes_, hash_request_, hash_,
                next_slice_position_, suspect_members_, suspects_being_rechecked_, suspect_sweep_,
                divergent_slice_, divergence_sweep_, result_, last_agreed_index_);
};

}  // namespace snowflk::node
