#include "sim/systems/full/check/node/limits.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/machine/reply.hpp"
#include "core/node/node.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

bool is_error(Bytes reply) {
  return !reply.empty() && reply.front() == static_cast<std::byte>(machine::ReplyKind::error);
}

/// The size of all replies, and the size without the last one. Errors do not count: they are short,
/// and a node that loses leadership sends them all at once.
struct ReplyBytes {
  u64 bytes = 0;
  u64 bytes_before_last_reply = 0;
};
ReplyBytes count_reply_bytes(const StepView& view) {
  ReplyBytes sum;
  for (const node::Reply& reply : view.replies) {
    if (is_error(reply.reply)) continue;
    sum.bytes_before_last_reply = sum.bytes;
    sum.bytes += reply.reply.size();
  }
  return sum;
}

}  // namespace

Finding BoundedSteps::observe(const StepView& view) const {
  if (view.events.empty() && view.replies.empty()) return std::nullopt;
  view.mark_property_checked("bounded_steps");
  u32 applied_count = 0;
  for_each_event(view, [&](const node::Applied&) { applied_count += 1; });
  const ReplyBytes replies = count_reply_bytes(view);
  if (applied_count > applies_max_) {
    return make_step_violation(
        view, "bounded_steps",
        fmt::format("applied {} entries in one step, more than its bound of {}", applied_count,
                    applies_max_));
  }
  // Only the step's last reply may cross the byte limit (core/node/api/options.hpp).
  if (replies.bytes_before_last_reply >= reply_bytes_max_) {
    return make_step_violation(
        view, "bounded_steps",
        fmt::format(
            "wrote {} bytes of replies in one step, though the {} bytes before the last reply had "
            "already reached its limit of {}",
            replies.bytes, replies.bytes_before_last_reply, reply_bytes_max_));
  }
  const bool limit_reached = applied_count == applies_max_ || replies.bytes >= reply_bytes_max_;
  const bool is_running = view.state != nullptr && view.state->phase() == node::Phase::running;
  if (!limit_reached || !is_running || view.deadline <= view.clock) return std::nullopt;
  return make_step_violation(view, {"bounded_steps", ViolationKind::liveness},
                             "reached its per-step limit on applied entries or reply bytes, but "
                             "did not request an immediate wake-up");
}

Finding BoundedSteps::check_work_budgets(const StepView& view) {
  BudgetUsage& usage = budget_usage_[view.node.value - 1];
  if (view.received_frame.empty()) usage = {};
  const node::Options& options = view.state->options();
  if (view.log == nullptr) return std::nullopt;
  const char* limit_reached = nullptr;
  const auto account_applied_entry = [&](const node::Applied& applied) {
    if (usage.applied_bytes >= options.bounds.work_per_wake_max) {
      limit_reached = "work_per_wake_max";
    }
    if (usage.derived_bytes > options.bounds.derived_bytes_max) limit_reached = "derived_bytes_max";
    if (applied.index < view.log->first_index()) return;
    const raft::EntryInfo& entry = view.log->entry(applied.index);
    if (entry.kind == raft::EntryKind::command) usage.applied_bytes += entry.size;
  };
  for_each_event(view, account_applied_entry);
  usage.derived_bytes = view.state->store().buffered_derived_bytes();
  if (limit_reached == nullptr) return std::nullopt;
  return make_step_violation(
      view, "bounded_steps",
      fmt::format("applied another entry after it had reached the limit {}", limit_reached));
}

Finding check_read_budget(const History& history, const StepView& view,
                          const NodeTimeline& timeline) {
  if (view.replies.size() < 2) return std::nullopt;
  u64 served_bytes = 0;  // A read costs at least the size of the value that it returns.
  for (const node::Reply& reply : view.replies) {
    const NodeTimeline::Request* request = timeline.request_of(reply);
    if (request == nullptr || is_error(reply.reply)) continue;
    if (history.word(history.operation(request->operation), 0) != "GET") continue;
    if (served_bytes >= view.state->options().bounds.work_per_wake_max) {
      return make_step_violation(
          view, "bounded_steps",
          "served another read after it had reached the limit work_per_wake_max");
    }
    const auto decoded = machine::decode_reply(reply.reply);
    served_bytes += decoded ? decoded->head().bytes.size() : 0;
  }
  return std::nullopt;
}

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
