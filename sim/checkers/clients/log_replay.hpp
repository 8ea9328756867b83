// Replays the committed log on the reference model to obtain each entry's command, its reply and
// the resulting state.
//
// Entries are identified by payload hash and the commands are taken from the client history, so the
// replay does not depend on the state machine under test.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/base/history.hpp"
#include "sim/checkers/clients/committed_log.hpp"
#include "sim/checkers/clients/hash_index.hpp"
#include "sim/checkers/history/model.hpp"

namespace snowflk::sim {

class LogReplay {
 public:
  static constexpr u32 kNoClass = UINT32_MAX;

  /// A group of operations with identical payloads, whose log entries are indistinguishable.
  struct PayloadClass {
    std::vector<std::string_view> words;  // borrowed from the history, or constant
    Command command;                      // parsed from `words`
    std::vector<OperationId> operations;  // in the order of invocation, including failed ones
    u64 preloaded_index = 0;              // index of this payload in a preloaded log; 0 if absent
  };
  using Read = Command;

  /// `history` must outlive the replay. `preloaded_entry_count` is the length of the longest log
  /// that the script preloads on a node. Entry i of a preloaded log is SET x i
  /// (sim/base/options.hpp).
  LogReplay(const History& history, u64 preloaded_entry_count);
  ~LogReplay() = default;
  LogReplay(const LogReplay&) = delete;  // `payload_classes_` holds pointers into this object
  LogReplay& operator=(const LogReplay&) = delete;
  /// Replays the log until size() is at least `size`. Returns false on reaching an entry that is
  /// neither a client command nor a no-op.
  bool advance_to(const CommittedLog& log, u64 size);

  /// Entries replayed so far.
  [[nodiscard]] u64 size() const { return replies_.size(); }
  /// The index into classes() for the zero-based `entry`, or kNoClass for a no-op.
  [[nodiscard]] u32 payload_class_of(u64 entry) const { return class_by_entry_[entry]; }
  [[nodiscard]] const std::string& reply(u64 entry) const { return replies_[entry]; }
  [[nodiscard]] const std::vector<PayloadClass>& classes() const { return payload_classes_; }
  /// The state after size() entries.
  [[nodiscard]] const Model::Map& map() const { return model_.map(); }
  [[nodiscard]] const Model& model() const { return model_; }
  /// The number of keys after `entries` entries.
  [[nodiscard]] u64 key_count_at_index(u64 entries) const { return key_counts_[entries]; }

  /// One version of a key. `deadline` is its expiry time.
  struct Version {
    u64 written_at_index = 0;
    std::optional<std::string> value;
    i64 deadline = 0;
  };
  /// The versions of `key`, oldest first. Empty if the key never had a value.
  [[nodiscard]] std::span<const Version> versions(std::string_view key) const;

  /// Parses `words` as a read-only command, or returns nullopt. The result points into `words`.
  static std::optional<Read> parse_read_command(std::span<const std::string_view> words);
  /// Appends the reply to `read` in the state after `entries` entries. REQUIRES: entries <= size().
  void append_read_reply(const Read& read, u64 entries, std::string& reply) const;

 private:
  void add_preloaded_entry(u64 index);
  void add_operation(const History& history, OperationId id);
  u32 find_or_add_class(u64 hash, const Command& command);
  void record_versions();
  class KeyspaceAtIndex;

  std::vector<PayloadClass> payload_classes_;
  HashIndex class_by_hash_;
  /// Hashes of the SET payloads that have KEEPTTL. Before protocol version 5 the flag is not
  /// logged, so a SET with and without it share one entry in `payload_classes_`.
  std::vector<i64> entry_timestamps_{0};
  std::vector<i64> clock_leads_{0};
  std::vector<std::string> preloaded_values_;
  std::vector<std::string_view> words_;  // scratch: the arguments of one operation
  std::vector<std::byte> scratch_;       // scratch: `words_` encoded as a payload
  Model model_;
  std::vector<u32> class_by_entry_;
  std::vector<std::string> replies_;
  std::vector<u64> key_counts_{0};
  std::map<std::string, std::vector<Version>, std::less<>> versions_;
};

}  // namespace snowflk::sim
