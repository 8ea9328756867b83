// A history preprocessed for the linearizability search: commands are parsed, keys and values are
// interned, and operations are partitioned by key.
//
// Linearizability is local (Herlihy, Wing 1990, theorem 1): a history is linearizable if each
// object's subhistory is. Each key is an object. A multi-key command merges its keys into one
// object, and DBSIZE merges all keys. The search thus gets many short histories instead of one long
// one.
//
// A history does not include log timestamps, so a key with a TTL may expire at any time. To model
// this, each command that may set a TTL is followed by a synthetic expiry operation of unknown
// outcome.
#pragma once

#include <array>
#include <list>
#include <span>
#include <string_view>
#include <vector>

#include "sim/base/history.hpp"
#include "sim/checkers/history/model.hpp"

namespace snowflk::sim {

/// The id of an interned value. Equal strings have equal ids; zero means no value.
using ValueId = u32;
inline constexpr ValueId kAbsent = 0;
/// Flag set in a key's ValueId during the search if the key has a TTL.
inline constexpr ValueId kHasExpiryBit = 1U << 31;

/// Interns strings, assigning ids in order of first appearance.
class ValueTable {
 public:
  ValueTable();
  ValueId intern(std::string_view value);
  /// The result is valid until the next intern(). REQUIRES: id is not kAbsent.
  [[nodiscard]] std::string_view text(ValueId id) const;
  [[nodiscard]] u32 size() const { return static_cast<u32>(value_end_offsets_.size()); }

 private:
  void grow();
  std::vector<char> arena_;
  std::vector<u64> value_end_offsets_;  // value `id` is arena_[value_end_offsets_[id - 1],
                                        // value_end_offsets_[id])
  std::vector<u64> hashes_;             // by value id
  std::vector<u32> slots_;  // open-addressing hash table of value ids; 0 is an empty slot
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
  bool is_expiry = false;          // synthetic key expiry; `id` is the command that set the TTL
  ValueId value = kAbsent;         // the value of a plain set or get
};

/// All operations of a history, in partitions that can be checked independently. Points into the
/// history.
struct LinearProblem {
  std::vector<LinearOperation> operations;  // in the order of invocation
  std::vector<std::string_view> words;      // the words of all commands
  std::vector<u32> operation_key_indexes;   // the interned keys of all commands
  /// Parallel to `operation_key_indexes`: the value that an MSET writes to each key.
  std::vector<ValueId> mset_value_ids;
  u32 key_count = 0;
  ValueTable keys;  // a key's id in this table is its key index + 1
  std::list<std::array<std::string_view, 2>> expiry_words;
  bool is_simple = true;    // every command satisfies Command::is_simple()
  bool needs_time = false;  // some command's effect depends on the current time
  ValueTable values;
  std::vector<u32> op_indexes;      // indexes into `operations`, grouped by partition
  std::vector<u32> partition_ends;  // end offset of each partition in `op_indexes`
  u64 skipped = 0;                  // number of operations that the model does not support

  [[nodiscard]] std::size_t partition_count() const { return partition_ends.size(); }
  /// Returns one partition as indexes into `operations`, in invocation order.
  [[nodiscard]] std::span<const u32> partition(std::size_t at) const;
  [[nodiscard]] u32 key_index(const LinearOperation& operation, std::size_t key) const {
    return operation_key_indexes[operation.first_key_offset + key];
  }
};

/// REQUIRES: `history` outlives the problem.
LinearProblem make_linear_problem(const History& history);

}  // namespace snowflk::sim
