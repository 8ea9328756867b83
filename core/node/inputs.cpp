// Dispatches each input to the responsible components.
#include "core/base/assert.hpp"
#include "core/node/api/part_options.hpp"
#include "core/node/parts.hpp"

namespace snowflk::node {

void Parts::step(const Now& now, const Input& input, Effects& effects) {
  SNOWFLK_ASSERT(phase_ != Phase::stopped);
  outbox_.begin_step(options_, effects);
  const Context context{.now = now.monotonic,
                        .wall = now.wall,
                        .options = options_,
                        .members = membership_.members(),
                        .phase = phase_,
                        .store = store_,
                        .raft = raft_,
                        .replica = applier_.replica(),
                        .outbox = outbox_,
                        .effects = effects};
  const bool was_running = phase_ == Phase::running;
  std::visit([&](const auto& typed_input) { on(context, typed_input); }, input);
  if (was_running && can_defer_poll(context, input)) {
    if (std::holds_alternative<ReadDone>(input)) requests_.answer_reads(context);
    finalize_effects(context);
    effects.deadline = Instant{0};
    return;
  }
  poll_components(context, was_running);
  finish_step(context);
  SNOWFLK_ASSERT(raft_.has_value() == (phase_ == Phase::running));
  SNOWFLK_ASSERT(effects.halt.empty() == (phase_ != Phase::stopped));
}

/// Requests, and the disk reads that serve them, come in bursts. One poll then follows the burst.
bool Parts::can_defer_poll(const Context& context, const Input& input) const {
  if (phase_ != Phase::running) return false;
  if (std::holds_alternative<ReadDone>(input)) return requests_.expects_more_values();
  const auto* request = std::get_if<ClientRequest>(&input);
  return request != nullptr && request->more_requests_follow && requests_.can_batch_more(context) &&
         !disk_.out_of_space(context);
}

void Parts::on(const Context& context, const Booted& input) {
  SNOWFLK_ASSERT(phase_ == Phase::booting);
  random_ = Prng(input.entropy, options_.self.value, 1);
  membership_.open(context, input);
  store_ = bitcask::Store(store_options(options_, input.entropy, membership_.directories().own()));
  applier_ = Applier(*options_.type, records_options(options_, input.entropy), options_.version);
  listing_.open(input.files);
  disk_.open(context, input.files);
  store_.open(input.files, context.out());
  update_phase(context);
}

void Parts::on(const Context& context, const DeadlinePassed&) {
  outbox_.budget().reset_work_budget();
  requests_.expire(request_dependencies(context), context.now);
  if (phase_ == Phase::waiting && context.now >= membership_.deadline()) {
    membership_.wait_for_cluster(context);
  }
  if (phase_ != Phase::running || context.now < raft_->deadline()) return;
  if (!context.is_leader() &&
      (!may_start_election(context) || disk_.should_skip_election(context))) {
    return raft_->postpone_election(context.now);
  }
  raft_->on_deadline(context.now, replicator_.raft_output());
  handle_raft_output(context);
}

void Parts::on(const Context& context, const PeerUp& input) {
  outbox_.peers().up(input.peer, input.epoch);
  if (outbox_.peers().epoch(input.peer) != input.epoch) return;
  auditor_.schedule_early_round(context.now);
  if (context.members.votes(input.peer)) replicator_.clock().expect_clock_reading();
  membership_.on_peer_up(context, input.peer);
}

void Parts::on(const Context& context, const PeerDown& input) {
  outbox_.peers().down(input.peer, input.epoch);
  requests_.on_peer_down(context, input);
  if (outbox_.peers().epoch(input.peer) == 0) membership_.on_peer_down(input.peer);
}

void Parts::on(const Context& context, const ClientRequest& input) {
  if (input.more_requests_follow && raft_) replicator_.begin_batching();
  requests_.on_request(request_dependencies(context), input);
}

void Parts::on(const Context&, const ClientGone& input) { requests_.on_client_gone(input.client); }

void Parts::on(const Context& context, const Stop&) {
  stopping_ = true;
  stop_deadline_ = context.now + shutdown_timeout(options_);
  // A node that is restarting from a snapshot may still have pending requests.
  if (phase_ == Phase::booting && requests_.in_flight() + requests_.parked_request_count() > 0) {
    return;
  }
  if (phase_ != Phase::running) halt(context, HaltKind::stopped, "shutdown requested");
}

void Parts::on(const Context& context, const Campaign&) {
  if (phase_ != Phase::running || !may_start_election(context)) return;
  raft_->campaign(context.now, replicator_.raft_output());
  handle_raft_output(context);
}

void Parts::on(const Context& context, const Compact& input) {
  if (options_.compacts_on_request) compactor_.allow_log_compaction(context, input.up_to);
  compactor_.compact_all(context, membership_);
}

// ---- The disk ----------------------------------------------------------------------------------

void Parts::on(const Context& context, const DiskDone& input) {
  listing_.on_done(input.lane, input.up_to);
  if (input.lane == bitcask::Lane::background) {
    if (membership_.on_done(context, input.up_to)) {
      const bool was_waiting = phase_ == Phase::waiting;
      update_phase(context);
      // If update_phase() started the node, start() has already announced the directory ids.
      if (!was_waiting || phase_ != Phase::running) membership_.send_handshake_to_all(context);
    }
    compactor_.on_done(context, input.up_to);
    installer_.on_done(context, input.up_to);
    disk_.on_done(context, input.up_to);
  } else {
    repairer_.on_done(context, input.up_to);
  }
  store_.on_done(input.lane, input.up_to, context.out());
  update_phase(context);
  applier_.derived_durable(store_.derived_durable());
}

void Parts::on(const Context& context, const DiskOpFailed& input) {
  const auto fail = [&](std::string_view reason) { halt(context, HaltKind::disk_failed, reason); };
  listing_.on_disk_error(input.lane, input.sequence);
  if (repairer_.data_discarder().owns_pending_disk_operations()) {
    return fail("the disk failed while the node was deleting its data to free space");
  }
  const bool in_background = input.lane == bitcask::Lane::background;
  if (in_background && disk_.on_disk_error(input.sequence)) return;
  const bool is_out_of_space = in_background && input.error == bitcask::DiskError::no_space;
  // Until its corruption scan has finished, a corrupt store ignores disk errors, so halt here.
  if (is_repairing() && store_.damage_scan() == nullptr && !is_out_of_space) {
    return fail("a disk operation failed before the node could start repairing its corrupt data");
  }
  if (in_background && membership_.owns(input.sequence)) {
    return fail("disk error while writing the file that stores the members' data directory ids");
  }
  if (is_out_of_space && compactor_.on_hint_copy_error(input)) return;
  if (in_background && (compactor_.on_disk_error(input) || installer_.on_disk_error(input))) {
    return disk_.on_no_space(context);
  }
  if (is_out_of_space && store_.log_end().owns(input.sequence)) disk_.on_no_space(context);
  store_.on_disk_error(input.lane, input.sequence, input.error, context.out());
  if (store_.lacks_space()) disk_.on_no_space(context);
  update_phase(context);
}

void Parts::on(const Context& context, const ReadDone& input) {
  disk_.on_read_completed();
  if (!store_.on_read(input.id, input.bytes, context.out())) {
    if (phase_ == Phase::running) {
      on_read_while_running(context, input);
    } else {
      on_read_while_not_running(context, input);
    }
  }
  update_phase(context);
}

void Parts::on_read_while_running(const Context& context, const ReadDone& input) {
  SNOWFLK_ASSERT(raft_.has_value());
  ReadResult read =
      ReadResult::of(applier_.on_read(input.id, input.bytes, store_, context.out()), applier_);
  if (read.status == bitcask::ReadStatus::failed) {
    return halt(context, HaltKind::disk_failed, "disk error while reading a log entry");
  }
  if (read.corrupt_record && !applier_.corruption_is_in_value()) {
    return store_.enter_corrupt_state(*read.corrupt_record, context.out());
  }
  // The remaining components handle their own read failures.
  if (!read.was_handled()) read = requests_.on_read(context, input);
  if (!read.was_handled()) read = replicator_.on_read(context, input);
  if (!read.was_handled()) read = compactor_.on_read(context, input);
  if (!read.was_handled()) read = catch_up_.on_read(context, input);
  if (!read.was_handled()) read = auditor_.on_read(context, input);
  if (!read.was_handled()) read = installer_.on_read(context, input);
  if (!read.was_handled()) read = value_source_.on_read(context, input);
  if (!read.was_handled()) read = repairer_.on_read(context, input);
  if (read.status != bitcask::ReadStatus::corruption) return;
  if (read.corrupt_record) on_corrupt_value(context, *read.corrupt_record);
  if (!read.corrupt_record || read.is_snapshot_unusable) {
    compactor_.replace_corrupt_snapshot(context);
  }
}

void Parts::on_read_while_not_running(const Context& context, const ReadDone& input) {
  SNOWFLK_ASSERT(!raft_);
  if (repairer_.on_read(context, input).was_handled() ||
      installer_.on_read(context, input).was_handled()) {
    return;
  }
  if (const ReadResult read = logged_configurations_.on_read(context, input); read.was_handled()) {
    if (read.corrupt_record) store_.enter_corrupt_state(*read.corrupt_record, context.out());
    if (read.status != bitcask::ReadStatus::failed) return;
    return halt(context, HaltKind::disk_failed, "disk error while reading a log entry");
  }
  const bitcask::ReadStatus status =
      restore_.on_read(input.id, input.bytes, applier_.replica(), context.out());
  if (status == bitcask::ReadStatus::corruption) {
    store_.enter_corrupt_state(restore_.corrupt_location(), 0, context.out());
  }
  if (status != bitcask::ReadStatus::failed) return;
  if (restore_.refusal().empty()) {
    return halt(context, HaltKind::disk_failed, "disk error while reading the snapshot");
  }
  halt(context, HaltKind::refused, "cannot load the snapshot: " + restore_.refusal());
}

void Parts::on_corrupt_value(const Context& context, const bitcask::RecordLocation& location) {
  if (!context.tolerates_corrupt_values()) {
    return store_.enter_corrupt_state(location, context.out());
  }
  store_.report_corrupt_record(location, context.out());
  value_restorer_.on_corrupt_value(location);
  // Have the corrupt segment compacted out of the log soon, or the next recovery would reject the
  // log. Skip this on a full disk, where a new segment may not fit.
  if (!disk_.is_full()) store_.retire_segment(location.segment);
}

}  // namespace snowflk::node
