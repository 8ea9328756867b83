// Leak checks: an idle node holds no requests and no unneeded files or disk space. Disk usage is
// not checked after I/O errors or corruption.
#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/store_files.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {
namespace {

/// Files other than data and hints: two each of metadata, ids and manifests.
constexpr u64 kMetadataFilesMax = 6;
/// Fixed allowance for hint files and their copies.
constexpr u64 kHintFileAllowanceBytes = 144 << 10;

/// The on-disk size of the record in keydir `slot`, or 0 if there is no valid record.
u64 record_size_on_disk(const QuiescentProbe& probe, NodeId id, u64 slot) {
  const World& world = probe.world();
  if (!bitcask::Records::is_on_disk(slot)) return 0;
  const auto location = bitcask::RecordLocation::unpack(slot);
  if (location.is_lost()) return 0;
  std::vector<std::byte> bytes = record_bytes(world.host(id).disk, location);
  const auto record = full_node(world, id).store().check_record(location, bytes);
  return record ? record->bytes : 0;
}

void check_space_amplification(QuiescentProbe& probe, NodeId id) {
  const World& world = probe.world();
  const node::Node& node = full_node(world, id);
  const bitcask::Manifest& manifest = node.store().durable_manifest();
  u64 live_bytes = 0;
  u64 key_bytes = 0;
  node.replica().records().keydir().for_each([&](Bytes key, u64 slot) {
    live_bytes += record_size_on_disk(probe, id, slot);
    key_bytes += key.size();
  });
  u64 retained_bytes = 0;
  // The simulator may limit merged files to a few records. Their two blocks of header and padding
  // would then dominate, which never happens on a real server, so exclude them.
  const u64 file_overhead =
      node.options().bounds.merge_records_max < 64 ? 2 * bitcask::kBlockBytes : 0;
  for (const auto& file : manifest.merged) {
    retained_bytes += file.bytes - std::min<u64>(file.bytes, file_overhead);
  }
  for (const auto& manifest_segment : manifest.segments) {
    retained_bytes += manifest_segment.compacted && !manifest_segment.is_obsolete_segment
                          ? manifest_segment.bytes
                          : 0;
  }
  u64 bytes_max = 3 * live_bytes + probe.options().segment_bytes;
  probe.expect(
      retained_bytes <= bytes_max,
      fmt::format("n{} keeps {} bytes besides its log for {} live bytes, expected at most {}",
                  id.value, retained_bytes, live_bytes, bytes_max));
  if (node.is_full()) return;  // A node with a full disk may be unable to rewrite its hint files.
  for (const auto& hint : manifest.hints) retained_bytes += 2 * hint.bytes;
  std::vector<std::byte> state;
  node.replica().machine().save(state);
  node.replica().sessions().save(state);
  live_bytes += key_bytes + state.size();
  bytes_max = 3 * live_bytes + probe.options().segment_bytes + kHintFileAllowanceBytes;
  probe.expect(
      retained_bytes <= bytes_max,
      fmt::format(
          "n{} keeps {} bytes of data files, hint files and hint file copies for {} live bytes, "
          "expected at most {}",
          id.value, retained_bytes, live_bytes, bytes_max));
}

void check_hint_copies(QuiescentProbe& probe, NodeId id,
                       std::span<const bitcask::FoundFile> files) {
  const World& world = probe.world();
  const Disk& disk = world.host(id).disk;
  std::vector<bitcask::ManifestFile> copies;
  for (const auto& [file, size] : files) {
    if (file.kind != bitcask::FileKind::hint_copy) continue;
    copies.push_back({file.number, size});
    probe.expect(disk.bytes_at(file, 0, size) ==
                     disk.bytes_at({bitcask::FileKind::hint, file.number}, 0, size),
                 fmt::format("{} of n{} differs from its hint file", file_name(file), id.value));
  }
  probe.expect(
      std::ranges::is_permutation(copies, full_node(world, id).store().durable_manifest().hints),
      fmt::format(
          "n{} does not keep exactly one copy of each hint file: it has {} copies of {} hint files",
          id.value, copies.size(), full_node(world, id).store().durable_manifest().hints.size()));
}

}  // namespace

void check_no_resource_leaks(QuiescentProbe& probe) {
  const World& world = probe.world();
  for (const NodeId node : world.member_ids()) {
    const std::size_t pending_requests = full_node(world, node).pending_request_count();
    probe.expect(pending_requests == 0,
                 fmt::format("n{} still keeps {} requests pending, expected 0", node.value,
                             pending_requests));
    std::vector<bitcask::FoundFile> files;
    world.host(node).disk.list(files);
    const auto other_files = static_cast<u64>(std::ranges::count_if(files, [](const auto& found) {
      const bitcask::FileKind kind = found.file.kind;
      return !bitcask::uses_shared_file_numbers(kind) && kind != bitcask::FileKind::reserve &&
             found.file != bitcask::kLogEndFile;
    }));
    // A failed unlink is retried only at the next restart.
    probe.expect(
        other_files <= kMetadataFilesMax + probe.disk(node).scripted_errors,
        fmt::format(
            "the directory of n{} has {} files besides data and hint files, expected at most {}",
            node.value, other_files, kMetadataFilesMax + probe.disk(node).scripted_errors));
  }
}

void check_disk_usage(QuiescentProbe& probe, NodeId id) {
  const World& world = probe.world();
  const node::Node& node = full_node(world, id);
  // An I/O error may have aborted a merge or an unlink until the next snapshot or restart.
  const DiskCounters& errors = probe.disk(id);
  const u64 failed_reads = errors.read_errors + errors.short_reads + errors.bad_sector_reads;
  const bool had_io_errors = failed_reads + errors.no_space + errors.scripted_errors != 0;
  if (!node.can_compact() || !probe.resource_bounds_apply()) return;
  if (had_io_errors || !world.host(id).disk.damages().empty()) {
    probe.checked().skip("space_at_rest",
                         had_io_errors ? SkipReason::disk_errors : SkipReason::damaged_disk);
    return;
  }
  probe.checked().note("space_at_rest");
  const bitcask::Manifest& manifest = node.store().durable_manifest();
  std::vector<bitcask::FoundFile> files;
  world.host(id).disk.list(files);
  const auto found =
      static_cast<std::size_t>(std::ranges::count_if(files, [](const auto& candidate) {
        return candidate.file.kind == bitcask::FileKind::merged ||
               candidate.file.kind == bitcask::FileKind::hint;
      }));
  const std::size_t listed_count = manifest.merged.size() + manifest.hints.size();
  probe.expect(found == listed_count,
               fmt::format("n{} has {} merged files and hint files, but its manifest lists {}",
                           id.value, found, listed_count));
  if (!node.is_full()) check_hint_copies(probe, id, files);
  check_space_amplification(probe, id);
}

void check_space_reclaimed(QuiescentProbe& probe) {
  const World& world = probe.world();
  constexpr std::size_t kKeysToDeleteMax = 256;
  const NodeId recipient = world.member_ids().front();
  std::vector<std::string> command{"DEL"};
  full_node(world, recipient).replica().records().keydir().for_each([&](Bytes key, u64) {
    if (command.size() <= kKeysToDeleteMax) command.emplace_back(as_text(key));
  });
  if (command.size() == 1 ||
      !probe.request_succeeds(recipient,
                              std::vector<std::string_view>(command.begin(), command.end()))) {
    return;
  }
  probe.run_for(probe.heartbeat() * 2 + kDiskSettleTime);
  for (const NodeId node : world.member_ids()) check_disk_usage(probe, node);
}

}  // namespace snowflk::sim
