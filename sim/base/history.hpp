// The client history: all operations and replies, in order. It is the input of the linearizability
// checker.
//
// Arguments ("words") and replies are stored in chunks. Copies share full chunks, so a history is
// cheap to copy. Invocations and returns are ordered by event number, so simultaneous events still
// have an order. Timestamps are only for display.
//
// Replies are stored in RESP2 ("$1\r\nx\r\n"), so equal replies have equal bytes.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim {

/// How an operation ended. `failed`: it certainly did not and will not run. `unknown`: it may take
/// effect at any time after its invocation, or never.
SNOWFLK_ENUM(Outcome, pending, ok, failed, unknown);

/// The zero-based index of an operation, in invocation order.
struct OperationId {
  static constexpr bool kScalar = true;
  u32 value = 0;
  friend constexpr auto operator<=>(OperationId, OperationId) = default;
};

inline constexpr u64 kNoEvent = UINT64_MAX;

/// As in Jepsen, a process has at most one outstanding operation. A pipelining client therefore
/// uses one process id per command: its client id, that id plus `kProcessIdStride`, and so on.
inline constexpr u64 kProcessIdStride = 1'000'000;

struct Operation {
  u64 process = 0;
  Instant invoked_at;  // simulated or recorded time
  Instant returned_at = kNever;
  u64 invoked_event = 0;          // index among all events of the history
  u64 returned_event = kNoEvent;  // set only if the outcome is ok or failed
  u64 words_offset = 0;
  u64 reply_offset = 0;
  u64 payload_hash = 0;  // hash of the encoded command; 0 if unknown
  u32 word_count = 0;
  u32 reply_size = 0;
  Outcome outcome = Outcome::pending;
  SNOWFLK_STATE(process, invoked_at, returned_at, invoked_event, returned_event, words_offset,
                reply_offset, SNOWFLK_NOT_STATE(payload_hash), word_count, reply_size, outcome);
};

class History {
 public:
  /// Records the start of an operation. `words` is the command, such as {"SET", "key", "value"}.
  OperationId invoke(u64 process, Instant at, std::span<const std::string_view> words);
  /// Records the end of an operation. `reply` is in RESP2, and is empty unless `outcome` is ok.
  /// REQUIRES: the operation is still pending, and `outcome` is not `pending`.
  void complete(OperationId id, Instant at, Outcome outcome, std::string_view reply);

  void set_payload_hash(OperationId id, u64 hash) { operations_[id.value].payload_hash = hash; }
  /// Drops the first `words` arguments of an operation, and copies the result of `end` into it.
  void rewrite(OperationId id, u32 words, const Operation& end);

  /// All operations, in invocation order. Checkers treat a pending one as having an unknown
  /// outcome.
  [[nodiscard]] std::span<const Operation> operations() const { return operations_; }
  [[nodiscard]] const Operation& operation(OperationId id) const { return operations_[id.value]; }
  /// The number of events so far, which is also the index of the next event.
  [[nodiscard]] u64 events() const { return events_; }
  /// Returns one argument of the command, valid until the next non-const call.
  /// REQUIRES: at < operation.word_count.
  [[nodiscard]] std::string_view word(const Operation& operation, u32 at) const;
  /// Replaces `out` with all arguments. The views are valid until the next non-const call.
  void words(const Operation& operation, std::vector<std::string_view>& out) const;
  [[nodiscard]] std::string_view reply(const Operation& operation) const;

 private:
  /// Ensures that `bytes` more bytes fit in the current chunk, and returns their offset.
  u64 reserve_bytes(std::size_t bytes);
  [[nodiscard]] const char* bytes_at(u64 offset) const;

  std::vector<Operation> operations_;
  std::vector<std::shared_ptr<const std::vector<char>>> full_chunks_;
  std::vector<char>
      last_history_chunk_;  // the last chunk: words as {u32 size, bytes}; replies as bytes
  u64 events_ = 0;
  SNOWFLK_STATE(operations_, full_chunks_, last_history_chunk_, events_);
};

/// A client's command, "SET x 1"; long values are shortened.
std::string format_operation_command(const History& history, const Operation& operation);

}  // namespace snowflk::sim
