// Fetches the values that one command needs from the log.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/state.hpp"
#include "core/bitcask/store/read_retries.hpp"
#include "core/bitcask/store/store.hpp"
#include "core/machine/machine.hpp"

namespace snowflk::node {

/// Returns the error message for a command that needs the corrupt value at `location`.
std::string corrupt_value_error(const bitcask::RecordLocation& location);

/// Reusable across commands: call `clear()` between them.
class ValueLoader {
 public:
  /// Returns the values loaded so far, for one attempt to execute the command.
  machine::LoadedValues loaded_values() {
    missing_locations_.clear();
    return {fetched_values_, missing_locations_};
  }
  /// Returns the location of a corrupt value that the last attempt requested, if any.
  [[nodiscard]] std::optional<bitcask::RecordLocation> damaged() const;
  /// Whether the value at `location` is known to be corrupt.
  [[nodiscard]] bool is_damaged(const bitcask::RecordLocation& location) const {
    return fetched_values_.is_damaged(location);
  }
  [[nodiscard]] bool is_reading() const { return reads_in_flight_ != 0; }
  /// Whether several reads are still in flight. Callers then postpone the retry, because rerunning
  /// the command after every read would take quadratic time.
  [[nodiscard]] bool has_multiple_reads_pending() const { return reads_in_flight_ > 1; }
  /// Total size of the records requested from disk.
  [[nodiscard]] u64 bytes() const { return bytes_; }
  /// Starts disk reads for the values that the last attempt was missing.
  void start_reads(const bitcask::Store& store, bitcask::Output out);
  /// Handles a completed disk read. Returns `unrelated_read` if another component issued it.
  /// `records` may cache the value.
  bitcask::ReadStatus on_read(bitcask::DiskReadId id,
                              std::expected<Bytes, bitcask::DiskError> bytes,
                              const bitcask::Store& store, bitcask::Records& records,
                              bitcask::Output out);

  /// The location of the corrupt record. REQUIRES: on_read() reported corruption.
  [[nodiscard]] const bitcask::RecordLocation& corrupt_location() const {
    return corrupt_record_location_;
  }
  void clear() {
    fetched_values_.clear();
    value_reads_.clear();
    reads_in_flight_ = 0;
    bytes_ = 0;
  }
  /// Like clear(), but keeps only the little memory that a command with a few keys needs.
  void release();

 private:
  struct ValueRead {
    bitcask::DiskReadId id;
    bitcask::RecordLocation location;
    bitcask::ReadRetries read_retries;
    bool is_in_flight = true;
    SNOWFLK_STATE(id, location, read_retries, is_in_flight);
  };
  void start_read(const bitcask::RecordLocation& location, bitcask::ReadRetries read_retries,
                  const bitcask::Store& store, bitcask::Output out);

  bitcask::FetchedValues fetched_values_;
  std::vector<ValueRead> value_reads_;  // sorted by id; emptied when none is in flight
  u64 reads_in_flight_ = 0;
  u64 bytes_ = 0;
  std::vector<bitcask::RecordLocation> missing_locations_;
  bitcask::RecordLocation corrupt_record_location_;
  SNOWFLK_STATE(fetched_values_, value_reads_, reads_in_flight_, bytes_,
                SNOWFLK_NOT_STATE(missing_locations_), corrupt_record_location_);
};

}  // namespace snowflk::node
