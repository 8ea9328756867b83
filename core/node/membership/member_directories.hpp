// Who may take part: the members whose directories the cluster knows.
//
// A node that has lost its disk has forgotten its votes and its log. Under its old id it could vote
// twice, or elect a leader without entries that it had acknowledged. So a directory has an id, and
// the members remember each other's:
//
// - A new cluster begins when every member has stored the same ids of all. Until then its nodes
//   neither vote nor lead. A member that has begun also tells the others.
// - After that, a member with another directory is refused: its votes and acknowledgements count
//   nowhere.
// - A replacement for a lost directory is an entry of the log. The others commit it: the new
//   directory does not count yet. Once they have applied it, they tell the node, which then takes
//   part in later terms than its old directory can have voted in.
// - A directory from before there were ids takes part at once. Its id is stored at first sight.
// - An older copy of a directory has the right id, but has forgotten entries and votes. When the
//   node learns that, it gives up the id. From then on it counts as a new directory.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/directory_ids.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::node {

/// A copyable value.
class MemberDirectories {
 public:
  /// `members`: all, ascending.
  MemberDirectories(bitcask::Identity self, const std::vector<NodeId>& members);

  /// Continues from the ids that the directory holds. Nothing: it has none, and its own is made
  /// from `entropy`. It is then a new directory to the others, even if it had ids that are lost.
  void open(std::optional<bitcask::DirectoryIds> found, u64 entropy);
  /// The directory was made before there were ids. No effect if open() was given some.
  void is_early();
  /// The directory has a term, but its ids are lost. No effect if open() was given some.
  void has_lost_ids();
  /// The directory is an older copy: it gets a new id, made from `entropy`, and waits.
  void give_up(u64 entropy);
  /// Whether the directory got its id when it already had a term and a log.
  [[nodiscard]] bool is_reused() const { return wanted_.reused; }
  /// Whether `said` proves that another directory has replaced this one.
  [[nodiscard]] bool is_replaced(const wire::Introduction& said) const;
  /// Whether the node must be rebuilt before it takes part (comparison.hpp). It outlasts a restart.
  [[nodiscard]] bool differs() const { return wanted_.differs; }
  void set_differs(bool differs) { wanted_.differs = differs; }
  /// What Comparison::doubt() last returned. It outlasts a restart too.
  [[nodiscard]] u32 doubt() const { return wanted_.doubt; }
  void set_doubt(u32 doubt) { wanted_.doubt = doubt; }
  /// Whether a reason to stay out of the cluster is not durable yet. It is written in any phase.
  [[nodiscard]] bool owes_reason() const {
    return (durable_.begun && !wanted_.begun) || (wanted_.differs && !durable_.differs);
  }
  /// The node's version knows no ids: it takes part at once, and refuses nobody.
  void know_none() { durable_.begun = wanted_.begun = true; }
  /// Whether the id of this node's directory is durable.
  [[nodiscard]] bool has_stored_id() const { return durable_.ids[self_] != 0; }

  /// Whether the node may vote, lead and follow.
  [[nodiscard]] bool begun() const { return durable_.begun && wanted_.begun; }
  /// Whether what `member` says does not count.
  [[nodiscard]] bool refuses(NodeId member) const;
  /// A member that has begun and knows another directory for this node; nobody if there is none.
  [[nodiscard]] NodeId refused_by() const;
  /// A majority of the members knows another directory for this node.
  [[nodiscard]] bool is_refused() const;
  /// The members that have not confirmed the ids yet. REQUIRES: !begun().
  [[nodiscard]] std::vector<NodeId> missing() const;

  /// The id of this node's directory.
  [[nodiscard]] u64 own() const { return wanted_.ids[self_]; }
  /// The directory that `member` shows; 0: it has said nothing.
  [[nodiscard]] u64 shown_by(NodeId member) const;
  /// Whether `member` has said that it waits.
  [[nodiscard]] bool waits(NodeId member) const;
  /// In terms up to this one, an earlier directory of this node may have voted.
  [[nodiscard]] Term lost_votes() const { return durable_.lost_votes; }

  /// The entry at `index` is applied: from now on, `directory` is that of `member`.
  void replace(NodeId member, u64 directory, LogIndex index);

  /// The entry that has replaced a member last, and the directories of all since then.
  [[nodiscard]] LogIndex as_of() const { return wanted_.as_of; }
  [[nodiscard]] LogIndex stored_as_of() const { return durable_.as_of; }
  [[nodiscard]] const std::vector<u64>& ids() const { return wanted_.ids; }
  /// Takes as_of() and the directories from a snapshot. No effect if this node knows a later entry.
  void restore(LogIndex as_of, const std::vector<u64>& directories);

  /// What this node says to the others: only what is durable. `term`: its current one.
  [[nodiscard]] wire::Introduction introduction(Term term, std::vector<std::byte>& scratch) const;
  /// Takes what `from` says. True if it should hear from this node again.
  bool hear(NodeId from, const wire::Introduction& said);
  /// There is a new connection to `member`, perhaps to another directory.
  void forget(NodeId member);

  /// What must be written; null: nothing.
  [[nodiscard]] const bitcask::DirectoryIds* unwritten();
  /// What unwritten() returned is durable.
  void written();

 private:
  /// What a member has said on the present connection.
  struct Heard {
    bool begun = false;
    LogIndex as_of;
    std::vector<u64> ids;  // empty: nothing yet
    SNOWFLK_STATE(begun, as_of, ids);
  };
  /// The place of `member` among the members; nothing: it is none.
  [[nodiscard]] std::optional<std::size_t> place_of(NodeId member) const;
  [[nodiscard]] bool is_vouched_for(std::size_t at) const;
  [[nodiscard]] bool knows_another(const Heard& heard) const;
  void begin_if_all_agree();

  std::vector<NodeId> members_;
  std::size_t self_ = 0;  // the place of this node among them
  bitcask::DirectoryIds durable_;
  bitcask::DirectoryIds wanted_;
  bitcask::DirectoryIds writing_;
  std::vector<Heard> heard_;  // by member
  SNOWFLK_STATE(members_, self_, durable_, wanted_, writing_, heard_);
};

}  // namespace snowflk::node
