#include "sim/systems/full/probes/leftovers.hpp"

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include <fmt/format.h>
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kFilesMax = 6;                 // besides data and hints: two each of metadata, ids,
                                             // manifests
constexpr u64 kSmallHintsBytes = 144 << 10;  // that hints and their copies may take in any case

/// The size of the record, as the disk has it; 0: there is none.
u64 true_size(const RestTrial& trial, NodeId id, u64 slot) {
  const World& world = trial.world();
  if (!bitcask::Records::is_placed(slot)) return 0;
  const auto place = bitcask::RecordLocation::unpack(slot);
  if (place == bitcask::kDamageMark) return 0;
  std::vector<std::byte> bytes(place.length);
  bytes.resize(world.host(id).disk.peek(bitcask::data_file(place.segment), place.offset, bytes));
  const auto record = full_node(world, id).store().check_record(place, bytes);
  return record ? record->bytes : 0;
}

void keeps_its_bound(RestTrial& trial, NodeId id) {
  const World& world = trial.world();
  const node::Node& node = full_node(world, id);
  const bitcask::Manifest& manifest = node.store().counted();
  u64 live = 0;
  u64 keys = 0;
  node.replica().records().keydir().for_each([&](Bytes key, u64 slot) {
    live += true_size(trial, id, slot);
    keys += key.size();
  });
  u64 old = 0;
  // A server's merges fill their files. With a few records in each, the two blocks for the header
  // and the padding would outweigh them.
  const u64 frame = node.options().bounds.merge_records_max < 64 ? 2 * bitcask::kBlockBytes : 0;
  for (const auto& file : manifest.merged) old += file.bytes - std::min<u64>(file.bytes, frame);
  for (const auto& row : manifest.segments) old += row.compacted && !row.doomed ? row.bytes : 0;
  trial.expect(
      old <= 3 * live + trial.options().segment_bytes,
      fmt::format("n{} keeps {} bytes besides its log for {} live bytes", id.value, old, live));
  if (node.is_full()) return;  // It may have no room to write its hints anew.
  for (const auto& hint : manifest.hints) old += 2 * hint.bytes;
  std::vector<std::byte> state;
  node.replica().machine().save(state);
  node.replica().sessions().save(state);
  live += keys + state.size();
  trial.expect(old <= 3 * live + trial.options().segment_bytes + kSmallHintsBytes,
               fmt::format("n{} keeps {} bytes with its hints and their copies for {} live bytes",
                           id.value, old, live));
}

void has_copies(RestTrial& trial, NodeId id, std::span<const bitcask::FoundFile> files) {
  const World& world = trial.world();
  const auto content = [&](bitcask::FileId file, u64 size) {
    std::vector<std::byte> bytes(size);
    bytes.resize(world.host(id).disk.peek(file, 0, bytes));
    return bytes;
  };
  std::vector<bitcask::ManifestFile> copies;
  for (const auto& [file, size] : files) {
    if (file.kind != bitcask::FileKind::hint_copy) continue;
    copies.push_back({file.number, size});
    trial.expect(content(file, size) == content({bitcask::FileKind::hint, file.number}, size),
                 fmt::format("{} of n{} is no copy of a hint", file_name(file), id.value));
  }
  trial.expect(std::ranges::is_permutation(copies, full_node(world, id).store().counted().hints),
               fmt::format("n{} does not keep exactly one copy of each hint", id.value));
}

}  // namespace

void keeps_nothing(RestTrial& trial) {
  const World& world = trial.world();
  for (const NodeId node : world.member_ids()) {
    const std::size_t held = full_node(world, node).unanswered();
    trial.expect(held == 0, fmt::format("n{} still keeps {} requests", node.value, held));
    std::vector<bitcask::FoundFile> files;
    world.host(node).disk.list(files);
    const auto others = static_cast<u64>(std::ranges::count_if(files, [](const auto& found) {
      const bitcask::FileKind kind = found.file.kind;
      return !bitcask::is_numbered(kind) && kind != bitcask::FileKind::reserve &&
             found.file != bitcask::kLogEndFile;
    }));
    // The next start makes up for a removal that has failed.
    trial.expect(others <= kFilesMax + trial.disk(node).ordered_errors,
                 fmt::format("the directory of n{} has {} files besides data and hints", node.value,
                             others));
  }
}

void stays_small(RestTrial& trial, NodeId id) {
  const World& world = trial.world();
  const node::Node& node = full_node(world, id);
  // An error may have ended a merge or a removal. The next snapshot or start makes up for it.
  const DiskCounters& errors = trial.disk(id);
  const u64 failed_reads = errors.read_errors + errors.short_reads + errors.bad_sector_reads;
  const bool failed = failed_reads + errors.no_space + errors.ordered_errors != 0;
  if (!node.can_compact() || !trial.is_judged()) return;
  if (failed || !world.host(id).disk.damages().empty()) {
    trial.judged().skip("space_at_rest",
                        failed ? SkipReason::disk_errors : SkipReason::damaged_disk);
    return;
  }
  trial.judged().note("space_at_rest");
  const bitcask::Manifest& manifest = node.store().counted();
  std::vector<bitcask::FoundFile> files;
  world.host(id).disk.list(files);
  const auto found = static_cast<std::size_t>(std::ranges::count_if(files, [](const auto& one) {
    return one.file.kind == bitcask::FileKind::merged || one.file.kind == bitcask::FileKind::hint;
  }));
  const std::size_t listed = manifest.merged.size() + manifest.hints.size();
  trial.expect(found == listed, fmt::format("n{} has {} merged files and hints, and lists {}",
                                            id.value, found, listed));
  if (trial.options().copies_hints && !node.is_full()) has_copies(trial, id, files);
  keeps_its_bound(trial, id);
}

void gives_space_back(RestTrial& trial) {
  const World& world = trial.world();
  constexpr std::size_t kDeletedMax = 256;
  const NodeId asked = world.member_ids().front();
  std::vector<std::string> call{"DEL"};
  full_node(world, asked).replica().records().keydir().for_each([&](Bytes key, u64) {
    if (call.size() <= kDeletedMax) call.emplace_back(as_text(key));
  });
  if (call.size() == 1 ||
      !trial.ask(asked, std::vector<std::string_view>(call.begin(), call.end()))) {
    return;
  }
  trial.run_for(trial.heartbeat() * 2 + kSettling);
  for (const NodeId node : world.member_ids()) stays_small(trial, node);
}

}  // namespace snowflk::sim
