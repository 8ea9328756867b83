// Drives core/raft inside an in-memory node (one without a storage engine), from one boot to the
// next crash. Uses the real server's wire format and, like it, holds messages back until the state
// they depend on is synced.
#pragma once

#include <vector>

#include "core/node/replication/durability_gate.hpp"
#include "sim/base/replica_state.hpp"
#include "sim/systems/in_memory/registers.hpp"

namespace snowflk::sim {

class CoreRaft {
 public:
  CoreRaft(const InMemoryStep& step, Incarnation incarnation, u64 entropy);

  void on_frame(const InMemoryStep& step, const node::FrameReceived& input);
  void on_deadline(const InMemoryStep& step);
  void campaign(const InMemoryStep& step);
  /// REQUIRES: this node is the leader.
  void propose(const InMemoryStep& step, Bytes command);
  /// Starts a ReadIndex read. Returns nullopt if no leader is known.
  std::optional<raft::ReadId> read(const InMemoryStep& step);
  /// Call at the end of each step. Sends the messages whose state is now durable and completes
  /// reads.
  void finish_step(const InMemoryStep& step, RegisterStateMachine& registers);

  [[nodiscard]] Instant deadline() const { return raft_.deadline(); }
  [[nodiscard]] const raft::Raft& raft() const { return raft_; }

 private:
  /// Executes Raft's output. `received_append` is the AppendEntries message just processed, if any.
  void process_raft_output(const InMemoryStep& step,
                           const wire::AppendEntriesView* received_append = nullptr);
  void transmit(const InMemoryStep& step, const raft::Outgoing& message);

  raft::Raft raft_;
  raft::HardState last_written_hard_state_;
  node::DurabilityGate gate_;
  // Node id (8 bits), restart count (24 bits), sequence number (32 bits).
  raft::ReadId last_issued_read_id_;
  // Scratch buffers, reused across steps.
  raft::Output raft_output_;
  std::vector<raft::ReadOutcome> read_outcomes_;
  std::vector<raft::EntryInfo> entry_infos_;
  std::vector<wire::Entry> entries_;
  SNOWFLK_STATE(raft_, last_written_hard_state_, gate_, last_issued_read_id_,
                SNOWFLK_NOT_STATE(raft_output_, read_outcomes_, entry_infos_, entries_));
};

}  // namespace snowflk::sim
