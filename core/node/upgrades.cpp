// Which version the members use, and who is too old for it (versions.hpp).
#include <algorithm>

#include "core/node/node.hpp"

namespace snowflk::node {

/// To be called for each entry that this node stores. It is acknowledged only when the directory is
/// marked as one that earlier versions refuse.
void Node::note_entry(LogIndex index, raft::EntryKind kind) {
  versions_.appended(index, kind);
  if (const u16 version = raft::version_of(kind); version != 0) {
    store_.need_format(meta_format_of(version));
  }
}

void Node::note_version(NodeId member, u16 version, Effects& effects) {
  versions_.heard(member, version);
  if (versions_.refuses(member)) {
    effects.events.emplace_back(NodeEvent{MemberTooOld{.member = member}});
  }
}

/// A leader that has heard all members in a newer version lets the cluster use it.
void Node::begin_version(const Now& now, Effects& effects) {
  if (versions_.needed() >= options_.version || raft_->role() != raft::Role::leader) return;
  const u16 common = versions_.common();
  if (common > versions_.needed()) append_version(now, common, effects);
}

void Node::append_version(const Now& now, u16 version, Effects& effects) {
  propose(now, Origin{}, raft::entry_kind_of(version), Bytes{}, effects);
}

/// Whether this node acts upon a message of a member that is too old for the log. It follows a
/// leader of an earlier version: the entry that begins the newer one may not be committed.
bool Node::takes_from_older(NodeId from, const wire::Body& body, Effects& effects) {
  if (std::holds_alternative<wire::AppendEntriesView>(body)) return true;
  if (const auto* forward = std::get_if<wire::Forward>(&body)) {
    answer_error(Origin::of_peer(from, peers_.epoch(from), ForwardId{forward->id}),
                 machine::ErrorKind::refused,
                 "CLUSTERDOWN this node is too old for its cluster: upgrade it", effects);
  }
  return false;
}

/// An operator wants the cluster to use this node's version without some members. Returns why that
/// is refused; nothing if it is not.
std::optional<std::string> Node::why_not_given_up(const machine::AdminCommand& order) const {
  if (versions_.needed() >= options_.version) return "ERR the cluster uses its newest version";
  std::vector<NodeId> behind = versions_.behind(options_.version);
  std::size_t given_up = 0;
  for (const i64 number : order.operands) {
    if (number == 0) continue;
    const auto found = std::ranges::find(behind, number, [](NodeId id) { return i64{id.value}; });
    if (found == behind.end()) {
      return "ERR " + std::to_string(number) + " is no member of an earlier version";
    }
    behind.erase(found);
    given_up += 1;
  }
  if (!behind.empty()) return "ERR upgrade or give up " + text_of(behind) + " as well";
  if (given_up * 2 >= options_.voters.size()) return "ERR a majority of the members must be left";
  return std::nullopt;
}

/// Why the command cannot be written yet.
std::string Node::why_too_new(const machine::CommandInfo& judged) const {
  if (judged.order && judged.order->kind == machine::AdminCommand::Kind::give_up) {
    return "ERR stop member " + std::to_string(raft_->leader().value) +
           " first: it leads, in an earlier version";
  }
  return "ERR not all members know this command: upgrade " +
         text_of(versions_.behind(judged.since)) + " first";
}

}  // namespace snowflk::node
