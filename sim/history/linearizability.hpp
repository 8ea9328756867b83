// Checks linearizability: is there one order of all operations that explains every reply and
// respects real time?
//
// This check needs no witness. It uses only the clients' history, so it can judge any system whose
// commands are in sim/history/model.hpp. The definition is Herlihy and Wing's: a pending operation
// may have taken effect or not.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/base/violation.hpp"
#include "sim/history/linear_search.hpp"

namespace snowflk::sim {

struct LinearLimits {
  /// For all keys together, in each of at most three rounds. Each key has a fair share, so a hard
  /// key hides no wrong one. Steps, not time, so that every machine gives the same verdict.
  u64 steps_max = 200'000'000;
  u64 memo_slots_max = 1ULL << 22;  // a power of two, 16 bytes each
  /// To find the few operations to name. A long history has twenty more for each operation.
  u64 explain_steps_max = 1'000'000;
};

struct LinearVerdict {
  Judgement judgement = Judgement::linearizable;
  std::string sentence;                 // not linearizable: which operations fit no order
  std::vector<OperationId> operations;  // the same, in the order of invocation
  u64 steps = 0;                        // to find the verdict
  u64 explain_steps = 0;                // to find the few operations
  u64 partitions = 0;
  u64 skipped = 0;  // operations whose command the model does not know
};

LinearVerdict judge_linearizable(const History& history, const LinearLimits& limits = {});

/// How far the operations of one key can be put in order. Keys that a command joins count as one.
struct KeyOrder {
  Judgement judgement = Judgement::linearizable;
  /// In the order of invocation. Those that failed, and reads without an answer, are not among
  /// them.
  std::vector<OperationId> operations;
  /// The model gives each its reply in this order, and none comes before one that had returned when
  /// it was invoked. It has all operations that returned before `stuck` did.
  std::vector<OperationId> order;
  /// The first operation to return that the order lacks; nothing if the key is linearizable.
  std::optional<OperationId> stuck;
  bool is_proven = true;  // no order gets further; false: the search has found none that does
};

/// The longest order of each key. This searches once more, for about as long as the verdict took.
/// REQUIRES: `verdict` is that of `history` within `limits`, and `history` has no SNOWFLK.CALL.
std::vector<KeyOrder> longest_orders(const History& history, const LinearVerdict& verdict,
                                     const LinearLimits& limits = {});

/// A time in messages: "0.104 s".
std::string instant_text(Instant at);

/// A RESP2 reply for humans: `OK`, `nil`, `7`, `"x"`; arrays as they are in RESP2.
std::string reply_text(std::string_view reply);

/// An operation in messages: `process 3: GET x -> "1" (0.104 s to 0.120 s)`.
std::string describe(const History& history, OperationId id);
/// The sentence for MergedCalls::differing.
std::string repeated_call_text(const History& history,
                               std::pair<OperationId, OperationId> attempts);

/// `text` in double quotes, cut after `size_max` bytes, with unprintable characters escaped.
std::string quoted(std::string_view text, std::size_t size_max);

}  // namespace snowflk::sim
