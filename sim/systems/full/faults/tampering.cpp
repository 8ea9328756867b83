#include "sim/systems/full/faults/tampering.hpp"

#include <algorithm>

#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {
namespace {

constexpr std::string_view kRightValue = kPlantingCommand.back();
constexpr u32 kPlantedBytes = bitcask::record_bytes(kPlantedKey.size(), kRightValue.size());

}  // namespace

void copy_directory(Host& at) {
  const raft::Raft* raft = at.node->raft();
  at.copy = DirectoryCopy{.disk = at.disk,
                          .id = full_node(at).directories().own(),
                          .term = raft == nullptr ? Term{} : raft->hard_state().current_term,
                          .last_index = full_node(at).store().last_index()};
}

void roll_back(Host& at) {
  SNOWFLK_ASSERT(!at.running);
  at.disk.roll_back(at.copy.value().disk);
  at.rolled_back = at.forgot = true;
}

bool is_audited(const World& world, const Host& at) {
  const NodeId leader = world.leader();
  if (leader.nobody() || leader == at.id) return false;
  return supports_consistency_checks(at.node->options()) &&
         supports_consistency_checks(full_node(world, leader).options());
}

bool would_detect_rollback(const World& world, const Host& at) {
  if (!at.copy || !is_audited(world, at)) return false;
  const raft::Raft& leader = *full_node(world, world.leader()).raft();
  const bool same_term = at.copy->term == leader.hard_state().current_term;
  if (!same_term && world.options().network.straggler_ppm != 0) return false;
  const bool was_replaced = at.copy->id != full_node(at).directories().own();
  if (was_replaced) return at.node->options().introduces;
  return leader.configuration().has(at.id) &&
         at.copy->last_index < leader.progress(at.id).match_index;
}

PlantedKeyState planted_key_state(const Host& at) {
  const bitcask::Found found = full_node(at).replica().records().find(as_bytes(kPlantedKey));
  if (found.where == bitcask::Found::Where::absent) return PlantedKeyState::absent;
  const bitcask::RecordLocation& place = found.location;
  std::array<std::byte, kPlantedBytes> bytes{};
  at.disk.peek(bitcask::data_file(place.segment), place.offset, bytes);
  const auto record =
      bitcask::decode_record(bytes, bitcask::location_mask(place.segment, place.offset));
  // A corrupt record is a separate fault and does not count as divergence.
  if (!record && !at.disk.damages().empty()) return PlantedKeyState::right;
  return record && as_text(record->value) == kRightValue ? PlantedKeyState::right
                                                         : PlantedKeyState::wrong;
}

bool diverge(Host& at) {
  if (!at.running || at.node->raft() == nullptr || full_node(at).is_merging()) return false;
  if (planted_key_state(at) != PlantedKeyState::right) return false;
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast): this fault corrupts the node's memory.
  auto& records = const_cast<bitcask::Records&>(full_node(at).replica().records());
  const Bytes key = as_bytes(kPlantedKey);
  const bitcask::RecordLocation right = records.find(key).location;
  bitcask::RecordLocation wrong = right;
  wrong.offset -= kPlantedBytes;
  const bool is_merged = (right.segment & bitcask::kMergedBit) != 0;
  at.diverged = true;
  return is_merged ? records.erase(key) : records.relocate(key, right, wrong);
}

bool any_has_diverged(const World& world) {
  return std::ranges::any_of(world.nodes(), [&](NodeId id) { return world.host(id).diverged; });
}

bool divergence_is_unrepairable(const World& world) {
  return std::ranges::any_of(world.nodes(), [&](NodeId id) {
    if (!world.host(id).diverged) return false;
    const node::Options healed = node_options(world.options(), id);
    return !supports_consistency_checks(healed) || !healed.repairs || !healed.compacts;
  });
}

}  // namespace snowflk::sim
