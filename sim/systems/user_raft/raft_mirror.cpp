#include "sim/systems/user_raft/raft_mirror.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "sim/systems/light/registers.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kMirroredEntriesMax = 10'000'000;

raft::Role role_in(const protocol::Status& status) {
  switch (status.role) {
    case protocol::Role::follower: break;
    case protocol::Role::pre_candidate: return raft::Role::pre_candidate;
    case protocol::Role::candidate: return raft::Role::candidate;
    case protocol::Role::leader: return raft::Role::leader;
  }
  return raft::Role::follower;
}

}  // namespace

Finding RaftMirror::check(const LightStep& step, const protocol::Status& status) const {
  const auto misreports = [](const std::string& what) {
    return violation_of("interface", "has a status " + what);
  };
  const std::size_t nodes = step.options.voters.size();
  if (const u32 named = std::max(status.vote, status.leader); named > nodes) {
    return misreports(
        fmt::format("that names node {}, but the ids are 1 to {}, and 0 is nobody", named, nodes));
  }
  if (status.last_index > kMirroredEntriesMax) {
    return misreports(fmt::format("with the last index {}, but a log has at most {} entries",
                                  status.last_index, kMirroredEntriesMax));
  }
  if (status.term == 0 && status.role == protocol::Role::leader) {
    return misreports(std::string{"in which it leads term 0, but terms begin at 1"} +
                      (nodes == 1 ? "; --nodes 2..9 leaves out single nodes" : ""));
  }
  if (status.term < term_.value) {
    return violation_of("terms_rise",
                        fmt::format("went back from term {} to {}", term_.value, status.term));
  }
  return std::nullopt;
}

Finding RaftMirror::start(const LightStep& step, const AnyServer& server, Incarnation incarnation) {
  const protocol::Status status = server.status();
  if (Finding finding = check(step, status)) return finding;
  term_ = Term{status.term};
  vote_ = NodeId{status.vote};
  Finding finding = read_up_to(step, server, LogIndex{status.last_index});
  step.emit(node::Started{.incarnation = incarnation,
                          .term = term_,
                          .last_index = log_.last_index(),
                          .commit_index = {}});
  return finding;
}

Finding RaftMirror::update(const LightStep& step, const AnyServer& server, NodeId from,
                           LogIndex written) {
  const protocol::Status status = server.status();
  if (Finding finding = check(step, status)) return finding;
  const bool is_elected = take_role(step, status, from);
  const LogIndex kept = last_unchanged(step, server, status, written);
  if (kept < log_.last_index()) {
    step.emit(raft::LogTruncated{.from = kept.next()});
    log_.truncate(kept.next());
    step.commands.resize(kept.value);
    // StateMachineSafety reports any truncation of committed entries.
    commit_ = std::min(commit_, kept);
  }
  if (is_elected) step.emit(raft::BecameLeader{.term = term_, .last_log_index = kept});
  if (Finding finding = read_up_to(step, server, LogIndex{status.last_index})) return finding;
  if (kept < log_.last_index()) {
    step.emit(raft::EntriesAppended{.first = kept.next(),
                                    .count = static_cast<u32>(log_.last_index() - kept),
                                    .last_term = log_.last_term()});
  }
  if (status.commit_index > status.last_index) {
    return violation_of("state_machine_safety",
                        fmt::format("has the commit index {}, but its log ends at {}",
                                    status.commit_index, status.last_index));
  }
  progress_.clear();
  for (const NodeId peer : step.options.voters) {
    if (role_ != raft::Role::leader || peer == step.options.self) continue;
    if (const auto reported = server.progress(peer.value)) progress_.emplace_back(peer, *reported);
  }
  reported_commit_ = status.commit_index;
  // By the letter of Figure 2, a late AppendEntries can lower the commit index. That is harmless.
  if (status.commit_index > commit_.value) {
    commit_ = LogIndex{status.commit_index};
    step.emit(raft::CommitAdvanced{.commit_index = commit_, .term = log_.term_at(commit_)});
  }
  return std::nullopt;
}

bool RaftMirror::take_role(const LightStep& step, const protocol::Status& status, NodeId from) {
  using raft::Role;
  const RaftView old = view();
  const NodeId self = step.options.self;
  role_ = role_in(status);
  term_ = Term{status.term};
  vote_ = NodeId{status.vote};
  leader_ = role_ == Role::leader ? self : NodeId{status.leader};
  const bool new_term = term_ != old.term;
  const bool new_role = new_term || role_ != old.role;
  if (old.role == Role::leader && new_role) {
    using enum raft::StepDownReason;
    step.emit(raft::SteppedDown{.term = old.term, .reason = new_term ? newer_term : lost_quorum});
  }
  if (role_ == Role::pre_candidate && new_role) step.emit(raft::PreVoteStarted{term_.next()});
  if ((role_ == Role::candidate && new_role) || (new_term && from.nobody())) {
    step.emit(raft::ElectionStarted{term_});
  } else if (new_term) {
    step.emit(raft::TermAdopted{.term = term_, .from = from});
  }
  if (!vote_.nobody() && vote_ != self && (new_term || vote_ != old.vote)) {
    step.emit(raft::VoteGranted{.term = term_, .candidate = vote_});
  }
  if (!leader_.nobody() && leader_ != self && (new_term || leader_ != old.leader)) {
    step.emit(raft::LeaderFollowed{.term = term_, .leader = leader_});
  }
  return role_ == Role::leader && new_role;
}

// Returns the last index up to which the user's log matches the mirror. A full comparison after
// each call would be quadratic, so this checks only the last entry, newly written or committed
// entries, and one older entry chosen round-robin.
LogIndex RaftMirror::last_unchanged(const LightStep& step, const AnyServer& server,
                                    const protocol::Status& status, LogIndex written) {
  const auto differs = [&](u64 index) {
    server.read_entry(index, entry_);
    return entry_.term != log_.term_at(LogIndex{index}).value ||
           entry_.command != step.commands[index - 1];
  };
  u64 kept = std::min(status.last_index, log_.last_index().value);
  const auto compare = [&](u64 first, u64 last) {
    for (u64 index = first; index <= std::min(last, kept); ++index) {
      if (differs(index)) kept = index - 1;
    }
  };
  if (written != LogIndex{}) compare(written.value, kept);
  compare(commit_.value + 1, status.commit_index);
  turn_ = turn_ < kept ? turn_ + 1 : 1;
  compare(turn_, turn_);
  while (kept > 0 && differs(kept)) kept -= 1;
  return LogIndex{kept};
}

Finding RaftMirror::read_up_to(const LightStep& step, const AnyServer& server, LogIndex last) {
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
    if (!entry_.command.empty() && !register_call_in(as_bytes(entry_.command))) {
      return violation_of("interface",
                          "has " + entry_text(index, term) +
                              ", which no client proposed: a no-op must be empty, and a "
                              "command must keep all its bytes");
    }
    log_.append(info_of(term, entry_.command));
    step.commands.push_back(entry_.command);
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
