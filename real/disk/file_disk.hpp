// The disk of a server. One thread does the operations of all lanes. Reads come from the page cache
// at once if they can, and otherwise from a second thread. A third one syncs LOG_END: that happens
// every second and after every burst of writes, and the next batch must not wait for it.
//
// The loop's thread submits, is woken through `ready_fd()`, and collects. The disk thread reads the
// bytes of a Write in place: the core keeps them until their DiskDone.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <thread>
#include <variant>
#include <vector>

#include "core/node/api/boundary.hpp"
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
  node::DiskRefused refused;
  Failure failure;
  bool is_probe = false;  // it only tries how much room there is
};

using DiskResult = std::variant<node::DiskDone, FailedOperation, ReadResult>;

class FileDisk {
 public:
  static constexpr std::size_t kOpenMin = 16;
  static constexpr std::size_t kOpenMax = 384;

  /// Has at most `open_max` files open. `directory` outlives the value. REQUIRES: open_max is at
  /// least kOpenMin.
  static Result<std::unique_ptr<FileDisk>> start(const Directory& directory,
                                                 std::size_t open_max = kOpenMax);
  /// Ends all threads. Operations that are not done by then may or may not happen.
  ~FileDisk();
  FileDisk(const FileDisk&) = delete;
  FileDisk& operator=(const FileDisk&) = delete;

  /// Readable while there are results to collect. The write of a batch waits for its sync.
  [[nodiscard]] int ready_fd() const { return ready_.get(); }

  /// Queues `op` until the next kick().
  void submit(const bitcask::DiskOp& op) { gathered_.push_back(op); }
  void submit(const bitcask::DiskRead& read);
  /// Hands the queued operations to the threads.
  void kick();
  /// Appends all results so far to `results`, for each lane in its order.
  void collect(std::vector<DiskResult>& results);
  /// How long the syncs of files have taken.
  [[nodiscard]] Histogram sync_latency();

 private:
  FileDisk(const Directory& directory, Fd ready, std::size_t open_max);

  void run_operations();
  bool delegate_sync(const bitcask::DiskOp& op, FileTable& files);
  void run_delegated_syncs();
  void run_reads();
  void post(DiskResult result);
  void wake_loop(std::unique_lock<std::mutex>& lock);
  std::optional<ReadResult> read_from_cache(const bitcask::DiskRead& read);

  /// A FIFO for few elements: taking the first one moves the others.
  template <class T>
  using Queue = std::vector<T>;

  /// The operation in flight on the background lane, while the third thread has it.
  struct DelegatedSync {
    bitcask::DiskOp op;
    FileTable files;
  };
  struct PendingRead {
    bitcask::DiskRead read;
    std::weak_ptr<Fd> file;  // Reads that wait must not keep files open: there may be thousands.
  };
  [[nodiscard]] Result<std::vector<std::byte>> read_from_disk(const PendingRead& pending) const;

  const Directory& directory_;
  Fd ready_;
  std::size_t operations_open_max_;

  // Only for the loop's thread:
  FileTable reading_;
  std::vector<bitcask::DiskOp> gathered_;
  std::vector<PendingRead> gathered_reads_;
  std::vector<ReadResult> read_at_once_;
  Queue<bitcask::DiskOp> unfinished_[bitcask::kLaneCount];

  std::mutex mutex_;
  std::condition_variable work_;
  std::condition_variable read_work_;
  std::condition_variable sync_work_;
  // Under mutex_:
  bool stopping_ = false;
  bool has_rung_ = false;  // since the last collect()
  Histogram sync_latency_;
  Queue<bitcask::DiskOp> lanes_[bitcask::kLaneCount];
  Queue<PendingRead> reads_;
  std::optional<DelegatedSync> delegated_;
  std::vector<DiskResult> results_;

  // The last members, so that they are joined before the others are destroyed.
  std::jthread reads_thread_;
  std::jthread operations_thread_;
  std::jthread sync_thread_;
};

}  // namespace snowflk::real
