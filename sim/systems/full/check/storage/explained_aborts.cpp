#include "sim/systems/full/check/storage/explained_aborts.hpp"

#include <fmt/format.h>

#include "core/node/membership/versions.hpp"
#include "core/node/node.hpp"
#include "core/node/snapshot/snapshot_sender.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/systems/full/check/causes/damage_record.hpp"
#include "sim/systems/full/check/storage/retention_limits.hpp"

namespace snowflk::sim {
namespace {

constexpr i64 kSilentElectionTimeouts = 8;

bool received_chunk_request(const StepView& view, NodeId from, LogIndex index) {
  if (view.received_from != from ||
      peek_kind(view.received_frame) != wire::kFrameKindOf<wire::InstallSnapshotReply>) {
    return false;
  }
  const auto reply = peek_fields<wire::InstallSnapshotReply>(view.received_frame);
  return reply && reply->term == view.term && reply->last_included_index == index &&
         !reply->installed;
}

}  // namespace

Finding ExplainedAborts::observe(const Host& host, const StepView& view) {
  Transfer& transfer = transfers_[view.node.value - 1];
  if (transfer.to.nobody() && view.role != raft::Role::leader) return std::nullopt;
  // A leader ignores the replies of a member that is too old for the cluster.
  if (received_chunk_request(view, transfer.to, transfer.index) &&
      !view.state->versions().refuses(transfer.to)) {
    transfer.last_reply_at = view.clock;
  }
  Finding finding;
  for_each_event(view, [&](const node::SnapshotSendAborted& event) {
    const Transfer aborted = std::exchange(transfer, {});
    if (view.raft == nullptr || aborted.to != event.member) return;
    if (explains(host, view, aborted, event.why)) return;
    finding = make_step_violation(
        view, "explained_errors",
        fmt::format("aborts its snapshot transfer to node {} for the reason {}, which is not true",
                    event.member.value, name_of(event.why)),
        "abort");
  });
  const node::SnapshotSender& sender = view.state->snapshot_sender();
  if (sender.to() != transfer.to || sender.index() != transfer.index) {
    transfer = {.to = sender.to(), .index = sender.index(), .last_reply_at = view.clock};
  }
  transfer.bytes = sender.bytes();
  return finding;
}

bool ExplainedAborts::explains(const Host& host, const StepView& view, const Transfer& transfer,
                               node::SnapshotAbortReason reason) {
  const bitcask::Store& store = view.state->store();
  switch (reason) {
    case node::SnapshotAbortReason::silent:
      return view.clock - transfer.last_reply_at >=
             view.state->options().election_timeout_max * kSilentElectionTimeouts;
    case node::SnapshotAbortReason::too_slow:
      // Only applied entries are retained for the follower's sake.
      return store.compactable_segments(view.applied, 0) >
             store.compactable_segments(transfer.index, 0) + kRetainedSegmentsMax +
                 transfer.bytes / store.segment_bytes();
    case node::SnapshotAbortReason::own_room: return may_lack_space(host);
    case node::SnapshotAbortReason::no_room:
      return peek_kind(view.received_frame) == wire::kFrameKindOf<wire::NoDiskSpace>;
  }
  return false;
}

}  // namespace snowflk::sim
