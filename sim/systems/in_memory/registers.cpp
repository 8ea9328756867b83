#include "sim/systems/in_memory/registers.hpp"

#include <algorithm>

#include "core/kv/command.hpp"

namespace snowflk::sim {
namespace {

template <class Write>
void reply_to(const InMemoryStep& step, RegisterStateMachine::Requester reply_target, Write write) {
  step.writer.reply(step.effects, reply_target.client, reply_target.request,
                    [&](std::vector<std::byte>& out) { write(machine::ReplyWriter{out}); });
}

}  // namespace

std::optional<RegisterCall> parse_register_call(Bytes command) {
  const auto view = kv::decode_command(command);
  if (!view || view->flags() != 0) return std::nullopt;
  if (view->op() != kv::Op::get && view->op() != kv::Op::set) return std::nullopt;
  const kv::CommandRecord record = view->first();
  RegisterCall call{.key = as_text(record.key), .value = std::nullopt};
  if (view->op() == kv::Op::set) call.value = as_text(record.value);
  return call;
}

void RegisterStateMachine::refuse(const InMemoryStep& step, Requester reply_target,
                                  std::string_view text, machine::ErrorKind kind) {
  reply_to(step, reply_target, [&](machine::ReplyWriter reply) { reply.error(kind, text); });
}

void RegisterStateMachine::on_read_outcome(const InMemoryStep& step,
                                           const raft::ReadOutcome& outcome) {
  const auto read = std::ranges::find(reads_, outcome.read, &Read::id);
  if (read == reads_.end() || read->index) return;
  read->index = outcome.index;
  if (outcome.confirmed) return;
  refuse(step, read->reply_target, machine::kNoLeaderText);
  reads_.erase(read);
}

void RegisterStateMachine::apply_next(const InMemoryStep& step, const raft::Log& log) {
  const std::string& command = step.commands[applied_.value];
  applied_ = applied_.next();
  const Term term = log.term_at(applied_);
  const u64 hash = hash64(as_bytes(command), 0);
  digest_ = mix64(digest_ ^ hash);
  step.emit(
      node::Applied{.index = applied_, .term = term, .payload_hash = hash, .digest = digest_});
  if (const auto call = parse_register_call(as_bytes(command)); call && call->value) {
    values_[std::string{call->key}] = *call->value;
  }
  // Fail pending proposals from earlier terms: they can no longer commit after this entry.
  while (!proposals_.empty() && proposals_.front().term < term) {
    const Proposal& superseded_proposal = proposals_.front();
    if (superseded_proposal.was_appended) {
      refuse(step, superseded_proposal.reply_target, machine::kEntryOverwrittenText);
    } else {
      refuse(step, superseded_proposal.reply_target, machine::kOutcomeUnknownText,
             machine::ErrorKind::unknown);
    }
    proposals_.erase(proposals_.begin());
  }
  const auto matching_proposal = std::ranges::find_if(proposals_, [&](const Proposal& proposal) {
    return proposal.term == term && proposal.last_index_before_proposal < applied_ &&
           proposal.command == command;
  });
  if (matching_proposal == proposals_.end()) return;
  reply_to(step, matching_proposal->reply_target, [](machine::ReplyWriter reply) { reply.ok(); });
  proposals_.erase(matching_proposal);
}

void RegisterStateMachine::answer_reads(const InMemoryStep& step) {
  const auto is_ready = [&](const Read& read) { return read.index && *read.index <= applied_; };
  for (const Read& read : reads_) {
    if (is_ready(read)) {
      const auto found = values_.find(read.key);
      reply_to(step, read.reply_target, [&](machine::ReplyWriter reply) {
        found == values_.end() ? reply.nil() : reply.bulk(as_bytes(found->second));
      });
    } else if (read.deadline <= step.now) {
      refuse(step, read.reply_target, machine::kNoQuorumForReadText);
    }
  }
  std::erase_if(reads_,
                [&](const Read& read) { return is_ready(read) || read.deadline <= step.now; });
}

}  // namespace snowflk::sim
