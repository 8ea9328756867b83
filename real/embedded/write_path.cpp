#include "real/embedded/write_path.hpp"

#include <algorithm>

#include "real/embedded/store_error.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

constexpr node::ClientId kEmbeddedClientId{1};

bitcask::PendingHeader pending_header_for(const node::Node& node, LogIndex last_command_index) {
  const bitcask::Store& store = node.store();
  const LogIndex last = store.last_index();
  return {.term = node.raft()->log().last_term(),
          .first = std::max(last_command_index, store.durable_index()),
          .last = last,
          .time = last > store.floor() ? store.time_at(last)
                                       : node.replica().records().expiries().time(),
          .kind = static_cast<u8>(raft::EntryKind::command)};
}

/// On a full disk, the entries must fit into the reserve, also when recovery rewrites them.
u64 pending_file_bytes(const node::Node& node) {
  return std::min({bitcask::kPendingBytesMax, node.options().segment_bytes,
                   node.store().sizes().buffered_entry_bytes_max});
}

}  // namespace

WritePath::WritePath(InlineDriver& driver)
    : driver_(driver),
      pending_(driver.files(), {bitcask::FileKind::pending, driver.node().incarnation().value}) {}

void WritePath::add(const WriteBuffer::Change& change) {
  fork_guard_.claim();
  finish_submission();
  WriteBuffer::encode(change, change_command_);
  if (try_to_buffer(change)) return;
  const Instant started_at = monotonic_now();
  submit_buffer();
  driver_.run_maintenance(started_at);  // On a full disk, this also looks for space.
  if (try_to_buffer(change)) return;
  const Instant submitted_at = monotonic_now();
  submit(change_command_, false);
  driver_.run_maintenance(submitted_at);
}

bool WritePath::try_to_buffer(const WriteBuffer::Change& change) {
  const node::Node& node = driver_.node();
  const bitcask::Store& store = node.store();
  driver_.throw_if_failed();
  if (node.raft() == nullptr || (change.value && node.is_full())) return false;
  if (!store.can_append(buffer_.bytes() + change_command_.size())) return false;
  if (buffer_.empty()) {
    // Earlier releases would ignore the file. They refuse a directory in the newest format.
    if (store.format() != bitcask::kMetaFormat) return false;
    buffer_.reserve();
    pending_.restart(pending_header_for(node, last_command_index_), pending_file_bytes(node));
  }
  if (!pending_.append(change_command_)) return false;
  buffer_.add(change, change_command_);
  return true;
}

void WritePath::send(Bytes command) {
  submitted_count_ += 1;
  try {
    driver_.step(node::ClientRequest{
        .client = kEmbeddedClientId, .request = {submitted_count_}, .command = command});
  } catch (const std::bad_alloc&) {
    driver_.halt("out of memory: close and reopen the store");
    throw;
  }
}

void WritePath::submit_buffer() {
  finish_submission();
  if (!buffer_.empty()) submit(buffer_.take_command(), true);
}

void WritePath::submit(Bytes command, bool is_buffer) {
  submitted_ = {.preceding_index = driver_.node().store().last_index(), .is_buffer = is_buffer};
  send(command);
  finish_submission();
}

/// Follows the submitted command. This is called before each disk operation, so PENDING learns of
/// the node's own entries, such as one that expires keys, before they are written.
bool WritePath::has_reached_segment() {
  driver_.throw_if_failed();
  const raft::Raft* const raft = driver_.node().raft();
  LogIndex& preceding = submitted_->preceding_index;
  // A node that repairs itself stops, and may compact its log. Its reply then ends the wait.
  if (raft == nullptr || preceding.next() < raft->log().first_index()) return false;
  const raft::Log& log = raft->log();
  while (preceding < log.last_index() &&
         log.entry(preceding.next()).kind != raft::EntryKind::command) {
    preceding = preceding.next();
  }
  if (submitted_->is_buffer && preceding > pending_.last()) {
    if (const auto failure = pending_.extend_to(preceding)) throw BitcaskError{failure->text};
  }
  return preceding < log.last_index() && driver_.has_written(preceding.next());
}

/// If this throws because the disk stays full, the next call goes on waiting.
void WritePath::finish_submission() {
  if (!submitted_) return;
  driver_.wait_until([&] { return is_answered() || has_reached_segment(); });
  const Submitted finished = *std::exchange(submitted_, std::nullopt);
  const std::string error = driver_.take_error();
  if (error.empty()) {
    if (!is_answered()) last_command_index_ = finished.preceding_index.next();
    return;
  }
  // PENDING is left as it is, so the next recovery finds the changes.
  if (finished.is_buffer) {
    driver_.halt(store_error(error).what() + std::string{"; reopen the store"});
  }
  driver_.throw_if_failed();
  throw store_error(error);
}

void WritePath::flush() {
  fork_guard_.check();
  if (buffer_.empty() && !submitted_ && is_answered()) return driver_.throw_if_failed();
  fork_guard_.claim();
  const Instant started_at = monotonic_now();
  submit_buffer();
  driver_.wait_until([&] { return is_answered(); });
  if (const std::string error = driver_.take_error(); !error.empty()) throw store_error(error);
  driver_.run_maintenance(started_at);
}

void WritePath::take_over() {
  fork_guard_.claim();
  flush();
}

void WritePath::execute(Bytes command) {
  take_over();
  if (driver_.node().is_full()) {
    driver_.run_maintenance(monotonic_now());  // Space may be free again.
  }
  submit(command, false);
  flush();
}

void WritePath::execute_read(Bytes command) {
  take_over();
  send(command);
  driver_.wait_until([&] { return is_answered(); });
  driver_.take_error();
}

std::optional<WriteBuffer::Change> WritePath::find(Bytes key) {
  fork_guard_.check();
  driver_.throw_if_failed();
  if (const auto change = buffer_.find(key)) return change;
  if (submitted_ || !is_answered()) flush();
  return std::nullopt;
}

void WritePath::close() {
  // After a fork(), the other process may continue with the store, so the files must not change.
  if (fork_guard_.is_claimed()) {
    try {
      flush();
      pending_.remove();
      // A program that runs only briefly would otherwise never complete a snapshot.
      const node::Node& node = driver_.node();
      while ((node.is_snapshotting() || !node.store().can_edit_manifest()) && driver_.advance()) {
      }
      driver_.write_sync_marker();
    } catch (const std::exception& error) {
      driver_.halt(error.what());  // Each change that was accepted is in a segment or in PENDING.
    }
  }
  driver_.sync_log();
  pending_.sync();
}

}  // namespace snowflk::real
