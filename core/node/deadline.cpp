// Derives the node's next wake-up from its state at the end of a step.
//
// Each component reports whether it has work ready, and when its next timer expires. The poll and
// the report share their conditions, so no code has to request a wake-up for another component.
#include <algorithm>

#include "core/node/parts.hpp"

namespace snowflk::node {
namespace {

constexpr Instant kImmediately{0};

}  // namespace

Instant Parts::deadline(const Context& context) const {
  if (can_halt_immediately() || can_reopen() || can_advance_install()) return kImmediately;
  switch (phase_) {
    case Phase::stopped: return kNever;
    case Phase::waiting:
      return std::min(
          {store_.deadline(), requests_.next_request_timeout(), membership_.deadline()});
    case Phase::booting:
      return std::min({store_.deadline(), requests_.next_request_timeout(), stop_deadline_});
    case Phase::refusing: return deadline_while_refusing();
    case Phase::running: break;
  }
  if (has_work_while_running(context)) return kImmediately;
  return std::min({stop_deadline_, successor_wait_deadline_, final_commit_deadline_,
                   value_restorer_.deadline(), raft_->deadline(), store_.deadline(),
                   requests_.deadline(), compactor_.deadline(), catch_up_.deadline(),
                   installer_.deadline(), repairer_.scrub_deadline(), auditor_.deadline(),
                   disk_.deadline(needs_reserve()), reaper_.deadline(context.records())});
}

Instant Parts::deadline_while_refusing() const {
  if (installer_.is_installing()) return store_.deadline();
  if (repairer_.is_discarding_data() || !is_repairing() || !repairer_.is_in_progress()) {
    return kNever;
  }
  if (installer_.has_work()) return kImmediately;
  return std::min({repairer_.deadline(), installer_.deadline(),
                   reallocates_reserve_for_install() ? disk_.reserve_deadline() : kNever});
}

bool Parts::has_work_while_running(const Context& context) const {
  if (context.outbox.budget().is_exhausted()) return true;  // Work may have been deferred.
  const bool can_apply = applier_.has_work(last_applicable_index()) && !awaits_derived_flush();
  const bool can_compact =
      options_.compacts && (is_space_probe_wanted(context) ||
                            catch_up_.exceeds_retention_limit(context, disk_.disk_space()) ||
                            (catch_up_.awaits_compaction() && compactor_.is_idle(context)) ||
                            compactor_.has_work(context, membership_, compactor_status(context)));
  return can_apply || can_compact || replicator_.has_durable_message(store_) ||
         membership_.version_to_activate(context) != 0 || requests_.has_work(context) ||
         disk_.has_work(context) || must_resign_for_space(context) ||
         catch_up_.has_work(context, catch_up_status()) || installer_.has_work();
}

// ---- Conditions that the poll shares -----------------------------------------------------------

bool Parts::can_reopen() const {
  return reopen_pending_ && phase_ == Phase::booting &&
         !membership_.directories().must_persist_rollback_or_divergence() && disk_is_idle();
}

/// Whether the store can switch to a received snapshot, or has done so and can be reopened.
bool Parts::can_advance_install() const {
  if (!installer_.is_installing() || phase_ == Phase::stopped) return false;
  if (store_.installed()) return disk_is_idle();
  return !compactor_.busy() && store_.is_quiescent() &&
         (phase_ != Phase::refusing || disk_is_idle());
}

/// A majority may commit an entry before it is durable here. Applying waits for local durability,
/// because the keydir points to values inside the log files.
LogIndex Parts::last_applicable_index() const {
  return std::min(raft_->commit_index(), store_.durable_index());
}

/// Whether applying must pause until derived values (results of commands such as APPEND) are
/// flushed. A small entry can compute a large value, which stays in memory until it is written.
bool Parts::awaits_derived_flush() const {
  return store_.buffered_derived_bytes() > options_.bounds.derived_bytes_max;
}

/// Whether a leader should begin a transfer, or step down after one has failed, because its disk is
/// full or has no room for the snapshot that a follower needs.
bool Parts::must_resign_for_space(const Context& context) const {
  if (!context.is_leader()) return false;
  if (last_transfer_term_ == context.term() && !raft_->transferee().nobody()) return false;
  const bool cannot_serve_snapshot = compactor_.lacks_space_to_rewrite(store_) &&
                                     CatchUp::follower_needs_snapshot(context) &&
                                     !membership_.successor(context).nobody();
  return cannot_serve_snapshot || disk_.should_yield_leadership(context);
}

/// The free space is watched while the node retains files for followers.
bool Parts::is_space_probe_wanted(const Context& context) const {
  return catch_up_.retains_files(context, disk_.disk_space()) &&
         disk_.is_space_probe_due(listing_.bytes());
}

/// After deleting its data, a node can reallocate its reserve, which allows large files again.
bool Parts::reallocates_reserve_for_install() const {
  return !raft_ && installer_.is_active() && disk_.is_full() && !needs_reserve();
}

Compactor::NodeStatus Parts::compactor_status(const Context& context) const {
  const DiskSpace disk_space = disk_.disk_space();
  return {.disk_space = disk_space,
          .retain_log_after = catch_up_.retain_log_after(context, disk_space),
          .rebuild_needs_snapshot = catch_up_.rebuild_needs_snapshot(context),
          .is_final_snapshot_due = takes_final_snapshot_ && final_commit_deadline_ == kNever &&
                                   applier_.applied() == raft_->commit_index(),
          .last_timestamp = replicator_.clock().applied_timestamp(context),
          .files = listing_.files()};
}

CatchUp::NodeStatus Parts::catch_up_status() const {
  return {.is_full = disk_.is_full(),
          .is_state_suspect = auditor_.comparison().is_state_suspect(),
          .has_snapshot = compactor_.has_intact_snapshot(store_)};
}

}  // namespace snowflk::node
