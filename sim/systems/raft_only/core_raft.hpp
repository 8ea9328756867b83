// One incarnation of core/raft in a light node, with the durability gate and the frames that a
// server uses.
#pragma once

#include <vector>

#include "core/node/replication/durability_gate.hpp"
#include "sim/base/raft_view.hpp"
#include "sim/systems/light/registers.hpp"

namespace snowflk::sim {

class CoreRaft {
 public:
  CoreRaft(const LightStep& step, Incarnation incarnation, u64 entropy);

  void on_frame(const LightStep& step, const node::FrameReceived& input);
  void on_deadline(const LightStep& step);
  void campaign(const LightStep& step);
  /// REQUIRES: it leads.
  void propose(const LightStep& step, Bytes command);
  /// Nothing: it knows no leader.
  std::optional<raft::ReadId> read(const LightStep& step);
  /// Ends each step: the messages whose state is durable leave, and reads get their outcomes.
  void settle(const LightStep& step, Registers& registers);

  [[nodiscard]] Instant deadline() const { return raft_.deadline(); }
  [[nodiscard]] const raft::Raft& raft() const { return raft_; }

 private:
  /// `received`: the AppendEntries that Raft was given, if any.
  void execute(const LightStep& step, const wire::AppendEntriesView* received = nullptr);
  void transmit(const LightStep& step, const raft::Outgoing& message);

  raft::Raft raft_;
  raft::HardState written_;
  node::DurabilityGate gate_;
  raft::ReadId last_read_;
  // These are reused from step to step.
  raft::Output out_;
  std::vector<raft::ReadOutcome> outcomes_;
  std::vector<raft::EntryInfo> infos_;
  std::vector<wire::Entry> entries_;
  SNOWFLK_STATE(raft_, written_, gate_, last_read_,
                SNOWFLK_NOT_STATE(out_, outcomes_, infos_, entries_));
};

}  // namespace snowflk::sim
