// The switch to a newer version of a user's type, and the commands that wait for it.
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

/// Nothing: the command goes its usual way. Only the leader knows whether a switch is on its way.
/// So a follower forwards a command that its state is too old for, even a read.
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
  // So a new cluster applies its first command in the newest version.
  if ((writes || is_ahead) && versions.may_switch_first(context)) return Admitted::wait;
  if (!is_ahead) return std::nullopt;
  if (versions.has_proposed(context, needed)) return Admitted::wait;
  if (!writes) return std::nullopt;  // The state answers it with an error.
  const std::vector<NodeId> lacking = versions.lacking(context.options, context.members, needed);
  return lacking.empty() ? Admitted::wait : refuse(lacking);
}

}  // namespace snowflk::node
