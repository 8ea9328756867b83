// Proposes version upgrades of a user-defined type, and holds the commands that depend on them.
#include "core/base/assert.hpp"
#include "core/node/requests/requests.hpp"

namespace snowflk::node {

/// Proposes a switch to a newer version of the user-defined type, if all members support one.
void Requests::propose_type_upgrade(const Dependencies& deps) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(context.phase == Phase::running);
  TypeVersions& versions = deps.membership.type_versions();
  if (!versions.is_upgrade_due(context)) return;
  if (!deps.replicator.clock().is_synchronized(context)) return;
  if (deps.membership.versions().needed() < machine::kNodeCommandsMinVersion) return;
  if (!has_space(deps, machine::TypeSwitch{}.encoded().size())) return;
  if (const auto type_switch = versions.take_pending_upgrade(context)) {
    propose(deps, Origin{}, raft::EntryKind::command, type_switch->encoded());
  }
}

/// Handles commands that need a newer type version. Returns nullopt if the command proceeds
/// normally. Only the leader knows whether an upgrade is pending, so a follower forwards such
/// commands, even reads.
std::optional<Requests::AdmitResult> Requests::check_type_version(
    const Dependencies& deps, const Origin& origin, Bytes command,
    const machine::CommandInfo& command_info) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(command_info.access != machine::Access::malformed);
  const u32 needed = command_info.type_version;
  const auto refuse = [&](const std::vector<NodeId>& members_without_version) {
    context.refuse(origin, "ERR this command needs version " + std::to_string(needed) +
                               " of the type, which waits for " + text_of(members_without_version));
    return AdmitResult::done;
  };
  const TypeVersions& versions = deps.membership.type_versions();
  const bool is_write = command_info.access == machine::Access::write;
  const bool needs_upgrade = needed != 1 && needed > context.replica.machine().type_version();
  if (needs_upgrade && needed > context.options.type->newest_version()) {
    return refuse({context.options.self});
  }
  if (!context.is_leader()) {
    const NodeId leader = context.raft->leader();
    const bool lacks_stream = !leader.nobody() && context.peers().epoch(leader) == 0;
    if (!needs_upgrade || lacks_stream) return std::nullopt;
    return forward(deps, origin, command, command_info);
  }
  // Wait for a possible upgrade, so that a new cluster applies its first command in the newest
  // version.
  if ((is_write || needs_upgrade) && versions.upgrade_may_be_pending(context)) {
    return AdmitResult::wait;
  }
  if (!needs_upgrade) return std::nullopt;
  if (versions.has_proposed(context, needed)) return AdmitResult::wait;
  if (!is_write) return std::nullopt;  // The state machine rejects the read.
  const std::vector<NodeId> members_without_version =
      versions.members_without_version(context.options, context.members, needed);
  return members_without_version.empty() ? AdmitResult::wait : refuse(members_without_version);
}

}  // namespace snowflk::node
