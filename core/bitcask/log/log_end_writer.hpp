// Creates the LOG_END file (format/log_end.hpp) and keeps its synced slots up to date, using the
// background disk queue. They cover a power failure; the writer's receipts cover a killed process.
//
// A record may lag behind the log, but never names a batch that is not durable. Only a shutdown
// waits for it. The file is overwritten in place, so it needs no free space once it exists.
#pragma once

#include <vector>

#include "core/bitcask/format/log_end.hpp"
#include "core/bitcask/io/output.hpp"

namespace snowflk::bitcask {

class LogEndWriter {
 public:
  /// The longest interval between updates under load, and that between retries on a full disk.
  static constexpr Duration kUpdateInterval = seconds(1);
  /// An update costs about as much as a batch, so one for this many takes under 3 % of the time.
  static constexpr u64 kBatchesPerUpdate = 40;

  /// `exists`: the file is present with its full size. `slot`: the slot to write first.
  void start(bool exists, u64 slot);
  /// Sets the record to write next. REQUIRES: the batch that it names is durable.
  void advance(const LogEndRecord& record) { latest_log_end_ = record; }
  /// The latest record passed to advance(), which may not be written yet.
  [[nodiscard]] const LogEndRecord& latest() const { return latest_log_end_; }
  /// Prepares for shutdown: updates are no longer delayed, and one that hit a full disk is retried.
  void close();
  [[nodiscard]] bool is_closing() const { return closing_; }

  /// Starts a write if one is due. If the log is `idle`, it is due at once.
  void flush(Instant now, bool idle, Output out);
  [[nodiscard]] Instant deadline() const {
    return !busy() && is_behind() ? next_log_end_write_at_ : kNever;
  }
  /// Whether latest() is durable in the file, or the disk has no space for it.
  [[nodiscard]] bool has_no_pending_io() const {
    return !busy() && (!is_behind() || last_write_lacked_space_);
  }

  /// Handles the completion of background disk operations through sequence number `up_to`.
  void on_done(u64 up_to, Output out);
  [[nodiscard]] bool owns(u64 sequence) const {
    return first_operation_ <= sequence && sequence <= last_operation_;
  }
  /// Handles ENOSPC from creating the file, or from overwriting it on a copy-on-write file system.
  /// The next attempt rewrites the whole slot. REQUIRES: owns(sequence).
  void on_no_space(u64 sequence, Output out);

 private:
  [[nodiscard]] bool busy() const { return last_operation_ != 0; }
  [[nodiscard]] bool is_behind() const { return recorded_batch_ < latest_log_end_.batch; }
  void write(Output out);

  LogEndRecord latest_log_end_;
  BatchId in_flight_;
  BatchId recorded_batch_;
  u64 slot_ = 0;
  bool exists_ = false;
  bool name_is_durable_ = false;
  bool last_write_lacked_space_ = false;  // the last attempt failed for lack of space
  bool closing_ = false;
  Instant next_log_end_write_at_;
  u64 first_operation_ = 0;
  u64 last_operation_ = 0;  // last disk operation in flight; 0 if none
  std::vector<std::byte> bytes_;
  SNOWFLK_STATE(latest_log_end_, in_flight_, recorded_batch_, slot_, exists_, name_is_durable_,
                last_write_lacked_space_, closing_, next_log_end_write_at_, first_operation_,
                last_operation_, bytes_);
};

}  // namespace snowflk::bitcask
