#include "real/watch/live_bytes.hpp"

#include <algorithm>
#include <utility>

#include "real/os/clock.hpp"

namespace snowflk::real {

void LiveBytesScanner::continue_scan(const node::Node& node) {
  constexpr Duration kScanTimeSlice{100'000};
  if (node.raft() == nullptr) return;
  const bitcask::Records& records = node.replica().records();
  const bitcask::Manifest& manifest = node.store().manifest();
  if (next_keydir_table_ == 0) {
    const std::pair current_position{node.applied_index(), manifest.generation};
    if (std::exchange(scan_start_position_, current_position) == current_position) return;
    first_new_file_number_ = node.store().next_number();
  }
  const auto count = [&](Bytes /*key*/, u64 slot) {
    if (!bitcask::Records::is_on_disk(slot)) {
      scan_start_position_ = {};  // Not on disk yet, so force another scan.
      return;
    }
    const auto location = bitcask::RecordLocation::unpack(slot);
    live_bytes_by_file_[location.segment] += location.length;
  };
  const Instant end = monotonic_now() + kScanTimeSlice;
  while (next_keydir_table_ < records.keydir().table_number_limit()) {
    next_keydir_table_ = records.keydir().for_each_in(next_keydir_table_, count);
    if (monotonic_now() >= end) return;
  }
  finish(manifest);
}

void LiveBytesScanner::finish(const bitcask::Manifest& manifest) {
  usage_ = {};
  for (const auto& [file, bytes] : live_bytes_by_file_) usage_.live += bytes;
  const auto add_dead_bytes = [&](u64 file, u64 bytes) {
    usage_.dead += bytes - std::min(bytes, live_bytes_by_file_[file]);
  };
  for (const auto& row : manifest.segments) {
    if (row.compacted && !row.is_obsolete_segment && row.segment < first_new_file_number_) {
      add_dead_bytes(row.segment, row.bytes);
    }
  }
  for (const auto& file : manifest.merged) {
    if (file.number < first_new_file_number_) {
      add_dead_bytes(file.number | bitcask::kMergedBit, file.bytes);
    }
  }
  live_bytes_by_file_.clear();
  next_keydir_table_ = 0;
}

}  // namespace snowflk::real
