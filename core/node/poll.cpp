// After each input, polls every component once, within the step's budget, and computes the next
// timer deadline. If that unblocks a component polled earlier, `has_more_work_now_` requests
// another step.
#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/node/parts.hpp"

namespace snowflk::node {
namespace {

void activate_version_if_due(const Requests::Dependencies& deps, Requests& requests) {
  if (const u16 version = deps.membership.version_to_activate(deps.context); version != 0) {
    requests.propose_version(deps, version);
  }
}

/// Whether applying must pause until derived values (results of commands such as APPEND) are
/// flushed. A small entry can compute a large value, which stays in memory until it is written.
bool awaits_derived_flush(const Context& context) {
  constexpr u16 kMinProtocolVersion = 6;
  return context.options.version >= kMinProtocolVersion &&
         context.store.buffered_derived_bytes() > context.options.bounds.derived_bytes_max;
}

/// Whether the leader may need to append entries that no client asked for: no-ops that advance log
/// time so that keys expire, or an upgrade of the user-defined state machine.
bool may_append_internal_entry(const Context& context, const Membership& membership) {
  return context.is_leader() && (context.records().expiries().next() != bitcask::kNoExpiry ||
                                 membership.type_versions().is_upgrade_due(context));
}

/// Runs the consistency check. Returns true if snapshot sending must be polled again: a leader
/// stops sending while it suspects that its state has diverged, and resumes once that is resolved.
bool run_consistency_check(const Context& context, Auditor& auditor, Membership& membership,
                           bool is_sending_snapshot) {
  const bool was_suspect = auditor.comparison().is_state_suspect();
  auditor.make_progress(context, membership);
  return auditor.comparison().is_state_suspect() ? is_sending_snapshot : was_suspect;
}

}  // namespace

/// `was_running` is true if the node was running before this input. A node that has only just
/// started does not complete a shutdown in the same step, so that observers can see its recovered
/// state.
void Parts::poll_components(const Context& context, bool was_running) {
  has_more_work_now_ = false;
  if (phase_ == Phase::booting && context.now >= stop_deadline_) {
    return fail_requests_and_halt(context);
  }
  if (can_halt_immediately()) return fail_requests_and_halt(context);
  if (reopen_pending_ && phase_ == Phase::booting &&
      !membership_.directories().must_persist_rollback_or_divergence() && disk_is_idle()) {
    reopen(context);
  }
  if (is_repairing()) repair(context);
  if (installer_.is_installing() && phase_ != Phase::stopped) install(context);
  if (phase_ != Phase::running) return;
  // This input may have completed a snapshot, and Raft must not send compacted entries.
  raft_->compact(store_.floor());
  const Requests::Dependencies deps = request_dependencies(context);
  send_batched_proposals(context);
  membership_.allow_leases(context, *raft_);
  check_transfer_target(context);
  probe_followers_while_suspect(context);
  do {
    while (replicator_.has_durable_message(store_)) {
      if (replicator_.release_message(context, *raft_, membership_)) handle_raft_output(context);
    }
    replicator_.clock().make_progress(context, membership_.versions());
    activate_version_if_due(deps, requests_);
    apply_committed(context);
    if (phase_ == Phase::stopped) return;
    requests_.propose_type_upgrade(deps);
    const LogIndex previous_config_index = raft_->configuration_index();
    requests_.make_progress(deps);
    // A smaller quorum may have confirmed a ReadIndex round after the reads were polled.
    if (raft_->configuration_index() != previous_config_index) has_more_work_now_ = true;
  } while (replicator_.has_durable_message(store_));
  if (requests_.needs_read_index_round(context)) has_more_work_now_ = true;
  reaper_.make_progress(context.now, context.records(), options_.bounds);
  poll_storage(context);
  if (phase_ != Phase::running) return;
  // A stopping leader transfers leadership, even if it was only just elected. It drains its
  // requests first, because the next leader could overwrite uncommitted entries. A sole voter has
  // no successor and keeps leading.
  if (stopping_ && context.is_leader() && !context.is_only_voter() &&
      requests_.proposed_request_count() + requests_.pending_read_count() == 0) {
    successor_wait_deadline_ =
        std::min(stop_deadline_, context.now + options_.election_timeout_max * 2);
    resign_leadership(context, raft::StepDownReason::stopping, true);
  }
  has_more_work_now_ |=
      run_consistency_check(context, auditor_, membership_, catch_up_.sender().active());
  if (stopping_ && was_running) poll_shutdown(context);
}

void Parts::send_batched_proposals(const Context& context) {
  if (!replicator_.end_batching()) return;
  raft_->send_proposals(replicator_.raft_output());
  handle_raft_output(context);
}

/// A leader whose state may have diverged sends no snapshot chunks, so it would never hear that a
/// follower has finished installing one. Before each consistency check, it therefore probes whether
/// the followers that await a snapshot can now catch up from the log.
void Parts::probe_followers_while_suspect(const Context& context) {
  if (context.now < auditor_.deadline() || !auditor_.comparison().is_state_suspect()) return;
  const LogIndex compacted = raft_->log().first_index().previous();
  for (const NodeId member : raft_->configuration().ids()) {
    raft_->on_snapshot(member, compacted, replicator_.raft_output());
  }
  handle_raft_output(context);
}

/// Polls free space, compaction, scrubbing and snapshot transfers. A fully received snapshot takes
/// the node out of the running phase.
void Parts::poll_storage(const Context& context) {
  // The reserve and the compactor depend on snapshot transfers but are polled first, so detect
  // changes and request another step.
  const auto snapshot_transfer_state = [&] {
    return std::pair{needs_reserve(), catch_up_.sender().index()};
  };
  const auto before = snapshot_transfer_state();
  if (disk_.poll_free_space(context, needs_reserve())) compactor_.compact_all(context, membership_);
  const auto cannot_serve_snapshot = [&] {
    return compactor_.lacks_space_to_rewrite(store_) && CatchUp::follower_needs_snapshot(context) &&
           !membership_.successor(context).nobody();
  };
  const bool could_not_serve_snapshot = cannot_serve_snapshot();
  if (could_not_serve_snapshot || disk_.should_yield_leadership(context)) {
    resign_leadership(context, raft::StepDownReason::disk_full, true);
  }
  if (options_.compacts) compact(context);
  repairer_.scrub(context, membership_);
  catch_up_.make_progress(context, membership_,
                          {.is_full = disk_.is_full(),
                           .is_state_suspect = auditor_.comparison().is_state_suspect(),
                           .has_snapshot = compactor_.has_intact_snapshot(store_)});
  receive_snapshot(context);
  if (phase_ != Phase::running) return;
  if (snapshot_transfer_state() != before) has_more_work_now_ = true;
  if (!could_not_serve_snapshot && cannot_serve_snapshot()) has_more_work_now_ = true;
  const bool was_waiting_for_space = disk_.awaits_space();
  if (const auto why = disk_.check_for_stall(context)) resign_leadership(context, *why, false);
  if (!was_waiting_for_space || disk_.awaits_space()) return;
  if (requests_.parked_request_count() != 0 || may_append_internal_entry(context, membership_)) {
    has_more_work_now_ = true;
  }
}

/// Gives up leadership: tries one transfer per term, and steps down if that fails. If `waits` is
/// false, sends TimeoutNow only to a successor that is already caught up, and steps down
/// immediately.
void Parts::resign_leadership(const Context& context, raft::StepDownReason why, bool waits) {
  SNOWFLK_ASSERT(context.is_leader());
  if (std::exchange(last_transfer_term_, context.term()) != context.term()) {
    const NodeId next = membership_.successor(context);
    if (!next.nobody()) raft_->transfer(context.now, next, replicator_.raft_output());
    handle_raft_output(context);
  }
  if (waits && !raft_->transferee().nobody()) return;
  step_down(context, why);
  has_more_work_now_ = true;  // Components that were already polled must see the role change.
}

/// Handles an unreachable transfer target. A leader that has to resign picks another target;
/// otherwise the transfer is aborted.
void Parts::check_transfer_target(const Context& context) {
  if (raft_->transferee().nobody() || !Membership::is_unreachable(context, raft_->transferee())) {
    return;
  }
  const bool must_resign =
      last_transfer_term_ == context.term() || !context.members.votes(options_.self);
  const NodeId next = must_resign ? membership_.successor(context) : NodeId{};
  if (next.nobody()) {
    raft_->give_up_transfer(context.now, replicator_.raft_output());
  } else {
    raft_->transfer(context.now, next, replicator_.raft_output());
  }
  handle_raft_output(context);
}

void Parts::apply_committed(const Context& context) {
  SNOWFLK_ASSERT(phase_ == Phase::running);
  applier_.set_has_peers(!context.is_only_member());
  // A majority may commit an entry before it is durable here. Wait for local durability, because
  // the keydir points to values inside the log files.
  const LogIndex last = std::min(raft_->commit_index(), store_.durable_index());
  while (outbox_.budget().has_budget_to_apply() && !awaits_derived_flush(context)) {
    const auto entry = applier_.next(last, raft_->log(), store_, context.out());
    if (!entry) return;
    if (entry->fatal) {
      return halt(context, HaltKind::refused,
                  "entry " + std::to_string(entry->index.value) +
                      " of the log cannot be applied: " + std::string{as_text(entry->reply)});
    }
    outbox_.budget().charge_applied_entry(context.replica.last_entry_cost());
    // Replies can differ between replicas with equal state: under older protocol versions, or
    // during a user program's upgrade. To keep this from looking like permanent divergence, reset
    // the digest at every non-command entry, such as a version entry or a new leader's no-op.
    const raft::EntryKind kind = raft_->log().entry(entry->index).kind;
    if (kind != raft::EntryKind::command &&
        membership_.versions().in_use(entry->index) >= wire::CompareRequest::kMinProtocolVersion) {
      context.replica.restart_digest();
    }
    if (entry->needed_corrupt_value) context.emit(CorruptValueSkipped{.index = entry->index});
    context.emit(Applied{.index = entry->index,
                         .term = entry->term,
                         .payload_hash = entry->payload_hash,
                         .digest = context.replica.digest()});
    if (const u16 version = raft::version_of(kind); version != 0) {
      context.emit(VersionActivated{.version = version});
    }
    if (const auto& replaced = entry->replacement) {
      membership_.directories().replace(replaced->member, replaced->directory, entry->index,
                                        entry->term);
    }
    if (kind == raft::EntryKind::configuration) {
      membership_.on_applied(context, entry->index, entry->term);
    }
    requests_.on_applied(context, *entry);
    auditor_.on_applied(context);
  }
}

void Parts::compact(const Context& context) {
  disk_.monitor_free_space(context, catch_up_.retains_files(context, disk_.disk_space()),
                           listing_.bytes());
  const DiskSpace disk_space = disk_.disk_space();
  const bool was_sending = catch_up_.sender().active();
  if (!options_.compacts_on_request) catch_up_.enforce_retention_limit(context, disk_space);
  if (was_sending && !catch_up_.sender().active()) {
    has_more_work_now_ = true;  // The next transfer may exceed the log retention limit too.
  }
  const Compactor::Outcome outcome =
      compactor_.make_progress(context, membership_,
                               {.disk_space = disk_space,
                                .retain_log_after = catch_up_.retain_log_after(context, disk_space),
                                .rebuild_needs_snapshot = catch_up_.rebuild_needs_snapshot(context),
                                .last_timestamp = replicator_.clock().applied_timestamp(context),
                                .files = listing_.files()});
  if (outcome.has_more_work || outcome.took_snapshot) has_more_work_now_ = true;
  if (outcome.compaction_idle) catch_up_.on_compaction_idle();
  if (outcome.took_snapshot) replicator_.forget_pending_sends();
}

void Parts::receive_snapshot(const Context& context) {
  SNOWFLK_ASSERT(phase_ == Phase::running || phase_ == Phase::refusing);
  installer_.resume(context);
  if (!installer_.is_active()) return;
  // After deleting its data, the node can reallocate its reserve, which allows large files again.
  if (!raft_ && disk_.is_full() && !needs_reserve()) disk_.reallocate_reserve(context);
  const bool lacked_space = installer_.lacks_space();
  const bool has_more =
      installer_.make_progress(context, raft_ ? context.term() : repairer_.sender_term());
  if (has_more || (lacked_space && !installer_.lacks_space())) has_more_work_now_ = true;
  if (!installer_.is_installing()) return;
  has_more_work_now_ = true;
  if (phase_ == Phase::running) phase_ = Phase::booting;
  raft_.reset();
  replicator_.cancel();
  requests_.fail_proposals(context);  // A snapshot does not reveal the proposals' outcomes.
  catch_up_.end_snapshot_send(store_);
}

void Parts::install(const Context& context) {
  SNOWFLK_ASSERT(installer_.is_installing());
  SNOWFLK_ASSERT(!raft_);
  if (store_.installed()) {
    if (!disk_is_idle()) return;
    membership_.directories().set_diverged(false);
    membership_.directories().set_suspect_slice(0);
    return reopen(context);
  }
  if (compactor_.busy() || !store_.is_quiescent()) return;
  if (phase_ == Phase::refusing) {
    if (!disk_is_idle()) return;
    repairer_.cancel_block_repair();
  }
  installer_.install(context);
}

void Parts::repair(const Context& context) {
  SNOWFLK_ASSERT(phase_ == Phase::refusing);
  if (installer_.is_installing()) return;
  if (repairer_.is_discarding_data()) {
    // Once the files are deleted, recovery finds the data missing and requests a snapshot.
    if (!disk_is_idle()) return;
    cancel_background_work();
    if (!repairer_.data_discarder().make_progress(listing_.files(), context.out().disk)) return;
    phase_ = Phase::booting;  // Keeps reopen() from emitting `Repaired`.
    return reopen(context);
  }
  const bool has_no_pending_disk_work =
      disk_is_idle() && !membership_.directories().must_persist_rollback_or_divergence();
  if (store_.damage_scan() == nullptr) {
    if (store_.is_scanning_damage() || !has_no_pending_disk_work) return;
    cancel_background_work();
    return store_.begin_damage_scan(listing_.files(), context.out());
  }
  if (repairer_.make_progress(context, membership_, random_)) {
    if (has_no_pending_disk_work) reopen(context);
    return;
  }
  receive_snapshot(context);
}

void Parts::flush(const Context& context) {
  if (!raft_) return store_.flush(context.now, LogIndex{}, context.out());
  const std::size_t operations = outbox_.disk().operations().size();
  const std::size_t sealed_segments_before = store_.sealed_segments();
  const bool was_idle = store_.is_log_idle();
  const bool had_space = !disk_.out_of_space(context);
  const bool awaited_derived_flush = awaits_derived_flush(context);
  store_.flush(context.now, raft_->commit_index(), context.out());
  if (awaited_derived_flush && !awaits_derived_flush(context)) has_more_work_now_ = true;
  if (had_space && disk_.out_of_space(context)) {
    has_more_work_now_ = true;  // A leader must step down.
  }
  // Writing a batch frees append capacity. A sealed segment or a sync marker may trigger a
  // snapshot.
  if (disk_.awaits_space() && outbox_.disk().operations().size() != operations) {
    has_more_work_now_ = true;
  }
  if (!options_.compacts) return;
  if (store_.sealed_segments() != sealed_segments_before || (store_.is_log_idle() && !was_idle)) {
    has_more_work_now_ = true;
  }
}

void Parts::finish_step(const Context& context) {
  const bool waits = phase_ == Phase::booting || phase_ == Phase::waiting;
  if (phase_ == Phase::running || waits || is_repairing()) {
    flush(context);
    update_phase(context);
  }
  membership_.persist_directory_ids(context);
  finalize_effects(context);
  context.effects.deadline = deadline(context);
  if (phase_ == Phase::running) check_invariants(context);
}

void Parts::finalize_effects(const Context& context) {
  for (const bitcask::DiskOp& op : outbox_.disk().operations()) listing_.issued(op);
  disk_.on_reads_started(outbox_.disk().reads().size());
  outbox_.end_step(context.effects);
}

Instant Parts::deadline(const Context& context) const {
  if (has_more_work_now_ && phase_ != Phase::stopped) return Instant{0};
  if (can_halt_immediately()) return Instant{0};
  switch (phase_) {
    case Phase::stopped: return kNever;
    case Phase::waiting:
      return std::min(
          {store_.deadline(), requests_.next_request_timeout(), membership_.deadline()});
    case Phase::booting:
      return std::min({store_.deadline(), requests_.next_request_timeout(), stop_deadline_});
    case Phase::refusing:
      if (installer_.is_installing()) return store_.deadline();
      if (repairer_.is_discarding_data() || !is_repairing() || !repairer_.is_in_progress()) {
        return kNever;
      }
      return std::min(repairer_.deadline(), installer_.deadline());
    case Phase::running: break;
  }
  if (context.outbox.budget().is_exhausted()) return Instant{0};  // Work may have been deferred.
  return std::min({stop_deadline_, successor_wait_deadline_, raft_->deadline(), store_.deadline(),
                   requests_.deadline(), compactor_.deadline(), catch_up_.deadline(),
                   installer_.deadline(), repairer_.scrub_deadline(), auditor_.deadline(),
                   disk_.deadline(needs_reserve()), reaper_.deadline(context.records())});
}

void Parts::check_invariants(const Context& context) {
  raft_->check_invariants();
  if (options_.check_expensive_invariants) store_.check_invariants();
  // An applied entry is committed, and durable here (docs/adr/0002).
  SNOWFLK_ASSERT(applier_.applied() <= raft_->commit_index());
  SNOWFLK_ASSERT(applier_.applied() <= store_.durable_index());
  membership_.check_invariants(context);
  disk_.check_invariants(context);
  replicator_.check_invariants(context);
  auditor_.check_invariants(context);
  compactor_.check_invariants(context);
  catch_up_.check_invariants(context);
  installer_.check_invariants();
  requests_.check_invariants(context);
  repairer_.check_invariants();
}

}  // namespace snowflk::node
