#include "sim/systems/full/faults/tampering.hpp"

#include <algorithm>

#include "core/node/membership/member_directories.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/store_files.hpp"

namespace snowflk::sim {
namespace {

constexpr std::string_view kCorrectCanaryValue = kCanaryWriteCommand.back();
constexpr u32 kCanaryRecordBytes =
    bitcask::record_bytes(kCanaryKey.size(), kCorrectCanaryValue.size());

}  // namespace

void copy_directory(Host& node_host) {
  const raft::Raft* raft = node_host.replica().raft();
  node_host.copy = DirectoryCopy{.disk = node_host.disk,
                                 .id = full_node(node_host).directories().own(),
                                 .term = raft == nullptr ? Term{} : raft->hard_state().current_term,
                                 .last_index = full_node(node_host).store().last_index()};
}

void roll_back(Host& node_host) {
  SNOWFLK_ASSERT(!node_host.running);
  node_host.disk.roll_back(node_host.copy.value().disk);
  node_host.rolled_back = node_host.lost_state_before_rejoin = true;
}

bool can_compare_state_with_leader(const World& world, const Host& node_host) {
  const NodeId leader = world.leader();
  return !leader.nobody() && leader != node_host.id;
}

bool would_detect_rollback(const World& world, const Host& node_host) {
  if (!node_host.copy || !can_compare_state_with_leader(world, node_host)) return false;
  const raft::Raft& leader = *full_node(world, world.leader()).raft();
  const bool same_term = node_host.copy->term == leader.hard_state().current_term;
  if (!same_term && world.options().network.straggler_ppm != 0) return false;
  const bool was_replaced = node_host.copy->id != full_node(node_host).directories().own();
  if (was_replaced) return full_node(node_host).options().always_sends_handshake;
  return leader.configuration().has(node_host.id) &&
         node_host.copy->last_index < leader.progress(node_host.id).match_index;
}

CanaryKeyState canary_key_state(const Host& node_host) {
  const bitcask::KeyLookup lookup =
      full_node(node_host).replica().records().find(as_bytes(kCanaryKey));
  if (lookup.where == bitcask::KeyLookup::Where::absent) return CanaryKeyState::absent;
  const bitcask::RecordLocation& record_location = lookup.location;
  std::array<std::byte, kCanaryRecordBytes> bytes{};
  node_host.disk.peek(bitcask::data_file(record_location.segment), record_location.offset, bytes);
  const auto record = bitcask::decode_record(
      bytes, bitcask::location_mask(record_location.segment, record_location.offset));
  // A corrupt record is a separate fault and does not count as divergence.
  if (!record && !node_host.disk.damages().empty()) return CanaryKeyState::right;
  return record && as_text(record->value) == kCorrectCanaryValue ? CanaryKeyState::right
                                                                 : CanaryKeyState::wrong;
}

bool diverge(Host& node_host) {
  if (!node_host.running || node_host.replica().raft() == nullptr ||
      full_node(node_host).is_merging()) {
    return false;
  }
  if (canary_key_state(node_host) != CanaryKeyState::right) return false;
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): this fault corrupts the node's memory.
  auto& records = const_cast<bitcask::Records&>(full_node(node_host).replica().records());
  const Bytes key = as_bytes(kCanaryKey);
  const bitcask::RecordLocation right = records.find(key).location;
  bitcask::RecordLocation wrong = right;
  wrong.offset -= kCanaryRecordBytes;
  const bool is_merged = (right.segment & bitcask::kMergedBit) != 0;
  // The cached right value would move along with the key, and hide the wrong one.
  if (!is_merged && records.cache().find(right) && !records.cache().find(wrong)) return false;
  node_host.diverged = true;
  return is_merged ? records.erase(key) : records.relocate(key, right, wrong);
}

bool any_node_has_diverged(const World& world) {
  return std::ranges::any_of(world.supervisor().hosts(), &Host::diverged);
}

}  // namespace snowflk::sim
