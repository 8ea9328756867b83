// The sequential reference model: what each command does and replies. Checkers compare a node's
// replies with it.
//
// It is deliberately independent of core/kv, the state machine under test (keyspace_model.hpp lists
// the exceptions). Commands are lists of strings, replies are RESP2, and the state is any type with
// find / put / erase / size. The model is meant to be simple, not fast.
#pragma once

#include <charconv>
#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/assert.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim {

using Words = std::span<const std::string_view>;

enum class Verb : u8 {
  get,
  set,
  del,
  exists,
  strlen,
  append,
  incr,
  decr,
  incrby,
  decrby,
  mget,
  mset,
  getdel,
  dbsize,
  getrange,
  type,
  replace_member,  // RAFT.REPLACE
  msetnx,
  give_up,           // RAFT.GIVEUP
  txn,               // a Jepsen-style transaction of reads and writes, from imported histories
  keyspace_command,  // implemented in keyspace_model.hpp, as is `refused` (invalid arguments)
  refused,
};
std::string_view name_of(Verb verb);

enum class SetCondition : u8 { always, absent, present, equal };

/// A parsed command with a valid argument count. It does not own `words`.
struct Command {
  static constexpr u8 kReads = 1;
  static constexpr u8 kTouchesAllKeys = 2;  // The command accesses keys that it does not name.
  static constexpr u8 kMaySetExpiry = 4;    // The command may set a key's TTL.
  static constexpr u8 kNeedsTime = 8;       // The command's effect depends on the current time.
  static constexpr u8 kWatchesKeys = 16;

  Verb verb = Verb::get;
  u8 traits = 0;            // a bit mask of the constants above
  u8 row = 0;               // for Verb::keyspace_command: index into its command table
  bool keeps_ttl = false;   // SET ... KEEPTTL
  u32 expiry_argument = 0;  // SET ... EX: index of the expiry argument in `words`
  SetCondition when = SetCondition::always;
  bool returns_old_value = false;  // SET ... GET, GETSET
  bool returns_integer = false;    // SETNX
  std::string_view equal_to;       // SET ... IFEQ
  Words words;
  std::shared_ptr<const std::vector<std::string_view>> listed_keys;  // for Verb::keyspace_command
  std::string_view recorded;  // The observed reply; the model picks it if several are valid.

  [[nodiscard]] bool has(u8 trait) const { return (traits & trait) != 0; }
  /// Returns true if run() can execute the command without keyspace_model.hpp, provided no key has
  /// a TTL.
  [[nodiscard]] bool is_simple() const {
    return verb < Verb::keyspace_command && expiry_argument == 0;
  }
  [[nodiscard]] std::size_t key_count() const;
  /// Returns the command's key at index `at`. REQUIRES: at < key_count().
  [[nodiscard]] std::string_view key(std::size_t at) const;
  /// Returns true if the command never changes the state.
  [[nodiscard]] bool reads_only() const { return has(kReads); }
};

/// Parses a command, whose name is case-insensitive. An error is a noun phrase, for use after
/// "found".
std::expected<Command, std::string> parse_command(Words words);

/// Parses a number as Redis does: no plus sign, no leading zero, no space, 64 bits.
std::optional<i64> parse_integer(std::string_view text);

/// Returns the substring that GETRANGE selects. Both offsets are inclusive, and negative ones count
/// from the end.
std::string getrange_substring(std::string_view value, i64 start, i64 end);

namespace reply {
inline constexpr std::string_view kOk = "+OK\r\n";
inline constexpr std::string_view kNil = "$-1\r\n";
inline constexpr std::string_view kAborted = "*-1\r\n";  // an aborted transaction
inline constexpr std::string_view kNotAnInteger =
    "-ERR value is not an integer or out of range\r\n";
inline constexpr std::string_view kValueTooLong =
    "-ERR string exceeds maximum allowed size (proto-max-bulk-len)\r\n";
inline constexpr std::string_view kTooManyValues =
    "-ERR reply is too large: ask for fewer keys at once\r\n";
inline constexpr std::string_view kOverflow = "-ERR increment or decrement would overflow\r\n";
inline constexpr std::string_view kDecrementOverflow = "-ERR decrement would overflow\r\n";
void integer(i64 value, std::string& out);
void bulk(std::string_view value, std::string& out);
void bulk_or_nil(const std::optional<std::string_view>& value, std::string& out);
void array(std::size_t count, std::string& out);
}  // namespace reply

/// The values of one command's keys, addressed by the key's number within the command. What find()
/// returns need only be valid until the next call.
template <class S>
concept CommandState = requires(S state, std::size_t at, std::string_view value) {
  { state.find(at) } -> std::same_as<std::optional<std::string_view>>;
  state.put(at, value);
  state.erase(at);
  { state.size() } -> std::convertible_to<std::size_t>;
};

// The maximum sizes of a value and of a reply, as documented in docs/run/SERVER.md.
inline constexpr std::size_t kValueBytesMax = 1U << 20;
inline constexpr std::size_t kReplyBytesMax = 7U << 20;
/// What an array, and each item in it, adds to the size of a reply.
inline constexpr std::size_t kReplyItemBytes = 5;

namespace semantics {

template <CommandState S>
void set(const Command& command, S& state, std::string& out) {
  const std::optional<std::string_view> old = state.find(0);
  bool writes = true;
  switch (command.when) {
    case SetCondition::always: break;
    case SetCondition::absent: writes = !old; break;
    case SetCondition::present: writes = old.has_value(); break;
    case SetCondition::equal: writes = old && *old == command.equal_to; break;
  }
  if (command.returns_old_value) {
    reply::bulk_or_nil(old, out);
  } else if (command.returns_integer) {
    reply::integer(writes ? 1 : 0, out);
  } else {
    out += writes ? reply::kOk : reply::kNil;
  }
  if (writes) state.put(0, command.words[2]);
}

/// Adds `delta`, unless the sum overflows.
template <CommandState S>
void add(S& state, i64 delta, std::string& out) {
  const std::optional<std::string_view> old = state.find(0);
  const std::optional<i64> number = old ? parse_integer(*old) : i64{0};
  i64 sum = 0;
  if (!number) {
    out += reply::kNotAnInteger;
  } else if (__builtin_add_overflow(*number, delta, &sum)) {
    out += reply::kOverflow;
  } else {
    state.put(0, std::to_string(sum));
    reply::integer(sum, out);
  }
}

template <CommandState S>
void increment_by_argument(const Command& command, S& state, std::string& out) {
  const std::optional<i64> operand = parse_integer(command.words[2]);
  if (!operand) {
    out += reply::kNotAnInteger;
  } else if (command.verb == Verb::decrby && *operand == INT64_MIN) {
    out += reply::kDecrementOverflow;
  } else {
    add(state, command.verb == Verb::decrby ? -*operand : *operand, out);
  }
}

template <CommandState S>
void append(const Command& command, S& state, std::string& out) {
  std::string joined{state.find(0).value_or(std::string_view{})};
  joined += command.words[2];
  if (joined.size() > kValueBytesMax) {
    out += reply::kValueTooLong;
    return;
  }
  state.put(0, joined);
  reply::integer(static_cast<i64>(joined.size()), out);
}

/// GETRANGE: the bytes from offset words[2] through offset words[3], inclusive.
template <CommandState S>
void range(const Command& command, S& state, std::string& out) {
  const std::optional<i64> start = parse_integer(command.words[2]);
  const std::optional<i64> end = parse_integer(command.words[3]);
  if (!start || !end) {
    out += reply::kNotAnInteger;
    return;
  }
  reply::bulk(getrange_substring(state.find(0).value_or(std::string_view{}), *start, *end), out);
}

/// MGET. A history from another store may show a reply beyond snowflk's limit.
template <CommandState S>
void get_all(const Command& command, S& state, std::string& out) {
  std::size_t bytes = kReplyItemBytes;
  const std::size_t start = out.size();
  reply::array(command.key_count(), out);
  for (std::size_t at = 0; at < command.key_count(); ++at) {
    const std::optional<std::string_view> value = state.find(at);
    bytes += kReplyItemBytes + (value ? value->size() : 0);
    if (bytes > kReplyBytesMax && !command.recorded.starts_with('*')) {
      out.resize(start);
      out += reply::kTooManyValues;
      return;
    }
    reply::bulk_or_nil(value, out);
  }
}

/// MSETNX: sets all keys, or none if any of them exists.
template <CommandState S>
void set_if_none_exists(const Command& command, S& state, std::string& out) {
  bool none = true;
  for (std::size_t at = 0; at < command.key_count(); ++at) none = none && !state.find(at);
  for (std::size_t at = 0; none && at < command.key_count(); ++at) {
    state.put(at, command.words[2 * at + 2]);
  }
  reply::integer(none ? 1 : 0, out);
}

/// TXN: the arguments are triples of "r" or "w", a key, and the value to write.
template <CommandState S>
void run_transaction_steps(const Command& command, S& state, std::string& out) {
  reply::array(command.key_count(), out);
  for (std::size_t at = 0; at < command.key_count(); ++at) {
    if (command.words[3 * at + 1] == "r") {
      reply::bulk_or_nil(state.find(at), out);
    } else {
      state.put(at, command.words[3 * at + 3]);
      out += reply::kOk;
    }
  }
}

template <CommandState S>
i64 count_present(const Command& command, S& state, bool erases_keys) {
  i64 present = 0;
  for (std::size_t at = 0; at < command.key_count(); ++at) {
    if (!state.find(at)) continue;
    present += 1;
    if (erases_keys) state.erase(at);
  }
  return present;
}

}  // namespace semantics

/// Applies `command` to `state` and appends its reply to `out`.
template <CommandState S>
void run(const Command& command, S& state, std::string& out) {
  switch (command.verb) {
    case Verb::get: return reply::bulk_or_nil(state.find(0), out);
    case Verb::set: return semantics::set(command, state, out);
    case Verb::del: return reply::integer(semantics::count_present(command, state, true), out);
    case Verb::exists: return reply::integer(semantics::count_present(command, state, false), out);
    case Verb::strlen: {
      const std::size_t size = state.find(0).value_or(std::string_view{}).size();
      return reply::integer(static_cast<i64>(size), out);
    }
    case Verb::append: return semantics::append(command, state, out);
    case Verb::incr: return semantics::add(state, 1, out);
    case Verb::decr: return semantics::add(state, -1, out);
    case Verb::incrby:
    case Verb::decrby: return semantics::increment_by_argument(command, state, out);
    case Verb::mget: return semantics::get_all(command, state, out);
    case Verb::mset:
      for (std::size_t at = 0; at < command.key_count(); ++at) {
        state.put(at, command.words[2 * at + 2]);
      }
      out += reply::kOk;
      return;
    case Verb::getdel:
      reply::bulk_or_nil(state.find(0), out);
      if (state.find(0)) state.erase(0);
      return;
    case Verb::dbsize: return reply::integer(static_cast<i64>(state.size()), out);
    case Verb::getrange: return semantics::range(command, state, out);
    case Verb::type: out += state.find(0) ? "+string\r\n" : "+none\r\n"; return;
    case Verb::replace_member:
    case Verb::give_up: out += reply::kOk; return;
    case Verb::txn: return semantics::run_transaction_steps(command, state, out);
    case Verb::msetnx: return semantics::set_if_none_exists(command, state, out);
    case Verb::keyspace_command:
    case Verb::refused: SNOWFLK_ASSERT(command.is_simple());
  }
}

/// Both ends are included.
struct IntegerRange {
  i64 min = 0;
  i64 max = INT64_MAX;
  friend auto operator<=>(const IntegerRange&, const IntegerRange&) = default;
};

/// The model's view of all keys. deadline() is a key's expiry time, or 0 if it has none. time() and
/// index() are nullopt for a checker that cannot see the Raft log.
class ModelKeyspace {
 public:
  virtual ~ModelKeyspace() = default;

  [[nodiscard]] virtual std::optional<std::string_view> find(std::string_view key) const = 0;
  [[nodiscard]] virtual i64 deadline(std::string_view key) const = 0;
  [[nodiscard]] virtual std::size_t size() const = 0;
  /// Returns all keys, sorted.
  [[nodiscard]] virtual std::vector<std::string> keys() const = 0;
  [[nodiscard]] virtual std::optional<i64> time() const { return std::nullopt; }
  /// How far time() and the deadlines are ahead of Unix time.
  [[nodiscard]] virtual i64 clock_lead() const { return 0; }
  [[nodiscard]] virtual std::optional<u64> index() const { return std::nullopt; }
  /// Returns true if WATCH considers `key` modified after the log entry at `index`.
  [[nodiscard]] virtual bool has_changed(std::string_view /*key*/, u64 /*index*/) const {
    return false;
  }

  // The next four methods stand in for time() and index() if those are unknown.
  /// Returns a deadline for put() that represents a TTL, or a Unix time if `is_absolute`.
  virtual i64 estimate_deadline(i64 /*ms*/, bool /*is_absolute*/) { return 1; }
  /// The values that PTTL may return for a deadline, or PEXPIRETIME if `is_absolute`.
  [[nodiscard]] virtual IntegerRange estimate_ttl(i64 /*deadline*/, bool /*is_absolute*/) const {
    return {};
  }
  /// Gives `key` the later or the earlier of two deadlines. Returns EXPIRE's possible replies.
  virtual IntegerRange move_deadline(std::string_view /*key*/, i64 /*deadline*/, bool /*later*/) {
    return {};
  }
  /// Returns true if `key` was certainly written after WATCH returned `token`.
  [[nodiscard]] virtual bool is_stale(std::string_view /*key*/, i64 /*token*/) const {
    return false;
  }

  virtual void put(std::string_view key, std::string_view value, i64 deadline) = 0;
  /// REQUIRES: the key exists.
  virtual void erase(std::string_view key) = 0;
  virtual void flush() {
    for (const std::string& key : keys()) erase(key);
  }

 protected:
  ModelKeyspace() = default;
  ModelKeyspace(const ModelKeyspace&) = default;
  ModelKeyspace& operator=(const ModelKeyspace&) = default;
};

/// The whole state as a plain map.
class Model final : public ModelKeyspace {
 public:
  using Map = std::map<std::string, std::string, std::less<>>;

  /// Applies the command and returns its RESP2 reply, which is valid until the next call.
  std::string_view apply(const Command& command);
  [[nodiscard]] const Map& map() const { return map_; }
  /// Advances to the next log entry, whose timestamp is `time`, and removes keys that expired
  /// before it.
  void begin_entry(i64 time);
  /// From now on, slot collisions cause no WATCH conflicts as long as at most `keys` keys have
  /// changed.
  void set_exact_watch_limit(u64 keys) { exact_watch_limit_ = keys; }
  /// The keys that have changed or expired since the start of the last begin_entry().
  [[nodiscard]] const std::vector<std::string>& changed() const { return changed_keys_; }

  [[nodiscard]] std::optional<std::string_view> find(std::string_view key) const override;
  [[nodiscard]] i64 deadline(std::string_view key) const override;
  [[nodiscard]] std::size_t size() const override { return map_.size(); }
  [[nodiscard]] std::vector<std::string> keys() const override;
  [[nodiscard]] std::optional<i64> time() const override { return time_; }
  [[nodiscard]] i64 clock_lead() const override { return clock_lead_; }
  void set_clock_lead(i64 ms) { clock_lead_ = ms; }
  [[nodiscard]] std::optional<u64> index() const override { return index_; }
  [[nodiscard]] bool has_changed(std::string_view key, u64 index) const override;
  void put(std::string_view key, std::string_view value, i64 deadline) override;
  void erase(std::string_view key) override;
  void flush() override;

 private:
  void remove_key(const std::string& key);
  void record_watch_write(std::string_view key);

  Map map_;
  std::map<std::string, i64, std::less<>> expiry_times_;
  // Last write index per WATCH slot, tracked from the first WATCH on.
  std::optional<std::map<u64, u64>> last_write_by_slot_;
  std::map<u64, u64> last_write_by_hash_;  // last write index per watch_hash_of()
  u64 exact_watch_limit_ = 0;
  u64 last_inexact_watch_index_ = 0;  // index of the last write before `set_exact_watch_limit()`
  std::optional<i64> time_;
  i64 clock_lead_ = 0;
  std::optional<u64> index_;
  std::vector<std::string> changed_keys_;
  std::string reply_;
};

}  // namespace snowflk::sim
