// A history preprocessed for the linearizability search: commands are parsed, keys and values are
// interned, and operations are partitioned by key.
//
// Linearizability is local (Herlihy, Wing 1990, theorem 1): a history is linearizable if each
// object's subhistory is. Each key is an object. A multi-key command merges its keys into one
// object, and DBSIZE merges all keys. The search thus gets many short histories instead of one long
// one.
//
// A history does not include log timestamps, so the time of an expiry is at best known roughly. To
// model this, each command that may set a TTL is followed by a synthetic expiry operation of
// unknown outcome.
#pragma once

#include <array>
#include <list>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "sim/base/history.hpp"
#include "sim/checkers/history/expiry_window.hpp"
#include "sim/checkers/history/model.hpp"
#include "sim/checkers/history/value_table.hpp"

namespace snowflk::sim {

/// Checks for a history that comes without its Raft log. With the log, the simulator has exact
/// ones.
struct HistoryRules {
  ExpiryRules expiry = {};
  bool checks_watches = false;  // a transaction must abort if a watched key was written
};

/// How a search treats an operation.
enum class Participation : u8 {
  required,    // took effect between its invocation and its return
  optional,    // unknown outcome: took effect after its invocation, or never
  repeatable,  // may take effect zero or more times between invocation and return
  excluded,    // ignored by the search
};
/// Returns true if a linearization may omit the operation and ignore its reply.
constexpr bool may_be_omitted(Participation participation) {
  return participation == Participation::optional || participation == Participation::repeatable;
}

struct LinearOperation {
  Command command;
  OperationId id;
  u64 invoked = 0;   // event number of the invocation
  u64 returned = 0;  // event number of the return; kNoEvent if the outcome is unknown
  std::string_view reply;
  /// The index of this operation's first key in LinearProblem::operation_key_indexes.
  u32 first_key_offset = 0;
  Participation participation = Participation::excluded;
  bool accepts_any_reply = false;  // the reply was not recorded
  bool is_plain_set = false;       // SET key value, the reply was OK or is unknown
  bool is_plain_get = false;       // GET key, and the reply was a value or nil
  bool never_writes = false;       // a read, or its reply shows that it changed nothing
  bool has_watch_token = false;    // a WATCH that a transaction relies on
  bool is_expiry = false;          // synthetic key expiry; `id` is the command that set the TTL
  ValueId value = kAbsent;         // the value of a plain set or get
};

/// All operations of a history, in partitions that can be checked independently. Points into the
/// history.
struct LinearProblem {
  const History* history = nullptr;
  ExpiryRules expiry_rules;
  std::vector<LinearOperation> operations;  // in the order of invocation
  std::vector<std::string_view> words;      // the words of all commands
  std::vector<u32> operation_key_indexes;   // the interned keys of all commands
  /// Parallel to `operation_key_indexes`: the value that an MSET writes to each key.
  std::vector<ValueId> mset_value_ids;
  /// Parallel to `operation_key_indexes`, with `checks_watches`: the token that a WATCH returned
  /// for each key if a transaction relies on it, else -1.
  std::vector<i64> watch_tokens;
  /// A transaction that committed with a token that no WATCH returned.
  std::optional<OperationId> unwatched_transaction;
  u32 key_count = 0;
  ValueTable keys;  // a key's id in this table is its key index + 1
  std::list<std::array<std::string_view, 2>> expiry_words;
  bool is_simple = true;    // every command satisfies Command::is_simple()
  bool needs_time = false;  // some command's effect depends on the current time
  ValueTable values;
  std::vector<u32> op_indexes;      // indexes into `operations`, grouped by partition
  std::vector<u32> partition_ends;  // end offset of each partition in `op_indexes`

  [[nodiscard]] std::size_t partition_count() const { return partition_ends.size(); }
  /// Returns one partition as indexes into `operations`, in invocation order.
  [[nodiscard]] std::span<const u32> partition(std::size_t at) const;
  [[nodiscard]] u32 key_index(const LinearOperation& operation, std::size_t key) const {
    return operation_key_indexes[operation.first_key_offset + key];
  }
};

/// REQUIRES: `history` outlives the problem.
LinearProblem make_linear_problem(const History& history, const HistoryRules& rules = {});

}  // namespace snowflk::sim
