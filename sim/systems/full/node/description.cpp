// Exposes a full node's state to stories, HTML reports and scenario expectations.
#include <algorithm>

#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/store_files.hpp"

namespace snowflk::sim {
namespace {

NodeActivity activity_of(const node::Node& node) {
  return {node.is_snapshotting(), node.is_merging(), node.is_installing(), node.is_repairing()};
}

std::string printable_value(const node::Node& node, const Disk& disk,
                            const bitcask::KeyLookup& lookup) {
  if (lookup.where == bitcask::KeyLookup::Where::memory) {
    return quote_if_needed(as_text(lookup.value));
  }
  if (lookup.location.is_lost()) return "(damaged)";
  std::vector<std::byte> bytes = record_bytes(disk, lookup.location);
  const auto record = node.store().check_record(lookup.location, bytes);
  return record ? quote_if_needed(as_text(record->value)) : "(not readable)";
}

}  // namespace

story::DisplayRole display_role_of_node(const node::Node& node) {
  using story::DisplayRole;
  if (node.phase() == node::Phase::waiting) return DisplayRole::waiting;
  if (node.raft() == nullptr) return DisplayRole::booting;
  const raft::Member* self = node.members().find(node.options().self);
  // A joining node is not listed until it has the entry that added it.
  const bool is_learner =
      self == nullptr ? node.options().self > node.members().highest() : !self->votes();
  if (node.raft()->role() != raft::Role::follower) {
    return story::display_role_of(node.raft()->role());
  }
  if (node.directories().is_removed()) return DisplayRole::removed;
  return is_learner ? DisplayRole::learner : DisplayRole::follower;
}

NodeStatus status_of(const node::Node& node) {
  NodeStatus status{.activity = activity_of(node),
                    .is_full = node.is_full(),
                    .is_removed = node.directories().is_removed(),
                    .state_differs = node.directories().state_has_diverged(),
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
void FullNode::describe_role(story::Actor& actor) const {
  actor.standing = display_role_of_node(node_);
}
bool FullNode::ignores(NodeId peer) const { return node_.directories().refuses(peer); }

std::vector<PrintableKey> FullNode::keys(const Disk& disk, u32 max_keys) const {
  std::vector<PrintableKey> printable_keys;
  if (raft() == nullptr || user_state_machine() != nullptr) return printable_keys;
  const bitcask::Records& records = node_.replica().records();
  if (records.size() > max_keys) return printable_keys;
  records.for_each([&](Bytes name, const bitcask::KeyLookup& lookup) {
    printable_keys.push_back({quote_if_needed(as_text(name)), printable_value(node_, disk, lookup),
                              records.expiries().of(name).value});
  });
  std::ranges::sort(printable_keys, {}, &PrintableKey::name);
  return printable_keys;
}

std::optional<std::optional<std::string>> FullNode::value_of(const Disk& disk,
                                                             std::string_view key) const {
  const bitcask::KeyLookup lookup = node_.replica().records().find(as_bytes(key));
  if (lookup.where == bitcask::KeyLookup::Where::absent) return std::optional<std::string>{};
  if (lookup.where == bitcask::KeyLookup::Where::memory) return std::string{as_text(lookup.value)};
  const bitcask::RecordLocation& value_location = lookup.location;
  std::vector<std::byte> bytes = record_bytes(disk, value_location);
  const auto record = bitcask::decode_record(
      bytes, bitcask::location_mask(value_location.segment, value_location.offset));
  if (!record || as_text(record->key) != key) return std::nullopt;
  return std::string{as_text(record->value)};
}

// Tries the cache first, which holds every entry that is not yet durable.
std::string FullNode::describe_command(const Disk& disk, LogIndex index) const {
  const bitcask::Store& store = node_.store();
  if (const auto payload = store.payload(index)) {
    return format_payload(node_.options().type, *payload);
  }
  const u32 size = raft()->log().entry(index).size;
  bitcask::RecordLocation value_location = store.record_location(index, 0, size);
  value_location.length = size;  // RecordLocation rounds lengths up.
  std::vector<std::byte> bytes = record_bytes(disk, value_location);
  bitcask::mask_payload(bytes, value_location.segment, value_location.offset);
  return format_payload(node_.options().type, bytes);
}

}  // namespace snowflk::sim
