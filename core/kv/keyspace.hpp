// The keys as a command sees them: those of the replica, or those of a transaction.
#pragma once

#include <optional>

#include "core/kv/command.hpp"
#include "core/kv/watch_table.hpp"
#include "core/machine/machine.hpp"

namespace snowflk::kv {

using bitcask::kNoDeadline;

/// An expired key is absent in all calls.
class Keyspace {
 public:
  Keyspace() = default;
  virtual ~Keyspace() = default;
  Keyspace(const Keyspace&) = delete;
  Keyspace& operator=(const Keyspace&) = delete;

  [[nodiscard]] virtual bool has(Bytes key) const = 0;
  /// Nothing if the key is absent. Borrowed until a change. REQUIRES: the command sees_values().
  [[nodiscard]] virtual std::optional<Bytes> value_of(Bytes key) const = 0;
  /// As in machine::Query.
  [[nodiscard]] virtual u64 value_bytes_at_least(Bytes key) const = 0;
  [[nodiscard]] virtual WallTime deadline_of(Bytes key) const = 0;
  [[nodiscard]] virtual u64 size() const = 0;

  /// Sets the key of `record` to its value, which stays in the log. The key loses its deadline.
  virtual void put(const CommandRecord& record) = 0;
  /// The same for all keys of `command`.
  virtual void put_all(const CommandView& command) {
    command.for_each_key([&](const CommandRecord& record) { put(record); });
  }
  /// Sets `key` to `value` followed by `more`. The key keeps its deadline.
  virtual void put_computed(Bytes key, Bytes value, Bytes more) = 0;
  /// WATCH takes this for a change, whatever the deadline was. REQUIRES: has(key).
  virtual void set_deadline(Bytes key, WallTime deadline) = 0;
  /// Returns whether the key existed.
  virtual bool erase(Bytes key) = 0;
  virtual void erase_all() = 0;
};

/// The keys of the replica.
class StoredKeys final : public Keyspace {
 public:
  /// For a read, which calls only the const functions.
  explicit StoredKeys(const machine::Query& state) : state_(state) {}
  StoredKeys(machine::Change& state, WatchTable& watches, u64 bulk_keys = kShippedBounds.bulk_keys)
      : state_(state), change_(&state), watches_(&watches), bulk_keys_(bulk_keys) {}

  [[nodiscard]] bool has(Bytes key) const override { return state_.has(key); }
  [[nodiscard]] std::optional<Bytes> value_of(Bytes key) const override {
    return state_.value_of(key);
  }
  [[nodiscard]] u64 value_bytes_at_least(Bytes key) const override {
    return state_.value_bytes_at_least(key);
  }
  [[nodiscard]] WallTime deadline_of(Bytes key) const override;
  [[nodiscard]] u64 size() const override { return state_.size(); }

  void put(const CommandRecord& record) override;
  void put_all(const CommandView& command) override;
  void put_computed(Bytes key, Bytes value, Bytes more) override;
  void set_deadline(Bytes key, WallTime deadline) override;
  bool erase(Bytes key) override;
  void erase_all() override { change_->erase_all(); }

 private:
  const machine::Query& state_;
  machine::Change* change_ = nullptr;
  WatchTable* watches_ = nullptr;
  u64 bulk_keys_ = 0;
};

}  // namespace snowflk::kv
