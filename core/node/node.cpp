// step(): what each input leads to.
#include "core/node/node.hpp"

#include <algorithm>

namespace snowflk::node {
namespace {

bitcask::StoreOptions store_options(const Options& options, u64 entropy) {
  return bitcask::StoreOptions{.cluster = options.cluster,
                               .node = options.self,
                               .members = options.voters,
                               .segment_bytes = options.segment_bytes,
                               .batch_bytes_max = options.batch_bytes_max,
                               .cache_bytes = options.value_cache_bytes / 2,
                               .entropy = entropy,
                               .bootstrap = options.bootstrap,
                               .has_ids = knows_ids(options),
                               .meta_format = meta_format_of(options.version)};
}

bitcask::Records::Options records_options(const Options& options) {
  return {.cache_bytes = options.value_cache_bytes / 2, .salt = options.cluster.value};
}

void clear(Effects& effects) {
  effects.sends.clear();
  effects.replies.clear();
  effects.disk.clear();
  effects.reads.clear();
  effects.halt.clear();
  effects.arena.clear();
  effects.events.clear();
  effects.deadline = kNever;
}

}  // namespace

Node::Node(const Options& options)
    : options_(options),
      store_(store_options(options, 0)),
      applier_(*options.type, records_options(options), options.version),
      budget_(options.applies_per_step_max, options.reply_bytes_per_step_max),
      directories_({.cluster = options.cluster, .node = options.self}, options.voters),
      versions_(options.voters, options.self, options.version, options.first_version),
      comparison_(options),
      peers_(options.voters),
      snapshot_receiver_(options.segment_bytes),
      laggards_(options.voters) {
  SNOWFLK_ASSERT(!invalid(options));
}

void Node::step(const Now& now, const Input& input, Effects& effects) {
  SNOWFLK_ASSERT(phase_ != Phase::stopped);
  clear(effects);
  disk_.clear();
  budget_ = StepBudget{options_.applies_per_step_max, options_.reply_bytes_per_step_max};
  const bool ran = phase_ == Phase::running;
  std::visit([&](const auto& happened) { on(now, happened, effects); }, input);
  settle(now, ran, effects);
  finish(now, effects);
}

void Node::on(const Now& now, const Booted& input, Effects& effects) {
  SNOWFLK_ASSERT(phase_ == Phase::booting);
  random_ = Prng(input.entropy, options_.self.value, 1);
  store_ = bitcask::Store(store_options(options_, input.entropy));
  if (knows_ids(options_)) {
    ids_writer_.open(input.files, input.ids);
    directories_.open(bitcask::decode_ids(input.ids), input.entropy);
    if (options_.trusts_state) directories_.set_doubt(0);
  } else {
    directories_.know_none();
  }
  listing_.open(input.files);
  if (options_.reserves) reserve_.open(input.files, options_.segment_bytes);
  size_segments();
  store_.open(input.files, store_output());
  follow_store(now, effects);
}

/// Starts again, as after a restart: the directory is repaired, or holds the snapshot of another
/// node. REQUIRES: no disk operation is under way.
void Node::reopen(const Now& now, Effects& effects) {
  if (phase_ == Phase::refusing) effects.events.emplace_back(NodeEvent{Repaired{}});
  phase_ = Phase::booting;
  refusing_reason_.clear();
  reopens_ = false;
  comparison_ = Comparison{options_};
  bitcask::StoreOptions anew = store_options(options_, random_.next());
  anew.first_number = store_.next_number();
  store_ = bitcask::Store(anew);
  applier_ = Applier(*options_.type, records_options(options_), options_.version);
  forget_chores();
  versions_.truncated(LogIndex{1});
  size_segments();
  store_.open(listing_.files(), store_output());
  follow_store(now, effects);
}

/// Forgets the work on files that was under way. REQUIRES: the disk has ended it.
void Node::forget_chores() {
  restore_ = {};
  snapshots_ = {};
  merges_ = {};
  merged_after_ = 0;
  told_ = Told::nothing;
  compacts_on_ = false;
  snapshot_sender_ = SnapshotSender{};
  snapshot_receiver_ = SnapshotReceiver{options_.segment_bytes};
  checkpoint_search_ = {};
  shortage_ = {};
  block_repair_ = BlockRepair{};
  scrub_ = bitcask::Scrub{};
  hint_copies_.forget_work();
}

void Node::on(const Now& now, const DeadlinePassed&, Effects& effects) {
  expire(now.monotonic, effects);
  if (phase_ == Phase::waiting && now.monotonic >= introduce_at_) wait_for_cluster(now, effects);
  if (phase_ != Phase::running || now.monotonic < raft_->deadline()) return;
  const bool unfit = stopping_ || disk_is_unfit(now.monotonic);
  if (raft_->role() != raft::Role::leader && (unfit || yields_election(now.monotonic))) {
    return raft_->postpone_election(now.monotonic);
  }
  raft_->on_deadline(now.monotonic, raft_output_);
  absorb(now, nullptr, effects);
}

void Node::on(const Now& now, const PeerUp& input, Effects& effects) {
  peers_.up(input.peer, input.epoch);
  if (peers_.epoch(input.peer) != input.epoch) return;
  directories_.forget(input.peer);
  comparison_.hurry(now.monotonic);
  if (phase_ == Phase::waiting || options_.introduces) introduce(input.peer, effects);
}

void Node::on(const Now&, const PeerDown& input, Effects& effects) {
  peers_.down(input.peer, input.epoch);
  forwards_.broken(input.peer, input.epoch,
                   [&](const Forwarded& forwarded) { give_up_forward(forwarded, effects); });
}

void Node::on(const Now& now, const ClientRequest& input, Effects& effects) {
  const Origin origin = Origin::of_client(input.client, input.request);
  // Parked requests go first, so that the requests of a client are admitted in their order.
  const bool others_wait = phase_ == Phase::running && !parking_.empty();
  if (others_wait || admit(now, origin, input.command, effects) == Admitted::wait) {
    park(now, origin, input.command, effects);
  }
}

void Node::on(const Now&, const ClientGone& input, Effects&) {
  parking_.forget(input.client);
  proposals_.forget(input.client);
  forwards_.forget(input.client);
  reads_.forget(input.client);
}

void Node::on(const Now& now, const DiskDone& input, Effects& effects) {
  listing_.on_done(input.lane, input.up_to);
  if (input.lane == bitcask::Lane::background && ids_writer_.on_done(input.up_to, store_output())) {
    on_ids_durable(now, effects);
  }
  if (input.lane == bitcask::Lane::background) {
    snapshots_.on_done(input.up_to, store_output());
    merges_.on_done(input.up_to, store_output());
    hint_copies_.on_done(input.up_to, store_output());
    snapshot_receiver_.on_done(input.up_to, store_output());
    reserve_.on_done(input.up_to, store_output());
    size_segments();
  } else {
    block_repair_.on_done(input.up_to, store_output());
  }
  store_.on_done(input.lane, input.up_to, store_output());
  follow_store(now, effects);
  applier_.derived_durable(store_.derived_durable());
}

void Node::on(const Now& now, const DiskRefused& input, Effects& effects) {
  listing_.on_refused(input.lane, input.sequence);
  if (data_drop_.owns_disk()) {
    return halt(HaltKind::disk_failed, "the disk failed while the node dropped its data", effects);
  }
  if (input.lane == bitcask::Lane::background && reserve_.on_refused(input.sequence)) return;
  const bool no_room =
      input.lane == bitcask::Lane::background && input.error == bitcask::DiskError::no_space;
  if (is_repairing() && store_.survey() == nullptr && !no_room) {  // The store no longer looks.
    return halt(HaltKind::disk_failed, "the disk failed before a repair could begin", effects);
  }
  if (input.lane == bitcask::Lane::background && ids_writer_.owns(input.sequence)) {
    return halt(HaltKind::disk_failed, "the ids of the members' directories could not be stored",
                effects);
  }
  if (no_room && hint_copies_.on_refused(input.sequence, input.error)) return;
  const bool handled = input.lane == bitcask::Lane::background &&
                       (snapshots_.on_refused(input.sequence, input.error) ||
                        merges_.on_refused(input.sequence, input.error) ||
                        snapshot_receiver_.on_refused(input.sequence, input.error));
  if (handled) return on_no_space();
  store_.on_refused(input.lane, input.sequence, input.error, store_output());
  if (store_.lacks_space()) on_no_space();
  follow_store(now, effects);
}

void Node::on(const Now& now, const ReadDone& input, Effects& effects) {
  disk_reads_ended_ += 1;
  if (store_.on_read(input.id, input.bytes, store_output())) return follow_store(now, effects);
  if (const auto copy = copies_.on_read(input.id, input.bytes, store_output())) {
    return send_on_stream(copy->to, copy->reply, effects);
  }
  checkpoint_search_.on_read(input.id, input.bytes, store_output());
  if (phase_ == Phase::running) {
    if (comparison_.on_read(input.id, input.bytes, store_, store_output())) return;
    if (hint_copies_.on_read(input.id, input.bytes, store_, store_output())) {
      renew_snapshot(effects);
    }
    on_fetched(input, effects);
  } else if (!block_repair_.on_read(input.id, input.bytes, store_output())) {
    on_restored(input, effects);
  }
  follow_store(now, effects);
}

void Node::on(const Now& now, const Stop&, Effects& effects) {
  stopping_ = true;
  stop_deadline_ = now.monotonic + options_.election_timeout_max * 4;
  // A node that starts again from a snapshot still has requests to answer.
  if (phase_ == Phase::booting && unanswered() > 0) return;
  if (phase_ != Phase::running) halt(HaltKind::stopped, "stopped as asked", effects);
}

void Node::on(const Now& now, const Campaign&, Effects& effects) {
  if (phase_ != Phase::running || stopping_ || disk_is_unfit(now.monotonic)) return;
  raft_->campaign(now.monotonic, raft_output_);
  absorb(now, nullptr, effects);
}

/// Does all that the input has made possible, as far as the step's budget allows. `ran`: the node
/// was running before the input. If it was not, it does not end in this step: others shall see how
/// it has started.
void Node::settle(const Now& now, bool ran, Effects& effects) {
  if (phase_ == Phase::booting && now.monotonic >= stop_deadline_) return leave(effects);
  if (reopens_ && phase_ == Phase::booting && !directories_.owes_reason() &&
      listing_.is_settled(disk_)) {
    reopen(now, effects);
  }
  if (is_repairing()) repair(now, effects);
  if (installing_ && phase_ != Phase::stopped) install(now, effects);
  if (phase_ != Phase::running) return;
  do {
    open_gate(now, effects);
    begin_version(now, effects);
    apply_committed(effects);
    ask_for_rounds(now, effects);
    serve_reads(effects);
    retry_parked(now, effects);
  } while (phase_ == Phase::running && gate_.open(store_.durable_ticket()));
  watch_room(now, effects);
  compact(now, effects);
  scrub(now.monotonic);
  send_snapshot(now, effects);
  take_snapshot(now, effects);
  if (phase_ != Phase::running) return;
  watch_disk(now, effects);
  if (stopping_) stop_leading(now, effects);
  compare_states(now, effects);
  if (stopping_ && ran) leave_if_stopping(now.monotonic, effects);
}

/// Answers the requests whose deadline has passed.
void Node::expire(Instant now, Effects& effects) {
  // A full disk is the better reason: there may well be a leader and a quorum.
  const bool full = out_of_space();
  parking_.expire(now, [&](const Parked& parked) {
    answer_error(parked.origin, machine::ErrorKind::refused,
                 full ? machine::kDiskErrorText : machine::kNoLeaderText, effects);
  });
  forwards_.expire(now, [&](const Forwarded& forwarded) { give_up_forward(forwarded, effects); });
  proposals_.expire(now, [&](const Proposal& proposal) {
    answer_error(proposal.origin, machine::ErrorKind::unknown, machine::kOutcomeUnknownText,
                 effects);
  });
  reads_.expire(now, [&](const Origin& origin) {
    if (phase_ == Phase::refusing) {
      return answer_error(origin, machine::ErrorKind::refused, "MISCONF " + refusing_reason_,
                          effects);
    }
    answer_error(origin, machine::ErrorKind::refused,
                 full ? machine::kDiskErrorText : machine::kNoQuorumForReadText, effects);
  });
}

void Node::finish(const Now& now, Effects& effects) {
  const bool waits = phase_ == Phase::booting || phase_ == Phase::waiting;
  if (phase_ == Phase::running || waits || is_repairing()) {
    const LogIndex commit = raft_ ? raft_->commit_index() : LogIndex{};
    store_.flush(now.monotonic, commit, store_output());
    follow_store(now, effects);
  }
  const bool owes_ids = phase_ != Phase::stopped && directories_.owes_reason();
  if ((phase_ == Phase::running || phase_ == Phase::waiting || owes_ids) && knows_ids(options_)) {
    store_ids();
  }
  for (const bitcask::DiskOp& op : disk_.operations()) listing_.issued(op);
  effects.disk.assign(disk_.operations().begin(), disk_.operations().end());
  effects.reads.assign(disk_.reads().begin(), disk_.reads().end());
  disk_reads_begun_ += disk_.reads().size();
  for (const bitcask::Event& event : store_events_) effects.events.emplace_back(event);
  store_events_.clear();
  writer_.finish(effects);
  effects.deadline = deadline();
  if (phase_ == Phase::running) check_invariants();
}

Instant Node::deadline() const {
  if (phase_ == Phase::stopped) return kNever;
  if (phase_ == Phase::refusing) return repair_deadline();
  const Instant store = store_.deadline();
  if (phase_ == Phase::waiting) return std::min({store, parking_.deadline(), introduce_at_});
  if (phase_ == Phase::booting) return std::min({store, parking_.deadline(), stop_deadline_});
  if (budget_.spent() || compacts_on_) return Instant{0};  // There may be more.
  const Instant stop = std::min(stop_deadline_, hand_over_deadline_);
  return std::min({stop, raft_->deadline(), store, parking_.deadline(), forwards_.deadline(),
                   proposals_.deadline(), reads_.deadline(), snapshots_.deadline(),
                   merges_.deadline(), snapshot_sender_.deadline(), snapshot_receiver_.deadline(),
                   scrub_.deadline(), comparison_.deadline(), room_deadline()});
}

void Node::check_invariants() {
  raft_->check_invariants();
  if (options_.check_expensive_invariants) store_.check_invariants();
  // The store has each entry of Raft's log: in memory, in flight or durable.
  SNOWFLK_ASSERT(store_.last_index() == raft_->log().last_index());
  // An applied entry is committed, and durable here (docs/adr/0002).
  SNOWFLK_ASSERT(applier_.applied() <= raft_->commit_index());
  SNOWFLK_ASSERT(applier_.applied() <= store_.durable_index());
}

}  // namespace snowflk::node
