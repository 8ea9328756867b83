#include "core/node/requests/write_check.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {

WriteCheck::Verdict WriteCheck::of(std::span<const bitcask::RecordLocation> locations,
                                   const bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(!locations.empty());
  std::vector<bitcask::RecordLocation> sorted{locations.begin(), locations.end()};
  std::ranges::sort(sorted);
  const bool is_same_check =
      std::ranges::includes(places_, sorted) &&
      (verdict_ != Verdict::damaged || std::ranges::binary_search(sorted, damaged_));
  if (is_same_check) return verdict_;
  places_ = std::move(sorted);
  fetch_.clear();
  fetch_.loaded_values().wanted = places_;
  damaged_ = bitcask::kCorruptValueLocation;
  verdict_ = fetch_.damaged() ? Verdict::damaged : Verdict::reading;
  if (verdict_ == Verdict::reading) fetch_.start_reads(store, out);
  return verdict_;
}

bitcask::ReadStatus WriteCheck::on_read(bitcask::DiskReadId id,
                                        std::expected<Bytes, bitcask::DiskError> bytes,
                                        const bitcask::Store& store, bitcask::Records& records,
                                        bitcask::Output out) {
  const bitcask::ReadStatus status = fetch_.on_read(id, bytes, store, records, out);
  if (status == bitcask::ReadStatus::taken && !fetch_.is_reading() &&
      verdict_ == Verdict::reading) {
    verdict_ = Verdict::intact;
  }
  if (status == bitcask::ReadStatus::corruption) {
    verdict_ = Verdict::damaged;
    damaged_ = fetch_.corrupt_location();
  }
  if (status == bitcask::ReadStatus::failed) verdict_ = Verdict::unreadable;
  return status;
}

}  // namespace snowflk::node
