// Which version each member runs, and which version the cluster uses.
//
// A version is a minor of the wire format. It may also bring commands. A member skips a command of
// the log that it does not know, and would then answer from a wrong state. So a cluster uses a
// version only when all members have been heard in it, or when an operator has given up the others.
// The leader appends an entry that says so (raft::entry_kind_of):
//
// - Earlier versions refuse this entry as invalid, and with it all that follows it in the log.
//   They also refuse to start from a directory that has it.
// - A member that has the entry in its log refuses members of earlier versions: their votes and
//   acknowledgements count nowhere. Only their AppendEntries are still taken: while the entry is
//   not committed, such a leader may rightly replace it. Once it is committed, none can be elected.
// - Commands of the new version are accepted as soon as the entry is committed.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "core/raft/messages.hpp"
#include "core/wire/frame.hpp"

namespace snowflk::node {

/// "member 2", "members 2, 3"
std::string text_of(const std::vector<NodeId>& members);

/// A copyable value.
class Versions {
 public:
  /// `members`: all, ascending. `own`: the version of this node. `first`: the version that
  /// the cluster uses before its log names one.
  Versions(const std::vector<NodeId>& members, NodeId self, u16 own, u16 first);

  /// The configuration has these members now.
  void set_members(const std::vector<NodeId>& members) { members_ = members; }
  /// Each frame tells the version of its sender, which may be no member.
  void heard(NodeId member, u16 version);
  /// `node` has no connection any more. No effect if it is a member.
  void forget_stranger(NodeId node);
  /// The version in which `member` was last heard; 0: it was not.
  [[nodiscard]] u16 of(NodeId member) const;
  /// The newest version in which all members have been heard; 0: some were not heard at all.
  [[nodiscard]] u16 common() const;
  /// The members that have not been heard in `version` or a later one.
  [[nodiscard]] std::vector<NodeId> behind(u16 version) const;

  /// To be called for each entry that comes to the log, in order.
  void appended(LogIndex index, raft::EntryKind kind) {
    const u16 version = raft::version_of(kind);
    if (version > needed()) begun_.push_back({index, version});
  }
  /// The entry that began the version in use after the entry at `index`; 0, 0: no entry did.
  [[nodiscard]] std::pair<LogIndex, u16> begun_by(LogIndex index) const;
  /// What begun_by() returned, for a log without the entries before.
  void restore(LogIndex index, u16 version) {
    if (version != 0) begun_.assign(1, {index, version});
  }
  void truncated(LogIndex from) {
    while (!begun_.empty() && begun_.back().index >= from) begun_.pop_back();
  }
  /// The version that a member needs to take the whole log.
  [[nodiscard]] u16 needed() const { return begun_.empty() ? first_ : begun_.back().version; }
  /// The version whose commands may be written. `commit`: the last committed entry.
  [[nodiscard]] u16 in_use(LogIndex commit) const;

  /// Whether `member` was last heard in a version that lacks a part of the log.
  [[nodiscard]] bool refuses(NodeId member) const;

 private:
  struct Heard {
    NodeId id;
    u16 version = 0;
    SNOWFLK_STATE(id, version);
  };
  struct Begun {
    LogIndex index;
    u16 version = 0;
    SNOWFLK_STATE(index, version);
  };
  std::vector<NodeId> members_;
  std::vector<Heard> heard_;  // ascending
  u16 first_;
  std::vector<Begun> begun_;  // the entries of the log that begin a version
  SNOWFLK_STATE(members_, heard_, first_, begun_);
};

}  // namespace snowflk::node
