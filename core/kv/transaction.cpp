#include "core/kv/transaction.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "core/base/assert.hpp"
#include "core/kv/damage.hpp"
#include "core/kv/ops.hpp"
#include "core/machine/index_epoch.hpp"

namespace snowflk::kv {
namespace {

/// Overlays a transaction's buffered writes on the replica's keys.
class BufferedKeys final : public Keyspace {
 public:
  explicit BufferedKeys(Keyspace& stored) : stored_keys_(stored), size_(stored.size()) {}

  [[nodiscard]] bool has(Bytes key) const override {
    const BufferedWrite* const buffered = find(key);
    return buffered != nullptr ? buffered->value != ValueSource::none
                               : !flushed_ && stored_keys_.has(key);
  }
  [[nodiscard]] std::optional<Bytes> value_of(Bytes key) const override {
    const auto value = peek(key);
    if (value) bytes_ += value->size();
    return value;
  }
  [[nodiscard]] u64 value_bytes_at_least(Bytes key) const override {
    return peek(key).value_or(Bytes{}).size();
  }
  [[nodiscard]] WallTime expiry_time_of(Bytes key) const override {
    if (!has(key)) return kNoExpiry;
    const BufferedWrite* const buffered = find(key);
    return buffered != nullptr ? buffered->expiry_time : stored_keys_.expiry_time_of(key);
  }
  [[nodiscard]] u64 size() const override { return size_; }

  void put(const CommandRecord& record) override {
    replace(record.key, {.value = ValueSource::in_log_entry, .record = record});
  }
  void put_computed(Bytes key, Bytes value, Bytes suffix) override {
    bytes_ += value.size() + suffix.size();
    replace(key, {.value = ValueSource::computed,
                  .expiry_time = expiry_time_of(key),
                  .computed = std::string{as_text(value)}.append(as_text(suffix))});
  }
  void set_expiry_time(Bytes key, WallTime expiry_time) override {
    writes_[as_text(key)].expiry_time = expiry_time;
  }
  bool erase(Bytes key) override {
    if (!has(key)) return false;
    writes_[as_text(key)] = {.value = ValueSource::none};
    size_ -= 1;
    return true;
  }
  void erase_all() override {
    for (const auto& [key, buffered] : writes_) flushed_keys_.push_back(key);
    writes_.clear();
    flushed_ = true;
    size_ = 0;
  }

  /// The total size of the values read or computed so far.
  [[nodiscard]] u64 bytes() const { return bytes_; }

  void commit_writes(WatchTable& watches, LogIndex index) {
    if (flushed_) stored_keys_.erase_all();
    for (const std::string_view key : flushed_keys_) watches.touch(as_bytes(key), index);
    for (const auto& [name, buffered] : writes_) {
      const Bytes key = as_bytes(name);
      watches.touch(key, index);
      if (buffered.value == ValueSource::in_log_entry) stored_keys_.put(buffered.record);
      if (buffered.value == ValueSource::computed) {
        stored_keys_.put_computed(key, as_bytes(buffered.computed), {});
      }
      if (buffered.value == ValueSource::none) stored_keys_.erase(key);
      if (buffered.value != ValueSource::none) {
        stored_keys_.set_expiry_time(key, buffered.expiry_time);
      }
    }
  }

 private:
  enum class ValueSource : u8 { unmodified, none, in_log_entry, computed };
  struct BufferedWrite {
    ValueSource value = ValueSource::unmodified;
    WallTime expiry_time = kNoExpiry;
    CommandRecord record{};
    std::string computed{};
  };

  [[nodiscard]] const BufferedWrite* find(Bytes key) const {
    const auto found = writes_.find(as_text(key));
    return found == writes_.end() ? nullptr : &found->second;
  }
  [[nodiscard]] std::optional<Bytes> peek(Bytes key) const {
    if (!has(key)) return std::nullopt;
    const BufferedWrite* const buffered = find(key);
    if (buffered == nullptr || buffered->value == ValueSource::unmodified) {
      return stored_keys_.value_of(key);
    }
    return buffered->value == ValueSource::in_log_entry ? buffered->record.value
                                                        : as_bytes(buffered->computed);
  }
  void replace(Bytes key, BufferedWrite buffered) {
    SNOWFLK_ASSERT(buffered.value == ValueSource::in_log_entry ||
                   buffered.value == ValueSource::computed);
    if (!has(key)) size_ += 1;
    writes_[as_text(key)] = std::move(buffered);
  }

  Keyspace& stored_keys_;
  std::map<std::string_view, BufferedWrite> writes_;  // The keys are borrowed from the entry.
  std::vector<std::string_view> flushed_keys_;
  bool flushed_ = false;
  u64 size_;
  mutable u64 bytes_ = 0;
};

/// Checks the WATCH preconditions. Expiry and FLUSHALL do not update the watch table; they are
/// detected because a key that existed is now absent.
WatchTable::Changed check_watched_keys(std::span<const CommandView> parts,
                                       const machine::Query& state, const WatchTable& watches,
                                       LogIndex applied, bool checks_epochs) {
  WatchTable::Changed combined_result = WatchTable::Changed::no;
  for (const CommandView& part : parts) {
    if (part.op() != Op::unchanged) continue;
    const Bytes key = part.first().key;
    const WatchToken token = WatchToken::of(part.operand());
    if (token.index > applied) return WatchTable::Changed::yes;  // not issued by this cluster
    // The token may have seen writes that a restore has undone.
    if (checks_epochs && machine::epoch_of(token.index) < machine::epoch_of(applied)) {
      return WatchTable::Changed::yes;
    }
    if (token.existed && !state.has(key)) return WatchTable::Changed::yes;
    combined_result = std::max(combined_result, watches.since(token.index, key));
  }
  return combined_result;
}

/// Executes the commands. Returns false, and discards the reply, if a size limit is exceeded.
bool run_queued_commands(std::span<const CommandView> parts, const machine::Query& state,
                         BufferedKeys& keys) {
  const std::size_t reply_start = state.reply.position();
  state.reply.array(static_cast<u32>(std::ssize(parts) -
                                     std::ranges::count(parts, Op::unchanged, &CommandView::op)));
  for (const CommandView& part : parts) {
    SNOWFLK_ASSERT(!part.spec().has(kNotInTransaction));
    run({part, keys, state});
    if (keys.bytes() > kTransactionBytesMax ||
        state.reply.position() - reply_start > machine::kReplyBytesMax) {
      state.reply.buffer().resize(reply_start);
      return false;
    }
  }
  return true;
}

/// Whether the read set exceeds the limits. As for MGET, the final result does not depend on which
/// values are cached.
bool read_set_too_large(std::span<const Bytes> read_keys, const machine::Query& state) {
  u64 bytes = 0;
  for (const Bytes key : read_keys) bytes += state.value_bytes_at_least(key);
  return read_keys.size() > kTransactionReadKeysMax || bytes > kTransactionBytesMax;
}

machine::ApplyStatus refuse_as_too_large(const machine::Query& state) {
  state.reply.error(
      machine::ErrorKind::command,
      "EXECABORT Transaction discarded because of: it reads the values of more than " +
          std::to_string(kTransactionReadKeysMax) +
          " keys, or its values or its reply have more than " +
          std::to_string(kTransactionBytesMax) + " bytes");
  return machine::ApplyStatus::done;
}

}  // namespace

machine::ApplyStatus run_transaction(std::span<const CommandView> parts, machine::Change& state,
                                     WatchTable& watches) {
  using machine::ApplyStatus;
  const WatchTable::Changed changed =
      check_watched_keys(parts, state, watches, state.index().previous(),
                         state.protocol_version() >= machine::kEpochsMinVersion);
  if (changed == WatchTable::Changed::yes) {
    state.reply.nil_array();
    return ApplyStatus::done;
  }
  const std::vector<Bytes> read_keys = read_set_of(parts, state.records());
  if (read_set_too_large(read_keys, state)) return refuse_as_too_large(state);
  bool is_unavailable = changed == WatchTable::Changed::maybe;
  bool needs_disk_read = false;
  for (const Bytes key : read_keys) {
    if (state.ensure_loaded(key)) continue;
    (state.is_damaged(key) ? is_unavailable : needs_disk_read) = true;
  }
  if (needs_disk_read) return ApplyStatus::needs_disk_read;
  if (is_unavailable) {
    mark_indeterminate(parts, state, watches);
    return ApplyStatus::done;
  }
  StoredKeys stored{state, watches};
  BufferedKeys keys{stored};
  const bool within_limits = run_queued_commands(parts, state, keys);
  state.charge_work(keys.bytes());
  if (!within_limits) return refuse_as_too_large(state);
  keys.commit_writes(watches, state.index());
  return ApplyStatus::done;
}

machine::ApplyStatus read_transaction(std::span<const CommandView> parts,
                                      const machine::Query& state, const WatchTable& watches) {
  using machine::ApplyStatus;
  if (check_watched_keys(parts, state, watches, state.index(), true) != WatchTable::Changed::no) {
    state.reply.nil_array();
    return ApplyStatus::done;
  }
  const std::vector<Bytes> read_keys = read_set_of(parts, state.records());
  if (read_set_too_large(read_keys, state)) return refuse_as_too_large(state);
  const auto is_unavailable = [&](Bytes key) { return !state.ensure_loaded(key); };
  if (std::ranges::count_if(read_keys, is_unavailable) != 0) return ApplyStatus::needs_disk_read;
  StoredKeys stored{state};
  BufferedKeys keys{stored};
  return run_queued_commands(parts, state, keys) ? ApplyStatus::done : refuse_as_too_large(state);
}

}  // namespace snowflk::kv
