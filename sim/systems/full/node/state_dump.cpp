#include "sim/systems/full/node/state_dump.hpp"

#include "core/node/audit/comparison.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/node/membership/versions.hpp"
#include "sim/engine/state/walk.hpp"
#include "sim/systems/full/journal/node_state.hpp"

namespace snowflk::sim::state {

std::string dump_replicated_state(const node::Node& node) {
  std::string dump_text;
  Visitor visitor{dump_text};
  const auto dump_field = [&](std::string_view name, const auto& part) {
    walk_member<true>(visitor, name, part);
  };
  std::vector<std::byte> machine_state;
  // Older versions did not save all the state that a state machine's size limit depends on.
  if (node.versions().in_use(node.applied_index()) >= machine::kFullStateMinVersion) {
    node.replica().machine().save(machine_state);
  }
  const auto [activated_at, version] = node.versions().last_activation_at(node.applied_index());
  dump_field("machine", machine_state);
  dump_field("digest", node.state_digest());
  dump_field("keys", node.replica().records().size());
  u64 key_bytes = 0;  // Excludes expired keys, which each node reclaims at its own pace.
  node.replica().records().for_each(
      [&](Bytes key, const auto&) { key_bytes += bitcask::KeydirTable::stored_bytes(key); });
  dump_field("key_bytes", key_bytes);
  const bitcask::ExpiryTable& expiries = node.replica().records().expiries();
  if (expiries.next() != bitcask::kNoExpiry) dump_field("time", expiries.time());
  dump_field("version", version);
  dump_field("version_begun_at", activated_at);
  std::vector<std::byte> sessions;
  node.replica().sessions().save(sessions);
  dump_field("sessions", sessions);
  if (const raft::Configured* entry = node.raft()->log().configured_at(node.applied_index())) {
    dump_field("configuration", *entry);
  }
  dump_field("replaced_at", node.directories().as_of());
  if (node.directories().as_of() != LogIndex{}) {
    dump_field("directories", node.directories().table().known_directories);
  }
  return dump_text;
}

std::string dump_persistent_state(const node::Node& node) {
  std::string dump_text;
  Visitor visitor{dump_text};
  const auto dump_field = [&](std::string_view name, const auto& part) {
    walk_member<true>(visitor, name, part);
  };
  // A sole voter elects itself right after a restart, which changes these fields.
  if (!node.members().is_only_voter(node.options().self)) {
    dump_field("hard_state", node.raft()->hard_state());
    dump_field("last_index", node.raft()->log().last_index());
    dump_field("last_term", node.raft()->log().last_term());
  }
  dump_field("format", node.store().format());
  dump_field("needed_version", node.versions().needed());
  dump_field("directories", node.directories().table().known_directories);
  dump_field("members", node.members());
  dump_field("promise", node.directories().promise());
  dump_field("lost_votes", node.directories().lost_votes_up_to_term());
  dump_field("is_in_doubt", node.comparison().is_state_suspect());
  dump_field("doubt", node.directories().suspect_slice_midpoint());
  return dump_text;
}

Sizes sizes_of(const node::Node& node) {
  Sizes sizes;
  Visitor visitor{sizes};
  journal::walk_node(visitor, node);
  return sizes;
}

}  // namespace snowflk::sim::state
