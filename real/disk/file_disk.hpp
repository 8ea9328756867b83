// Asynchronous disk I/O for the server, so that the event loop does not wait for the disk.
//
// One thread executes the operations of all lanes (the core's FIFO queues of disk operations).
// Reads are served inline from the page cache if possible, and otherwise by a second thread. A
// third thread syncs LOG_END: that happens every few batches and after every burst of writes, and
// must not delay the next batch.
//
// The event loop submits operations, is woken through `ready_fd()`, and collects the results. The
// bytes of a Write are not copied: the core keeps them alive until their DiskDone.
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <variant>
#include <vector>

#include "core/io/boundary.hpp"
#include "real/disk/file_table.hpp"
#include "real/os/fd.hpp"
#include "real/os/histogram.hpp"

namespace snowflk::real {

/// A finished read, which owns its bytes.
struct ReadResult {
  bitcask::DiskReadId id;
  bitcask::FileId file;
  Result<std::vector<std::byte>> bytes;
};

struct FailedOperation {
  node::DiskOpFailed refused;  // the input that reports this failure to the core
  Failure failure;
  bool is_free_space_probe = false;  // the operation only probed for free space
};

using DiskResult = std::variant<node::DiskDone, FailedOperation, ReadResult>;

class FileDisk {
 public:
  static constexpr std::size_t kOpenFilesMin = 16;
  static constexpr std::size_t kOpenFilesMax = 384;

  /// Starts the threads, which keep at most `open_files_max` files open. `directory` must outlive
  /// the result. REQUIRES: open_files_max >= kOpenFilesMin.
  static Result<std::unique_ptr<FileDisk>> start(const Directory& directory,
                                                 std::size_t open_files_max = kOpenFilesMax);
  /// Stops all threads. Pending operations may or may not be executed.
  ~FileDisk();
  FileDisk(const FileDisk&) = delete;
  FileDisk& operator=(const FileDisk&) = delete;

  /// Readable while there are results to collect or reads to try. A batch's write is signalled only
  /// with its sync.
  [[nodiscard]] int ready_fd() const { return ready_eventfd_.get(); }

  /// Queues `op` until the next submit_queued().
  void submit(const bitcask::DiskOp& op) { queued_ops_.push_back(op); }
  /// Queues `read` for the next read_from_cache().
  void submit(const bitcask::DiskRead& read) { untried_reads_.push_back(read); }
  /// Hands the queued operations to the threads.
  void submit_queued();
  /// Passes each queued read whose bytes are all in the page cache to `on_read`, which may submit
  /// more. Never waits for the disk: the other reads go to a thread with the next submit_queued().
  /// All reads share one buffer, which therefore stays in the CPU's cache.
  void read_from_cache(const std::function<void(const node::ReadDone&)>& on_read);
  /// Appends the results of the threads to `results`, preserving the order within each lane.
  void collect_results(std::vector<DiskResult>& results);
  /// The histogram of file sync latencies.
  [[nodiscard]] Histogram sync_latency();

 private:
  FileDisk(const Directory& directory, Fd ready, std::size_t open_files_max);

  void run_operations();
  bool delegate_sync(const bitcask::DiskOp& op, FileTable& files);
  void run_delegated_syncs();
  void run_reads();
  void post_result(DiskResult result);
  void wake_loop(std::unique_lock<std::mutex>& lock);

  /// A FIFO for few elements: popping the front is O(n).
  template <class T>
  using Queue = std::vector<T>;

  /// A background sync that has been handed to the sync thread.
  struct DelegatedSync {
    bitcask::DiskOp op;
    FileTable files;
  };
  struct PendingRead {
    bitcask::DiskRead read;
    std::weak_ptr<Fd> file;  // Weak, so that thousands of queued reads do not keep files open.
  };
  [[nodiscard]] Result<std::vector<std::byte>> read_from_disk(const PendingRead& pending) const;

  const Directory& directory_;
  Fd ready_eventfd_;
  std::size_t operations_open_files_max_;

  // Used only by the event loop thread:
  FileTable read_files_;
  std::vector<bitcask::DiskOp> queued_ops_;
  std::vector<bitcask::DiskRead> untried_reads_;
  std::vector<PendingRead> queued_reads_;  // These have missed the page cache.
  std::vector<std::byte> read_buffer_;
  Queue<bitcask::DiskOp> ops_in_flight_[bitcask::kLaneCount];

  std::mutex mutex_;
  std::condition_variable operations_cv_;
  std::condition_variable reads_cv_;
  std::condition_variable sync_cv_;
  // Under mutex_:
  bool stopping_ = false;
  bool wakeup_pending_ = false;  // the event loop was woken since the last collect_results()
  Histogram sync_latency_;
  Queue<bitcask::DiskOp> lanes_[bitcask::kLaneCount];
  Queue<PendingRead> reads_;
  std::optional<DelegatedSync> delegated_sync_;
  std::vector<DiskResult> results_;

  // The last members, so that they are joined before the others are destroyed.
  std::jthread reads_thread_;
  std::jthread operations_thread_;
  std::jthread sync_thread_;
};

}  // namespace snowflk::real
