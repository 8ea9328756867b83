#include "core/node/replication/replicator.hpp"

#include "core/base/assert.hpp"

namespace snowflk::node {

void Replicator::start(const Context& context, WallTime timestamp) {
  SNOWFLK_ASSERT(gate_.empty());
  const bitcask::Store& store = context.store;
  stored_hard_state_ = {.current_term = store.recovered().term,
                        .voted_for = store.recovered().vote};
  store_hard_state(context);
  clock_.start(context.now, timestamp);
  for (LogIndex index = store.floor().next(); index <= store.last_index(); index = index.next()) {
    clock_.on_entry(context.now, store.time_at(index));
  }
}

void Replicator::cancel() {
  gate_.clear();
  pending_sends_.clear();
}

std::span<const raft::ReadOutcome> Replicator::process_raft_output(
    const Context& context, Membership& membership, const wire::AppendEntriesView* view) {
  SNOWFLK_ASSERT(context.phase == Phase::running);
  bitcask::Store& store = context.store;
  // Issue the writes first, so that messages that require durability wait for all of them.
  store_hard_state(context);
  if (raft_output_.truncated_from != LogIndex{}) {
    store.truncate(raft_output_.truncated_from);
    membership.versions().on_log_truncated(raft_output_.truncated_from);
    pending_sends_.clear();  // They may refer to truncated entries.
  }
  if (raft_output_.stored.count > 0) {
    SNOWFLK_ASSERT(view != nullptr);
    store_entries(context, membership, *view);
  }
  if (raft_output_.no_op != LogIndex{}) {
    store.append(raft_output_.no_op, context.term(), static_cast<u8>(raft::EntryKind::no_op),
                 clock_.timestamp(context), Bytes{});
  }
  if (raft_output_.configured != LogIndex{}) {
    std::vector<std::byte> payload;
    context.raft->configuration().encode(payload);
    store.append(raft_output_.configured, context.term(),
                 static_cast<u8>(raft::EntryKind::configuration), clock_.timestamp(context),
                 payload);
  }

  for (const raft::Event& event : raft_output_.events) {
    if (std::holds_alternative<raft::ConfigurationUsed>(event)) {
      membership.adopt_configuration(*context.raft);
    }
    context.effects.events.emplace_back(event);
  }
  for (const raft::Outgoing& message : raft_output_.messages) {
    if (message.gate == raft::Gate::durable) {
      // Drop replies if too many are waiting for the disk. The peer retries, as after packet loss.
      const bool is_reply = std::holds_alternative<raft::AppendEntriesReply>(message.message) ||
                            std::holds_alternative<raft::RequestVoteReply>(message.message);
      const bool too_many_queued_replies =
          is_reply && gate_.size() >= context.options.bounds.held_answers_max;
      if (too_many_queued_replies && message.to != context.options.self) continue;
      gate_.hold(store.ticket(), message);
    } else {
      transmit(context, membership, message);
    }
  }
  reads_.assign(raft_output_.reads.begin(), raft_output_.reads.end());
  raft_output_.clear();
  return reads_;
}

void Replicator::on_append_entries(Instant now, raft::Raft& raft, const Membership& membership,
                                   NodeId from, const wire::AppendEntriesView& view,
                                   bool accepts_entries) {
  raft::AppendEntries message = view.message;
  view.copy_infos(entry_infos_);
  if (!accepts_entries) {
    message.entry_count = 0;
    entry_infos_.clear();
  }
  SNOWFLK_ASSERT(entry_infos_.size() == message.entry_count);
  std::vector<raft::Configuration> configurations;
  if (accepts_entries && view.has_configurations()) {
    LogIndex index = message.prev_log_index;
    view.for_each([&](const wire::Entry& entry) {
      index = index.next();
      if (entry.info.kind != raft::EntryKind::configuration) return;
      auto logged = raft::Configuration::decode(entry.payload);
      SNOWFLK_ASSERT(logged.has_value());  // wire::decode() has checked it.
      configurations.push_back(membership.effective_configuration(index, *std::move(logged)));
    });
  }
  raft.on(now, from, raft::Message{message}, {entry_infos_, configurations}, raft_output_);
}

LogIndex Replicator::propose(const Context& context, raft::Raft& raft, Membership& membership,
                             raft::EntryKind kind, Bytes payload) {
  SNOWFLK_ASSERT(context.is_leader());
  const auto size = static_cast<u32>(payload.size());
  const auto index = is_batching_proposals_
                         ? raft.propose_unsent(context.now, kind, size, raft_output_)
                         : raft.propose(context.now, kind, size, raft_output_);
  SNOWFLK_ASSERT(index.has_value());
  has_unsent_proposals_ = is_batching_proposals_;
  context.store.append(*index, context.term(), static_cast<u8>(kind), clock_.timestamp(context),
                       payload);
  membership.track_appended_entry(context.store, *index, kind);
  SNOWFLK_ASSERT(context.store.last_index() == *index);
  return *index;
}

bool Replicator::release_message(const Context& context, raft::Raft& raft,
                                 const Membership& membership) {
  SNOWFLK_ASSERT(has_durable_message(context.store));
  const raft::Outgoing message = gate_.release();
  if (message.to != context.options.self) {
    transmit(context, membership, message);
    return false;
  }
  raft.on(context.now, message.to, message.message, {}, raft_output_);
  return true;
}

ReadResult Replicator::on_read(const Context& context, const ReadDone& input) {
  const auto send = [&](NodeId to, const raft::AppendEntries& message,
                        std::span<const wire::Entry> entries) {
    context.outbox.send_datagram(context.effects, to, message, entries);
  };
  return ReadResult::of(
      pending_sends_.on_read(input.id, input.bytes, context.store, context.out(), send),
      pending_sends_);
}

void Replicator::store_hard_state(const Context& context) {
  const raft::HardState& hard_state = context.raft->hard_state();
  if (hard_state == stored_hard_state_) return;
  SNOWFLK_ASSERT(hard_state.current_term >= stored_hard_state_.current_term);
  context.store.set_hard_state(hard_state.current_term, hard_state.voted_for);
  stored_hard_state_ = hard_state;
}

void Replicator::store_entries(const Context& context, Membership& membership,
                               const wire::AppendEntriesView& view) {
  bitcask::Store& store = context.store;
  const raft::Stored& stored = raft_output_.stored;
  SNOWFLK_ASSERT(stored.first == store.last_index().next());
  u32 position = 0;
  LogIndex index = stored.first;
  view.for_each([&](const wire::Entry& entry) {
    position += 1;
    if (position <= stored.skipped) return;
    const WallTime time{static_cast<i64>(entry.time_ms)};
    clock_.on_entry(context.now, time);
    store.append(index, entry.info.term, static_cast<u8>(entry.info.kind), time, entry.payload);
    membership.track_appended_entry(store, index, entry.info.kind);
    index = index.next();
  });
  SNOWFLK_ASSERT(index == stored.first + stored.count);
}

void Replicator::transmit(const Context& context, const Membership& membership,
                          const raft::Outgoing& message) {
  const auto* append = std::get_if<raft::AppendEntries>(&message.message);
  if (append == nullptr || append->entry_count == 0) {
    return context.outbox.send_datagram(context.effects, message.to, message.message);
  }
  if (!membership.versions().refuses(message.to)) transmit_entries(context, message.to, *append);
}

/// Attaches payloads to Raft's entry metadata and sends the message. If some are not cached, the
/// message is queued until they have been read from disk.
void Replicator::transmit_entries(const Context& context, NodeId to,
                                  const raft::AppendEntries& message) {
  SNOWFLK_ASSERT(to != context.options.self);
  SNOWFLK_ASSERT(message.entry_count > 0);
  const bitcask::Store& store = context.store;
  entries_.clear();
  bool all_in_memory = true;
  for (u32 i = 1; i <= message.entry_count; ++i) {
    const LogIndex index = message.prev_log_index + i;
    const auto payload = store.payload(index);
    if (!payload) all_in_memory = false;
    entries_.push_back(wire::Entry{.info = context.raft->log().entry(index),
                                   .time_ms = static_cast<u64>(store.time_at(index).value),
                                   .payload = payload.value_or(Bytes{})});
  }
  if (!all_in_memory) return pending_sends_.add(to, message, entries_, store, context.out());
  context.outbox.send_datagram(context.effects, to, message, entries_);
}

}  // namespace snowflk::node
