#include "sim/systems/full/node/state_dump.hpp"

#include "core/node/audit/comparison.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/node/membership/versions.hpp"
#include "sim/state/walk.hpp"

namespace snowflk::sim::state {

std::string dump_replicated_state(const node::Node& node) {
  std::string list;
  Visitor visitor{list};
  const auto show = [&](std::string_view name, const auto& part) {
    walk_member<true>(visitor, name, part);
  };
  std::vector<std::byte> saved;
  // Older versions did not save all the state that a state machine's size limit depends on.
  if (node.versions().in_use(node.applied_index()) >= machine::kFullStateMinVersion) {
    node.replica().machine().save(saved);
  }
  const auto [begun_at, version] = node.versions().last_activation_at(node.applied_index());
  show("machine", saved);
  show("digest", node.state_digest());
  show("keys", node.replica().records().size());
  u64 key_bytes = 0;  // Excludes expired keys, which each node reclaims at its own pace.
  node.replica().records().for_each(
      [&](Bytes key, const auto&) { key_bytes += bitcask::KeydirTable::stored_bytes(key); });
  show("key_bytes", key_bytes);
  const bitcask::ExpiryTable& deadlines = node.replica().records().deadlines();
  if (deadlines.next() != bitcask::kNoExpiry) show("time", deadlines.time());
  show("version", version);
  show("version_begun_at", begun_at);
  std::vector<std::byte> sessions;
  node.replica().sessions().save(sessions);
  show("sessions", sessions);
  if (const raft::Configured* entry = node.raft()->log().configured_at(node.applied_index())) {
    show("configuration", *entry);
  }
  show("replaced_at", node.directories().as_of());
  if (node.directories().as_of() != LogIndex{}) {
    show("directories", node.directories().table().rows);
  }
  return list;
}

std::string dump_persistent_state(const node::Node& node) {
  std::string list;
  Visitor visitor{list};
  const auto show = [&](std::string_view name, const auto& part) {
    walk_member<true>(visitor, name, part);
  };
  if (!node.members().is_only_voter(
          node.options().self)) {  // A sole voter elects itself right after restart.
    show("hard_state", node.raft()->hard_state());
    show("last_index", node.raft()->log().last_index());
    show("last_term", node.raft()->log().last_term());
  }
  show("format", node.store().format());
  show("needed_version", node.versions().needed());
  show("directories", node.directories().table().rows);
  show("members", node.members());
  show("promise", node.directories().promise());
  show("lost_votes", node.directories().lost_votes());
  show("is_in_doubt", node.comparison().is_state_suspect());
  show("doubt", node.directories().doubt());
  return list;
}

Sizes sizes_of(const node::Node& node) {
  Sizes sizes;
  Visitor visitor{sizes};
  walk(visitor, node);
  return sizes;
}

}  // namespace snowflk::sim::state
