// Activates protocol versions and rejects members that are too old.
#include <algorithm>

#include "core/node/membership/membership.hpp"

namespace snowflk::node {

/// A version entry is acknowledged only after the directory's format version has been raised, so
/// that older binaries refuse to open it.
void Membership::track_appended_entry(bitcask::Store& store, LogIndex index, raft::EntryKind kind) {
  SNOWFLK_ASSERT(index == store.last_index());
  versions_.on_entry_appended(index, kind);
  if (const u16 version = raft::version_of(kind); version != 0) {
    store.require_format(meta_format_of(version));
  }
}

void Membership::record_peer_version(const Context& context, NodeId member, u16 version) {
  if (version == versions_.of(member)) return;
  versions_.record_version(member, version);
  if (versions_.refuses(member)) context.emit(MemberTooOld{.member = member});
}

u16 Membership::version_to_activate(const Context& context) const {
  if (versions_.needed() >= context.options.version || !context.is_leader()) return 0;
  if (!context.raft->transferee().nobody()) return 0;
  // A leader that has removed itself may run an older version than all remaining members.
  const u16 common_version = std::min(versions_.common_version(), context.options.version);
  return common_version > versions_.needed() ? common_version : u16{0};
}

/// AppendEntries from a leader with an older version is still accepted, because the entry that
/// activates the newer version may be uncommitted.
bool Membership::accepts_message_from(const Context& context, NodeId from,
                                      const wire::Body& body) const {
  if (directories_.refuses(from)) return false;
  if (!versions_.refuses(from) || std::holds_alternative<wire::AppendEntriesView>(body)) {
    return true;
  }
  if (const auto* forward = std::get_if<wire::Forward>(&body)) {
    context.refuse(Origin::of_peer(from, context.peers().epoch(from), ForwardId{forward->id}),
                   "CLUSTERDOWN this node is too old for its cluster: upgrade it");
  }
  return false;
}

std::optional<std::string> Membership::validate_forced_upgrade(
    u16 own_version, const machine::AdminCommand& admin_command) const {
  SNOWFLK_ASSERT(admin_command.kind == machine::AdminCommand::Kind::give_up);
  if (versions_.needed() >= own_version) return "ERR the cluster uses its newest version";
  // The operator must name every outdated member, and the upgraded ones must form a majority.
  std::vector<NodeId> members_below_version = versions_.members_below_version(own_version);
  const auto is_upgraded = [&](NodeId member) { return versions_.of(member) >= own_version; };
  for (const i64 number : admin_command.operands) {
    if (number == 0) continue;
    const auto found =
        std::ranges::find(members_below_version, number, [](NodeId id) { return i64{id.value}; });
    if (found == members_below_version.end()) {
      return "ERR " + std::to_string(number) + " is no member of an earlier version";
    }
    members_below_version.erase(found);
  }
  if (!members_below_version.empty()) {
    return "ERR upgrade or give up " + text_of(members_below_version) + " as well";
  }
  if (!members_.holds_for_majority(is_upgraded)) {
    return "ERR a majority of the members must be left";
  }
  return std::nullopt;
}

std::string Membership::unsupported_command_error(NodeId leader,
                                                  const machine::CommandInfo& command_info) const {
  if (command_info.admin_command &&
      command_info.admin_command->kind == machine::AdminCommand::Kind::give_up) {
    return "ERR stop member " + std::to_string(leader.value) +
           " first: it leads, in an earlier version";
  }
  return "ERR not all members know this command: upgrade " +
         text_of(versions_.members_below_version(command_info.since)) + " first";
}

}  // namespace snowflk::node
