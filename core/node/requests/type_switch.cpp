// The switch to a newer version of a user's type, and the commands that wait for it.
#include "core/node/requests/requests.hpp"

namespace snowflk::node {

void Requests::propose_switch(const Lent& lent) {
  const Context& context = lent.context;
  TypeVersions& versions = lent.membership.type_versions();
  if (!versions.is_due(context)) return;
  if (lent.membership.versions().needed() < machine::kNodeCommandsSince) return;
  if (!lent.disk.has_room(context, machine::switch_to(1).size())) return;
  if (const u32 version = versions.take_switch(context); version != 0) {
    propose(lent, Origin{}, raft::EntryKind::command, machine::switch_to(version));
  }
}

/// Nothing: the command goes its usual way. A follower may be behind, so it refuses only what its
/// program lacks. A write is then judged by the leader, and a read by the state that answers it.
std::optional<Requests::Admitted> Requests::hold_for_type(const Lent& lent, const Origin& origin,
                                                          const machine::CommandInfo& judged) {
  const Context& context = lent.context;
  const TypeVersions& versions = lent.membership.type_versions();
  const bool decides = context.leads() && judged.access == machine::Access::write;
  // So a new cluster applies its first command in the newest version.
  if (decides && versions.may_switch_first(context)) return Admitted::wait;
  const u32 needed = judged.type_version;
  if (needed == 1 || needed <= context.replica.machine().type_version()) return std::nullopt;
  const std::vector<NodeId> lacking = versions.lacking(context.options, context.members, needed);
  if (lacking.empty() || (decides && versions.has_proposed(context, needed))) return Admitted::wait;
  const bool has_it = needed <= context.options.type->newest_version();
  if (has_it && !decides) return std::nullopt;
  context.refuse(origin, "ERR this command needs version " + std::to_string(needed) +
                             " of the type: upgrade " +
                             text_of(has_it ? lacking : std::vector{context.options.self}) +
                             " first");
  return Admitted::done;
}

}  // namespace snowflk::node
