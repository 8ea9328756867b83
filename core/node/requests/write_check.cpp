#include "core/node/requests/write_check.hpp"

namespace snowflk::node {

WriteCheck::Verdict WriteCheck::of(const bitcask::RecordLocation& location,
                                   const bitcask::Store& store, bitcask::Output out) {
  if (location_ == location) return verdict_;
  location_ = location;
  fetch_.clear();
  fetch_.given().wanted.push_back(location);
  verdict_ = fetch_.damaged() ? Verdict::damaged : Verdict::reading;
  if (verdict_ == Verdict::reading) fetch_.ask(store, out);
  return verdict_;
}

bitcask::ReadStatus WriteCheck::on_read(bitcask::DiskReadId id,
                                        std::expected<Bytes, bitcask::DiskError> bytes,
                                        const bitcask::Store& store, bitcask::Records& records,
                                        bitcask::Output out) {
  const bitcask::ReadStatus fetched = fetch_.on_read(id, bytes, store, records, out);
  if (fetched == bitcask::ReadStatus::taken && !fetch_.is_reading()) verdict_ = Verdict::intact;
  if (fetched == bitcask::ReadStatus::rot) verdict_ = Verdict::damaged;
  if (fetched == bitcask::ReadStatus::failed) verdict_ = Verdict::unreadable;
  return fetched;
}

}  // namespace snowflk::node
