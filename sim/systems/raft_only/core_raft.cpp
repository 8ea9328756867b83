#include "sim/systems/raft_only/core_raft.hpp"

#include <algorithm>

#include "core/node/api/part_options.hpp"

namespace snowflk::sim {
namespace {

raft::Log stored_log(const InMemoryStep& step) {
  std::vector<raft::EntryInfo> infos;
  for (const StoredEntry& entry : step.storage.log()) {
    infos.push_back(make_entry_info(entry.term, entry.command));
    step.commands.push_back(entry.command);
  }
  return raft::Log{std::move(infos)};
}

}  // namespace

CoreRaft::CoreRaft(const InMemoryStep& step, Incarnation incarnation, u64 entropy)
    : raft_(node::raft_options(step.options), step.storage.hard_state(), stored_log(step),
            step.storage.commit_index(), Prng{entropy, step.options.self.value, 0}, step.now),
      last_written_hard_state_(step.storage.hard_state()),
      last_issued_read_id_{u64{step.options.self.value} << 56 | incarnation.value << 32} {
  step.emit(node::Started{.incarnation = incarnation,
                          .term = last_written_hard_state_.current_term,
                          .last_index = raft_.log().last_index(),
                          .commit_index = raft_.commit_index()});
}

void CoreRaft::on_frame(const InMemoryStep& step, const node::FrameReceived& input) {
  const auto frame = wire::decode(step.options.cluster, input.frame, step.options.version);
  if (!frame) return step.emit(node::FrameRejected{.from = input.from, .fault = frame.error()});
  std::visit(
      [&]<class Body>(const Body& body) {
        if constexpr (std::is_same_v<Body, wire::AppendEntriesView>) {
          body.copy_infos(entry_infos_);
          raft_.on(step.now, input.from, raft::Message{body.message}, {entry_infos_}, raft_output_);
        } else if constexpr (std::is_constructible_v<raft::Message, Body>) {
          raft_.on(step.now, input.from, raft::Message{body}, {}, raft_output_);
        }
      },
      frame->body);
  process_raft_output(step, std::get_if<wire::AppendEntriesView>(&frame->body));
}

void CoreRaft::on_deadline(const InMemoryStep& step) {
  raft_.on_deadline(step.now, raft_output_);
  process_raft_output(step);
}

void CoreRaft::campaign(const InMemoryStep& step) {
  if (raft_.role() == raft::Role::leader) return;
  raft_.campaign(step.now, raft_output_);
  process_raft_output(step);
}

void CoreRaft::propose(const InMemoryStep& step, Bytes command) {
  const auto size = static_cast<u32>(command.size());
  const auto index = raft_.propose(step.now, raft::EntryKind::command, size, raft_output_);
  SNOWFLK_ASSERT(index.has_value());
  step.commands.emplace_back(as_text(command));
  process_raft_output(step);
}

std::optional<raft::ReadId> CoreRaft::read(const InMemoryStep& step) {
  last_issued_read_id_.value += 1;
  if (!raft_.read_index(step.now, last_issued_read_id_, raft_output_)) return std::nullopt;
  process_raft_output(step);
  return last_issued_read_id_;
}

void CoreRaft::finish_step(const InMemoryStep& step, RegisterStateMachine& registers) {
  while (gate_.open(step.storage.synced_ticket())) {
    const raft::Outgoing message = gate_.release();
    if (message.to != step.options.self) {
      transmit(step, message);
      continue;
    }
    raft_.on(step.now, message.to, message.message, {}, raft_output_);
    process_raft_output(step);
  }
  for (const raft::ReadOutcome& outcome : read_outcomes_) registers.on_read_outcome(step, outcome);
  read_outcomes_.clear();
  raft_.check_invariants();
}

// Persists hard state, truncation and new entries in that order. Messages that depend on them are
// held until all are durable.
void CoreRaft::process_raft_output(const InMemoryStep& step,
                                   const wire::AppendEntriesView* received_append) {
  if (raft_.hard_state() != last_written_hard_state_) {
    last_written_hard_state_ = raft_.hard_state();
    step.storage.begin({.hard_state = last_written_hard_state_});
  }
  if (raft_output_.truncated_from != LogIndex{}) {
    step.commands.resize(raft_output_.truncated_from.value - 1);
    step.storage.begin({.first = raft_output_.truncated_from});
  }
  if (raft_output_.stored.count > 0) {
    SNOWFLK_ASSERT(received_append != nullptr);
    u32 position = 0;
    received_append->for_each([&](const wire::Entry& entry) {
      if (++position > raft_output_.stored.skipped) {
        step.commands.emplace_back(as_text(entry.payload));
      }
    });
  }
  if (raft_output_.no_op != LogIndex{}) step.commands.emplace_back();
  const raft::Log& log = raft_.log();
  SNOWFLK_ASSERT(step.commands.size() == log.last_index().value);
  if (step.storage.last_written() < log.last_index()) {
    StableStorage::Write write{.first = step.storage.last_written().next()};
    for (LogIndex index = write.first; index <= log.last_index(); index = index.next()) {
      write.entries.push_back({log.term_at(index), step.commands[index.value - 1]});
    }
    step.storage.begin(std::move(write));
  }
  for (const raft::Event& event : raft_output_.events) step.emit(event);
  for (const raft::Outgoing& message : raft_output_.messages) {
    if (message.gate == raft::Gate::durable) {
      gate_.hold(step.storage.ticket(), message);
    } else {
      transmit(step, message);
    }
  }
  for (const raft::ReadOutcome& outcome : raft_output_.reads) read_outcomes_.push_back(outcome);
  raft_output_.clear();
}

void CoreRaft::transmit(const InMemoryStep& step, const raft::Outgoing& message) {
  step.send(message.to, [&](wire::Sender sender, std::vector<std::byte>& out) {
    const auto* append = std::get_if<raft::AppendEntries>(&message.message);
    if (append == nullptr) return wire::encode(sender, message.message, out);
    entries_.clear();
    for (u32 i = 1; i <= append->entry_count; ++i) {
      const LogIndex index = append->prev_log_index + i;
      entries_.push_back(
          {.info = raft_.log().entry(index), .payload = as_bytes(step.commands[index.value - 1])});
    }
    wire::encode(sender, *append, entries_, out);
  });
}

}  // namespace snowflk::sim
