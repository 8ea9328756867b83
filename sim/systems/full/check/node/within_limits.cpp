#include "sim/systems/full/check/node/within_limits.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/node/node.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

Finding check_limit(const StepView& view, u64 amount, u64 limit, std::string_view what) {
  if (amount <= limit) return std::nullopt;
  return make_step_violation(
      view, "within_limits",
      fmt::format("has {} {}, more than the limit of {}", amount, what, limit));
}

/// A sync releases all replies that have waited for it in one step.
Finding check_held_replies(const StepView& view) {
  const u64 limit = view.state->options().bounds.held_answers_max;
  if (view.sends.size() <= limit || !view.received_frame.empty()) return std::nullopt;
  const auto count = std::ranges::count_if(view.sends, [](const node::Send& send) {
    const auto kind = peek_kind(send.frame);
    return kind == wire::kFrameKindOf<raft::AppendEntriesReply> ||
           kind == wire::kFrameKindOf<raft::RequestVoteReply>;
  });
  return check_limit(view, static_cast<u64>(count), limit, "replies that waited for the disk");
}

/// Only the last read may cross the limit, and each counts as at least 64 KiB.
Finding check_fetching_reads(const StepView& view) {
  constexpr u64 kBytesPerReadMin = 64 << 10;
  const u64 bytes_max = view.state->options().bounds.fetched_bytes_max;
  return check_limit(view, view.state->fetching_read_count(), 1 + bytes_max / kBytesPerReadMin,
                     "reads that wait for the disk");
}

/// A leader accepts a write only while its uncommitted entries fit in a quarter of the reserve.
Finding check_uncommitted_bytes(const StepView& view) {
  constexpr u64 kSmallestQuota = bitcask::kSegmentBytesMin / 4;
  if (view.role != raft::Role::leader || view.raft->uncommitted_bytes() <= kSmallestQuota ||
      view.raft->configuration().is_only_voter(view.node) ||
      !has_event<raft::EntriesAppended>(view.events)) {
    return std::nullopt;
  }
  const raft::EntryInfo& last = view.log->entry(view.log->last_index());
  const u64 reserve = space_reserve_bytes(*view.state);
  if (last.kind != raft::EntryKind::command || last.size == 0 || reserve == 0) return std::nullopt;
  return check_limit(view, view.raft->uncommitted_bytes() - last.size, reserve / 4,
                     "uncommitted bytes when it accepts a write");
}

}  // namespace

Finding check_within_limits(const StepView& view) {
  if (view.raft == nullptr) return std::nullopt;
  view.mark_property_checked("within_limits");
  if (Finding finding = check_held_replies(view)) return finding;
  if (Finding finding = view.reads.empty() ? std::nullopt : check_fetching_reads(view)) {
    return finding;
  }
  return view.events.empty() ? std::nullopt : check_uncommitted_bytes(view);
}

}  // namespace snowflk::sim
