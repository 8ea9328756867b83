// Proposes version upgrades of a user-defined type, and holds the commands that depend on them.
#include "core/base/assert.hpp"
#include "core/node/requests/requests.hpp"

namespace snowflk::node {

void Requests::propose_switch(const Lent& lent) {
  const Context& context = lent.context;
  SNOWFLK_ASSERT(context.phase == Phase::running);
  TypeVersions& versions = lent.membership.type_versions();
  if (!versions.is_due(context)) return;
  if (!lent.replicator.clock().is_set(context)) return;
  if (lent.membership.versions().needed() < machine::kNodeCommandsSince) return;
  if (!lent.disk.has_room(context, machine::TypeSwitch{}.encoded().size())) return;
  if (const auto due = versions.take_switch(context)) {
    propose(lent, Origin{}, raft::EntryKind::command, due->encoded());
  }
}

/// Handles commands that need a newer type version. Returns nullopt if the command proceeds
/// normally. Only the leader knows whether an upgrade is pending, so a follower forwards such
/// commands, even reads.
std::optional<Requests::Admitted> Requests::hold_for_type(const Lent& lent, const Origin& origin,
                                                          Bytes command,
                                                          const machine::CommandInfo& judged) {
  const Context& context = lent.context;
  SNOWFLK_ASSERT(judged.access != machine::Access::malformed);
  const u32 needed = judged.type_version;
  const auto refuse = [&](const std::vector<NodeId>& lacking) {
    context.refuse(origin, "ERR this command needs version " + std::to_string(needed) +
                               " of the type, which waits for " + text_of(lacking));
    return Admitted::done;
  };
  const TypeVersions& versions = lent.membership.type_versions();
  const bool writes = judged.access == machine::Access::write;
  const bool is_ahead = needed != 1 && needed > context.replica.machine().type_version();
  if (is_ahead && needed > context.options.type->newest_version()) {
    return refuse({context.options.self});
  }
  if (!context.leads()) {
    const NodeId leader = context.raft->leader();
    const bool lacks_stream = !leader.nobody() && context.peers().epoch(leader) == 0;
    if (!is_ahead || lacks_stream) return std::nullopt;
    return forward(lent, origin, command, judged);
  }
  // Wait for a possible upgrade, so that a new cluster applies its first command in the newest
  // version.
  if ((writes || is_ahead) && versions.may_switch_first(context)) return Admitted::wait;
  if (!is_ahead) return std::nullopt;
  if (versions.has_proposed(context, needed)) return Admitted::wait;
  if (!writes) return std::nullopt;  // The state machine rejects the read.
  const std::vector<NodeId> lacking = versions.lacking(context.options, context.members, needed);
  return lacking.empty() ? Admitted::wait : refuse(lacking);
}

}  // namespace snowflk::node
