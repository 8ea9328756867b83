// Replays the committed log with the reference model: what each entry is, its reply, and the state
// after it.
//
// Entries are identified by the hash of their payload, and the commands come from the clients'
// history. So the replay does not depend on the machine that wrote the log.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/history.hpp"
#include "sim/check/clients/committed_log.hpp"
#include "sim/check/clients/hash_index.hpp"
#include "sim/history/model.hpp"

namespace snowflk::sim {

class LogReplay {
 public:
  static constexpr u32 kNoClass = UINT32_MAX;

  /// All operations with the same payload: their entries cannot be told apart.
  struct Class {
    std::vector<std::string_view> words;  // borrowed from the history, or constant
    Command command;                      // parsed from `words`
    std::vector<OperationId> operations;  // in the order of invocation, including failed ones
    u64 starts_at = 0;  // its index in a log that a script starts with; 0: not there
  };
  using Read = Command;

  /// `history` must outlive the replay. `starting_entries`: the length of the longest log that a
  /// script starts with. Entry i of such a log is SET x i (sim/base/options.hpp).
  LogReplay(const History& history, u64 starting_entries);
  ~LogReplay() = default;
  LogReplay(const LogReplay&) = delete;  // its classes point into itself
  LogReplay& operator=(const LogReplay&) = delete;
  /// Replays the log until size() is `size`; does nothing if it is already that or more. False: the
  /// next entry is neither a client's command nor a no-op.
  bool advance_to(const CommittedLog& log, u64 size);

  /// Entries replayed so far.
  [[nodiscard]] u64 size() const { return replies_.size(); }
  /// The class of an entry, counted from 0; kNoClass for a no-op.
  [[nodiscard]] u32 class_of(u64 entry) const { return classes_of_[entry]; }
  [[nodiscard]] const std::string& reply(u64 entry) const { return replies_[entry]; }
  [[nodiscard]] const std::vector<Class>& classes() const { return classes_; }
  /// The state after size() entries.
  [[nodiscard]] const Model::Map& map() const { return model_.map(); }
  [[nodiscard]] const Model& model() const { return model_; }
  /// The number of keys after `entries` entries.
  [[nodiscard]] u64 keys_after(u64 entries) const { return key_counts_[entries]; }

  /// A value of a key, and the number of entries after which the key had it.
  struct Version {
    u64 after = 0;
    std::optional<std::string> value;
    i64 deadline = 0;
  };
  /// The versions of a key, oldest first; empty: it never had a value.
  [[nodiscard]] std::span<const Version> versions(std::string_view key) const;

  /// The command that `words` are, if it changes nothing. Borrows them.
  static std::optional<Read> as_read(std::span<const std::string_view> words);
  /// Appends what `read` is answered after `entries` entries. REQUIRES: entries <= size().
  void answer(const Read& read, u64 entries, std::string& reply) const;

 private:
  void add_starting_entry(u64 index);
  void add_operation(const History& history, OperationId id);
  u32 class_with(u64 hash, const Command& command);
  void note_versions();
  class StateAt;

  std::vector<Class> classes_;
  HashIndex class_by_hash_;
  /// Before minor 5, SET with KEEPTTL is logged as without it. So both are one class, and these are
  /// the payloads that have the flag.
  HashIndex keeping_;
  std::vector<i64> times_{0};
  std::vector<std::string> starting_values_;
  std::vector<std::string_view> words_;  // the words of one operation
  std::vector<std::byte> scratch_;       // their encoding
  Model model_;
  std::vector<u32> classes_of_;
  std::vector<std::string> replies_;
  std::vector<u64> key_counts_{0};
  std::map<std::string, std::vector<Version>, std::less<>> versions_;
};

}  // namespace snowflk::sim
