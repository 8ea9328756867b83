#include "sim/base/forged_messages.hpp"

#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {
namespace {

using raft::Raft;

/// An AppendEntries from a second leader of the term whose leader the node already knows.
bool forge_second_leader(const Raft& raft, wire::Sender sender, std::vector<std::byte>& frame) {
  if (raft.leader().nobody() || raft.leader() == sender.self) return false;
  raft::AppendEntries heartbeat;
  heartbeat.term = raft.hard_state().current_term;
  wire::encode(sender, raft::Message{heartbeat}, frame);
  return true;
}

/// An AppendEntries for the next term that would overwrite the last committed entry.
bool forge_committed_overwrite(const Raft& raft, wire::Sender sender,
                               std::vector<std::byte>& frame) {
  const LogIndex last = raft.commit_index();
  if (last <= raft.log().first_index()) return false;
  const LogIndex before{last.value - 1};
  const Term term = raft.hard_state().current_term.next();
  wire::Entry entry;
  entry.info = {.term = term, .size = 0, .kind = raft::EntryKind::no_op};
  const raft::AppendEntries message{.term = term,
                                    .prev_log_index = before,
                                    .prev_log_term = raft.log().term_at(before),
                                    .leader_commit = before,
                                    .entry_count = 1};
  wire::encode(sender, message, {&entry, 1}, frame);
  return true;
}

/// A reply in which the sender acknowledges entries that were never sent to it.
void forge_unsolicited_reply(const Raft& raft, wire::Sender sender, std::vector<std::byte>& frame) {
  const Term current = raft.hard_state().current_term;
  const bool is_leader = raft.role() == raft::Role::leader;
  raft::AppendEntriesReply reply;
  reply.term = is_leader ? current : current.next();
  reply.success = true;
  reply.match_index = raft.log().last_index().next();
  wire::encode(sender, raft::Message{reply}, frame);
}

/// The type number shares its low byte with that of Ping, to catch decoders that check only that.
void forge_unknown_type(wire::Sender sender, std::vector<std::byte>& frame) {
  wire::encode(sender, wire::Ping{}, frame);
  trace::store(frame.data() + kKindOffset, u32{1U << 8 | wire::Ping::kFrameKind});
  trace::store(frame.data() + wire::kFrameCrcOffset, expected_checksum(frame));
}

}  // namespace

std::optional<raft::Contradiction> expected_rejection(ForgedMessage kind) {
  switch (kind) {
    case ForgedMessage::none:
    case ForgedMessage::distant_version:
    case ForgedMessage::unknown_type: return std::nullopt;
    case ForgedMessage::second_leader_of_a_term:
      return raft::Contradiction::second_leader_of_a_term;
    case ForgedMessage::lacks_a_committed_entry:
      return raft::Contradiction::lacks_a_committed_entry;
    case ForgedMessage::answers_what_was_not_asked:
      return raft::Contradiction::answers_what_was_not_asked;
    case ForgedMessage::leaps_in_terms: return raft::Contradiction::leaps_in_terms;
  }
  return std::nullopt;
}

bool forge_message(ForgedMessage kind, const Raft* raft, u16 receiver_version, NodeId from,
                   Bytes original_frame, std::vector<std::byte>& frame) {
  frame.clear();
  const auto minor = wire::frame_protocol_version(original_frame);
  if (raft == nullptr || !minor) return false;
  wire::Sender sender{.cluster = peek_cluster(original_frame), .self = from, .minor = *minor};
  raft::RequestVote request;
  request.term = raft->hard_state().current_term.next();
  switch (kind) {
    case ForgedMessage::none: return false;
    case ForgedMessage::second_leader_of_a_term: return forge_second_leader(*raft, sender, frame);
    case ForgedMessage::lacks_a_committed_entry:
      return forge_committed_overwrite(*raft, sender, frame);
    case ForgedMessage::answers_what_was_not_asked:
      forge_unsolicited_reply(*raft, sender, frame);
      return true;
    case ForgedMessage::leaps_in_terms: request.term.value += Raft::kTermLeapMax; break;
    case ForgedMessage::distant_version: sender.minor = receiver_version + 2; break;
    case ForgedMessage::unknown_type:
      sender.minor = receiver_version + 1;
      forge_unknown_type(sender, frame);
      return true;
  }
  wire::encode(sender, raft::Message{request}, frame);
  return true;
}

}  // namespace snowflk::sim
