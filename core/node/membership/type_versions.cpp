#include "core/node/membership/type_versions.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"

namespace snowflk::node {
namespace {

/// Whether the leader has applied all entries of earlier terms.
bool has_applied_current_term(const Context& context) {
  return context.raft->log().term_at(context.replica.applied()) == context.term();
}

}  // namespace

void TypeVersions::send_version(const Context& context, NodeId peer, bool asks) const {
  const Options& options = context.options;
  if (options.type->newest_version() == 1) return;
  context.send(peer, wire::TypeVersion{.newest = offered_version_,
                                       .mark = options.type->schema_hash(offered_version_),
                                       .asks = asks});
}

void TypeVersions::send_handshake(const Context& context, NodeId peer) const {
  send_version(context, peer, true);
}

void TypeVersions::send_handshake_to_all(const Context& context) const {
  context.peers().for_each_connected([&](NodeId peer) { send_handshake(context, peer); });
}

void TypeVersions::on_frame(const Context& context, NodeId from,
                            const wire::TypeVersion& peer_message) {
  SNOWFLK_ASSERT(from != context.options.self);
  if (context.peers().epoch(from) == 0) return;  // `PeerUp` requests the version again.
  forget(from);
  peer_type_versions_.push_back(
      {.peer = from, .newest = peer_message.newest, .mark = peer_message.mark});
  if (peer_message.asks) send_version(context, from, false);
}

void TypeVersions::forget(NodeId peer) {
  std::erase_if(peer_type_versions_,
                [&](const PeerTypeVersion& announced) { return announced.peer == peer; });
}

std::vector<NodeId> TypeVersions::members_without_version(const Options& options,
                                                          const raft::Configuration& members,
                                                          u32 version) const {
  std::vector<NodeId> members_without_version = members.ids();
  std::erase_if(members_without_version, [&](NodeId member) {
    if (member == options.self) return offered_version_ >= version;
    const auto announced = std::ranges::find(peer_type_versions_, member, &PeerTypeVersion::peer);
    if (announced == peer_type_versions_.end() || announced->newest < version) return false;
    return announced->newest > version || announced->mark == options.type->schema_hash(version);
  });
  return members_without_version;
}

/// The newest type version that all members support, or 0 if it is already active or proposed.
u32 TypeVersions::upgrade_target(const Context& context) const {
  if (!context.is_leader()) return 0;
  u32 common_version = offered_version_;
  for (const PeerTypeVersion& announced : peer_type_versions_) {
    if (context.members.has(announced.peer)) {
      common_version = std::min(common_version, announced.newest);
    }
  }
  if (common_version <= context.replica.machine().type_version() ||
      has_proposed(context, common_version)) {
    return 0;
  }
  return members_without_version(context.options, context.members, common_version).empty()
             ? common_version
             : 0;
}

bool TypeVersions::upgrade_may_be_pending(const Context& context) const {
  return offered_version_ != 1 && offered_version_ > context.replica.machine().type_version() &&
         !has_applied_current_term(context);
}

std::optional<machine::TypeSwitch> TypeVersions::take_pending_upgrade(const Context& context) {
  const u32 version = upgrade_target(context);
  if (version == 0 || !has_applied_current_term(context)) return std::nullopt;
  if (!context.raft->transferee().nobody()) return std::nullopt;
  const machine::Machine& machine = context.replica.machine();
  SNOWFLK_ASSERT(version > machine.type_version());
  SNOWFLK_ASSERT(version <= offered_version_);
  // If this binary does not support the active type version, the state is empty: applying any
  // command would have halted the node.
  const bool is_empty = machine.type_version() < context.options.type->oldest_version();
  const machine::TypeSwitch type_switch{.version = version, .starts_from_empty_state = is_empty};
  if (std::exchange(dry_run_version_, version) != version) {
    if (auto dry_run = machine.clone()->switch_type(type_switch, {}); !dry_run) {
      migration_error_ = std::move(dry_run).error();
      offered_version_ = machine.type_version();
      context.peers().for_each_connected([&](NodeId peer) { send_version(context, peer, false); });
      return std::nullopt;
    }
  }
  upgrade_proposal_term_ = context.term();
  proposed_version_ = version;
  return type_switch;
}

}  // namespace snowflk::node
