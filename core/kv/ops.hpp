// What a command can see and change while it runs.
#pragma once

#include <optional>

#include "core/base/types.hpp"
#include "core/kv/command.hpp"
#include "core/machine/machine.hpp"

namespace snowflk::kv {

/// What a command that reads is given: the state, and where to write its reply.
class Query {
 public:
  Query(const CommandView& asked, const machine::Query& state)
      : command(asked), reply(state.reply), state_(state) {}

  const CommandView& command;
  machine::ReplyWriter& reply;

  [[nodiscard]] bool has(Bytes key) const { return state_.has(key); }
  /// Nothing if the key is absent. Borrowed until the state changes. REQUIRES: the op has the trait
  /// kSeesValues, or the command a flag that needs the value.
  [[nodiscard]] std::optional<Bytes> value_of(Bytes key) const { return state_.value_of(key); }
  /// How many keys there are.
  [[nodiscard]] u64 size() const { return state_.size(); }
  /// Whether the values of all keys of the command are too much for one reply. The result does not
  /// depend on which values are in memory: one in a file counts with the smallest size that it can
  /// have, and if that is not yet too much, the values are read.
  [[nodiscard]] bool values_exceed_reply() const;
  /// Whether all values that the command needs can be had at once. If not, they will be read.
  [[nodiscard]] bool has_values() const;
  /// Whether one of them is damaged. REQUIRES: !has_values().
  [[nodiscard]] bool needs_damaged_value() const;

 private:
  const machine::Query& state_;
};

/// What a command from the log is given. It may change the state as well.
class Change : public Query {
 public:
  Change(const CommandView& asked, machine::Change& state) : Query(asked, state), state_(state) {}

  /// Sets the key of `record` to its value, which stays where it is in the log. `record`: one of
  /// the command's.
  void put(const CommandRecord& record);
  /// The same for all keys of the command.
  void put_all();
  /// Sets `key` to a computed value: `value` followed by `more`.
  void put_computed(Bytes key, Bytes value, Bytes more = {}) {
    state_.put_computed(key, value, more);
  }
  /// The new value of `key` depends on a damaged one.
  void put_unknown(Bytes key) { state_.put_unknown(key); }
  /// Deletes `key`. Returns whether it existed.
  bool erase(Bytes key) { return state_.erase(key); }
  /// The node carries out the command.
  void leave_to_node() { state_.order(*order_of(command)); }

 private:
  machine::Change& state_;
};

/// Runs a command that changes nothing. REQUIRES: is_read_only(query.command), query.has_values().
void run(const Query& query);
/// Runs any command. REQUIRES: change.has_values().
void run(Change& change);
/// Runs a command that was logged before its value was found damaged. Afterwards the key is as
/// run() would have left it, or damaged. REQUIRES: change.needs_damaged_value().
void run_without_value(Change& change);

}  // namespace snowflk::kv
