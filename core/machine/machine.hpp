// What a node knows of a state machine: how it validates, applies and answers commands.
//
// A command is the payload of a log entry: 16 bytes of the machine's own, then records as
// bitcask/format/record.hpp lays them out. A machine keeps its state in two places: values by key
// in the node's Records, which stay in the log and need not fit in memory, and whatever it has in
// members of its own.
//
// Replicas must agree, so a machine decides by the command, by its state, and by the index and the
// time of the entry alone: not by clocks, addresses, random numbers or the order of hash tables.
#pragma once

#include <array>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/bounds.hpp"
#include "core/base/types.hpp"
#include "core/bitcask/format/recovered.hpp"
#include "core/bitcask/keys/records.hpp"
#include "core/machine/node_command.hpp"
#include "core/machine/reply.hpp"

namespace snowflk {
class AnyMachine;
}

namespace snowflk::machine {

/// Which entry it is, and when its leader stamped it.
struct EntryHead {
  LogIndex index;
  Term term;
  WallTime time;
};

/// Where an entry's payload lies in this node's log. The offsets of its records count from there.
struct EntryPlace {
  u64 segment = 0;
  u64 offset = 0;  // of the payload's first byte; a multiple of 8
  /// The derived records that earlier incarnations have written, from those of this entry on.
  std::span<const bitcask::DerivedDurable> derived{};
  bool has_peers = false;  // They may lack those records.
};

/// The values that were read from disk for a command, and the list of those that it lacks.
struct LoadedValues {
  const bitcask::Operands& operands;
  std::vector<bitcask::RecordLocation>& wanted;
};

/// What a command that reads is given: the records, and where to write its reply.
class Query {
 public:
  Query(const bitcask::Records& records, const LoadedValues& given, ReplyWriter& answer,
        LogIndex index, u64 nonce = 0)
      : reply(answer), records_(records), given_(given), index_(index), nonce_(nonce) {}

  ReplyWriter& reply;

  /// The entry of the command; for a read, the last one applied.
  [[nodiscard]] LogIndex index() const { return index_; }
  /// It differs from read to read.
  [[nodiscard]] u64 nonce() const { return nonce_; }
  [[nodiscard]] const bitcask::Records& records() const { return records_; }
  [[nodiscard]] bool has(Bytes key) const {
    return records_.find(key).where != bitcask::Found::Where::absent;
  }
  /// How many keys there are.
  [[nodiscard]] u64 size() const { return records_.size(); }
  /// Whether the key is absent or its value can be had at once. If not, the node reads it and runs
  /// the command again: it must change nothing before it has all values.
  [[nodiscard]] bool at_hand(Bytes key) const {
    const bitcask::Found found = records_.find(key);
    if (found.where != bitcask::Found::Where::file || given_.operands.find(found.location)) {
      return true;
    }
    given_.wanted.push_back(found.location);
    return false;
  }
  /// Whether the key exists, and its value will never be at hand.
  [[nodiscard]] bool is_damaged(Bytes key) const;
  /// Nothing if the key is absent. Borrowed until the records change. REQUIRES: at_hand(key).
  [[nodiscard]] std::optional<Bytes> value_of(Bytes key) const {
    const auto value = records_.value_of(key, given_.operands);
    if (value) spend(value->size());
    return value;
  }
  /// The size of the value, or the smallest that it can have if it is not at hand; 0: no such key.
  [[nodiscard]] u64 value_bytes_at_least(Bytes key) const;

  /// Counts work for the budget of the node's step. A unit is about as much as one byte costs. The
  /// values that a command sees or computes are counted already.
  void spend(u64 work) const { work_ += work; }
  [[nodiscard]] u64 work() const { return work_; }

 private:
  const bitcask::Records& records_;
  const LoadedValues given_;
  LogIndex index_;
  u64 nonce_;
  mutable u64 work_ = 0;
};

/// A command that the node itself carries out. It changes nothing in the machine.
struct AdminCommand {
  enum class Kind : u8 {
    replace_member,  // a member, and the directory that it has instead of its lost one
    give_up,         // members that the cluster does not wait for; 0: none
  };
  static constexpr u32 kOperandsMax = 4;
  Kind kind{};
  std::array<i64, kOperandsMax> operands{};  // as a client gave them: any numbers
};

/// Where a command puts its results.
struct Outcome {
  ReplyWriter& reply;                      // one reply is appended
  std::vector<bitcask::Derived>& derived;  // what was computed is appended
  std::optional<AdminCommand>& order;      // set if the command is one
};

/// What a command from the log is given. It may change the records as well.
class Change : public Query {
 public:
  Change(bitcask::Records& records, const LoadedValues& given, const EntryHead& head,
         const EntryPlace& place, const Outcome& outcome, std::vector<std::byte>& computed)
      : Query(records, given, outcome.reply, head.index),
        records_(records),
        head_(head),
        place_(place),
        outcome_(outcome),
        computed_(computed) {}

  /// When the entry's leader stamped it. Replicas have no other clock in common.
  [[nodiscard]] WallTime time() const { return head_.time; }

  /// Sets `key` to `value`: a record of the command, `length` bytes at `offset` of its payload. The
  /// value stays there.
  void put(u32 offset, u32 length, Bytes key, Bytes value);
  /// The same for many keys.
  bitcask::BulkPuts bulk() { return {records_, place_.segment, place_.offset}; }
  /// Sets `key` to a computed value: `value` followed by `more`.
  void put_computed(Bytes key, Bytes value, Bytes more = {});
  /// The new value of `key` depends on a damaged one. It is the one that an earlier incarnation
  /// has computed, or damaged too.
  void put_unknown(Bytes key);
  /// Deletes `key`. Returns whether it existed.
  bool erase(Bytes key) { return records_.erase(key); }
  void erase_all() { records_.erase_all(); }
  void set_deadline(Bytes key, WallTime deadline) { records_.set_deadline(key, deadline); }
  void mark_damaged(Bytes key) { records_.put_unread(key, bitcask::kDamageMark); }
  /// The command is an order to the node.
  void order(const AdminCommand& order) { outcome_.order = order; }

 private:
  [[nodiscard]] std::optional<bitcask::RecordLocation> derived_before(u32 sub) const;

  bitcask::Records& records_;
  const EntryHead& head_;
  const EntryPlace& place_;
  const Outcome outcome_;
  std::vector<std::byte>& computed_;
  u32 next_sub_ = 0;
};

/// How a command is carried out.
enum class Access : u8 {
  malformed,  // it is no command, or one of a later version
  read,       // through ReadIndex, without an entry in the log
  write,      // through the log
};

struct CommandInfo {
  Access access = Access::malformed;
  u16 since = 0;  // the version of the wire that has added the command; 0: the first
  std::optional<AdminCommand> order = std::nullopt;
  bool frees = false;  // it only deletes, so it may use the reserve of a full disk
  std::optional<Bytes> needs = std::nullopt;  // the key whose value a write needs; in the command
  std::optional<NodeCommand> of_node = std::nullopt;  // Only Replica::judge() sets it.
  u32 type_version = 1;     // the version of the machine's type that it needs
  bool needs_time = false;  // It is a read whose reply changes with the time.
  i64 span_ms = 0;          // the shortest time from now that it gives a key; 0: none
};

/// What came of an attempt to run a command.
enum class ApplyStatus : u8 {
  done,
  malformed,  // nothing has changed
  waits,      // nothing has changed; it needs values that are not at hand
  stops,      // this program can never apply the entry; the reply is an error that says why
};

/// The bound of the state that a machine has in its own members. A larger state belongs into the
/// records.
inline constexpr u64 kStateBytesMax = kShippedBounds.state_bytes_max;
/// From this version on, a snapshot holds all that a machine decides by, and names its fields.
inline constexpr u16 kWholeStateSince = 5;

/// The error says why a machine cannot take a state, as a clause: "its Till lacks the field 'sum'".
using Loaded = std::expected<void, std::string>;

/// A state machine. A node makes a new one at each start, loads its snapshot into it, and gives it
/// the entries after that. So save() must hold everything that apply() decides by.
class Machine {
 public:
  Machine() = default;
  virtual ~Machine() = default;
  Machine& operator=(const Machine&) = delete;

  /// Validates and classifies any bytes from a client or a peer. Commands that are newer than
  /// `version` count as malformed.
  [[nodiscard]] virtual CommandInfo judge(Bytes command, u16 version) const = 0;
  /// The keys whose values a write needs. Empty if CommandInfo::needs says all.
  [[nodiscard]] virtual std::vector<Bytes> all_needs(Bytes /*command*/,
                                                     const bitcask::Records& /*records*/) const {
    return {};
  }
  /// A command with the same effect in a cluster of `version`. Empty if it needs or has none.
  [[nodiscard]] virtual std::vector<std::byte> older_form(Bytes /*command*/,
                                                          u16 /*version*/) const {
    return {};
  }
  /// Carries out a command from the log. Any bytes are allowed.
  virtual ApplyStatus apply(Bytes command, u16 version, Change& change) = 0;
  /// Answers a command that changes nothing. REQUIRES: judge() says read.
  virtual ApplyStatus read(Bytes command, const Query& query) const = 0;

  /// A node is a copyable value, and its machine a part of it.
  [[nodiscard]] virtual std::unique_ptr<Machine> clone() const = 0;
  /// Replaces the shipped bounds in a new machine. All replicas must have the same ones.
  virtual void set_bounds(const NodeBounds& /*bounds*/) {}
  /// Keys the hash tables of a new machine. Each replica has its own, so it may affect only speed.
  virtual void set_secret(u64 /*secret*/) {}
  /// The cluster uses `version` from this entry on. A rule of apply() may change only here.
  virtual void begin_version(u16 /*version*/) {}
  /// The version of its type that it has (core/typed/versioned.hpp).
  [[nodiscard]] virtual u32 type_version() const { return 1; }
  /// The entry at which its state was last upgraded; 0: none. Earlier entries need an older
  /// version.
  [[nodiscard]] virtual LogIndex upgraded_at() const { return {}; }
  /// Goes on in this version of its type, unless it has a later one. After an error it is
  /// unchanged.
  [[nodiscard]] virtual Loaded switch_type(const TypeSwitch& /*wanted*/,
                                           const EntryHead& /*head*/) {
    return std::unexpected{"it begins a version of a type, and this program replicates none"};
  }

  /// Appends the state that is not in the records. From the entry that begins kWholeStateSince,
  /// these bytes depend on the log alone.
  virtual void save(std::vector<std::byte>& /*out*/) const {}
  /// About how many bytes that appends. It is cheap.
  [[nodiscard]] virtual u64 saved_bytes() const { return 0; }
  /// Takes the state that save() has given, in this program or in another one.
  [[nodiscard]] virtual Loaded load(Bytes saved);
  /// The same in the form that snapshots have before kWholeStateSince.
  virtual void save_by_place(std::vector<std::byte>& out) const { save(out); }
  [[nodiscard]] virtual Loaded load_by_place(Bytes saved) { return load(saved); }
  /// The state of a user's type (core/typed); null: this is none.
  [[nodiscard]] virtual const AnyMachine* typed() const { return nullptr; }

 protected:
  Machine(const Machine&) = default;
};

/// A machine that is copied with its owner.
class Held {
 public:
  explicit Held(std::unique_ptr<Machine> machine) : machine_(std::move(machine)) {}
  ~Held() = default;
  Held(const Held& other) : machine_(other.machine_->clone()) {}
  Held& operator=(const Held& other) {
    if (this != &other) machine_ = other.machine_->clone();
    return *this;
  }
  Held(Held&&) = default;
  Held& operator=(Held&&) = default;

  Machine* operator->() { return machine_.get(); }
  const Machine* operator->() const { return machine_.get(); }
  Machine& operator*() { return *machine_; }
  const Machine& operator*() const { return *machine_; }

 private:
  std::unique_ptr<Machine> machine_;
};

/// A kind of state machine. Lives as long as the program.
class Type {
 public:
  Type() = default;
  virtual ~Type() = default;
  Type(const Type&) = delete;
  Type& operator=(const Type&) = delete;

  /// A machine in its first state.
  [[nodiscard]] virtual std::unique_ptr<Machine> make() const = 0;
  /// The first and the last version of the type that the program has.
  [[nodiscard]] virtual u32 oldest_version() const { return 1; }
  [[nodiscard]] virtual u32 newest_version() const { return 1; }
  /// A hash of what it means by `version`. Programs that can work together have equal ones.
  [[nodiscard]] virtual u64 mark_of(u32 /*version*/) const { return 0; }
};

}  // namespace snowflk::machine
