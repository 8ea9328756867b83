#include "core/node/requests/write_check.hpp"

#include <algorithm>

#include "core/base/assert.hpp"

namespace snowflk::node {

WriteCheck::Verdict WriteCheck::of(std::span<const bitcask::RecordLocation> places,
                                   const bitcask::Store& store, bitcask::Output out) {
  SNOWFLK_ASSERT(!places.empty());
  std::vector<bitcask::RecordLocation> sorted{places.begin(), places.end()};
  std::ranges::sort(sorted);
  const bool continues =
      std::ranges::includes(places_, sorted) &&
      (verdict_ != Verdict::damaged || std::ranges::binary_search(sorted, damaged_));
  if (continues) return verdict_;
  places_ = std::move(sorted);
  fetch_.clear();
  fetch_.given().wanted = places_;
  damaged_ = bitcask::kCorruptValueLocation;
  verdict_ = fetch_.damaged() ? Verdict::damaged : Verdict::reading;
  if (verdict_ == Verdict::reading) fetch_.ask(store, out);
  return verdict_;
}

bitcask::ReadStatus WriteCheck::on_read(bitcask::DiskReadId id,
                                        std::expected<Bytes, bitcask::DiskError> bytes,
                                        const bitcask::Store& store, bitcask::Records& records,
                                        bitcask::Output out) {
  const bitcask::ReadStatus fetched = fetch_.on_read(id, bytes, store, records, out);
  if (fetched == bitcask::ReadStatus::taken && !fetch_.is_reading() &&
      verdict_ == Verdict::reading) {
    verdict_ = Verdict::intact;
  }
  if (fetched == bitcask::ReadStatus::rot) {
    verdict_ = Verdict::damaged;
    damaged_ = fetch_.rotten();
  }
  if (fetched == bitcask::ReadStatus::failed) verdict_ = Verdict::unreadable;
  return fetched;
}

}  // namespace snowflk::node
