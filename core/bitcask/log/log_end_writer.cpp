#include "core/bitcask/log/log_end_writer.hpp"

#include <utility>

namespace snowflk::bitcask {

void LogEndWriter::start(bool exists, u64 slot) {
  exists_ = name_is_durable_ = exists;  // Startup always syncs the directory.
  slot_ = slot;
}

void LogEndWriter::close() {
  if (!std::exchange(closing_, true) && !busy()) last_write_lacked_space_ = false;
}

void LogEndWriter::flush(Instant now, bool idle, Output out) {
  if (busy() || !is_behind()) return;
  const bool is_far_behind =
      latest_log_end_.batch.sequence >= recorded_batch_.sequence + kBatchesPerUpdate;
  const bool urgent = (idle || closing_ || is_far_behind) && !last_write_lacked_space_;
  if (!urgent && now < next_log_end_write_at_) return;
  next_log_end_write_at_ = now + kUpdateInterval;
  last_write_lacked_space_ = false;
  if (exists_) return write(out);
  first_operation_ = last_operation_ =
      out.disk.issue(Lane::background, Create{.file = kLogEndFile, .size = kLogEndBytes});
}

void LogEndWriter::write(Output out) {
  bytes_.resize(kLogEndSlotBytes);
  encode_log_end(latest_log_end_, bytes_);
  in_flight_ = latest_log_end_.batch;
  const Write slot{.file = kLogEndFile, .offset = slot_ * kLogEndSlotBytes, .bytes = bytes_};
  first_operation_ = out.disk.issue(Lane::background, slot);
  last_operation_ = out.disk.issue(Lane::background, Sync{.file = kLogEndFile});
  if (!name_is_durable_) last_operation_ = out.disk.issue(Lane::background, SyncDirectory{});
}

void LogEndWriter::on_done(u64 up_to, Output out) {
  if (!busy() || up_to < last_operation_) return;
  last_operation_ = 0;
  if (last_write_lacked_space_) return;
  if (!std::exchange(exists_, true)) return write(out);
  name_is_durable_ = true;
  recorded_batch_ = in_flight_;
  slot_ = 1 - slot_;
}

void LogEndWriter::on_no_space(u64 sequence, Output out) {
  last_write_lacked_space_ = true;
  on_done(sequence, out);
}

}  // namespace snowflk::bitcask
