// Applies what is committed, serves the reads that are due, and answers clients and peers; in each
// step as much as the step's budget allows.
#include <algorithm>

#include "core/node/node.hpp"

namespace snowflk::node {

void Node::apply_committed(Effects& effects) {
  // A majority without this node may commit an entry that is not durable here yet. It is applied
  // only when it is durable, because the state machine keeps the places of values in the log.
  const LogIndex last = std::min(raft_->commit_index(), store_.durable_index());
  while (!budget_.spent()) {
    const auto entry = applier_.next(last, raft_->log(), store_, store_output());
    if (!entry) return;
    budget_.spend_entry();
    finish_apply(*entry, effects);
    comparison_.on_applied(replica(), store_, store_output());
  }
}

void Node::finish_apply(const AppliedEntry& entry, Effects& effects) {
  // Replies can differ although states do not: under an earlier minor, or while a user's program is
  // replaced. That must not keep members apart for good. So the digest begins anew with the
  // comparisons, and with each leader.
  const raft::EntryKind kind = raft_->log().entry(entry.index).kind;
  if (kind != raft::EntryKind::command && versions_.in_use(entry.index) >= wire::Compare::kSince) {
    applier_.replica().restart_digest();
  }
  if (entry.lacked_value) effects.events.emplace_back(NodeEvent{ValueLacked{.index = entry.index}});
  effects.events.emplace_back(NodeEvent{Applied{.index = entry.index,
                                                .term = entry.term,
                                                .payload_hash = entry.payload_hash,
                                                .digest = state_digest()}});
  if (const u16 version = raft::version_of(kind); version != 0) {
    effects.events.emplace_back(NodeEvent{VersionBegun{.version = version}});
  }
  if (entry.replacement) {
    directories_.replace(entry.replacement->member, entry.replacement->directory, entry.index);
  }
  proposals_.applied(entry.index, entry.term, [&](const Proposal& proposal, bool executed) {
    if (executed) return answer(proposal.origin, entry.reply, effects);
    // Another entry was committed at its index, so this one can never be executed.
    answer_error(proposal.origin, machine::ErrorKind::refused, machine::kOverriddenText, effects);
  });
}

// ---- Reads ----------------------------------------------------------------------------------

void Node::ask_for_rounds(const Now& now, Effects& effects) {
  if (!reads_.round_due() && !reads_.round_overdue(now.monotonic)) return;
  const raft::ReadId id = next_read_id();
  if (!raft_->read_index(now.monotonic, id, raft_output_)) {
    reads_.round_given_up();  // There is no leader to ask. Each later step tries again.
    return;
  }
  // The network may lose a question to the leader, or its answer. If this node leads, nothing can
  // be lost.
  const Instant again = raft_->role() == raft::Role::leader
                            ? kNever
                            : now.monotonic + options_.heartbeat_interval * 2;
  reads_.round_asked(id, again);
  absorb(now, nullptr, effects);
}

/// Made of the node's id, its incarnation and a count, so no two reads ever have the same id.
raft::ReadId Node::next_read_id() {
  last_read_ += 1;
  return raft::ReadId{(u64{options_.self.value} << 56) | (incarnation_.value << 32) | last_read_};
}

void Node::serve_reads(Effects& effects) {
  while (!budget_.spent()) {
    const auto answered = reads_.next_answer(replica(), store_, store_output());
    if (!answered) return;
    answer(answered->origin, answered->reply, effects);
  }
}

/// A disk read is done. It was for an entry to apply, for a client's read, for a peer's append, for
/// a merge, for a follower's snapshot, for a write that waits or for the scrub.
void Node::on_fetched(const ReadDone& input, Effects& effects) {
  const bitcask::Output out = store_output();
  const bitcask::ReadStatus to_apply = applier_.on_read(input.id, input.bytes, store_, out);
  if (to_apply == bitcask::ReadStatus::failed) {
    return halt(HaltKind::disk_failed, "the disk could not read an entry of the log", effects);
  }
  if (to_apply == bitcask::ReadStatus::rot && applier_.rot_is_in_value()) {
    return on_rotten_value(applier_.rotten());
  }
  if (to_apply == bitcask::ReadStatus::rot)
    return store_.refuse_rotten(applier_.rotten(), store_output());
  if (to_apply == bitcask::ReadStatus::taken) return;

  const bitcask::ReadStatus to_send = pending_sends_.on_read(
      input.id, input.bytes, store_, out,
      [&](NodeId to, const raft::AppendEntries& message, std::span<const wire::Entry> entries) {
        send_entries(to, message, entries, effects);
      });
  if (to_send == bitcask::ReadStatus::rot)
    store_.refuse_rotten(pending_sends_.rotten(), store_output());
  if (to_send != bitcask::ReadStatus::not_mine) return;

  bitcask::Records& records = applier_.replica().records();
  const bitcask::ReadStatus to_merge =
      merges_.on_read(input.id, input.bytes, records, store_, store_output());
  if (to_merge == bitcask::ReadStatus::rot) on_rotten_value(merges_.rotten());
  if (to_merge == bitcask::ReadStatus::rot && serves_with_damage()) merges_.skip_rotten();
  if (to_merge != bitcask::ReadStatus::not_mine) return;

  const bitcask::ReadStatus to_install =
      snapshot_sender_.on_read(input.id, input.bytes, store_, store_output());
  if (to_install != bitcask::ReadStatus::not_mine) return on_read_for_follower(to_install, effects);

  const bitcask::ReadStatus to_write =
      write_check_.on_read(input.id, input.bytes, store_, records, out);
  if (to_write == bitcask::ReadStatus::rot) on_rotten_value(write_check_.rotten());
  if (to_write != bitcask::ReadStatus::not_mine) return;

  const bitcask::ReadStatus to_read =
      reads_.on_read(input.id, input.bytes, store_, records, store_output());
  if (to_read == bitcask::ReadStatus::rot) on_rotten_value(reads_.rotten());
  if (to_read == bitcask::ReadStatus::not_mine) on_scrubbed(input, effects);
}

// ---- Answers --------------------------------------------------------------------------------

void Node::answer(const Origin& origin, Bytes reply, Effects& effects) {
  budget_.spend_reply(reply.size());
  switch (origin.kind) {
    case Origin::Kind::nobody: return;
    case Origin::Kind::client:
      writer_.reply(effects, origin.client, origin.request, [&](std::vector<std::byte>& arena) {
        arena.insert(arena.end(), reply.begin(), reply.end());
      });
      return;
    case Origin::Kind::peer:
      // On the stream that brought the request. If that stream is gone, the peer has already told
      // its client that the outcome is unknown.
      writer_.send(
          effects, origin.peer, Channel::stream, origin.epoch, [&](std::vector<std::byte>& arena) {
            wire::encode(sender(), wire::ForwardReply{.id = origin.forward.value, .reply = reply},
                         arena);
          });
      return;
  }
}

void Node::answer_error(const Origin& origin, machine::ErrorKind kind, std::string_view text,
                        Effects& effects) {
  error_.clear();
  machine::ReplyWriter{error_}.error(kind, text);
  answer(origin, error_, effects);
}

}  // namespace snowflk::node
