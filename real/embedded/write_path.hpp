// Takes the embedded store's changes to its node, so that each survives the end of the process as
// soon as its call returns.
//
// A change is normally added to the write buffer and to the PENDING file. When the file is full or
// the caller syncs, the buffer becomes one command. A change that does not fit is a command itself.
//
// Invariants:
// - The node is not stepped while the buffer has changes. It therefore accepts their command as it
//   would have when they were made, and the log stays where PENDING expects it.
// - No change is accepted until the last command is in a segment or was rejected.
#pragma once

#include <optional>
#include <vector>

#include "real/embedded/fork_guard.hpp"
#include "real/embedded/inline_driver.hpp"
#include "real/embedded/pending_file.hpp"
#include "real/embedded/write_buffer.hpp"

namespace snowflk::real {

/// Every failure is thrown as a BitcaskError.
class WritePath {
 public:
  /// `driver` is borrowed for the life of this object.
  explicit WritePath(InlineDriver& driver);

  void add(const WriteBuffer::Change& change);
  /// Blocks until the node has answered `command`, which follows all changes.
  void execute(Bytes command);
  /// Like execute(), for a command that changes nothing. Ignores its reply.
  void execute_read(Bytes command);
  /// Blocks until all changes are durable and applied.
  void flush();
  /// The last change of `key`, unless the node has applied it.
  std::optional<WriteBuffer::Change> find(Bytes key);
  /// Like flush(). Afterwards the caller may step the node.
  void take_over();
  /// Makes as much durable as the disk allows, and reports no error.
  void close();

 private:
  /// The command that is on its way to a segment.
  struct Submitted {
    LogIndex preceding_index;  // the last entry that is known to come before it
    bool is_buffer = false;    // its changes have been acknowledged
  };

  bool try_to_buffer(const WriteBuffer::Change& change);
  void send(Bytes command);
  void submit_buffer();
  void submit(Bytes command, bool is_buffer);
  bool has_reached_segment();
  void finish_submission();
  [[nodiscard]] bool is_answered() const { return driver_.answered_count() == submitted_count_; }

  InlineDriver& driver_;
  ForkGuard fork_guard_;
  PendingFile pending_;
  WriteBuffer buffer_;
  std::vector<std::byte> change_command_;  // the change that add() is handling
  std::optional<Submitted> submitted_;
  u64 submitted_count_ = 0;
  LogIndex last_command_index_;
};

}  // namespace snowflk::real
