#include "real/watch/live_bytes.hpp"

#include <algorithm>
#include <utility>

#include "real/os/clock.hpp"

namespace snowflk::real {

void LiveBytes::walk(const node::Node& node) {
  constexpr Duration kStep{100'000};
  if (node.raft() == nullptr) return;
  const bitcask::Records& records = node.replica().records();
  const bitcask::Manifest& manifest = node.store().manifest();
  if (table_ == 0) {
    const std::pair present{node.applied_index(), manifest.generation};
    if (std::exchange(scan_started_at_, present) == present) return;
    next_file_ = node.store().next_number();
  }
  const auto count = [&](Bytes /*key*/, u64 slot) {
    if (!bitcask::Records::is_on_disk(slot)) {
      scan_started_at_ = {};  // Not on disk yet, so force another scan.
      return;
    }
    const auto location = bitcask::RecordLocation::unpack(slot);
    live_[location.segment] += location.length;
  };
  const Instant end = monotonic_now() + kStep;
  while (table_ < records.keydir().tables_end()) {
    table_ = records.keydir().for_each_in(table_, count);
    if (monotonic_now() >= end) return;
  }
  finish(manifest);
}

void LiveBytes::finish(const bitcask::Manifest& manifest) {
  use_ = {};
  for (const auto& [file, bytes] : live_) use_.live += bytes;
  const auto count_dead = [&](u64 file, u64 bytes) {
    use_.dead += bytes - std::min(bytes, live_[file]);
  };
  for (const auto& row : manifest.segments) {
    if (row.compacted && !row.doomed && row.segment < next_file_) {
      count_dead(row.segment, row.bytes);
    }
  }
  for (const auto& file : manifest.merged) {
    if (file.number < next_file_) count_dead(file.number | bitcask::kMergedBit, file.bytes);
  }
  live_.clear();
  table_ = 0;
}

}  // namespace snowflk::real
