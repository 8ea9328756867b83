#include "real/disk/file_disk.hpp"

#include <sys/eventfd.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "core/base/assert.hpp"
#include "core/base/ring.hpp"
#include "core/bitcask/format/log_end.hpp"
#include "core/bitcask/io/reserve.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

constexpr int kTransientReadAttempts = 5;
constexpr Duration kTransientReadDelay = milliseconds(20);

/// Whether the read failed for a reason that may be transient, such as ENOMEM. Such failures are
/// not reported to the core, so they must be retried here.
bool is_transient_failure(const ReadResult& result) {
  return !result.bytes && !is_unreadable(result.bytes.error().error);
}

unsigned lane_index(bitcask::Lane lane) { return static_cast<unsigned>(lane); }

void signal_eventfd(int eventfd) {
  const int result = ::eventfd_write(eventfd, 1);
  // EAGAIN means that the eventfd's counter is full, so the eventfd is already readable.
  SNOWFLK_ASSERT(result == 0 || errno == EAGAIN);
}

/// Fills `bytes` if the page cache has all of them.
bool read_without_waiting(const Fd& file, MutableBytes bytes, u64 offset) {
  const iovec buffer{.iov_base = bytes.data(), .iov_len = bytes.size()};
  return std::cmp_equal(::preadv2(file.get(), &buffer, 1, static_cast<off_t>(offset), RWF_NOWAIT),
                        bytes.size());
}

bool is_free_space_probe(const bitcask::DiskAction& action) {
  const auto* create = std::get_if<bitcask::Create>(&action);
  return create != nullptr && create->file == bitcask::Reserve::kSpaceProbeFile;
}

DiskResult result_of(const bitcask::DiskOp& op, const std::optional<Failure>& failure) {
  if (!failure) return node::DiskDone{.lane = op.lane, .up_to = op.sequence};
  return FailedOperation{
      .refused = {.lane = op.lane, .sequence = op.sequence, .error = disk_error_of(*failure)},
      .failure = *failure,
      .is_free_space_probe = is_free_space_probe(op.action)};
}

}  // namespace

Result<std::unique_ptr<FileDisk>> FileDisk::start(const Directory& directory,
                                                  std::size_t open_files_max) {
  SNOWFLK_ASSERT(open_files_max >= kOpenFilesMin);
  Fd ready{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  if (!ready.open()) return fail_errno("create an eventfd");
  std::unique_ptr<FileDisk> disk{new FileDisk{directory, std::move(ready), open_files_max}};
  try {
    disk->operations_thread_ = std::jthread{std::bind_front(&FileDisk::run_operations, disk.get())};
    disk->reads_thread_ = std::jthread{std::bind_front(&FileDisk::run_reads, disk.get())};
    disk->sync_thread_ = std::jthread{std::bind_front(&FileDisk::run_delegated_syncs, disk.get())};
  } catch (const std::system_error& error) {
    return fail_errno("start a thread", error.code().value());
  }
  return disk;
}

// Leaves one descriptor for the read thread and one for the thread that syncs LOG_END.
FileDisk::FileDisk(const Directory& directory, Fd ready, std::size_t open_files_max)
    : directory_(directory),
      ready_eventfd_(std::move(ready)),
      operations_open_files_max_(std::min(FileTable::kOpenFilesMax, open_files_max / 2)),
      read_files_(directory, open_files_max - operations_open_files_max_ - 2) {}

FileDisk::~FileDisk() {
  {
    const std::lock_guard lock{mutex_};
    stopping_ = true;
  }
  operations_cv_.notify_one();
  reads_cv_.notify_one();
  sync_cv_.notify_one();
}

void FileDisk::read_from_cache(const std::function<void(const node::ReadDone&)>& on_read) {
  const std::size_t count = untried_reads_.size();
  for (std::size_t at = 0; at < count; ++at) {
    const bitcask::DiskRead read = untried_reads_[at];
    if (read_buffer_.size() < read.length) read_buffer_.resize(read.length);
    const MutableBytes bytes = MutableBytes{read_buffer_}.first(read.length);
    // If the file cannot be opened, the thread reports the error.
    auto file = read_files_.open(read.file);
    if (file && read_without_waiting(*file, bytes, read.offset)) {
      file.reset();
      on_read({.id = read.id, .bytes = bytes});
    } else {
      queued_reads_.push_back({.read = read, .file = file});
    }
  }
  untried_reads_.erase(untried_reads_.begin(),
                       untried_reads_.begin() + static_cast<std::ptrdiff_t>(count));
  release_if_large(read_buffer_);
}

void FileDisk::submit_queued() {
  if (!queued_ops_.empty() || !queued_reads_.empty()) {
    const std::lock_guard lock{mutex_};
    for (const auto& op : queued_ops_) {
      // The last close of an unlinked file frees its blocks. Close ours first, so that the event
      // loop does not pay for that.
      if (std::holds_alternative<bitcask::Unlink>(op.action)) read_files_.forget(op.action);
      lanes_[lane_index(op.lane)].push_back(op);
      ops_in_flight_[lane_index(op.lane)].push_back(op);
    }
    for (auto& read : queued_reads_) reads_.push_back(std::move(read));
  }
  if (!queued_ops_.empty()) operations_cv_.notify_one();
  if (!queued_reads_.empty()) reads_cv_.notify_one();
  queued_ops_.clear();
  queued_reads_.clear();
  if (!untried_reads_.empty()) signal_eventfd(ready_eventfd_.get());
}

void FileDisk::collect_results(std::vector<DiskResult>& results) {
  eventfd_t count = 0;
  ::eventfd_read(ready_eventfd_.get(), &count);
  const std::size_t first = results.size();
  {
    const std::lock_guard lock{mutex_};
    std::ranges::move(results_, std::back_inserter(results));
    results_.clear();
    wakeup_pending_ = false;
  }
  // Later reads must open a renamed or replaced file again.
  const auto retire_ops = [&](bitcask::Lane lane, u64 up_to) {
    auto& pending_ops = ops_in_flight_[lane_index(lane)];
    while (!pending_ops.empty() && pending_ops.front().sequence <= up_to) {
      read_files_.forget(pending_ops.front().action);
      pending_ops.erase(pending_ops.begin());
    }
  };
  for (std::size_t i = first; i < results.size(); ++i) {
    if (const auto* done = std::get_if<node::DiskDone>(&results[i])) {
      retire_ops(done->lane, done->up_to);
    } else if (const auto* failed = std::get_if<FailedOperation>(&results[i])) {
      retire_ops(failed->refused.lane, failed->refused.sequence);
    }
  }
}

Histogram FileDisk::sync_latency() {
  const std::lock_guard lock{mutex_};
  return sync_latency_;
}

void FileDisk::run_operations() {
  FileTable files{directory_, operations_open_files_max_};
  std::unique_lock lock{mutex_};
  auto& log = lanes_[lane_index(bitcask::Lane::log)];
  auto& background = lanes_[lane_index(bitcask::Lane::background)];
  for (;;) {
    operations_cv_.wait(lock, [&] {
      return stopping_ || !log.empty() || (!background.empty() && !delegated_sync_);
    });
    if (stopping_) return;
    auto& lane = log.empty() ? background : log;
    const bitcask::DiskOp op = lane.front();
    lane.erase(lane.begin());
    if (&lane == &background && delegate_sync(op, files)) continue;
    lock.unlock();
    const Instant started_at = monotonic_now();
    const auto op_failure = files.perform(op.action);
    const Duration latency = monotonic_now() - started_at;
    lock.lock();
    if (std::holds_alternative<bitcask::Sync>(op.action)) sync_latency_.add(latency);
    post_result(result_of(op, op_failure));
    // The core waits only for a batch's sync, so skip the wakeup for its write.
    const bool sync_follows = &lane == &log && std::holds_alternative<bitcask::Write>(op.action) &&
                              !log.empty() &&
                              std::holds_alternative<bitcask::Sync>(log.front().action);
    if (op_failure || !sync_follows) wake_loop(lock);
  }
}

/// Hands a LOG_END sync to the sync thread, and returns true if it did. REQUIRES: mutex_ is held.
bool FileDisk::delegate_sync(const bitcask::DiskOp& op, FileTable& files) {
  const auto* sync = std::get_if<bitcask::Sync>(&op.action);
  if (sync == nullptr || sync->file != bitcask::kLogEndFile) return false;
  auto shared = files.share_open_file(sync->file);
  if (!shared) return false;
  delegated_sync_.emplace(DelegatedSync{op, *std::move(shared)});
  sync_cv_.notify_one();
  return true;
}

void FileDisk::run_delegated_syncs() {
  std::unique_lock lock{mutex_};
  for (;;) {
    sync_cv_.wait(lock, [&] { return stopping_ || delegated_sync_; });
    if (stopping_) return;
    DelegatedSync& sync = *delegated_sync_;
    lock.unlock();
    const auto failure = sync.files.perform(sync.op.action);
    lock.lock();
    post_result(result_of(sync.op, failure));
    delegated_sync_.reset();
    operations_cv_.notify_one();
    wake_loop(lock);
  }
}

void FileDisk::run_reads() {
  std::unique_lock lock{mutex_};
  for (;;) {
    reads_cv_.wait(lock, [&] { return stopping_ || !reads_.empty(); });
    if (stopping_) return;
    const PendingRead pending = std::move(reads_.front());
    reads_.erase(reads_.begin());
    lock.unlock();
    ReadResult result{
        .id = pending.read.id, .file = pending.read.file, .bytes = read_from_disk(pending)};
    for (int attempts = 1; attempts < kTransientReadAttempts && is_transient_failure(result);
         ++attempts) {
      sleep_for(kTransientReadDelay);
      result.bytes = read_from_disk(pending);
    }
    lock.lock();
    post_result(std::move(result));
    wake_loop(lock);
  }
}

Result<std::vector<std::byte>> FileDisk::read_from_disk(const PendingRead& pending) const {
  const bitcask::DiskRead& read = pending.read;
  const auto failed = [&](int error) {
    return std::unexpected{read_failure(directory_.path(), read.file, read.offset, error)};
  };
  FileTable local_files{directory_};
  std::shared_ptr<Fd> file = pending.file.lock();
  if (!file) file = local_files.open(read.file);
  if (!file) return failed(errno);
  std::vector<std::byte> bytes(read.length);
  const auto bytes_read = pread_fully(file->get(), bytes, read.offset);
  if (!bytes_read) return failed(bytes_read.error());
  bytes.resize(*bytes_read);
  return bytes;
}

/// Queues a result. DiskDone is cumulative, so consecutive ones of a lane are merged. REQUIRES:
/// mutex_ is held.
void FileDisk::post_result(DiskResult result) {
  auto* done = std::get_if<node::DiskDone>(&result);
  auto* previous = results_.empty() ? nullptr : std::get_if<node::DiskDone>(&results_.back());
  if (done != nullptr && previous != nullptr && previous->lane == done->lane) {
    previous->up_to = done->up_to;
  } else {
    results_.push_back(std::move(result));
  }
}

/// Releases the mutex while signalling, so that the event loop does not immediately block on it.
void FileDisk::wake_loop(std::unique_lock<std::mutex>& lock) {
  if (std::exchange(wakeup_pending_, true)) return;
  lock.unlock();
  signal_eventfd(ready_eventfd_.get());
  lock.lock();
}

}  // namespace snowflk::real
