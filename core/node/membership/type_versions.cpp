#include "core/node/membership/type_versions.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"

namespace snowflk::node {
namespace {

/// Whether the leader has applied all entries of earlier terms.
bool has_applied_its_term(const Context& context) {
  return context.raft->log().term_at(context.replica.applied()) == context.term();
}

}  // namespace

void TypeVersions::send_version(const Context& context, NodeId peer, bool asks) const {
  const Options& options = context.options;
  if (options.type->newest_version() == 1 || options.version < wire::TypeVersion::kSince) return;
  context.send(peer, wire::TypeVersion{
                         .newest = own_, .mark = options.type->schema_hash(own_), .asks = asks});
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
  heard_.push_back({.peer = from, .newest = peer_message.newest, .mark = peer_message.mark});
  if (peer_message.asks) send_version(context, from, false);
}

void TypeVersions::forget(NodeId peer) {
  std::erase_if(heard_, [&](const PeerTypeVersion& heard) { return heard.peer == peer; });
}

std::vector<NodeId> TypeVersions::lacking(const Options& options,
                                          const raft::Configuration& members, u32 version) const {
  std::vector<NodeId> lacking = members.ids();
  std::erase_if(lacking, [&](NodeId member) {
    if (member == options.self) return own_ >= version;
    const auto heard = std::ranges::find(heard_, member, &PeerTypeVersion::peer);
    if (heard == heard_.end() || heard->newest < version) return false;
    return heard->newest > version || heard->mark == options.type->schema_hash(version);
  });
  return lacking;
}

/// The newest version that all members have, if the cluster does not use it yet; else 0.
u32 TypeVersions::due(const Context& context) const {
  if (!context.leads()) return 0;
  u32 common = own_;
  for (const PeerTypeVersion& heard : heard_) {
    if (context.members.has(heard.peer)) common = std::min(common, heard.newest);
  }
  if (common <= context.replica.machine().type_version() || has_proposed(context, common)) return 0;
  return lacking(context.options, context.members, common).empty() ? common : 0;
}

bool TypeVersions::upgrade_may_be_pending(const Context& context) const {
  return own_ != 1 && own_ > context.replica.machine().type_version() &&
         !has_applied_its_term(context);
}

std::optional<machine::TypeSwitch> TypeVersions::take_switch(const Context& context) {
  const u32 version = due(context);
  if (version == 0 || !has_applied_its_term(context)) return std::nullopt;
  if (!context.raft->transferee().nobody()) return std::nullopt;
  const machine::Machine& machine = context.replica.machine();
  SNOWFLK_ASSERT(version > machine.type_version());
  SNOWFLK_ASSERT(version <= own_);
  // If this binary does not support the active type version, the state is empty: applying any
  // command would have halted the node.
  const bool is_empty = machine.type_version() < context.options.type->oldest_version();
  const machine::TypeSwitch wanted{.version = version, .from_scratch = is_empty};
  if (std::exchange(tried_, version) != version) {
    if (auto tried = machine.clone()->switch_type(wanted, {}); !tried) {
      failure_ = std::move(tried).error();
      own_ = machine.type_version();
      context.peers().for_each_connected([&](NodeId peer) { send_version(context, peer, false); });
      return std::nullopt;
    }
  }
  proposed_in_ = context.term();
  proposed_ = version;
  return wanted;
}

}  // namespace snowflk::node
