// The linearizability checker: is there a total order of all operations that respects real time and
// in which the reference model gives every recorded reply?
//
// It is a black-box checker like Knossos or Porcupine. It uses only the client history, so it works
// for any system whose commands are in sim/checkers/history/model.hpp. The definition is Herlihy
// and Wing's: a pending operation may or may not have taken effect.
//
// It does not verify commands that the model lacks or replies that were not recorded. HistoryRules
// says whether it verifies when keys expire, and that a WATCH conflict aborts its transaction. The
// problem is NP-complete, so the verdict is `undecided` if the step budget runs out.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/base/violation.hpp"
#include "sim/checkers/history/linear_search.hpp"

namespace snowflk::sim {

struct LinearLimits {
  /// The search budget for all keys together, in each of up to three rounds. It is shared fairly,
  /// so that a hard key cannot hide a violation on another. Counting steps rather than time gives
  /// the same verdict on every machine.
  u64 steps_max = 200'000'000;
  u64 memo_slots_max = 1ULL << 22;  // a power of two, 16 bytes each
  /// The budget for minimizing a counterexample. Twenty steps per operation are added to it.
  u64 explain_steps_max = 1'000'000;
};

struct LinearVerdict {
  Linearizability linearizability = Linearizability::linearizable;
  std::string sentence;                 // the violation message, if not linearizable
  std::vector<OperationId> operations;  // the counterexample, in invocation order
  u64 steps = 0;                        // search steps spent on the verdict
  u64 explain_steps = 0;                // search steps spent minimizing the counterexample
  u64 partitions = 0;
  std::optional<OperationId> unwatched_transaction;  // see LinearProblem
  bool has_expiry = false;                           // some command may set a TTL
};

/// Checks `history`, and minimizes a counterexample if it is not linearizable.
LinearVerdict check_linearizable(const History& history, const LinearLimits& limits = {},
                                 const HistoryRules& rules = {});

/// The longest partial linearization of one key. Keys linked by a multi-key command count as one.
struct KeyLinearization {
  Linearizability linearizability = Linearizability::linearizable;
  /// The key's operations in invocation order, except failed operations and unanswered reads.
  std::vector<OperationId> operations;
  /// The partial linearization: it respects real time, and the model gives each recorded reply. It
  /// contains every operation that returned before `blocked_operation` did.
  std::vector<OperationId> order;
  /// The earliest-returning operation missing from `order`; nullopt if the key is linearizable.
  std::optional<OperationId> blocked_operation;
  bool is_proven_longest = true;  // no order gets further; false if the search ran out of budget
};

/// Returns the longest partial linearization of each key. This repeats the search, at about the
/// same cost. REQUIRES: `verdict` was computed from the other arguments, and `history` has no
/// SNOWFLK.CALL.
std::vector<KeyLinearization> longest_linearizations(const History& history,
                                                     const LinearVerdict& verdict,
                                                     const LinearLimits& limits = {},
                                                     const HistoryRules& rules = {});

/// Formats a time for error messages: "0.104 s".
std::string instant_text(Instant at);

/// Formats a RESP2 reply for messages: `OK`, `nil`, `7`, `"x"`. Arrays stay in RESP2 notation.
std::string reply_text(std::string_view reply);

/// Formats an operation for error messages: `process 3: GET x -> "1" (0.104 s to 0.120 s)`.
std::string describe(const History& history, OperationId id);
/// The violation message for two attempts of one session call that got different replies.
std::string retry_mismatch_message(const History& history,
                                   std::pair<OperationId, OperationId> attempts);

/// `text` in double quotes, cut after `size_max` bytes, with unprintable characters escaped.
std::string quoted(std::string_view text, std::size_t size_max);

}  // namespace snowflk::sim
