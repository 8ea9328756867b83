// Keeps the file LOG_END (format/log_end.hpp) up to date, through the background lane.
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
  /// The time between two records under load, and between two attempts on a full disk.
  static constexpr Duration kInterval = seconds(1);

  /// `exists`: the file is there, with its full size. `slot`: the one to write first.
  void start(bool exists, u64 slot);
  /// REQUIRES: the batch is durable.
  void advance(const LogEndRecord& record) { wanted_ = record; }
  /// The argument of the last advance().
  [[nodiscard]] const LogEndRecord& wanted() const { return wanted_; }
  /// From now on every record is urgent. If the disk was full, it is tried once more.
  void close();
  [[nodiscard]] bool is_closing() const { return closing_; }

  /// Starts a write if one is due. `idle`: no batch is expected soon, so the record is urgent.
  void flush(Instant now, bool idle, Output out);
  [[nodiscard]] Instant deadline() const { return !busy() && is_behind() ? next_at_ : kNever; }
  /// Whether wanted() is durable in the file, or the disk has no space for it.
  [[nodiscard]] bool is_settled() const { return !busy() && (!is_behind() || refused_); }

  /// The background lane is done up to `up_to`.
  void on_done(u64 up_to, Output out);
  [[nodiscard]] bool owns(u64 sequence) const {
    return first_operation_ <= sequence && sequence <= last_operation_;
  }
  /// The disk had no space: for a new file, or because it copies on write. The next attempt
  /// rewrites the whole slot. REQUIRES: owns(sequence).
  void on_no_space(u64 sequence, Output out);

 private:
  [[nodiscard]] bool busy() const { return last_operation_ != 0; }
  [[nodiscard]] bool is_behind() const { return recorded_ < wanted_.batch; }
  void write(Output out);

  LogEndRecord wanted_;
  BatchId in_flight_;
  BatchId recorded_;
  u64 slot_ = 0;
  bool exists_ = false;
  bool name_is_durable_ = false;
  bool refused_ = false;  // the latest attempt
  bool closing_ = false;
  Instant next_at_;
  u64 first_operation_ = 0;
  u64 last_operation_ = 0;  // 0: nothing is in flight
  std::vector<std::byte> bytes_;
  SNOWFLK_STATE(wanted_, in_flight_, recorded_, slot_, exists_, name_is_durable_, refused_,
                closing_, next_at_, first_operation_, last_operation_, bytes_);
};

}  // namespace snowflk::bitcask
