// Exposes a full node's state to stories, HTML reports and scenario expectations.
#include <algorithm>

#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

NodeActivity activity_of(const node::Node& node) {
  return {node.is_snapshotting(), node.is_merging(), node.is_installing(), node.is_repairing()};
}

std::string shown_value(const node::Node& node, const Disk& disk, const bitcask::Found& found) {
  if (found.where == bitcask::Found::Where::memory) return shown_word(as_text(found.value));
  if (found.location == bitcask::kCorruptValueLocation) return "(damaged)";
  std::vector<std::byte> bytes = disk.bytes_at(found.location);
  const auto record = node.store().check_record(found.location, bytes);
  return record ? shown_word(as_text(record->value)) : "(not readable)";
}

}  // namespace

story::DisplayRole standing_of(const node::Node& node) {
  using story::DisplayRole;
  if (node.phase() == node::Phase::waiting) return DisplayRole::waiting;
  if (node.raft() == nullptr) return DisplayRole::booting;
  const raft::Member* self = node.members().find(node.options().self);
  // A joining node is not listed until it has the entry that added it.
  const bool learns =
      self == nullptr ? node.options().self > node.members().highest() : !self->votes();
  if (node.raft()->role() != raft::Role::follower) {
    return story::display_role_of(node.raft()->role());
  }
  if (node.directories().is_removed()) return DisplayRole::removed;
  return learns ? DisplayRole::learner : DisplayRole::follower;
}

NodeStatus status_of(const node::Node& node) {
  NodeStatus status{.activity = activity_of(node),
                    .is_full = node.is_full(),
                    .is_removed = node.directories().is_removed(),
                    .state_differs = node.directories().differs(),
                    .refusal = node.refusing_reason(),
                    .snapshot = node.store().snapshot()};
  if (node.raft() == nullptr) return status;
  status.applied = node.applied_index();
  status.durable = node.durable_index();
  status.keys = node.replica().records().size();
  return status;
}

NodeActivity FullNode::activity() const { return activity_of(node_); }
NodeStatus FullNode::status() const { return status_of(node_); }
void FullNode::describe_role(story::Actor& actor) const { actor.standing = standing_of(node_); }
bool FullNode::ignores(NodeId peer) const { return node_.directories().refuses(peer); }

std::vector<PrintableKey> FullNode::keys(const Disk& disk, u32 most) const {
  std::vector<PrintableKey> shown;
  if (raft() == nullptr || typed_state() != nullptr) return shown;
  const bitcask::Records& records = node_.replica().records();
  if (records.size() > most) return shown;
  records.for_each([&](Bytes name, const bitcask::Found& found) {
    shown.push_back({shown_word(as_text(name)), shown_value(node_, disk, found),
                     records.deadlines().of(name).value});
  });
  std::ranges::sort(shown, {}, &PrintableKey::name);
  return shown;
}

std::optional<std::optional<std::string>> FullNode::value_of(const Disk& disk,
                                                             std::string_view key) const {
  const bitcask::Found found = node_.replica().records().find(as_bytes(key));
  if (found.where == bitcask::Found::Where::absent) return std::optional<std::string>{};
  if (found.where == bitcask::Found::Where::memory) return std::string{as_text(found.value)};
  const bitcask::RecordLocation& place = found.location;
  std::vector<std::byte> bytes = disk.bytes_at(place);
  const auto record =
      bitcask::decode_record(bytes, bitcask::location_mask(place.segment, place.offset));
  if (!record || as_text(record->key) != key) return std::nullopt;
  return std::string{as_text(record->value)};
}

// Tries the cache first, which holds every entry that is not yet durable.
std::vector<std::byte> FullNode::command_at(const Disk& disk, LogIndex index) const {
  const bitcask::Store& store = node_.store();
  if (const auto payload = store.payload(index)) return {payload->begin(), payload->end()};
  const u32 size = raft()->log().entry(index).size;
  bitcask::RecordLocation place = store.record_location(index, 0, size);
  place.length = size;  // RecordLocation rounds lengths up.
  std::vector<std::byte> bytes = disk.bytes_at(place);
  bitcask::mask_payload(bytes, place.segment, place.offset);
  return bytes;
}

}  // namespace snowflk::sim
