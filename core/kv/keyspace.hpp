// The interface through which ops access keys, either directly or via a transaction's write buffer.
#pragma once

#include <optional>

#include "core/kv/command.hpp"
#include "core/kv/watch_table.hpp"
#include "core/machine/machine.hpp"

namespace snowflk::kv {

using bitcask::kNoExpiry;

/// All methods treat an expired key as absent.
class Keyspace {
 public:
  Keyspace() = default;
  virtual ~Keyspace() = default;
  Keyspace(const Keyspace&) = delete;
  Keyspace& operator=(const Keyspace&) = delete;

  [[nodiscard]] virtual bool has(Bytes key) const = 0;
  /// Returns nullopt if the key is absent. The bytes are valid until the next write. REQUIRES:
  /// `reads_values()` is true for the command.
  [[nodiscard]] virtual std::optional<Bytes> value_of(Bytes key) const = 0;
  /// A lower bound on the value's size that needs no disk read.
  [[nodiscard]] virtual u64 value_bytes_at_least(Bytes key) const = 0;
  [[nodiscard]] virtual WallTime expiry_time_of(Bytes key) const = 0;
  [[nodiscard]] virtual u64 size() const = 0;

  /// Sets the key of `record` to its value, which stays in the log. Clears the key's expiry.
  virtual void put(const CommandRecord& record) = 0;
  /// Calls put() for each key of `command`.
  virtual void put_all(const CommandView& command) {
    command.for_each_key([&](const CommandRecord& record) { put(record); });
  }
  /// Sets `key` to `value` followed by `suffix`. Keeps the key's expiry.
  virtual void put_computed(Bytes key, Bytes value, Bytes suffix) = 0;
  /// Sets the expiry time. Counts as a write for WATCH even if the time is unchanged. REQUIRES:
  /// has(key).
  virtual void set_expiry_time(Bytes key, WallTime expiry_time) = 0;
  /// Returns whether the key existed.
  virtual bool erase(Bytes key) = 0;
  virtual void erase_all() = 0;
};

/// Direct access to the replica's keys.
class StoredKeys final : public Keyspace {
 public:
  /// Read-only access: only the const methods may be called.
  explicit StoredKeys(const machine::Query& state) : state_(state) {}
  StoredKeys(machine::Change& state, WatchTable& watches,
             u64 bulk_keys = kProductionBounds.bulk_keys)
      : state_(state), change_(&state), watches_(&watches), bulk_keys_(bulk_keys) {}

  [[nodiscard]] bool has(Bytes key) const override { return state_.has(key); }
  [[nodiscard]] std::optional<Bytes> value_of(Bytes key) const override {
    return state_.value_of(key);
  }
  [[nodiscard]] u64 value_bytes_at_least(Bytes key) const override {
    return state_.value_bytes_at_least(key);
  }
  [[nodiscard]] WallTime expiry_time_of(Bytes key) const override;
  [[nodiscard]] u64 size() const override { return state_.size(); }

  void put(const CommandRecord& record) override;
  void put_all(const CommandView& command) override;
  void put_computed(Bytes key, Bytes value, Bytes suffix) override;
  void set_expiry_time(Bytes key, WallTime expiry_time) override;
  bool erase(Bytes key) override;
  void erase_all() override { change_->erase_all(); }

 private:
  const machine::Query& state_;
  machine::Change* change_ = nullptr;
  WatchTable* watches_ = nullptr;
  u64 bulk_keys_ = 0;
};

}  // namespace snowflk::kv
