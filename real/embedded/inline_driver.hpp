// Drives a node without peers on the caller's thread, for snowflk::Bitcask. Each disk operation
// begins within these calls; long syncs and removals go on as errands. Each step throws
// BitcaskError once the node has halted or refuses.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/node/node.hpp"
#include "real/disk/file_table.hpp"
#include "real/disk/mapped_files.hpp"
#include "real/embedded/errand.hpp"
#include "real/embedded/log_end_file.hpp"
#include "real/embedded/overlay.hpp"

namespace snowflk::real {

class InlineDriver {
 public:
  /// Returns once the node leads and has applied its log.
  InlineDriver(const node::Options& options, Directory directory, const BootFiles& boot);

  [[nodiscard]] const node::Node& node() const { return node_; }
  [[nodiscard]] bool is_read_only() const { return directory_.is_read_only(); }
  void step(const node::Input& input);
  /// Does something that is due. Returns false if there is nothing.
  bool advance();
  /// Throws if the disk stays full for a few seconds.
  void wait_until(const std::function<bool()>& done);
  /// Writes the batch that waits. A large one is synced while the caller goes on.
  void begin_write();
  /// Runs merges and snapshots for as long as the log's work has taken since `begun`. With less
  /// time they would fall ever further behind.
  void tend(Instant begun);
  /// Writes a witness for the last batch, if there is room. Without one, rot in a closed store
  /// could look like a torn write. Only record_log_end() may follow.
  void witness_last_batch();
  /// Records the last durable batch in LOG_END, if the disk allows. This leaves the log alone, so
  /// it is safe after a fork(), whichever process continues to write.
  void record_log_end(LogEndWrite how);

  /// The value of that record; borrowed until the next call. Nothing: it is damaged.
  std::optional<Bytes> value_at(const bitcask::RecordLocation& place);

  /// How many requests the node has answered.
  [[nodiscard]] u64 answered() const { return answered_; }
  /// The first error among the answers since the last call; empty: none.
  std::string take_error() { return std::exchange(error_, {}); }
  void set_error(std::string error) { error_ = std::move(error); }
  /// How many operations the disk has refused.
  [[nodiscard]] u64 refusals() const { return refusals_; }

 private:
  /// The first operations of a lane, done by an errand. It stops at a failure.
  struct Away {
    Away(FileTable files, std::span<const bitcask::DiskOp> operations);

    std::size_t done = 0;
    std::optional<Failure> failure;  // of the operation after those
    Errand errand;
  };

  std::vector<bitcask::DiskOp>& waiting_in(bitcask::Lane lane) {
    return lanes_[static_cast<unsigned>(lane)];
  }
  [[nodiscard]] node::Now node_time() const;
  void check_node() const;
  void take_effects();
  bool operate(bitcask::Lane lane);
  void report(bitcask::Lane lane, const std::optional<Failure>& failure);
  void begin_batch_sync();
  void end_batch_sync();
  bool keeps_background_away();
  void end_background_errand();
  void let_go(const bitcask::DiskAction& action);
  bool advance_besides_log(bool waits);
  void step_after_failure(const node::Input& input, const Failure& failure);
  Result<Bytes> read(const bitcask::DiskRead& read);
  void answer(const bitcask::DiskRead& wanted);

  Directory directory_;
  FileTable files_;
  Overlay overlay_;  // It stays empty unless the directory is read-only.
  MappedFiles mapped_;
  node::Node node_;
  node::Effects effects_;
  std::vector<bitcask::DiskOp> lanes_[bitcask::kLaneCount];
  std::vector<bitcask::DiskRead> reads_;
  std::vector<std::byte> buffer_;  // of the last read
  std::string halted_;
  std::string error_;
  u64 answered_ = 0;
  u64 refusals_ = 0;
  std::string last_refusal_;
  u64 forks_ = 0;              // fork_count() at the last step
  Duration skipped_;           // The node's clock is so far ahead.
  bitcask::BatchId recorded_;  // by record_log_end()
  // These come last, so that they end while the directory is still locked.
  std::optional<Away> batch_sync_;
  std::optional<Away> background_;
};

}  // namespace snowflk::real
