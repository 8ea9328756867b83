#include "real/embedded/inline_driver.hpp"

#include <fcntl.h>
#include <poll.h>

#include <algorithm>

#include "real/embedded/store_error.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

/// A call gives up when the disk has refused so many files: after a few seconds.
constexpr u64 kRefusedFilesMax = 40;
/// The least time that a call gives to merges and snapshots that are under way.
constexpr Duration kTendingMin = microseconds(500);

}  // namespace

InlineDriver::InlineDriver(const node::Options& options, Directory directory, const BootFiles& boot)
    : directory_(std::move(directory)), files_(directory_), overlay_(directory_), node_(options) {
  step(node::Booted{.entropy = entropy(), .files = boot.files, .ids = boot.ids});
  wait_until([this] {
    const raft::Raft* raft = node_.raft();
    if (raft != nullptr && !raft->configuration().is_only_voter(node_.options().self)) {
      throw BitcaskError{"the directory belongs to a cluster, and is no store of its own"};
    }
    return raft != nullptr && raft->role() == raft::Role::leader &&
           node_.applied_index() == raft->log().last_index();
  });
}

void InlineDriver::check_node() const {
  if (!halted_.empty()) throw store_error(halted_);
  if (!node_.refusing_reason().empty() && !node_.is_repairing()) {
    throw store_error(node_.refusing_reason());
  }
}

void InlineDriver::step(const node::Input& input) {
  check_node();
  node_.step(now(), input, effects_);
  for (const auto& op : effects_.disk) waiting_in(op.lane).push_back(op);
  reads_.insert(reads_.end(), effects_.reads.begin(), effects_.reads.end());
  for (const auto& reply : effects_.replies) {
    answered_ += 1;
    const auto view = machine::decode_reply(reply.reply);
    if (view && view->head().kind == machine::ReplyKind::error && error_.empty()) {
      error_ = as_text(view->head().bytes);
    }
  }
  if (!effects_.halt.empty()) halted_ = effects_.halt.front().reason;
}

/// If the node halts at a failed call, that call is the reason: the node knows no file and no
/// errno.
void InlineDriver::step_after_failure(const node::Input& input, const Failure& failure) {
  step(input);
  if (!halted_.empty()) halted_ = failure.text;
}

/// Does the next operation of a lane, and tells the node. False: none waits.
bool InlineDriver::operate(bitcask::Lane lane) {
  check_node();
  auto& waiting = waiting_in(lane);
  if (waiting.empty()) return false;
  const bitcask::DiskOp op = waiting.front();
  waiting.erase(waiting.begin());
  if (const auto* unlink = std::get_if<bitcask::Unlink>(&op.action)) mapped_.forget(unlink->file);
  const auto failure =
      directory_.is_read_only() ? overlay_.perform(op.action) : files_.perform(op.action);
  if (failure) {
    refusals_ += 1;
    last_refusal_ = failure->text;
    step_after_failure(
        node::DiskRefused{.lane = lane, .sequence = op.sequence, .error = disk_error_of(*failure)},
        *failure);
  } else {
    step(node::DiskDone{.lane = lane, .up_to = op.sequence});
  }
  return true;
}

void InlineDriver::begin_write() {
  const auto& waiting = waiting_in(bitcask::Lane::log);
  if (waiting.empty() || !std::holds_alternative<bitcask::Write>(waiting.front().action)) return;
  const auto write = std::get<bitcask::Write>(waiting.front().action);
  operate(bitcask::Lane::log);
  if (const auto file = files_.open(write.file)) {  // The sync reports any error.
    ::sync_file_range(file->get(), static_cast<off_t>(write.offset),
                      static_cast<off_t>(write.bytes.size()), SYNC_FILE_RANGE_WRITE);
  }
}

/// Fewer bytes than asked for, if the file ends before.
Result<Bytes> InlineDriver::read(const bitcask::DiskRead& read) {
  const auto failed = [&](int error) {
    return std::unexpected{read_failure(directory_.path(), read.file, read.offset, error)};
  };
  if (const auto changed = overlay_.read(read)) return *changed;
  if (buffer_.size() < read.length) buffer_.resize(read.length);
  const auto file = files_.open(read.file);
  if (!file) return failed(errno);
  const auto got = read_whole(file->get(), MutableBytes{buffer_}.first(read.length), read.offset);
  if (!got) return failed(got.error());
  return Bytes{buffer_}.first(*got);
}

void InlineDriver::answer(const bitcask::DiskRead& wanted) {
  const Result<Bytes> bytes = read(wanted);
  if (bytes) return step(node::ReadDone{.id = wanted.id, .bytes = *bytes});
  if (!is_unreadable(bytes.error().error)) {
    halted_ = bytes.error().text;
    throw BitcaskError{halted_};
  }
  step_after_failure(
      node::ReadDone{.id = wanted.id, .bytes = std::unexpected{bitcask::DiskError::io}},
      bytes.error());
}

bool InlineDriver::advance() { return operate(bitcask::Lane::log) || advance_besides_log(); }

bool InlineDriver::advance_besides_log() {
  if (!reads_.empty()) {
    const bitcask::DiskRead next = reads_.front();
    reads_.erase(reads_.begin());
    answer(next);
    return true;
  }
  if (operate(bitcask::Lane::background)) return true;
  if (effects_.deadline > monotonic_now()) return false;
  step(node::DeadlinePassed{});
  return true;
}

void InlineDriver::wait_until(const std::function<bool()>& done) {
  const u64 before = refusals_;
  while (!done()) {
    if (advance()) continue;
    if (refusals_ - before > kRefusedFilesMax) {
      throw store_error(std::string{machine::kDiskFullText} + " (" + last_refusal_ + ")");
    }
    const i64 left = (effects_.deadline - monotonic_now()).value / 1'000'000;
    ::poll(nullptr, 0, static_cast<int>(std::clamp<i64>(left, 1, 100)));
  }
}

void InlineDriver::tend(Instant begun) {
  const Instant now = monotonic_now();
  const Instant end = now + std::max(now - begun, kTendingMin);
  while (advance_besides_log() && monotonic_now() < end) {
  }
}

std::optional<Bytes> InlineDriver::value_at(const bitcask::RecordLocation& place) {
  if (place == bitcask::kDamageMark) return std::nullopt;
  const bitcask::DiskRead wanted{.id = {},
                                 .file = bitcask::data_file(place.segment),
                                 .offset = place.offset,
                                 .length = place.length};
  const auto mapped = overlay_.has(wanted.file) ? std::nullopt : mapped_.read(wanted, files_);
  const Result<Bytes> bytes = mapped ? Result<Bytes>{*mapped} : read(wanted);
  if (!bytes) throw BitcaskError{bytes.error().text};
  const auto record = node_.store().check_record(place, *bytes);
  return record ? std::optional{record->value} : std::nullopt;
}

}  // namespace snowflk::real
