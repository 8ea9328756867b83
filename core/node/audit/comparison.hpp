// Members compare their states at equal indexes, so that replicas never differ in silence.
//
// The leader names the last entry of its log. Each member hashes its state when it has applied that
// entry (state_hash.hpp). The leader sends the table of all answers to all, and each reads it in
// the same way. Nothing is written to the log.
//
// - If a majority agrees with the leader, members that differ are outvoted. They take no part until
//   they are rebuilt from the leader's snapshot (rebuild.hpp).
// - Any other difference is a dispute. All go on serving, but a leader whose state is in doubt
//   sends no snapshot: it might overwrite the right state. The dispute stands until a majority has
//   agreed with a leader on all keys, because any key may have caused a reply that differed.
//   Answers that are missing never end it, and a node that is in doubt stays so after a restart,
//   unless the operator trusts its state or removes all other members.
//
// A round follows soon after an election or the start of a member, and then one at each interval.
// After a difference the rounds sweep all keys with short pauses, beginning where it was found.
// They do so again when a member that has differed answers again.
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
             all,             // no two answers differ
             outvoted,        // a majority agrees with the leader, and some members do not
             leader_differs,  // a majority agrees, but not with the leader
             no_majority      // answers differ, and none has a majority
);

/// What a table of hashes shows.
struct ComparisonResult {
  LogIndex index{};
  Agreement agreement = Agreement::all;
  /// The members that differ from the majority. Without a majority: all that have answered.
  std::vector<NodeId> differing{};
  [[nodiscard]] bool is_dispute() const {
    return agreement == Agreement::leader_differs || agreement == Agreement::no_majority;
  }
  SNOWFLK_STATE(index, agreement, differing);
};

/// A copyable value.
class Comparison {
 public:
  explicit Comparison(const Options& options);
  /// The members are those of the entry at `index` now. A round that is under way is dropped.
  void set_members(const raft::Configuration& members, LogIndex index);
  [[nodiscard]] bool has_members(const raft::Configuration& members, LogIndex index) const {
    return index == configured_ && (index == LogIndex{} || members == members_);
  }

  // ---- The leader ---------------------------------------------------------------------------

  /// To be called in each step. `term`: in which this node leads; 0: it does not. Returns the
  /// question of a round that begins; the caller then names whom it asks, this node too.
  std::optional<wire::Compare> lead(Instant now, Term term, LogIndex last_index,
                                    const bitcask::Keydir& keys);
  void asks(NodeId member) { awaited_ |= bit_of(member); }
  void on_reply(Instant now, NodeId from, const wire::CompareReply& reply);
  /// The table of a round that has ended. Borrowed until the next call.
  std::optional<wire::Compared> conclude(Instant now);
  /// A member has started: the next round comes soon.
  void hurry(Instant now);
  [[nodiscard]] Instant deadline() const { return due_at_; }

  // ---- Each member --------------------------------------------------------------------------

  void on_question(NodeId from, const wire::Compare& question);
  /// To be called after each question, and after each entry that is applied.
  void on_applied(const machine::Replica& replica, const bitcask::Store& store,
                  bitcask::Output out) {
    if (task_.step == Step::waiting && replica.applied() >= task_.index) {
      begin_hash(replica, store, out);
    }
  }
  /// False: the read belongs to another part.
  bool on_read(bitcask::DiskReadId id, std::expected<Bytes, bitcask::DiskError> bytes,
               const bitcask::Store& store, bitcask::Output out) {
    return hash_.on_read(id, bytes, store, out);
  }
  /// The answer for asker(), once.
  std::optional<wire::CompareReply> take_answer();
  [[nodiscard]] NodeId asker() const { return task_.asker; }
  /// Reads the table of `leader`. Returns whether the result has changed in more than its index.
  bool on_table(Instant now, NodeId leader, const wire::Compared& table);

  /// Of the last table, or of the dispute that stands.
  [[nodiscard]] const ComparisonResult& result() const { return result_; }
  [[nodiscard]] bool is_disputed() const { return result_.is_dispute(); }
  /// Whether a dispute stands in which no majority has agreed with this node.
  [[nodiscard]] bool is_in_doubt() const;
  /// Slice::middle() of the slice in which that dispute was found; 0: there is no doubt.
  [[nodiscard]] u32 doubt() const { return is_in_doubt() ? disputed_in_ : 0; }
  /// Continues from what doubt() has returned before a restart.
  void resume(u32 doubt);
  /// To be called when no other member is left.
  void end_dispute() { result_ = {}; }
  /// Whether this node could not read a value of the last slice that it has hashed.
  [[nodiscard]] bool has_abstained() const { return hash_.result() == u64{0}; }
  /// Whether the last table has outvoted this node.
  [[nodiscard]] bool is_outvoted() const;
  /// The last entry after which this node has agreed with a majority; 0: none since its start.
  [[nodiscard]] LogIndex confirmed() const { return confirmed_; }
  [[nodiscard]] const StateHash& hash() const { return hash_; }

 private:
  enum class Step : u8 { idle, waiting, hashing, missed, answered };
  /// The last question that this node has got.
  struct Task {
    Step step = Step::idle;
    NodeId asker{};
    LogIndex index{};
    u64 slice = 0;
    u64 hash = 0;  // as answered
    SNOWFLK_STATE(step, asker, index, slice, hash);
  };

  void begin_hash(const machine::Replica& replica, const bitcask::Store& store,
                  bitcask::Output out);
  void move_on(Slice slice, const ComparisonResult& found, u32 answered);
  /// Returns whether the dispute stands as it was, whatever was `found` in `slice`.
  bool follow_dispute(Slice slice, const ComparisonResult& found, bool confirmed);
  [[nodiscard]] std::size_t place_of(NodeId member) const { return members_.position(member); }
  [[nodiscard]] u32 bit_of(NodeId member) const { return 1U << place_of(member); }
  /// So many of the longest election timeouts, and more if a hash takes much work.
  [[nodiscard]] Duration pause(i64 timeouts) const;

  raft::Configuration members_;
  LogIndex configured_;
  NodeId self_;
  Duration timeout_;
  u64 slice_keys_;
  i64 interval_;  // between two rounds, in longest election timeouts

  Term term_;                // in which this node leads
  Instant due_at_ = kNever;  // when the next round begins, or the present one ends
  LogIndex round_;           // the entry of the present round; 0: there is none
  u64 slice_ = 0;            // of the present round
  u32 awaited_ = 0;          // members, as bits
  u32 silent_ = 0;           // the members for which this round of a sweep does not wait
  bool hurried_ = false;     // during the present round
  std::vector<std::byte> table_;

  Task task_;
  StateHash hash_;
  u64 cursor_ = 0;    // the position of the next round, unless a dispute stands
  u32 suspects_ = 0;  // the members that have differed, and have not agreed on all keys since
  u32 swept_ = 0;     // the suspects that have answered in each round of their sweep
  Sweep suspicion_;
  u32 disputed_in_ = 0;  // see doubt()
  Sweep dispute_;        // through the keys on which no majority has agreed since
  ComparisonResult result_;
  LogIndex confirmed_;
  SNOWFLK_STATE(members_, configured_, self_, timeout_, SNOWFLK_NOT_STATE(slice_keys_, interval_),
                term_, due_at_, round_, slice_, awaited_, silent_, hurried_, table_, task_, hash_,
                cursor_, suspects_, swept_, suspicion_, disputed_in_, dispute_, result_,
                confirmed_);
};

}  // namespace snowflk::node
