#include "core/node/requests/requests.hpp"

#include "core/base/assert.hpp"

namespace snowflk::node {

void Requests::on_request(const Dependencies& deps, const ClientRequest& input) {
  const Origin origin = Origin::of_client(input.client, input.request);
  // Parked requests go first, so that the requests of a client are admitted in their order.
  const bool has_parked_requests =
      deps.context.phase == Phase::running && !parked_requests_.empty();
  if (has_parked_requests || admit(deps, origin, input.command) == AdmitResult::wait) {
    park(deps.context, origin, input.command);
  }
}

void Requests::park(const Context& context, const Origin& origin, Bytes command) {
  SNOWFLK_ASSERT(origin.kind != Origin::Kind::nobody);
  SNOWFLK_ASSERT(context.phase == Phase::running || context.phase == Phase::waiting);
  if (parked_requests_.size() >= context.options.bounds.parked_requests_max) {
    return context.answer(origin, machine::NodeError::busy);
  }
  // A request queued behind a `WriteInputVerifier` waits for the disk, not for a leader, so it gets
  // the request timeout.
  const Duration timeout = write_input_verifier_.active() ? context.options.request_timeout
                                                          : context.options.park_timeout;
  parked_requests_.add(origin, command, context.now, context.now + timeout,
                       forwards_.next_retry_sort_key());
}

void Requests::on_client_gone(ClientId client) {
  parked_requests_.forget(client);
  proposals_.forget(client);
  forwards_.forget(client);
  reads_.forget(client);
}

void Requests::on_raft_output(const Context& context, std::span<const raft::ReadOutcome> reads) {
  const NodeId leader = context.raft->leader();
  if (!leader.nobody()) {
    const raft::Raft& raft = *context.raft;
    const bool outcomes_are_known =
        forwards_.empty() || raft.log().term_at(raft.commit_index()) == context.term();
    forwards_.set_leader(
        leader, outcomes_are_known ? context.now + context.options.election_timeout_max : kNever);
  }
  if (!context.is_leader()) {
    for (const Origin& origin : reads_.abandon_reads_awaiting(context.replica.applied())) {
      context.answer(origin, machine::NodeError::no_leader);
    }
  }
  for (const raft::ReadOutcome& outcome : reads) reads_.on_round_result(outcome);
}

void Requests::on_applied(const Context& context, const AppliedEntry& entry) {
  SNOWFLK_ASSERT(entry.index == context.replica.applied());
  proposals_.applied(entry.index, entry.term, [&](const Proposal& proposal, bool executed) {
    if (executed) return context.answer(proposal.origin, entry.reply);
    // The committed log excludes the proposal's entry, so the proposal never executes.
    context.answer(proposal.origin, machine::NodeError::entry_overwritten);
  });
}

ReadResult Requests::on_read(const Context& context, const ReadDone& input) {
  const ReadResult check_result =
      ReadResult::of(write_input_verifier_.on_read(input.id, input.bytes, context.store,
                                                   context.records(), context.out()),
                     write_input_verifier_);
  if (check_result.was_handled()) return check_result;
  return ReadResult::of(
      reads_.on_read(input.id, input.bytes, context.store, context.records(), context.out()),
      reads_);
}

void Requests::make_progress(const Dependencies& deps) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(context.phase == Phase::running);
  polled_leadership_ = Leadership::of(context);
  polled_relocations_ = context.records().relocations();
  blocked_append_bytes_.reset();
  propose_type_upgrade(deps);
  if (deps.membership.directories().is_removed() && !context.is_leader()) {
    // A removed node receives no more entries, so its pending reads could never complete.
    reads_.expire(kNever, [&](const Origin& it) { context.refuse(it, machine::kRemovedText); });
  }
  if (reads_.is_read_index_round_due() || reads_.is_read_index_round_overdue(context.now)) {
    request_read_index(deps);
  }
  answer_reads(context);
  retry_at_ = kNever;
  parked_requests_.retry([&](const ParkedRequest& waiting) {
    if (write_input_verifier_.has_multiple_reads_pending()) return false;
    return admit(deps, waiting.origin, waiting.command) == AdmitResult::done;
  });
  if (parked_requests_.empty()) write_input_verifier_.end();
  append_time_tick_if_due(deps);
}

void Requests::answer_reads(const Context& context) {
  while (context.outbox.budget().has_budget_to_read()) {
    const auto read_answer =
        reads_.next_answer(context.replica, context.store, context.out(), context.outbox.budget());
    if (!read_answer) break;
    context.answer(read_answer->origin, read_answer->reply);
  }
}

bool Requests::has_work(const Context& context) const {
  if (polled_leadership_ != Leadership::of(context)) return true;
  if (reads_.is_read_index_round_due() && !context.raft->leader().nobody()) return true;
  // A parked write verifies its input values again once a merge has moved them.
  if (write_input_verifier_.active() && polled_relocations_ != context.records().relocations()) {
    return true;
  }
  return blocked_append_bytes_ && DiskHealth::has_append_capacity(context, *blocked_append_bytes_);
}

/// Whether the leader can append `bytes` bytes now. If not, has_work() reports when it can.
bool Requests::has_space(const Dependencies& deps, u64 bytes) {
  if (deps.disk.has_space(deps.context, bytes)) return true;
  blocked_append_bytes_ = std::min(blocked_append_bytes_.value_or(bytes), bytes);
  return false;
}

void Requests::request_read_index(const Dependencies& deps) {
  const Context& context = deps.context;
  SNOWFLK_ASSERT(context.phase == Phase::running);
  // Make the id unique across nodes and restarts: node id (8 bits), incarnation (24), counter (32).
  read_id_counter_ += 1;
  const raft::ReadId id{(u64{context.options.self.value} << 56) + (deps.incarnation.value << 32) +
                        read_id_counter_};
  if (!deps.raft->read_index(context.now, id, deps.replicator.raft_output())) {
    reads_.abandon_round();  // There is no leader to ask. Each later step tries again.
    return;
  }
  // A follower retries, because the request or its reply may be lost. A leader always gets a
  // result.
  const Instant resend_at =
      context.is_leader() ? kNever : context.now + context.options.heartbeat_interval * 2;
  reads_.on_round_sent(id, resend_at);
  on_raft_output(context, deps.replicator.process_raft_output(context, deps.membership));
}

void Requests::expire(const Dependencies& deps, Instant time) {
  using machine::NodeError;
  const Context& context = deps.context;
  // If the disk is full, report that instead of a missing leader or quorum.
  const bool full = deps.disk.out_of_space(context);
  parked_requests_.expire(time, [&](const ParkedRequest& waiting) {
    context.answer(waiting.origin, full ? NodeError::disk_error : NodeError::no_leader);
  });
  forwards_.expire(time, [&](const ForwardedCommand& waiting) { fail_forward(context, waiting); });
  fail_proposals(context, time);
  reads_.expire(time, [&](const Origin& origin) {
    if (context.phase == Phase::refusing) {
      return context.refuse(origin, "MISCONF " + std::string{deps.refusing_reason});
    }
    context.answer(origin, full ? NodeError::disk_error : NodeError::no_quorum_for_read);
  });
  SNOWFLK_ASSERT(time != kNever || in_flight() + parked_request_count() == 0);
}

void Requests::fail_proposals(const Context& context, Instant time) {
  proposals_.expire(time, [&](const Proposal& proposal) {
    context.answer(proposal.origin, machine::NodeError::outcome_unknown);
  });
}

}  // namespace snowflk::node
