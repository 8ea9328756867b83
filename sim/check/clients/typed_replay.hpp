// Replays the committed log of a user's type in an empty copy of that type: the reply of each
// entry, and the state after it.
//
// On request, the replay rebuilds the state from its own encoding every few entries. Replicas with
// the same history can all make the same mistake, such as relying on the order of a hash table. A
// rebuilt state has another history, so it can expose that mistake.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/kv/service.hpp"
#include "core/typed/versioned.hpp"
#include "sim/base/history.hpp"
#include "sim/check/clients/committed_log.hpp"
#include "sim/check/clients/hash_index.hpp"
#include "snowflk/any_machine.hpp"

namespace snowflk::sim {

/// The entry that a client's `words` become. Empty if they are no valid command.
std::vector<std::byte> payload_of(const kv::Service& service,
                                  std::span<const std::string_view> words);

/// REQUIRES: the service is that of a user's type.
class TypedReplay {
 public:
  static constexpr u32 kNoClass = UINT32_MAX;

  /// All operations with the same payload: their entries cannot be told apart.
  struct Class {
    std::vector<std::string_view> words;  // borrowed from the history
    std::vector<OperationId> operations;  // in the order of invocation, including failed ones
    u64 starts_at = 0;                    // no log of such a type begins with entries
    std::vector<std::byte> payload;
  };
  using Read = std::vector<std::byte>;  // the command as bytes

  enum class States : u8 { kept, rebuilt };
  /// `history` must outlive the replay.
  TypedReplay(const History& history, const kv::Service& service, States states);
  TypedReplay(const TypedReplay&) = delete;  // its classes point into itself
  TypedReplay& operator=(const TypedReplay&) = delete;
  ~TypedReplay() = default;

  /// Replays the log until size() is `size`; does nothing if it is already that or more. False: the
  /// next entry is neither a client's command, nor a switch of the type, nor a no-op.
  bool advance_to(const CommittedLog& log, u64 size);

  [[nodiscard]] u64 size() const { return replies_.size(); }
  [[nodiscard]] u32 class_of(u64 entry) const { return classes_of_[entry]; }
  /// The version of the type that the entry begins; null: none.
  [[nodiscard]] const machine::TypeSwitch* switch_at(u64 entry) const {
    const auto found = switches_.find(entries_[entry].payload_hash);
    return found == switches_.end() ? nullptr : &found->second;
  }
  [[nodiscard]] const std::string& reply(u64 entry) const { return replies_[entry]; }
  [[nodiscard]] const std::vector<Class>& classes() const { return classes_; }

  [[nodiscard]] std::optional<Read> as_read(std::span<const std::string_view> words) const;
  /// Appends what `read` is answered after `entries` entries. REQUIRES: entries <= size().
  void answer(const Read& read, u64 entries, std::string& reply);
  /// The state after `entries` entries. Borrowed until the next call. REQUIRES: entries <= size().
  const AnyMachine& state_after(u64 entries);

 private:
  struct State {
    std::unique_ptr<typed::Versioned> machine;
    u64 entries = 0;
    [[nodiscard]] State copy() const {
      return {.machine = std::make_unique<typed::Versioned>(*machine), .entries = entries};
    }
  };
  std::string carry_out(State& state) const;

  const kv::Service& service_;
  const AnyType& type_;
  States states_;
  std::vector<Class> classes_;
  HashIndex class_by_hash_;
  std::map<u64, machine::TypeSwitch> switches_;  // by the hash of its entry
  std::vector<u32> classes_of_;
  std::vector<CommittedEntry> entries_;
  u64 bound_ = 0;
  std::vector<std::string> replies_;
  State newest_;
  std::vector<State> kept_;  // every so many entries
  State seen_;               // as state_after() has returned it last
};

}  // namespace snowflk::sim
