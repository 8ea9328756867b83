#include "sim/systems/user_raft/raft_mirror.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/systems/in_memory/registers.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kMirroredEntriesMax = 10'000'000;

raft::Role raft_role_of_status(const protocol::Status& status) {
  switch (status.role) {
    case protocol::Role::follower: break;
    case protocol::Role::pre_candidate: return raft::Role::pre_candidate;
    case protocol::Role::candidate: return raft::Role::candidate;
    case protocol::Role::leader: return raft::Role::leader;
  }
  return raft::Role::follower;
}

}  // namespace

Finding RaftMirror::validate_status(const InMemoryStep& step,
                                    const protocol::Status& status) const {
  const auto status_violation = [](const std::string& what) {
    return violation_of("interface", "has a status " + what);
  };
  const std::size_t nodes = step.options.voters.size();
  if (const u32 highest_named_id = std::max(status.vote, status.leader); highest_named_id > nodes) {
    return status_violation(fmt::format(
        "that names node {}, but the ids are 1 to {}, and 0 means none", highest_named_id, nodes));
  }
  if (status.last_index > kMirroredEntriesMax) {
    return status_violation(fmt::format("with the last index {}, but a log has at most {} entries",
                                        status.last_index, kMirroredEntriesMax));
  }
  if (status.term == 0 && status.role == protocol::Role::leader) {
    return status_violation(std::string{"in which it leads term 0, but terms begin at 1"} +
                            (nodes == 1 ? "; to skip single-node clusters, use --nodes 2..9" : ""));
  }
  if (status.term < term_.value) {
    return violation_of("terms_rise",
                        fmt::format("went back from term {} to {}", term_.value, status.term));
  }
  return std::nullopt;
}

Finding RaftMirror::start(const InMemoryStep& step, const AnyServer& server,
                          Incarnation incarnation) {
  const protocol::Status status = server.status();
  if (Finding finding = validate_status(step, status)) return finding;
  term_ = Term{status.term};
  vote_ = NodeId{status.vote};
  Finding finding = read_entries_up_to(step, server, LogIndex{status.last_index});
  step.emit(node::Started{.incarnation = incarnation,
                          .term = term_,
                          .last_index = log_.last_index(),
                          .commit_index = {}});
  return finding;
}

Finding RaftMirror::update(const InMemoryStep& step, const AnyServer& server, NodeId from,
                           LogIndex first_written_index) {
  const protocol::Status status = server.status();
  if (Finding finding = validate_status(step, status)) return finding;
  const bool is_elected = update_role_and_term(step, status, from);
  const LogIndex unchanged_index = last_unchanged_index(step, server, status, first_written_index);
  if (unchanged_index < log_.last_index()) {
    step.emit(raft::LogTruncated{.from = unchanged_index.next()});
    log_.truncate(unchanged_index.next());
    step.commands.resize(unchanged_index.value);
    // StateMachineSafety reports any truncation of committed entries.
    commit_ = std::min(commit_, unchanged_index);
  }
  if (is_elected) step.emit(raft::BecameLeader{.term = term_, .last_log_index = unchanged_index});
  if (Finding finding = read_entries_up_to(step, server, LogIndex{status.last_index})) {
    return finding;
  }
  if (unchanged_index < log_.last_index()) {
    step.emit(raft::EntriesAppended{.first = unchanged_index.next(),
                                    .count = static_cast<u32>(log_.last_index() - unchanged_index),
                                    .last_term = log_.last_term()});
  }
  progress_.clear();
  for (const NodeId peer : step.options.voters) {
    if (role_ != raft::Role::leader || peer == step.options.self) continue;
    if (const auto reported_progress = server.progress(peer.value)) {
      progress_.emplace_back(peer, *reported_progress);
    }
  }
  return std::nullopt;
}

Finding RaftMirror::update_commit(const InMemoryStep& step, const AnyServer& server) {
  const protocol::Status status = server.status();
  if (status.commit_index > status.last_index) {
    return violation_of("state_machine_safety",
                        fmt::format("has the commit index {}, but its log ends at {}",
                                    status.commit_index, status.last_index));
  }
  reported_commit_ = status.commit_index;  // `commit_index_rises` checks that it never falls.
  if (status.commit_index > commit_.value) {
    commit_ = LogIndex{status.commit_index};
    step.emit(raft::CommitAdvanced{.commit_index = commit_, .term = log_.term_at(commit_)});
  }
  return std::nullopt;
}

bool RaftMirror::update_role_and_term(const InMemoryStep& step, const protocol::Status& status,
                                      NodeId from) {
  using raft::Role;
  const RaftView previous_view = view();
  const NodeId self = step.options.self;
  role_ = raft_role_of_status(status);
  term_ = Term{status.term};
  vote_ = NodeId{status.vote};
  leader_ = role_ == Role::leader ? self : NodeId{status.leader};
  const bool term_changed = term_ != previous_view.term;
  const bool role_or_term_changed = term_changed || role_ != previous_view.role;
  if (previous_view.role == Role::leader && role_or_term_changed) {
    using enum raft::StepDownReason;
    step.emit(raft::SteppedDown{.term = previous_view.term,
                                .reason = term_changed ? newer_term : lost_quorum});
  }
  if (role_ == Role::pre_candidate && role_or_term_changed) {
    step.emit(raft::PreVoteStarted{term_.next()});
  }
  if ((role_ == Role::candidate && role_or_term_changed) || (term_changed && from.nobody())) {
    step.emit(raft::ElectionStarted{term_});
  } else if (term_changed) {
    step.emit(raft::TermAdopted{.term = term_, .from = from});
  }
  if (!vote_.nobody() && vote_ != self && (term_changed || vote_ != previous_view.vote)) {
    step.emit(raft::VoteGranted{.term = term_, .candidate = vote_});
  }
  if (!leader_.nobody() && leader_ != self && (term_changed || leader_ != previous_view.leader)) {
    step.emit(raft::LeaderFollowed{.term = term_, .leader = leader_});
  }
  return role_ == Role::leader && role_or_term_changed;
}

// Returns the last index up to which the user's log matches the mirror. A full comparison after
// each call would be quadratic, so this checks only the last entry, newly written or committed
// entries, and one older entry chosen round-robin.
LogIndex RaftMirror::last_unchanged_index(const InMemoryStep& step, const AnyServer& server,
                                          const protocol::Status& status,
                                          LogIndex first_written_index) {
  const auto entry_differs = [&](u64 index) {
    server.read_entry(index, entry_);
    return entry_.term != log_.term_at(LogIndex{index}).value ||
           entry_.command != step.commands[index - 1];
  };
  u64 unchanged_index = std::min(status.last_index, log_.last_index().value);
  const auto compare_range = [&](u64 first, u64 last) {
    for (u64 index = first; index <= std::min(last, unchanged_index); ++index) {
      if (entry_differs(index)) unchanged_index = index - 1;
    }
  };
  if (first_written_index != LogIndex{}) compare_range(first_written_index.value, unchanged_index);
  compare_range(commit_.value + 1, status.commit_index);
  recheck_cursor_ = recheck_cursor_ < unchanged_index ? recheck_cursor_ + 1 : 1;
  compare_range(recheck_cursor_, recheck_cursor_);
  while (unchanged_index > 0 && entry_differs(unchanged_index)) unchanged_index -= 1;
  return LogIndex{unchanged_index};
}

Finding RaftMirror::read_entries_up_to(const InMemoryStep& step, const AnyServer& server,
                                       LogIndex last) {
  while (log_.last_index() < last) {
    const LogIndex index = log_.last_index().next();
    server.read_entry(index.value, entry_);
    const Term term{entry_.term};
    if (term == Term{}) {
      return violation_of("interface", "has " + entry_text(index, term) + ", but terms begin at 1");
    }
    if (term < log_.last_term()) {
      return violation_of("terms_rise", "has " + entry_text(index, term) + " after " +
                                            entry_text(log_.last_index(), log_.last_term()));
    }
    if (!entry_.command.empty() && !parse_register_call(as_bytes(entry_.command))) {
      return violation_of("interface",
                          "has " + entry_text(index, term) +
                              ", which no client proposed: a no-op must be empty, and a "
                              "command must keep all its bytes");
    }
    log_.append(make_entry_info(term, entry_.command));
    step.commands.push_back(entry_.command);
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
