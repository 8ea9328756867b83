// The interface between a node and its replicated state machine. It is independent of Raft.
//
// A command is the payload of a log entry: a 16-byte machine-specific header, then Bitcask records
// (bitcask/format/record.hpp). A machine keeps state in two places. Values in the node's `Records`
// stay on disk and need not fit in memory. Its own data members are serialized into snapshots.
//
// A machine does no I/O. If a command needs a value from disk, the machine changes nothing and
// returns `ApplyStatus::needs_disk_read`; the node loads the value and retries.
//
// Applying a command must be deterministic. The result may depend only on the command, the state,
// and the entry's index and timestamp, never on clocks, addresses, random numbers or hash table
// order.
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

/// The index and term of a log entry, and the timestamp that its leader assigned.
struct EntryMetadata {
  LogIndex index;
  Term term;
  WallTime time;
  u16 protocol_version = 0;  // the version that is active at this entry
};

/// The location of an entry's payload in the local log. Record offsets are relative to it.
struct PayloadLocation {
  u64 segment = 0;
  u64 offset = 0;  // file offset of the payload; a multiple of 8
  /// Computed values (such as INCR results) for this and later entries that were already written to
  /// disk before a restart.
  std::span<const bitcask::DurableDerivedRecord> derived{};
  bool has_peers = false;  // if true, other replicas may lack the records in `derived`
};

/// The values already read from disk for a command, and the locations still to be read.
struct LoadedValues {
  const bitcask::FetchedValues& operands;
  std::vector<bitcask::RecordLocation>& wanted;
};

/// The context of a read: access to the records, and the reply writer.
class Query {
 public:
  Query(const bitcask::Records& records, const LoadedValues& loaded, ReplyWriter& reply_writer,
        LogIndex index, u64 nonce = 0)
      : reply(reply_writer),
        records_(records),
        loaded_values_(loaded),
        index_(index),
        nonce_(nonce) {}

  ReplyWriter& reply;

  /// The command's log index. For a read, the last applied index.
  [[nodiscard]] LogIndex index() const { return index_; }
  /// A number that varies between reads. RANDOMKEY uses it as a seed.
  [[nodiscard]] u64 nonce() const { return nonce_; }
  [[nodiscard]] const bitcask::Records& records() const { return records_; }
  [[nodiscard]] bool has(Bytes key) const {
    return records_.find(key).where != bitcask::KeyLookup::Where::absent;
  }
  /// The number of unexpired keys.
  [[nodiscard]] u64 size() const { return records_.size(); }
  /// Returns true if the key is absent or its value is in memory. Otherwise the node reads the
  /// value and retries the command, so a command must change nothing until it has all its values.
  [[nodiscard]] bool ensure_loaded(Bytes key) const {
    const bitcask::KeyLookup found = records_.find(key);
    if (found.where != bitcask::KeyLookup::Where::file ||
        loaded_values_.operands.find(found.location)) {
      return true;
    }
    loaded_values_.wanted.push_back(found.location);
    return false;
  }
  /// Whether the key exists but its value is corrupt.
  [[nodiscard]] bool is_damaged(Bytes key) const;
  /// Returns nullopt if the key is absent. The bytes are valid until the records change. REQUIRES:
  /// `ensure_loaded(key)`.
  [[nodiscard]] std::optional<Bytes> value_of(Bytes key) const {
    const auto value = records_.value_of(key, loaded_values_.operands);
    if (value) charge_work(value->size());
    return value;
  }
  /// The value's size if it is in memory, otherwise a lower bound. 0 if the key is absent.
  [[nodiscard]] u64 value_bytes_at_least(Bytes key) const;

  /// Charges CPU work to the budget of the current node step. One unit is roughly the cost of
  /// processing one byte. Values that a command reads or computes are charged automatically.
  void charge_work(u64 work) const { work_ += work; }
  [[nodiscard]] u64 work() const { return work_; }

 private:
  const bitcask::Records& records_;
  const LoadedValues loaded_values_;
  LogIndex index_;
  u64 nonce_;
  mutable u64 work_ = 0;
};

/// A command that the node executes itself. It does not change the state machine.
struct AdminCommand {
  enum class Kind : u8 {
    replace_member,  // operands: a member that lost its disk, and the id of its new data directory
    give_up,         // operands: members that a version upgrade need not wait for; 0 if unused
  };
  static constexpr u32 kOperandsMax = 4;
  Kind kind{};
  std::array<i64, kOperandsMax> operands{};  // client input, not yet validated
};

/// Where a command puts its results.
struct ApplyOutputs {
  ReplyWriter& reply;                           // one reply is appended
  std::vector<bitcask::DerivedValue>& derived;  // receives computed values to write to disk
  std::optional<AdminCommand>& admin_command;   // set if the entry is an admin command
};

/// The context for applying a committed command. Adds write access to the records.
class Change : public Query {
 public:
  Change(bitcask::Records& records, const LoadedValues& loaded, const EntryMetadata& head,
         const PayloadLocation& payload_location, const ApplyOutputs& outputs,
         std::vector<std::byte>& computed)
      : Query(records, loaded, outputs.reply, head.index),
        records_(records),
        entry_metadata_(head),
        payload_location_(payload_location),
        outputs_(outputs),
        computed_bytes_(computed) {}

  /// The timestamp that the leader gave the entry. It is the only clock that all replicas share.
  [[nodiscard]] WallTime time() const { return entry_metadata_.time; }
  /// The protocol version that is active at the entry. A changed rule starts at a version.
  [[nodiscard]] u16 protocol_version() const { return entry_metadata_.protocol_version; }

  /// Sets `key` to `value` by pointing the keydir at a record within the log entry. The record has
  /// `length` bytes, at `offset` in the payload.
  void put(u32 offset, u32 length, Bytes key, Bytes value);
  /// Returns a batched form of put(), for commands with many keys.
  bitcask::BulkPuts bulk() {
    return {records_, payload_location_.segment, payload_location_.offset};
  }
  /// Sets `key` to a computed value: `value` followed by `suffix`.
  void put_computed(Bytes key, Bytes value, Bytes suffix = {});
  /// Sets `key` when its new value cannot be computed because an input is corrupt. A node without
  /// peers reuses the result written before a restart, if any. Otherwise marks the key as damaged.
  void put_unknown_value(Bytes key);
  /// Deletes `key`. Returns whether it existed.
  bool erase(Bytes key) { return records_.erase(key); }
  void erase_all() { records_.erase_all(); }
  void set_expiry_time(Bytes key, WallTime expiry_time) {
    records_.set_expiry_time(key, expiry_time);
  }
  void mark_damaged(Bytes key) { records_.put_uncached(key, bitcask::kCorruptValueLocation); }
  /// Passes an admin command to the node for execution.
  void admin_command(const AdminCommand& admin_command) { outputs_.admin_command = admin_command; }

 private:
  [[nodiscard]] std::optional<bitcask::RecordLocation> find_derived_record(u32 value_number) const;

  bitcask::Records& records_;
  const EntryMetadata& entry_metadata_;
  const PayloadLocation& payload_location_;
  const ApplyOutputs outputs_;
  std::vector<std::byte>& computed_bytes_;
  u32 next_derived_number_ = 0;
};

/// How a command is executed.
enum class Access : u8 {
  malformed,  // invalid, or requires a newer protocol version
  read,       // through ReadIndex, without an entry in the log
  write,      // through the log
};

struct CommandInfo {
  Access access = Access::malformed;
  u16 since = 0;  // the protocol version that added the command; 0 if it has always existed
  std::optional<AdminCommand> admin_command = std::nullopt;
  bool frees_space = false;  // stores no value, so it is accepted even when the disk is full
  // The key whose current value a write reads. Points into the command.
  std::optional<Bytes> needs = std::nullopt;
  std::optional<NodeCommand> node_command = std::nullopt;  // set only by `Replica::classify()`
  u32 type_version = 1;         // minimum version of the user-defined state machine
  bool needs_time = false;      // a read whose reply depends on the current time, such as TTL
  bool uses_unix_time = false;  // sets or returns an absolute expiry time
  i64 shortest_ttl_ms = 0;      // the shortest relative TTL that the command sets, or 0
};

/// The result of an attempt to execute a command.
enum class ApplyStatus : u8 {
  done,
  malformed,        // nothing has changed
  needs_disk_read,  // nothing has changed; retry after loading values from disk
  fatal,            // this binary cannot apply the entry; the error reply says why
};

/// The size limit of a machine's in-memory state. Larger state belongs in the Bitcask records.
inline constexpr u64 kStateBytesMax = kProductionBounds.state_bytes_max;
/// Since this protocol version, snapshots hold all state that affects apply(), and include field
/// names.
inline constexpr u16 kFullStateMinVersion = 5;

/// The result of loading a state. An error is a clause to be embedded in a longer message.
using LoadResult = std::expected<void, std::string>;

/// A replicated state machine. At each start, a node creates one, loads the snapshot and replays
/// the later entries. save() must therefore include all state that affects apply().
class Machine {
 public:
  Machine() = default;
  virtual ~Machine() = default;
  Machine& operator=(const Machine&) = delete;

  /// Validates and classifies any bytes from a client or a peer. Commands that are newer than
  /// `version` count as malformed.
  [[nodiscard]] virtual CommandInfo classify(Bytes command, u16 version) const = 0;
  /// All keys whose values a write reads. Empty if `CommandInfo::needs` already covers them.
  [[nodiscard]] virtual std::vector<Bytes> required_keys(
      Bytes /*command*/, const bitcask::Records& /*records*/) const {
    return {};
  }
  /// Applies a committed command. Must tolerate malformed bytes.
  virtual ApplyStatus apply(Bytes command, u16 version, Change& change) = 0;
  /// Executes a read-only command. REQUIRES: `classify()` classified it as `Access::read`.
  virtual ApplyStatus read(Bytes command, const Query& query) const = 0;

  /// Returns a deep copy, so that the simulator can copy a node.
  [[nodiscard]] virtual std::unique_ptr<Machine> clone() const = 0;
  /// Overrides the default limits of a new machine. All replicas must use the same limits.
  virtual void set_bounds(const NodeBounds& /*bounds*/) {}
  /// Sets the hash seed of a new machine. It differs between replicas, so it must not affect
  /// results.
  virtual void set_secret(u64 /*secret*/) {}
  /// Called at the entry where the cluster switches to protocol `version`. The semantics of apply()
  /// may change only here.
  virtual void on_protocol_version_activated(u16 /*version*/) {}
  /// The current schema version of the user-defined state machine (core/typed/versioned.hpp).
  [[nodiscard]] virtual u32 type_version() const { return 1; }
  /// The log index of the last upgrade of the user-defined state machine, or 0. Replaying earlier
  /// entries needs an older version of its code.
  [[nodiscard]] virtual LogIndex upgraded_at() const { return {}; }
  /// Upgrades to the given type version, unless already on a later one. On error the machine is
  /// unchanged.
  [[nodiscard]] virtual LoadResult switch_type(const TypeSwitch& /*wanted*/,
                                               const EntryMetadata& /*head*/) {
    return std::unexpected{
        "the entry upgrades a user-defined type, but this program replicates no such type"};
  }

  /// Serializes the state that is not in the records. Once the cluster is on protocol version
  /// `kFullStateMinVersion`, the output depends only on the log.
  virtual void save(std::vector<std::byte>& /*out*/) const {}
  /// A cheap estimate of the size of save()'s output.
  [[nodiscard]] virtual u64 saved_bytes() const { return 0; }
  /// Restores the output of save(), which may come from a different binary.
  [[nodiscard]] virtual LoadResult load(Bytes snapshot);
  /// Loads a snapshot from before `kFullStateMinVersion`, which identifies fields by position.
  [[nodiscard]] virtual LoadResult load_from_positional_format(Bytes snapshot) {
    return load(snapshot);
  }
  /// The state of the user-defined type (core/typed), or null for other machines.
  [[nodiscard]] virtual const AnyMachine* typed() const { return nullptr; }

 protected:
  Machine(const Machine&) = default;
};

/// An owning pointer that clones the machine when copied.
class MachineHolder {
 public:
  explicit MachineHolder(std::unique_ptr<Machine> machine) : machine_(std::move(machine)) {}
  ~MachineHolder() = default;
  MachineHolder(const MachineHolder& other) : machine_(other.machine_->clone()) {}
  MachineHolder& operator=(const MachineHolder& other) {
    if (this != &other) machine_ = other.machine_->clone();
    return *this;
  }
  MachineHolder(MachineHolder&&) = default;
  MachineHolder& operator=(MachineHolder&&) = default;

  Machine* operator->() { return machine_.get(); }
  const Machine* operator->() const { return machine_.get(); }
  Machine& operator*() { return *machine_; }
  const Machine& operator*() const { return *machine_; }

 private:
  std::unique_ptr<Machine> machine_;
};

/// A factory for state machines of one type. Lives as long as the program.
class Type {
 public:
  Type() = default;
  virtual ~Type() = default;
  Type(const Type&) = delete;
  Type& operator=(const Type&) = delete;

  /// Creates a machine in its initial state.
  [[nodiscard]] virtual std::unique_ptr<Machine> make() const = 0;
  /// The oldest and newest version of the user-defined state machine that this binary supports.
  [[nodiscard]] virtual u32 oldest_version() const { return 1; }
  [[nodiscard]] virtual u32 newest_version() const { return 1; }
  /// A fingerprint of the schema of type version `version`. Compatible binaries have the same one.
  [[nodiscard]] virtual u64 schema_hash(u32 /*version*/) const { return 0; }
};

}  // namespace snowflk::machine
