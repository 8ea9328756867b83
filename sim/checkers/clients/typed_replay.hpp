// Replays the committed log on a fresh instance of a user-defined state machine to obtain each
// entry's reply and the resulting state.
//
// Optionally serializes and reloads the state every few entries. Replicas with identical histories
// can all share a bug, such as depending on hash table iteration order. A reloaded state has a
// different memory layout and can expose it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/kv/service.hpp"
#include "core/typed/typed_service.hpp"
#include "core/typed/versioned.hpp"
#include "sim/base/history.hpp"
#include "sim/checkers/clients/committed_log.hpp"
#include "sim/checkers/clients/hash_index.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim {

/// Encodes a client command as a log payload. Returns an empty vector if the command is invalid.
std::vector<std::byte> payload_of(const kv::Service& service,
                                  std::span<const std::string_view> words);

/// REQUIRES: the service runs a user-defined state machine.
class TypedReplay {
 public:
  static constexpr u32 kNoClass = UINT32_MAX;

  /// A group of operations with identical payloads, whose log entries are indistinguishable.
  struct PayloadClass {
    std::vector<std::string_view> words;  // borrowed from the history
    std::vector<OperationId> operations;  // in the order of invocation, including failed ones
    u64 preloaded_index = 0;              // always 0: user-defined types have no preloaded logs
    std::vector<std::byte> payload;
  };
  using Read = std::vector<std::byte>;  // an encoded read-only command

  /// Whether the state is periodically serialized and reloaded during the replay.
  enum class ReloadMode : u8 { without_reloads, with_reloads };
  /// `history` must outlive the replay.
  TypedReplay(const History& history, const kv::Service& service, ReloadMode reload_mode);
  TypedReplay(const TypedReplay&) = delete;  // `payload_classes_` holds pointers into this object
  TypedReplay& operator=(const TypedReplay&) = delete;
  ~TypedReplay() = default;

  /// Replays the log until size() is at least `size`. Returns false on reaching an entry that is
  /// not a client command, a state machine version switch or a no-op.
  bool advance_to(const CommittedLog& log, u64 size);

  [[nodiscard]] u64 size() const { return replies_.size(); }
  [[nodiscard]] u32 payload_class_of(u64 entry) const { return class_by_entry_[entry]; }
  /// The state machine version switch that `entry` encodes, or null if it is not one.
  [[nodiscard]] const machine::TypeSwitch* version_switch_at(u64 entry) const {
    const auto found = version_switches_.find(entries_[entry].payload_hash);
    return found == version_switches_.end() ? nullptr : &found->second;
  }
  [[nodiscard]] const std::string& reply(u64 entry) const { return replies_[entry]; }
  [[nodiscard]] const std::vector<PayloadClass>& classes() const { return payload_classes_; }

  [[nodiscard]] std::optional<Read> parse_read_command(
      std::span<const std::string_view> words) const;
  /// Whether the reply to `read` may depend on the time.
  [[nodiscard]] bool needs_time(const Read& read) const {
    return type_.commands()[typed::decode_call(type_, read).value().command].reads_time;
  }
  /// Appends the reply to `read` in the state after `entries` entries. REQUIRES: entries <= size().
  void append_read_reply(const Read& read, u64 entries, std::string& reply);
  /// The state after `entries` entries. Borrowed until the next call. REQUIRES: entries <= size().
  const AnyMachine& state_after(u64 entries);

 private:
  struct State {
    std::unique_ptr<typed::VersionedState> machine;
    u64 entries = 0;
    [[nodiscard]] State copy() const {
      return {.machine = std::make_unique<typed::VersionedState>(*machine), .entries = entries};
    }
  };
  std::string apply_next(State& state) const;

  const kv::Service& service_;
  const AnyType& type_;
  ReloadMode reload_mode_;
  std::vector<PayloadClass> payload_classes_;
  HashIndex class_by_hash_;
  std::map<u64, machine::TypeSwitch> version_switches_;  // keyed by payload hash
  std::vector<u32> class_by_entry_;
  std::vector<CommittedEntry> entries_;
  u64 state_bytes_max_ = 0;
  std::vector<std::string> replies_;
  State latest_state_;
  std::vector<State> checkpoints_;  // periodic checkpoints for state_after()
  State cursor_;                    // the state last returned by state_after()
};

}  // namespace snowflk::sim
