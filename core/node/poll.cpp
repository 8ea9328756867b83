// After each input, polls every component once, within the step's budget. One component may create
// work for another that was polled earlier, so deadline.cpp then asks each whether it has any left.
#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/node/parts.hpp"

namespace snowflk::node {
namespace {

/// Since this protocol version, each non-command entry resets the state digest.
constexpr u16 kDigestResetMinVersion = 5;

void activate_version_if_due(const Requests::Dependencies& deps, Requests& requests) {
  if (const u16 version = deps.membership.version_to_activate(deps.context); version != 0) {
    requests.propose_version(deps, version);
  }
}

void report_node_command(const Context& context, const AppliedEntry& entry) {
  if (entry.node_op == machine::NodeOp::restore_value) {
    context.emit(ValueRestored{.index = entry.index});
  } else if (entry.node_op == machine::NodeOp::set_clock_lead) {
    context.emit(ClockLeadRecorded{.index = entry.index,
                                   .lead_ms = context.records().expiries().clock_lead_ms()});
  }
}

}  // namespace

/// `was_running` is true if the node was running before this input. A node that has only just
/// started does not complete a shutdown in the same step, so that observers can see its recovered
/// state.
void Parts::poll_components(const Context& context, bool was_running) {
  if (phase_ == Phase::booting && context.now >= stop_deadline_) {
    return fail_requests_and_halt(context);
  }
  if (can_halt_immediately()) return fail_requests_and_halt(context);
  if (can_reopen()) reopen(context);
  if (is_repairing()) repair(context);
  if (can_advance_install()) install(context);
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
    replicator_.clock().make_progress(context);
    activate_version_if_due(deps, requests_);
    apply_committed(context);
    if (phase_ == Phase::stopped) return;
    requests_.make_progress(deps);
  } while (replicator_.has_durable_message(store_));
  value_source_.make_progress(context, auditor_.comparison().is_state_suspect());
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
  value_restorer_.make_progress(context, membership_, !stopping_ && !disk_.is_full());
  auditor_.make_progress(context, membership_);
  if (context.is_leader() && membership_.directories().state_has_diverged()) {
    return withdraw_outvoted_leader(context);
  }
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
  if (disk_.poll_free_space(context, needs_reserve())) compactor_.compact_all(context, membership_);
  if (must_resign_for_space(context)) {
    resign_leadership(context, raft::StepDownReason::disk_full, true);
  }
  if (options_.compacts) compact(context);
  repairer_.scrub(context, membership_);
  catch_up_.make_progress(context, membership_, catch_up_status());
  receive_snapshot(context);
  if (phase_ != Phase::running) return;
  if (const auto why = disk_.check_for_stall(context)) resign_leadership(context, *why, false);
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
}

/// A leader whose state differs from the majority's must not answer another request. It cannot wait
/// for a successor to catch up, so unless one has, the others elect a leader after their timeout.
void Parts::withdraw_outvoted_leader(const Context& context) {
  const NodeId next = membership_.successor(context, auditor_.comparison().result().differing);
  if (!next.nobody()) raft_->transfer(context.now, next, replicator_.raft_output());
  handle_raft_output(context);
  update_phase(context);
  if (can_halt_immediately()) fail_requests_and_halt(context);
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
  const LogIndex last = last_applicable_index();
  while (outbox_.budget().has_budget_to_apply() && !awaits_derived_flush()) {
    const u16 active_version = membership_.versions().in_use(applier_.applied().next());
    const auto entry = applier_.next(last, active_version, raft_->log(), store_, context.out());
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
        membership_.versions().in_use(entry->index) >= kDigestResetMinVersion) {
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
    report_node_command(context, *entry);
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
  if (is_space_probe_wanted(context)) disk_.probe_free_space(context, listing_.bytes());
  catch_up_.enforce_retention_limit(context, disk_.disk_space());
  const Compactor::Outcome outcome =
      compactor_.make_progress(context, membership_, compactor_status(context));
  if (compactor_.is_idle(context)) catch_up_.on_compaction_idle();
  if (outcome.took_snapshot) replicator_.forget_pending_sends();
}

void Parts::receive_snapshot(const Context& context) {
  SNOWFLK_ASSERT(phase_ == Phase::running || phase_ == Phase::refusing);
  installer_.resume(context);
  if (!installer_.is_active()) return;
  if (reallocates_reserve_for_install()) disk_.reallocate_reserve(context);
  installer_.make_progress(context, raft_ ? context.term() : repairer_.sender_term());
  if (!installer_.is_installing()) return;
  if (phase_ == Phase::running) phase_ = Phase::booting;
  raft_.reset();
  replicator_.cancel();
  requests_.fail_proposals(context);  // A snapshot does not reveal the proposals' outcomes.
  catch_up_.end_snapshot_send(store_);
}

void Parts::install(const Context& context) {
  SNOWFLK_ASSERT(!raft_);
  if (store_.installed()) {
    membership_.directories().set_diverged(false);
    membership_.directories().set_suspect_slice(0);
    return reopen(context);
  }
  if (phase_ == Phase::refusing) repairer_.cancel_block_repair();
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

void Parts::finish_step(const Context& context) {
  const bool waits = phase_ == Phase::booting || phase_ == Phase::waiting;
  if (phase_ == Phase::running || waits || is_repairing()) {
    store_.flush(context.now, raft_ ? raft_->commit_index() : LogIndex{}, context.out());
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
