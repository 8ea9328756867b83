// Issues the disk reads for one command's values and verifies their checksums.
#include "core/node/apply/value_loader.hpp"

#include <algorithm>
#include <set>

namespace snowflk::node {

std::string corrupt_value_error(const bitcask::RecordLocation& location) {
  std::string text = "MISCONF the value of a key is damaged";
  if (!location.is_lost()) {
    text += " (" + bitcask::file_name(bitcask::data_file(location.segment)) + " at offset " +
            std::to_string(location.offset) + ")";
  }
  return text + ": unless another member restores it, delete or overwrite the key";
}

std::optional<bitcask::RecordLocation> ValueLoader::damaged() const {
  for (const bitcask::RecordLocation& location : missing_locations_) {
    if (is_damaged(location)) return location;
  }
  return std::nullopt;
}

void ValueLoader::start_reads(const bitcask::Store& store, bitcask::Output out) {
  std::set<bitcask::RecordLocation> in_flight;
  std::erase_if(value_reads_, [](const ValueRead& read) { return !read.is_in_flight; });
  for (const ValueRead& read : value_reads_) in_flight.insert(read.location);
  const bool may_repeat = is_reading() || missing_locations_.size() > 1;
  for (const bitcask::RecordLocation& location : missing_locations_) {
    if (is_damaged(location) || (may_repeat && !in_flight.insert(location).second)) continue;
    start_read(location, {}, store, out);
    bytes_ += location.length;
  }
}

void ValueLoader::start_read(const bitcask::RecordLocation& location,
                             bitcask::ReadRetries read_retries, const bitcask::Store& store,
                             bitcask::Output out) {
  const bitcask::DiskReadId id = store.read_record(location, out);
  SNOWFLK_ASSERT(value_reads_.empty() || value_reads_.back().id < id);
  value_reads_.push_back({.id = id, .location = location, .read_retries = read_retries});
  reads_in_flight_ += 1;
}

void ValueLoader::release() {
  constexpr std::size_t kKeptCapacityMax = 4;
  if (std::max(value_reads_.capacity(), missing_locations_.capacity()) > kKeptCapacityMax) {
    *this = {};
    return;
  }
  fetched_values_ = {};
  clear();
}

bitcask::ReadStatus ValueLoader::on_read(bitcask::DiskReadId id,
                                         std::expected<Bytes, bitcask::DiskError> bytes,
                                         const bitcask::Store& store, bitcask::Records& records,
                                         bitcask::Output out) {
  const auto found = std::ranges::lower_bound(value_reads_, id, {}, &ValueRead::id);
  if (found == value_reads_.end() || found->id != id || !found->is_in_flight) {
    return bitcask::ReadStatus::unrelated_read;
  }
  const bitcask::RecordLocation location = found->location;
  bitcask::ReadRetries read_retries = found->read_retries;
  found->is_in_flight = false;
  reads_in_flight_ -= 1;
  if (!is_reading()) value_reads_.clear();

  const auto record =
      bytes ? store.check_record(location, *bytes) : std::unexpected{bitcask::ReadFault::too_short};
  if (record) {
    fetched_values_.add(location, record->value);
    records.cache_value(location, record->value);
    return bitcask::ReadStatus::handled;
  }
  if (store.was_merged(location)) {
    // A merge has moved the record. The command is retried and requests the new location.
    return bitcask::ReadStatus::handled;
  }
  const bitcask::ReadVerdict verdict = read_retries.on_failed_read(record.error());
  if (verdict == bitcask::ReadVerdict::retry_read) {
    start_read(location, read_retries, store, out);
    return bitcask::ReadStatus::handled;
  }
  corrupt_record_location_ = location;
  if (verdict == bitcask::ReadVerdict::failed) return bitcask::ReadStatus::failed;
  fetched_values_.add_damaged(location);
  return bitcask::ReadStatus::corruption;
}

}  // namespace snowflk::node
