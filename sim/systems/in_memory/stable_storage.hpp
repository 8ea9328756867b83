// Models the stable storage of an in-memory node. Holds Raft's term, vote and log (or, for a
// user's store, named values), plus the writes that are not yet durable. There are no files; the
// simulated disk only determines sync latency.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "core/base/ring.hpp"
#include "core/io/boundary.hpp"
#include "sim/base/options.hpp"
#include "sim/base/random.hpp"
#include "sim/base/record.hpp"

namespace snowflk::sim {

struct StoredEntry {
  Term term;
  std::string command;  // empty: a no-op
  SNOWFLK_STATE(term, command);
};

inline raft::EntryInfo make_entry_info(Term term, std::string_view command) {
  return {.term = term,
          .size = static_cast<u32>(command.size()),
          .kind = command.empty() ? raft::EntryKind::no_op : raft::EntryKind::command};
}

class StableStorage {
 public:
  StableStorage(const WorldOptions& world, NodeId node);

  /// A change of the hard state, of the log, or of a named value.
  struct Write {
    raft::HardState hard_state{};
    LogIndex first{};  // `entries` replace the log from this index; 0 if the log is unchanged
    std::vector<StoredEntry> entries{};
    std::optional<std::string> name{};
    std::optional<std::string> value{};  // nullopt deletes `name`
    SNOWFLK_STATE(hard_state, first, entries, name, value);
  };
  /// Starts a write and returns its sequence number (ticket), from 1 in each incarnation.
  /// REQUIRES: it leaves no gap after last_written().
  u64 begin(Write write);
  /// Writes synchronously. Pending writes of the same kind (log or other) become durable first.
  void store(Write write);
  /// Asks for a sync of all writes so far, unless one is in flight.
  void sync(node::Effects& effects);
  void on_synced();
  /// Simulates a crash: all, none or a random prefix of the pending writes survive, according to
  /// `unsynced`. A random prefix survives only if a sync was in flight.
  void crash(Unsynced unsynced, bool sync_in_flight);
  void fork(u64 number) { crash_outcome_prng_.fork(number); }

  [[nodiscard]] u64 ticket() const { return last_write_ticket_; }
  /// The sequence number of the last synced write.
  [[nodiscard]] u64 synced_ticket() const { return last_synced_ticket_; }
  /// The last log index, including writes that are not yet durable.
  [[nodiscard]] LogIndex last_written() const { return last_written_log_index_; }
  /// The last durable entry that no pending write will overwrite.
  [[nodiscard]] LogIndex durable_index() const;

  // The durable state, which a restart recovers.
  [[nodiscard]] const raft::HardState& hard_state() const { return hard_state_; }
  [[nodiscard]] std::span<const StoredEntry> log() const { return log_; }
  [[nodiscard]] const auto& values() const { return values_; }
  /// The commit index of the scenario's initial state. It is never updated.
  [[nodiscard]] LogIndex commit_index() const { return commit_index_; }

 private:
  void update_last_written(const Write& write);
  void make_durable(Write& write);
  void make_durable_up_to(u64 ticket);

  raft::HardState hard_state_;
  std::vector<StoredEntry> log_;
  std::map<std::string, std::string> values_;
  LogIndex commit_index_;
  // Oldest first. The newest write has the sequence number `last_write_ticket_`.
  Ring<Write> unsynced_write_queue_;
  LogIndex last_written_log_index_;
  u64 last_write_ticket_ = 0;
  u64 sync_target_ticket_ = 0;  // the last write that the latest sync covers
  u64 last_synced_ticket_ = 0;
  u64 sync_op_sequence_ = 0;
  Prng crash_outcome_prng_;
  SNOWFLK_STATE(hard_state_, log_, values_, commit_index_, unsynced_write_queue_,
                last_written_log_index_, last_write_ticket_, sync_target_ticket_,
                last_synced_ticket_, sync_op_sequence_, crash_outcome_prng_);
};

}  // namespace snowflk::sim
