// Drives a single node on the caller's thread, for snowflk::Bitcask. Disk operations start only
// within these calls; slow syncs and unlinks continue as background tasks. Once the node has halted
// or found corruption that it cannot repair, every step throws BitcaskError.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/node/node.hpp"
#include "real/disk/file_table.hpp"
#include "real/disk/mapped_files.hpp"
#include "real/embedded/background_task.hpp"
#include "real/embedded/overlay.hpp"

namespace snowflk::real {

class InlineDriver {
 public:
  /// Blocks until the node is leader and has applied its log.
  InlineDriver(const node::Options& options, Directory directory, const BootFiles& boot);

  [[nodiscard]] const node::Node& node() const { return node_; }
  [[nodiscard]] bool is_read_only() const { return directory_.is_read_only(); }
  [[nodiscard]] FileTable& files() { return files_; }
  void step(const node::Input& input);
  /// Makes every later step throw.
  void halt(std::string reason) { halt_reason_ = std::move(reason); }
  void throw_if_failed() const;
  /// Handles one pending disk operation, read or expired timer. Returns false if there is none.
  bool advance();
  /// Runs the node until `done` returns true. Throws if the disk stays full for a few seconds.
  void wait_until(const std::function<bool()>& done);
  /// Whether the entry `index` is in a segment, though perhaps not synced.
  [[nodiscard]] bool has_written(LogIndex index) const;
  /// Runs merges and snapshots for as long as foreground work has taken since `started_at`. With a
  /// smaller share of the time they would fall ever further behind.
  void run_maintenance(Instant started_at);
  /// Writes a sync marker after the last batch, if there is space. Without it, later corruption of
  /// that batch could look like a torn write. Only sync_log() may be called afterwards.
  void write_sync_marker();
  /// Syncs the last batch and LOG_END, if the disk allows. This changes no file, so it is safe
  /// after a fork(), whichever process continues to write.
  void sync_log();

  /// Reads a record's value, valid until the next call. Returns nullopt if it is corrupt.
  std::optional<Bytes> value_at(const bitcask::RecordLocation& location);

  /// How many requests the node has answered.
  [[nodiscard]] u64 answered_count() const { return reply_count_; }
  /// The first error reply since the last call, or an empty string.
  std::string take_error() { return std::exchange(error_, {}); }
  /// The number of failed disk operations.
  [[nodiscard]] u64 disk_failures() const { return disk_failures_; }

 private:
  /// Operations from the front of a lane that a background task executes, up to the first failure.
  struct OffloadedOps {
    OffloadedOps(FileTable files, std::span<const bitcask::DiskOp> operations);

    std::size_t done = 0;
    std::optional<Failure> failure;  // the error of operation number `done`, if it failed
    BackgroundTask task;
  };

  std::vector<bitcask::DiskOp>& lane_queue(bitcask::Lane lane) {
    return lanes_[static_cast<unsigned>(lane)];
  }
  [[nodiscard]] node::Now node_time() const;
  void queue_effects();
  bool execute_next(bitcask::Lane lane);
  void report_result(bitcask::Lane lane, const std::optional<Failure>& failure);
  void begin_batch_sync();
  void end_batch_sync();
  bool offload_background_ops();
  void finish_background_task();
  void release_unlinked_file(const bitcask::DiskAction& action);
  bool advance_background_ops(bool blocking);
  void step_after_failure(const node::Input& input, const Failure& failure);
  Result<Bytes> read(const bitcask::DiskRead& read);
  void complete_read(const bitcask::DiskRead& request);

  Directory directory_;
  FileTable files_;
  Overlay overlay_;  // buffers writes in memory if the directory is read-only
  MappedFiles mapped_files_;
  node::Node node_;
  node::Effects effects_;
  std::vector<bitcask::DiskOp> lanes_[bitcask::kLaneCount];
  std::vector<bitcask::DiskRead> reads_;
  std::vector<std::byte> buffer_;  // holds the result of the last read
  std::string halt_reason_;
  std::string error_;
  u64 reply_count_ = 0;
  u64 disk_failures_ = 0;
  std::string last_disk_error_;
  Duration clock_offset_;  // how far the node's clock was advanced to skip timers
  // Declared last, so that their threads are joined while the directory is still locked.
  std::optional<OffloadedOps> batch_sync_;
  std::optional<OffloadedOps> background_ops_;
};

}  // namespace snowflk::real
