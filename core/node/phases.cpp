// The node's lifecycle: startup, phase transitions and shutdown.
#include <algorithm>

#include "core/base/assert.hpp"
#include "core/node/api/part_options.hpp"
#include "core/node/parts.hpp"

namespace snowflk::node {
namespace {

constexpr std::string_view kStateDiffersText =
    "the state of this node differs from that of the majority: it waits for the leader's snapshot";

/// Builds Raft's log from the recovered entries. `terms` covers the entries up to the snapshot.
raft::Log build_raft_log(const bitcask::Recovered& recovered,
                         const std::vector<raft::TermRun>& terms) {
  std::vector<raft::EntryInfo> entries;
  entries.reserve(recovered.entries.size());
  for (const bitcask::RecoveredEntry& entry : recovered.entries) {
    entries.push_back(raft::EntryInfo{
        .term = entry.term, .size = entry.size, .kind = static_cast<raft::EntryKind>(entry.kind)});
  }
  return raft::Log(std::move(entries), term_runs_up_to(terms, recovered.floor));
}

}  // namespace

Parts::Parts(const Options& options)
    : options_(options),
      store_(store_options(options, 0, 0)),
      applier_(*options.type, records_options(options, 0), options.version),
      outbox_(options),
      membership_(options),
      auditor_(options),
      installer_(options) {
  SNOWFLK_ASSERT(!invalid(options));
}

/// Reruns recovery in place, as after a restart. Used after a repair, a snapshot install or a
/// change of the directory id.
void Parts::reopen(const Context& context) {
  SNOWFLK_ASSERT(!raft_);
  SNOWFLK_ASSERT(phase_ == Phase::booting || phase_ == Phase::refusing);
  if (phase_ == Phase::refusing) context.emit(Repaired{});
  phase_ = Phase::booting;
  refusing_reason_.clear();
  reopen_pending_ = false;
  auditor_ = Auditor{options_};
  bitcask::StoreOptions new_options =
      store_options(options_, random_.next(), membership_.directories().own());
  new_options.first_free_file_number = store_.next_number();
  new_options.synced = store_.synced();
  store_ = bitcask::Store(new_options);
  applier_ =
      Applier(*options_.type, records_options(options_, new_options.entropy), options_.version);
  cancel_background_work();
  membership_.versions().on_log_truncated(LogIndex{1});
  disk_.update_segment_sizes(context);
  store_.open(listing_.files(), context.out());
  update_phase(context);
}

/// REQUIRES: no disk operation is in flight.
void Parts::cancel_background_work() {
  SNOWFLK_ASSERT(!raft_);
  restore_ = {};
  logged_configurations_ = {};
  compactor_.cancel();
  catch_up_.cancel();
  installer_.cancel(options_);
  repairer_.cancel();
  value_restorer_ = {};
  value_source_ = {};
}

/// Must be called whenever the store's state or the directory ids may have changed.
void Parts::update_phase(const Context& context) {
  if (phase_ == Phase::stopped) return;
  switch (store_.state()) {
    case bitcask::StoreState::opening: return;
    case bitcask::StoreState::refusing:
      if (phase_ != Phase::refusing) go_out_of_service(context);
      return;
    case bitcask::StoreState::failed:
      return halt(context, store_.disk_failed() ? HaltKind::disk_failed : HaltKind::refused,
                  store_.reason());
    case bitcask::StoreState::ready: break;
  }
  if (installer_.is_installing() || reopen_pending_ ||
      !membership_.ensure_directory_ids_durable(context)) {
    return;
  }
  MemberDirectories& directories = membership_.directories();
  if (directories.state_has_diverged()) {
    store_.mark_all_data_suspect(bitcask::rules::kStateDiffers, std::string{kStateDiffersText});
    return go_out_of_service(context);
  }
  if (phase_ == Phase::booting && !store_.recovered().has_ids) {
    directories.mark_predates_directory_ids();
  }
  if (phase_ == Phase::booting && !directories.begun()) {
    if (store_.recovered().term != Term{}) directories.mark_directory_ids_lost();
    phase_ = Phase::waiting;
    context.emit(AwaitingAdmission{});
    membership_.wait_for_cluster(context);
  }
  if ((phase_ != Phase::booting && phase_ != Phase::waiting) || !directories.begun()) return;
  if (!restore_.begun()) {
    if (options_.compacts) context.records().start_tracking_changes();
    restore_.begin(store_, listing_.files(), options_, context.replica, context.out());
  }
  if (restore_.done() && logged_configurations_.make_progress(context)) start(context);
}

void Parts::start_raft(const Context& context) {
  SNOWFLK_ASSERT(!raft_);
  const bitcask::Recovered& recovered = store_.recovered();
  const MemberDirectories& directories = membership_.directories();
  raft::HardState hard_state{.current_term = recovered.term, .voted_for = recovered.vote};
  const bool may_have_lost_votes =
      hard_state.current_term.value == 0 || directories.had_log_before_directory_id();
  if (may_have_lost_votes && hard_state.current_term < directories.lost_votes_up_to_term()) {
    // The replaced directory may have voted. Record a self-vote in the last term in which it could
    // have, so that the node votes only in later terms. Once that is persisted, the hard state can
    // be trusted again.
    hard_state = {.current_term = directories.lost_votes_up_to_term(), .voted_for = options_.self};
  }
  raft::Log log = build_raft_log(recovered, restore_.terms());
  const auto configure = [&](const raft::Configured& entry) {
    log.configure(entry.index,
                  membership_.effective_configuration(entry.index, entry.configuration));
  };
  if (restore_.configured()) configure(*restore_.configured());
  std::ranges::for_each(logged_configurations_.found(), configure);
  logged_configurations_ = {};
  raft_.emplace(raft_options(options_), hard_state, std::move(log), recovered.commit, random_,
                context.now);
  const DirectoryTable& table = directories.table();
  if (table.has_membership_changed()) raft_->require_entry(table.as_of, table.as_of_term);
  if (directories.promise() != Duration{}) raft_->keep_promise(context.now + directories.promise());
  membership_.adopt_configuration(*raft_);
}

void Parts::start(const Context& context) {
  SNOWFLK_ASSERT(phase_ == Phase::booting || phase_ == Phase::waiting);
  SNOWFLK_ASSERT(membership_.directories().begun());
  SNOWFLK_ASSERT(restore_.done());
  const bitcask::Recovered& recovered = store_.recovered();
  Versions& versions = membership_.versions();
  incarnation_ = recovered.incarnation;
  membership_.directories().restore(restore_.directories());
  start_raft(context);
  context.emit(Started{.incarnation = incarnation_,
                       .term = context.term(),
                       .last_index = raft_->log().last_index(),
                       .commit_index = recovered.commit});
  replicator_.start(context, restore_.stamp());
  if (restore_.index() != LogIndex{}) {
    context.emit(Restored{.index = restore_.index(), .digest = context.replica.digest()});
  }
  applier_.start(std::vector(recovered.derived));
  versions.restore(restore_.version_since(), restore_.version());
  for (LogIndex index = store_.floor().next(); index <= store_.last_index(); index = index.next()) {
    versions.on_entry_appended(index, raft_->log().entry(index).kind);
  }
  // The on-disk format version may be behind the protocol version, if that arrived in a snapshot or
  // the node crashed before it updated its metadata file.
  store_.require_format(meta_format_of(versions.last_activation_at(store_.last_index()).second));
  auditor_.start(membership_);
  installer_.start(context);
  store_.release_recovered_entries();
  if (restore_.used_hint_copy()) compactor_.replace_corrupt_snapshot(context);
  compactor_.start(context, restore_.last_hint_has_no_keys());
  compactor_.retain_log_for_repairs(context);
  repairer_.pause_scrub(context);
  phase_ = Phase::running;
  membership_.send_handshake_to_all(context);
  membership_.type_versions().send_handshake_to_all(context);
}

/// Takes the node out of service after corruption or divergence. Its data cannot be trusted, so it
/// must not vote, lead or serve. Clients get the reason as an error until it is repaired.
void Parts::go_out_of_service(const Context& context) {
  SNOWFLK_ASSERT(store_.state() == bitcask::StoreState::refusing);
  refusing_reason_ = store_.reason();
  phase_ = Phase::refusing;
  leave_raft(context);
  context.emit(WithdrewFromRaft{});
  membership_.send_handshake_to_all(context);
}

/// Leaves Raft after a rollback was detected. The node reopens once its new directory id is
/// durable.
void Parts::discard_directory_id(const Context& context, NodeId told_by) {
  SNOWFLK_ASSERT(phase_ == Phase::running);
  context.emit(RollbackDetected{.told_by = told_by});
  membership_.directories().discard_own_id(directory_id_entropy(random_.next()));
  phase_ = Phase::booting;
  reopen_pending_ = true;
  leave_raft(context);
}

void Parts::leave_raft(const Context& context) {
  SNOWFLK_ASSERT(phase_ != Phase::running);
  raft_.reset();
  replicator_.cancel();
  requests_.expire(request_dependencies(context), kNever);  // Fail all pending requests.
}

/// Completes a graceful shutdown once all accepted requests are answered, all writes are durable
/// and the log end is recorded. If that takes too long, for example without a new leader, the node
/// halts at `stop_deadline_`.
///
/// A former leader also waits for a successor, until `successor_wait_deadline_` or until no member
/// is connected. Followers may still forward writes to it, and rejecting them gives clients a
/// definite failure instead of an unknown outcome. It lingers for one heartbeat interval after it
/// learns of the successor, because followers may learn later. It also lingers that long after its
/// last reply, so that closing the stream does not discard the reply.
void Parts::poll_shutdown(const Context& context) {
  SNOWFLK_ASSERT(stopping_ && phase_ == Phase::running);
  const Instant now = context.now;
  const auto is_connected = [&](NodeId peer) { return context.peers().epoch(peer) != 0; };
  if (successor_wait_deadline_ != kNever && !raft_->leader().nobody() && !context.is_leader()) {
    successor_wait_deadline_ =
        std::min(successor_wait_deadline_, now + options_.heartbeat_interval);
  }
  const bool has_unanswered_proposals =
      !context.is_leader() && requests_.proposed_request_count() > 0;
  if (std::exchange(draining_proposals_, has_unanswered_proposals) && !has_unanswered_proposals) {
    successor_wait_deadline_ = std::min(stop_deadline_, now + options_.heartbeat_interval);
  }
  const bool transfer_wait_over = now >= successor_wait_deadline_;
  if (transfer_wait_over || std::ranges::none_of(context.members.ids(), is_connected)) {
    successor_wait_deadline_ = kNever;
  }
  if (successor_wait_deadline_ != kNever) return;
  if (requests_.in_flight() == 0 && now < stop_deadline_ && awaits_final_snapshot(context)) return;
  if (requests_.in_flight() == 0) store_.close();
  if (!store_.log_end().has_no_pending_io() && now < stop_deadline_) return;
  const bool has_pending = requests_.in_flight() > 0 || store_.durable_ticket() < store_.ticket();
  if (has_pending && now < stop_deadline_) return;
  fail_requests_and_halt(context);
}

/// A user's type ends with a snapshot of all committed entries. The next start may run a build with
/// another apply(), and replaying those entries would then change acknowledged results.
bool Parts::awaits_final_snapshot(const Context& context) {
  if (context.replica.machine().typed() == nullptr || options_.compacts_on_request ||
      !membership_.can_compact(options_, applier_.applied())) {
    return false;
  }
  if (!std::exchange(takes_final_snapshot_, true)) {
    final_commit_deadline_ = context.now + options_.election_timeout_min;
  }
  const LogIndex applied = applier_.applied();
  const bool hears_leader = context.is_leader() || context.peers().epoch(raft_->leader()) != 0;
  if (context.now >= final_commit_deadline_ || applied == store_.last_index() || !hears_leader) {
    final_commit_deadline_ = kNever;
  }
  return final_commit_deadline_ != kNever || applied < raft_->commit_index() ||
         store_.snapshot() < applied || compactor_.is_snapshotting();
}

/// A stopping node that has dropped out of Raft has nothing to drain and can halt immediately.
bool Parts::can_halt_immediately() const {
  return stopping_ && (phase_ == Phase::waiting || phase_ == Phase::refusing);
}

/// Fails all pending requests and halts.
void Parts::fail_requests_and_halt(const Context& context) {
  SNOWFLK_ASSERT(stopping_);
  const u64 failed_request_count = requests_.in_flight();
  requests_.expire(request_dependencies(context), kNever);
  const bool lacks_snapshot = takes_final_snapshot_ && store_.snapshot() < applier_.applied();
  halt(context, HaltKind::stopped,
       lacks_snapshot ? "shutdown requested. The last snapshot did not finish, so the next start "
                        "replays commands: do not change apply() before it"
                      : "shutdown requested");
  context.effects.halt.back().failed_request_count = failed_request_count;
}

void Parts::halt(const Context& context, HaltKind kind, std::string_view reason) {
  SNOWFLK_ASSERT(phase_ != Phase::stopped);
  phase_ = Phase::stopped;
  raft_.reset();
  replicator_.cancel();
  context.effects.halt.push_back(Halt{.kind = kind, .reason = std::string{reason}});
}

}  // namespace snowflk::node
