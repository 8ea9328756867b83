// Who may take part: the members whose directories the cluster knows.
//
// A node that has lost its disk has forgotten its votes and its log. Under its old id it could vote
// twice, or elect a leader without entries that it had acknowledged. So a directory has an id, and
// the members remember each other's:
//
// - A new cluster begins when every founder has stored the same ids of all. Until then its nodes
//   neither vote nor lead. A member that has begun also tells the others.
// - After that, a member with another directory is refused: its votes and acknowledgements count
//   nowhere.
// - An entry of the log names the directory of a newcomer, and the replacement for a lost one. The
//   others commit it: the new directory does not count yet. Once they have applied it, they tell
//   the node, which then takes part in later terms than its old directory can have voted in.
// - Such a node has an empty log, and replays configurations that are long over. So it helps no
//   candidate whose log lacks as_of(), and only entries after that one change what it knows here.
// - A directory from before there were ids takes part at once. Its id is stored at first sight.
// - An older copy of a directory has the right id, but has forgotten entries and votes. When the
//   node learns that, it gives up the id. From then on it counts as a new directory.
// - A node that the members do not list any more was removed. It learns that from its log, or from
//   any member.
#pragma once

#include <optional>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/node/membership/directory_table.hpp"
#include "core/raft/configuration.hpp"

namespace snowflk::node {

/// A copyable value.
class MemberDirectories {
 public:
  /// `founders`: the members at index 0, ascending. `joins`: as in Options.
  MemberDirectories(bitcask::Identity self, const std::vector<NodeId>& founders,
                    bool joins = false);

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
  [[nodiscard]] bool is_replaced(const Introduced& said) const;
  /// Whether the node must be rebuilt before it takes part (comparison.hpp). It outlasts a restart.
  [[nodiscard]] bool differs() const { return wanted_.differs; }
  void set_differs(bool differs) { wanted_.differs = differs; }
  /// What Comparison::doubt() last returned. It outlasts a restart too.
  [[nodiscard]] u32 doubt() const { return wanted_.doubt; }
  void set_doubt(u32 doubt) { wanted_.doubt = doubt; }
  /// After a start, the node helps no candidate for so long (core/raft/lease.cpp).
  [[nodiscard]] Duration promise() const { return wanted_.promise; }
  void set_promise(Duration promise) { wanted_.promise = promise; }
  /// The longest promise that a start would keep, whichever write a crash interrupts.
  [[nodiscard]] Duration stored_promise() const {
    return std::min({durable_.promise, writing_.promise, wanted_.promise});
  }
  /// Whether a reason to stay out of the cluster is not durable yet. It is written in any phase.
  [[nodiscard]] bool owes_reason() const {
    return (durable_.begun && !wanted_.begun) || (wanted_.differs && !durable_.differs);
  }
  /// The node's version knows no ids: it takes part at once, and refuses nobody.
  void know_none() { durable_.begun = wanted_.begun = true; }
  /// Whether the id of this node's directory is durable.
  [[nodiscard]] bool has_stored_id() const { return durable_.own != 0; }

  /// Whether the node may vote, lead and follow.
  [[nodiscard]] bool begun() const { return durable_.begun && wanted_.begun; }
  /// Whether it has been a member, and knows that it is none any more.
  [[nodiscard]] bool is_removed() const {
    return wanted_.table.has_changed() && begun() && wanted_.table.find(identity_.node) == nullptr;
  }
  /// Whether what `member` says does not count.
  [[nodiscard]] bool refuses(NodeId member) const;
  /// A member that has begun and knows another directory for this node; nobody if there is none.
  [[nodiscard]] NodeId refused_by() const;
  /// Whether `member` is such a one.
  [[nodiscard]] bool is_refused_by(NodeId member) const;
  /// The founders that have not confirmed the ids yet. REQUIRES: !begun().
  [[nodiscard]] std::vector<NodeId> missing() const;

  /// The id of this node's directory.
  [[nodiscard]] u64 own() const { return wanted_.own; }
  /// The directory that `member` shows; 0: it has said nothing.
  [[nodiscard]] u64 shown_by(NodeId member) const;
  /// Whether `member` has said that it waits.
  [[nodiscard]] bool waits(NodeId member) const;
  /// In terms up to this one, an earlier directory of this node may have voted.
  [[nodiscard]] Term lost_votes() const { return durable_.lost_votes; }
  /// Configurations up to this entry are void: they are those of the cluster that was backed up.
  [[nodiscard]] LogIndex restored() const { return wanted_.restored; }

  /// The entry at `index`, of `term`, is applied: from now on, `directory` is that of `member`.
  void replace(NodeId member, u64 directory, LogIndex index, Term term);
  /// The same for an entry with a configuration.
  void follow(const raft::Configuration& members, LogIndex index, Term term);

  [[nodiscard]] const DirectoryTable& table() const { return wanted_.table; }
  [[nodiscard]] LogIndex as_of() const { return wanted_.table.as_of; }
  [[nodiscard]] LogIndex stored_as_of() const { return durable_.table.as_of; }
  /// Takes the table of a snapshot. No effect if this node knows a later entry.
  void restore(const DirectoryTable& table);

  /// What this node says to the others: only what is durable. `term`: its current one.
  [[nodiscard]] wire::Directories directories(Term term, std::vector<std::byte>& scratch) const;
  /// The same for earlier versions; nothing if they could not read it.
  [[nodiscard]] std::optional<wire::Introduction> introduction(
      Term term, std::vector<std::byte>& scratch) const;
  /// Takes what a node says. True if it should hear from this node again.
  bool hear(const Introduced& said);
  /// There is a new connection to `member`, perhaps to another directory.
  void forget(NodeId member);

  /// What must be written; nothing if all is.
  [[nodiscard]] std::optional<bitcask::DirectoryIds> unwritten();
  /// What unwritten() returned is durable.
  void written();

 private:
  /// bitcask::DirectoryIds explains these.
  struct Stored {
    u64 own = 0;
    bool begun = false;
    bool early = false;
    bool reused = false;
    bool differs = false;
    u32 doubt = 0;
    Term lost_votes{};
    LogIndex restored{};
    Duration promise{};
    DirectoryTable table{};
    SNOWFLK_STATE(own, begun, early, reused, differs, doubt, lost_votes, restored, promise, table);
    friend bool operator==(const Stored&, const Stored&) = default;
  };

  /// Null: `member` has said nothing.
  [[nodiscard]] const Introduced* heard_of(NodeId member) const;
  [[nodiscard]] bool is_vouched_for(const Introduced& shown) const;
  [[nodiscard]] bool knows_another(const Introduced& said) const;
  [[nodiscard]] bool is_founder(NodeId node) const;
  void set_id(NodeId member, u64 id);
  void set_own(u64 id);
  void hear_of_new_cluster(const Introduced& said);
  void begin_if_all_agree();

  bitcask::Identity identity_;
  std::vector<NodeId> founders_;
  bool joins_;
  u64 generation_ = 0;  // of durable_
  Stored durable_;
  Stored wanted_;
  Stored writing_;                 // or durable_
  std::vector<Introduced> heard_;  // ascending
  SNOWFLK_STATE(identity_, founders_, joins_, generation_, durable_, wanted_, writing_, heard_);
};

}  // namespace snowflk::node
