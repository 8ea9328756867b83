#include "real/embedded/inline_driver.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>

#include <algorithm>

#include "real/embedded/store_error.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

/// wait_until() gives up after this many failed disk operations, which takes a few seconds.
constexpr u64 kDiskFailuresMax = 40;
/// The minimum time slice for merges and snapshots in progress.
constexpr Duration kMaintenanceSliceMin = microseconds(500);
/// Smaller batches are synced inline, because starting a thread costs as much time as it saves.
constexpr std::size_t kAsyncBatchBytesMin = 64U << 10;
/// Smaller files are synced and unlinked inline, because that is fast.
constexpr off_t kAsyncFileBytesMin = 1 << 20;
/// While a background task runs, the caller may write tens of megabytes. A store with smaller
/// segments than this is meant to stay small, so it does that work inline.
constexpr u64 kAsyncSegmentBytesMin = 32U << 20;
/// Each lane's background task may hold one more file open.
constexpr std::size_t kForegroundFilesMax = FileTable::kOpenFilesMax - bitcask::kLaneCount;

bool is_large_file(const Directory& directory, bitcask::FileId file) {
  struct stat status{};
  return ::fstatat(directory.fd(), bitcask::file_name(file).c_str(), &status, 0) == 0 &&
         status.st_size >= kAsyncFileBytesMin;
}

bool needs_no_open_file(const bitcask::DiskOp& op) {
  return std::holds_alternative<bitcask::Unlink>(op.action) ||
         std::holds_alternative<bitcask::SyncDirectory>(op.action);
}

}  // namespace

InlineDriver::OffloadedOps::OffloadedOps(FileTable files,
                                         std::span<const bitcask::DiskOp> operations)
    : task([this, table = std::move(files),
            owned_ops = std::vector(operations.begin(), operations.end())]() mutable {
        for (; done < owned_ops.size(); ++done) {
          failure = table.perform(owned_ops[done].action);
          if (failure) return;
        }
      }) {}

InlineDriver::InlineDriver(const node::Options& options, Directory directory, const BootFiles& boot)
    : directory_(std::move(directory)),
      files_(directory_, kForegroundFilesMax),
      overlay_(directory_),
      node_(options) {
  step(node::Booted{.entropy = entropy(), .files = boot.files, .ids = boot.ids});
  wait_until([this] {
    const raft::Raft* raft = node_.raft();
    if (raft != nullptr && !raft->configuration().is_only_voter(node_.options().self)) {
      throw BitcaskError{"the directory belongs to a cluster, and is not a standalone store"};
    }
    return raft != nullptr && raft->role() == raft::Role::leader &&
           node_.applied_index() == raft->log().last_index();
  });
  // A new directory gets its LOG_END before the first write.
  while (!has_file(node_.files(), bitcask::kLogEndFile, bitcask::kLogEndBytes) &&
         execute_next(bitcask::Lane::background)) {
  }
}

node::Now InlineDriver::node_time() const {
  return {.monotonic = monotonic_now() + clock_offset_, .wall = wall_now()};
}

void InlineDriver::throw_if_failed() const {
  if (!halt_reason_.empty()) throw store_error(halt_reason_);
  if (!node_.refusing_reason().empty() && !node_.is_repairing()) {
    throw store_error(node_.refusing_reason());
  }
}

void InlineDriver::step(const node::Input& input) {
  throw_if_failed();
  node_.step(node_time(), input, effects_);
  queue_effects();
}

void InlineDriver::queue_effects() {
  for (const auto& op : effects_.disk) lane_queue(op.lane).push_back(op);
  reads_.insert(reads_.end(), effects_.reads.begin(), effects_.reads.end());
  for (const auto& reply : effects_.replies) {
    reply_count_ += 1;
    const auto view = machine::decode_reply(reply.reply);
    if (view && view->head().kind == machine::ReplyKind::error && error_.empty()) {
      error_ = as_text(view->head().bytes);
    }
  }
  if (!effects_.halt.empty()) halt_reason_ = effects_.halt.front().reason;
}

/// If a failed system call halts the node, reports that failure as the reason, because the core
/// knows neither the path nor the errno.
void InlineDriver::step_after_failure(const node::Input& input, const Failure& failure) {
  step(input);
  if (!halt_reason_.empty()) halt_reason_ = failure.text;
}

/// Executes the next operation of `lane` and reports it to the node. Returns false if there is
/// none.
bool InlineDriver::execute_next(bitcask::Lane lane) {
  throw_if_failed();
  auto& queued_ops = lane_queue(lane);
  if (queued_ops.empty()) return false;
  const bool is_log_lane = lane == bitcask::Lane::log;
  if (is_log_lane ? batch_sync_ : background_ops_) {
    is_log_lane ? end_batch_sync() : finish_background_task();
    return true;
  }
  const bitcask::DiskAction action = queued_ops.front().action;
  release_unlinked_file(action);
  report_result(lane, is_read_only() ? overlay_.perform(action) : files_.perform(action));
  const auto* write = std::get_if<bitcask::Write>(&action);
  if (is_log_lane && write != nullptr && write->bytes.size() >= kAsyncBatchBytesMin) {
    begin_batch_sync();
  }
  return true;
}

/// Reports the result of the first operation of `lane` to the node.
void InlineDriver::report_result(bitcask::Lane lane, const std::optional<Failure>& failure) {
  auto& queued_ops = lane_queue(lane);
  const bitcask::DiskOp op = queued_ops.front();
  queued_ops.erase(queued_ops.begin());
  if (failure) {
    disk_failures_ += 1;
    last_disk_error_ = failure->text;
    step_after_failure(
        node::DiskOpFailed{.lane = lane, .sequence = op.sequence, .error = disk_error_of(*failure)},
        *failure);
  } else {
    step(node::DiskDone{.lane = lane, .up_to = op.sequence});
  }
}

void InlineDriver::begin_batch_sync() {
  const auto& queued_ops = lane_queue(bitcask::Lane::log);
  if (queued_ops.empty() || is_read_only() || !halt_reason_.empty()) return;
  const auto* sync = std::get_if<bitcask::Sync>(&queued_ops.front().action);
  if (sync == nullptr) return;
  if (auto files = files_.share_open_file(sync->file)) {
    // Start writeback while the thread is being created. The sync reports any write error.
    ::sync_file_range(files->open(sync->file)->get(), 0, 0, SYNC_FILE_RANGE_WRITE);
    // The receipt is left to end_batch_sync(), because the thread has only this one file.
    const bitcask::DiskOp op{.action = bitcask::Sync{.file = sync->file}};
    batch_sync_.emplace(*std::move(files), std::span{&op, 1});
  }
}

/// Reports the sync as done before it completes, so that the node applies the batch in parallel.
/// This is unobservable: the step's effects are held until the sync completes, and a failed log
/// sync halts the node anyway.
void InlineDriver::end_batch_sync() {
  SNOWFLK_ASSERT(batch_sync_.has_value());
  auto& queued_ops = lane_queue(bitcask::Lane::log);
  const node::DiskDone synced{.lane = bitcask::Lane::log, .up_to = queued_ops.front().sequence};
  auto receipt = std::get<bitcask::Sync>(queued_ops.front().action).receipt;
  std::vector<std::byte> receipt_bytes;  // The step may reuse the node's buffer.
  if (receipt) {
    receipt_bytes.assign(receipt->bytes.begin(), receipt->bytes.end());
    receipt->bytes = receipt_bytes;
  }
  // Assume failure until the sync completes, so that the node stays halted if step() throws.
  halt_reason_ = machine::kDiskErrorText;
  node_.step(node_time(), synced, effects_);
  batch_sync_->task.wait();
  halt_reason_ = batch_sync_->failure ? batch_sync_->failure->text : "";
  batch_sync_.reset();
  throw_if_failed();
  if (receipt) files_.perform(*receipt);
  queued_ops.erase(queued_ops.begin());
  queue_effects();
}

/// Starts a background task if the next operation on the background lane is slow. Returns whether
/// such a task is running.
bool InlineDriver::offload_background_ops() {
  throw_if_failed();
  if (background_ops_) return !background_ops_->task.is_done();
  const auto& queued_ops = lane_queue(bitcask::Lane::background);
  if (queued_ops.empty() || is_read_only()) return false;
  if (node_.options().segment_bytes < kAsyncSegmentBytesMin) return false;
  const auto* sync = std::get_if<bitcask::Sync>(&queued_ops.front().action);
  const auto* unlink = std::get_if<bitcask::Unlink>(&queued_ops.front().action);
  if (sync == nullptr && unlink == nullptr) return false;
  if (!is_large_file(directory_, sync != nullptr ? sync->file : unlink->file)) return false;
  auto files = sync != nullptr ? files_.share_open_file(sync->file) : FileTable{directory_};
  if (!files) return false;
  const std::span operations{
      queued_ops.begin(),
      std::find_if_not(queued_ops.begin() + 1, queued_ops.end(), needs_no_open_file)};
  for (const bitcask::DiskOp& op : operations) release_unlinked_file(op.action);
  background_ops_.emplace(*std::move(files), operations);
  return true;
}

void InlineDriver::finish_background_task() {
  SNOWFLK_ASSERT(background_ops_.has_value());
  background_ops_->task.wait();
  const std::size_t done = background_ops_->done;
  const std::optional<Failure> failure = background_ops_->failure;
  background_ops_.reset();
  for (std::size_t op_index = 0; op_index < done; ++op_index) {
    // A read may have reopened the file while the task was running.
    release_unlinked_file(lane_queue(bitcask::Lane::background).front().action);
    report_result(bitcask::Lane::background, std::nullopt);
  }
  if (failure) report_result(bitcask::Lane::background, failure);
}

/// Closes and unmaps a file that `action` unlinks, so that its disk space is released.
void InlineDriver::release_unlinked_file(const bitcask::DiskAction& action) {
  const auto* unlink = std::get_if<bitcask::Unlink>(&action);
  if (unlink == nullptr) return;
  mapped_files_.forget(unlink->file);
  files_.forget(action);
}

bool InlineDriver::has_written(LogIndex index) const {
  if (node_.store().durable_index() >= index) return true;
  const auto is_write = [](const bitcask::DiskOp& op) {
    return std::holds_alternative<bitcask::Write>(op.action);
  };
  return node_.store().last_written_index() >= index &&
         std::ranges::none_of(lanes_[static_cast<unsigned>(bitcask::Lane::log)], is_write);
}

/// Returns fewer bytes than requested at the end of the file.
Result<Bytes> InlineDriver::read(const bitcask::DiskRead& read) {
  const auto read_error = [&](int error) {
    return std::unexpected{read_failure(directory_.path(), read.file, read.offset, error)};
  };
  if (const auto overlay_bytes = overlay_.read(read)) return *overlay_bytes;
  if (buffer_.size() < read.length) buffer_.resize(read.length);
  const auto file = files_.open(read.file);
  if (!file) return read_error(errno);
  const auto bytes_read =
      pread_fully(file->get(), MutableBytes{buffer_}.first(read.length), read.offset);
  if (!bytes_read) return read_error(bytes_read.error());
  return Bytes{buffer_}.first(*bytes_read);
}

void InlineDriver::complete_read(const bitcask::DiskRead& request) {
  const Result<Bytes> bytes = read(request);
  if (bytes) return step(node::ReadDone{.id = request.id, .bytes = *bytes});
  if (!is_unreadable(bytes.error().error)) {
    halt_reason_ = bytes.error().text;
    throw BitcaskError{halt_reason_};
  }
  step_after_failure(
      node::ReadDone{.id = request.id, .bytes = std::unexpected{bitcask::DiskError::io}},
      bytes.error());
}

bool InlineDriver::advance() {
  return execute_next(bitcask::Lane::log) || advance_background_ops(true);
}

/// With `blocking`, blocks on slow operations instead of leaving them to a background task.
bool InlineDriver::advance_background_ops(bool blocking) {
  if (!reads_.empty()) {
    const bitcask::DiskRead next = reads_.front();
    reads_.erase(reads_.begin());
    complete_read(next);
    return true;
  }
  if ((blocking || !offload_background_ops()) && execute_next(bitcask::Lane::background)) {
    return true;
  }
  if (effects_.deadline > monotonic_now()) return false;
  step(node::DeadlinePassed{});
  return true;
}

void InlineDriver::wait_until(const std::function<bool()>& done) {
  const u64 failures_before = disk_failures_;
  while (!done()) {
    if (advance()) continue;
    if (disk_failures_ - failures_before > kDiskFailuresMax) {
      throw store_error(std::string{machine::kDiskFullText} + " (" + last_disk_error_ + ")");
    }
    const i64 remaining_ms = (effects_.deadline - monotonic_now()).value / 1'000'000;
    ::poll(nullptr, 0, static_cast<int>(std::clamp<i64>(remaining_ms, 1, 100)));
  }
}

void InlineDriver::run_maintenance(Instant started_at) {
  const Instant now = monotonic_now();
  const Instant end = now + std::max(now - started_at, kMaintenanceSliceMin);
  // On a full disk, wait for unlinks, because the caller needs the space now.
  while (advance_background_ops(node_.is_full()) && monotonic_now() < end) {
  }
}

// The node writes a sync marker after an idle delay, which is skipped by advancing its clock. If
// the segment is full, it first creates a new one and then needs a second delay.
void InlineDriver::write_sync_marker() {
  const auto has_sync_marker = [this] {
    while (execute_next(bitcask::Lane::log)) {
    }
    return node_.store().is_log_idle();
  };
  for (int delays_skipped = 0; delays_skipped < 2 && !has_sync_marker(); ++delays_skipped) {
    clock_offset_ = clock_offset_ + bitcask::Store::kSyncMarkerDelay;
    step(node::DeadlinePassed{});
    while (!has_sync_marker() && execute_next(bitcask::Lane::background)) {
    }
  }
}

void InlineDriver::sync_log() {
  if (batch_sync_) batch_sync_->task.wait();
  const auto& queued_ops = lane_queue(bitcask::Lane::log);
  if (!queued_ops.empty() && !batch_sync_ && halt_reason_.empty()) {
    const auto* sync = std::get_if<bitcask::Sync>(&queued_ops.front().action);
    if (sync != nullptr) files_.perform(bitcask::Sync{.file = sync->file});
  }
  files_.perform(bitcask::Sync{.file = bitcask::kLogEndFile});
}

std::optional<Bytes> InlineDriver::value_at(const bitcask::RecordLocation& location) {
  if (location.is_lost()) return std::nullopt;
  const bitcask::DiskRead request{.id = {},
                                  .file = bitcask::data_file(location.segment),
                                  .offset = location.offset,
                                  .length = location.length};
  const auto mapped =
      overlay_.has(request.file) ? std::nullopt : mapped_files_.read(request, files_);
  const Result<Bytes> bytes = mapped ? Result<Bytes>{*mapped} : read(request);
  if (!bytes) throw BitcaskError{bytes.error().text};
  const auto record = node_.store().check_record(location, *bytes);
  return record ? std::optional{record->value} : std::nullopt;
}

}  // namespace snowflk::real
