#include "real/admin/log_replay.hpp"

#include <deque>
#include <functional>

#include "core/node/node.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

/// A wall clock at zero leaves the log's time at its last timestamp.
constexpr node::Now kFrozenTime{.monotonic = Instant{1}, .wall = WallTime{0}};

node::Options replay_options(bitcask::Identity identity, const machine::Type& type) {
  node::Options options;
  options.type = &type;
  options.cluster = identity.cluster;
  options.self = identity.node;
  options.voters = {identity.node};
  options.segment_bytes = 1U << 20;
  options.batch_bytes_max = options.segment_bytes / 4;
  options.scrub_interval = Duration{0};
  options.compacts_on_request = true;  // Merges would copy the data a second time.
  options.reserves = false;
  return options;
}

class ReplayDriver {
 public:
  ReplayDriver(const Directory& directory, FileTable& files, const node::Options& options)
      : directory_(directory), files_(files), node_(options) {}

  AdminResult<Term> run(const BootFiles& boot) {
    step(node::Booted{.entropy = entropy(), .files = boot.files, .ids = boot.ids});
    run_until([] { return false; });
    step(node::Campaign{});
    run_until([] { return false; });
    step(node::Compact{});
    const auto is_complete = [this] {
      return node_.raft() != nullptr && node_.raft()->role() == raft::Role::leader &&
             node_.store().snapshot() == node_.raft()->log().last_index();
    };
    run_until(is_complete);
    if (error_) return std::unexpected{*error_};
    if (is_complete()) return node_.raft()->hard_state().current_term;
    return admin_error(AdminError::corruption,
                       "cannot apply the log: " + std::string{node_.refusing_reason()});
  }

 private:
  void step(const node::Input& input) {
    if (error_) return;
    node_.step(kFrozenTime, input, effects_);
    operations_.insert(operations_.end(), effects_.disk.begin(), effects_.disk.end());
    reads_.insert(reads_.end(), effects_.reads.begin(), effects_.reads.end());
    if (!effects_.halt.empty()) error_ = {AdminError::bad_argument, effects_.halt.front().reason};
  }

  /// Also returns once the node has nothing left to do.
  void run_until(const std::function<bool()>& is_done) {
    while (!error_ && !is_done()) {
      if (!operations_.empty()) {
        perform_next_operation();
      } else if (!reads_.empty()) {
        perform_next_read();
      } else if (effects_.deadline <= kFrozenTime.monotonic) {
        step(node::DeadlinePassed{});
      } else {
        return;
      }
    }
  }

  void perform_next_operation() {
    const bitcask::DiskOp op = operations_.front();
    operations_.pop_front();
    if (const auto failure = files_.perform(op.action)) error_ = {AdminError::io, failure->text};
    step(node::DiskDone{.lane = op.lane, .up_to = op.sequence});
  }

  void perform_next_read() {
    const bitcask::DiskRead read = reads_.front();
    reads_.pop_front();
    buffer_.resize(read.length);
    const auto file = files_.open(read.file);
    const auto size =
        file ? pread_fully(file->get(), buffer_, read.offset) : std::unexpected{errno};
    if (size) return step(node::ReadDone{.id = read.id, .bytes = Bytes{buffer_}.first(*size)});
    error_ = {AdminError::io,
              read_failure(directory_.path(), read.file, read.offset, size.error()).text};
  }

  const Directory& directory_;
  FileTable& files_;
  node::Node node_;
  node::Effects effects_;
  std::deque<bitcask::DiskOp> operations_;
  std::deque<bitcask::DiskRead> reads_;
  std::vector<std::byte> buffer_;
  std::optional<AdminError> error_;
};

}  // namespace

AdminResult<Term> replay_log(const Directory& directory, FileTable& files,
                             bitcask::Identity identity, const machine::Type& type) {
  const auto boot = directory.boot_files();
  if (!boot) return admin_error(AdminError::io, boot.error().text);
  return ReplayDriver{directory, files, replay_options(identity, type)}.run(*boot);
}

}  // namespace snowflk::real
