// A history prepared for the search: commands are parsed, keys and values are numbered, and
// operations are partitioned by key.
//
// Linearizability is local (Herlihy, Wing 1990, theorem 1): a history is linearizable if the part
// of each object is. A key is an object. A command of several keys joins them into one object, and
// DBSIZE joins all keys. So the search gets many short histories in place of a long one.
//
// A history does not tell the log's time. So a key with a deadline may expire at any moment: each
// command that may give one is followed by an operation of unknown outcome, its expiry.
#pragma once

#include <array>
#include <list>
#include <span>
#include <string_view>
#include <vector>

#include "sim/base/history.hpp"
#include "sim/history/model.hpp"

namespace snowflk::sim {

/// The number of a value. Equal texts have equal numbers; zero means no value.
using ValueId = u32;
inline constexpr ValueId kAbsent = 0;
/// In a search, the value of a key that has a deadline also has this bit.
inline constexpr ValueId kWithDeadline = 1U << 31;

/// Numbers texts in the order in which they first appear.
class ValueTable {
 public:
  ValueTable();
  ValueId intern(std::string_view value);
  /// Borrowed until the next intern(). REQUIRES: id is not kAbsent.
  [[nodiscard]] std::string_view text(ValueId id) const;
  [[nodiscard]] u32 size() const { return static_cast<u32>(ends_.size()); }

 private:
  void grow();
  std::vector<char> arena_;
  std::vector<u64> ends_;    // value `id` is arena_[ends_[id - 1], ends_[id])
  std::vector<u64> hashes_;  // by value id
  std::vector<u32> slots_;   // open addressing; zero is free
};

/// How a search treats an operation.
enum class Part : u8 {
  required,  // it took effect between its invocation and its return
  optional,  // it took effect after its invocation, or never: its outcome is unknown
  repeated,  // it took effect as often as may help between invocation and return, or never
  left_out,  // the search ignores it
};
/// Whether an order may do without the operation, and its reply does not count.
constexpr bool is_free(Part part) { return part == Part::optional || part == Part::repeated; }

struct LinearOperation {
  Command command;
  OperationId id;
  u64 invoked = 0;   // event numbers
  u64 returned = 0;  // kNoEvent: optional
  std::string_view reply;
  u32 first_cell = 0;  // into LinearProblem::cells, command.key_count() of them
  Part part = Part::left_out;
  bool any_reply = false;     // the reply was not recorded
  bool plain_set = false;     // SET key value, the reply was OK or is unknown
  bool plain_get = false;     // GET key, and the reply was a value or nil
  bool never_writes = false;  // as its command or its reply shows
  bool is_expiry = false;     // It has the id of the operation that it follows.
  ValueId value = kAbsent;    // the value of a plain set or get
};

/// All operations of a history, and which of them must be judged together. Borrows the history.
struct LinearProblem {
  std::vector<LinearOperation> operations;  // in the order of invocation
  std::vector<std::string_view> words;      // the words of all commands
  std::vector<u32> cells;                   // the keys of all commands, by number
  std::vector<ValueId> given;               // for each cell of an MSET: the value written to it
  u32 key_count = 0;
  ValueTable keys;  // The number of a key there is its cell + 1.
  std::list<std::array<std::string_view, 2>> expiry_words;
  bool is_simple = true;    // as all commands are
  bool needs_time = false;  // as some command does
  ValueTable values;
  std::vector<u32> members;         // operations, partition after partition
  std::vector<u32> partition_ends;  // into members
  u64 skipped = 0;                  // operations that the model does not know

  [[nodiscard]] std::size_t partition_count() const { return partition_ends.size(); }
  /// Numbers of operations, in the order of invocation.
  [[nodiscard]] std::span<const u32> partition(std::size_t at) const;
  [[nodiscard]] u32 cell(const LinearOperation& operation, std::size_t key) const {
    return cells[operation.first_cell + key];
  }
};

/// REQUIRES: `history` outlives the problem.
LinearProblem make_linear_problem(const History& history);

}  // namespace snowflk::sim
