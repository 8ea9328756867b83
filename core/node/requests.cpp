// The gate for what clients ask: a request is read, proposed, forwarded, parked or refused.
//
// The kind of an error tells the client whether its request may have happened. A request that was
// proposed or forwarded may have, so it is never refused later: the log tells its outcome, or the
// outcome is unknown.
#include <algorithm>

#include "core/base/maybe.hpp"
#include "core/node/node.hpp"

namespace snowflk::node {
namespace {

/// Whether the command names the directory that a refused member shows. So nobody can shut out a
/// member that counts.
bool can_replace(const MemberDirectories& directories, const machine::AdminCommand& order) {
  const i64 number = order.operands[0];
  const i64 directory = order.operands[1];
  if (number < 1 || number > UINT32_MAX || directory <= 0) return false;
  const NodeId member{static_cast<u32>(number)};
  return directories.refuses(member) && directories.shown_by(member) == static_cast<u64>(directory);
}

}  // namespace

Node::Admitted Node::admit(const Now& now, const Origin& origin, Bytes command, Effects& effects) {
  const auto refuse = [&](machine::ErrorKind kind, std::string_view text) {
    answer_error(origin, kind, text, effects);
    return Admitted::done;
  };
  if (phase_ == Phase::booting) return refuse(machine::ErrorKind::refused, machine::kLoadingText);
  if (phase_ == Phase::waiting) return Admitted::wait;
  if (phase_ == Phase::refusing) {
    // The error names the reason, because an operator sees the clients' errors first.
    return refuse(machine::ErrorKind::refused, "MISCONF " + refusing_reason_);
  }
  if (stopping_) return refuse(machine::ErrorKind::refused, machine::kNoLeaderText);
  if (directories_.is_refused()) {
    return refuse(machine::ErrorKind::refused,
                  "CLUSTERDOWN this node does not count: see INFO raft");
  }
  SNOWFLK_ASSERT(phase_ == Phase::running);

  const machine::Machine& machine = replica().machine();
  const machine::CommandInfo judged = machine.judge(command, options_.version);
  if (judged.access == machine::Access::malformed) {
    const bool is_new = machine.judge(command, UINT16_MAX).access != machine::Access::malformed;
    if (is_new) return refuse(machine::ErrorKind::refused, "ERR unknown command");
    return refuse(machine::ErrorKind::command, machine::kMalformedText);
  }
  if (judged.access == machine::Access::read) return admit_read(now, origin, command, effects);
  if (raft_->role() != raft::Role::leader) return forward(now, origin, command, judged, effects);
  return admit_as_leader(now, origin, command, judged, effects);
}

Node::Admitted Node::admit_as_leader(const Now& now, const Origin& origin, Bytes command,
                                     const machine::CommandInfo& judged, Effects& effects) {
  const auto refuse = [&](std::string_view text) {
    answer_error(origin, machine::ErrorKind::refused, text, effects);
    return Admitted::done;
  };
  if (!judged.frees && !judged.order) {
    if (!majority_has_room(now.monotonic)) return refuse(machine::kDiskFullText);
    if (is_full() && (is_newly_full(now.monotonic) || can_give_way(now.monotonic))) {
      return Admitted::wait;  // for the next leader
    }
    if (is_full()) return refuse(machine::kDiskFullText);
  }
  using Kind = machine::AdminCommand::Kind;
  if (judged.order && judged.order->kind == Kind::give_up) {
    const auto why = why_not_given_up(*judged.order);
    if (why) return refuse(*why);
    if (!has_room(command.size())) return Admitted::wait;
    append_version(now, options_.version, effects);
    return admit_write(now, origin, command, effects);
  }
  if (judged.since > versions_.in_use(raft_->commit_index())) {
    // If no member is too old, the entry that begins the version is on its way.
    if (versions_.common() >= judged.since) return Admitted::wait;
    return refuse(why_too_new(judged));
  }
  const bool replaces = judged.order && judged.order->kind == Kind::replace_member;
  if (replaces && !can_replace(directories_, *judged.order)) {
    return refuse("ERR no refused member shows this directory");
  }
  if (judged.needs) {
    if (const auto held = check_value(origin, *judged.needs, effects)) return *held;
  }
  return admit_write(now, origin, command, effects);
}

Node::Admitted Node::admit_read(const Now& now, const Origin& origin, Bytes command,
                                Effects& effects) {
  if (raft_->leader().nobody()) return Admitted::wait;
  if (reads_.size() >= limits::kPendingReadsMax) {
    answer_error(origin, machine::ErrorKind::refused, machine::kBusyText, effects);
    return Admitted::done;
  }
  reads_.add(origin, command, now.monotonic + options_.request_timeout);
  return Admitted::done;
}

Node::Admitted Node::admit_write(const Now& now, const Origin& origin, Bytes command,
                                 Effects& effects) {
  if (raft_->uncommitted_bytes() + command.size() > limits::kUncommittedBytesMax) {
    answer_error(origin, machine::ErrorKind::refused, machine::kBusyText, effects);
    return Admitted::done;
  }
  if (strains_reserve(now.monotonic)) return Admitted::wait;
  if (!has_room(command.size())) return Admitted::wait;
  if (forwards_.has_others(origin, options_.self, 0)) return Admitted::wait;
  propose(now, origin, raft::EntryKind::command, command, effects);
  return Admitted::done;
}

bool Node::has_room(u64 bytes) {
  const bool fits = store_.can_append(bytes);
  SNOWFLK_MAYBE(fits);
  const bool room =
      fits && replica().records().pending().bytes() <= limits::kPendingDerivedBytesMax;
  if (!room) refused_room_ = std::max(refused_room_, bytes);
  return room;
}

void Node::propose(const Now& now, const Origin& origin, raft::EntryKind kind, Bytes payload,
                   Effects& effects) {
  const auto index =
      raft_->propose(now.monotonic, kind, static_cast<u32>(payload.size()), raft_output_);
  SNOWFLK_ASSERT(index.has_value());
  const Term term = raft_->hard_state().current_term;
  store_.append(*index, term, static_cast<u8>(kind), stamp(now), payload);
  note_entry(*index, kind);
  if (origin.kind != Origin::Kind::nobody) {
    proposals_.add(Proposal{.index = *index,
                            .term = term,
                            .origin = origin,
                            .deadline = now.monotonic + options_.request_timeout});
  }
  absorb(now, nullptr, effects);
}

/// Sends the command to the leader. It then waits in forwards_ for the leader's answer, or until
/// its outcome counts as unknown. It is sent again only if the other node has refused it.
Node::Admitted Node::forward(const Now& now, const Origin& origin, Bytes command,
                             const machine::CommandInfo& judged, Effects& effects) {
  const NodeId leader = raft_->leader();
  if (origin.kind == Origin::Kind::peer) {
    answer_error(origin, machine::ErrorKind::refused, machine::kNoLeaderText, effects);
    return Admitted::done;
  }
  if (leader.nobody()) return Admitted::wait;
  if (awaits_leader_) return Admitted::wait;
  const u64 epoch = peers_.epoch(leader);
  SNOWFLK_MAYBE(epoch == 0);  // There may be no stream to the leader, or none yet.
  if (epoch == 0 || forwards_.has_others(origin, leader, epoch)) return Admitted::wait;
  if (const u16 version = versions_.of(leader); version != 0 && version < judged.since) {
    answer_error(origin, machine::ErrorKind::refused, why_too_new(judged), effects);
    return Admitted::done;
  }
  const ForwardId id =
      forwards_.add(leader, epoch, origin, command, now.monotonic + options_.request_timeout);
  writer_.send(effects, leader, Channel::stream, epoch, [&](std::vector<std::byte>& arena) {
    wire::encode(sender(), wire::Forward{.id = id.value, .command = command}, arena);
  });
  return Admitted::done;
}

void Node::park(const Now& now, const Origin& origin, Bytes command, Effects& effects) {
  if (parking_.full()) {
    return answer_error(origin, machine::ErrorKind::refused, machine::kBusyText, effects);
  }
  // Behind a write whose value is checked, it waits for the disk and not for a leader.
  const Duration timeout = write_check_.active() ? options_.request_timeout : options_.park_timeout;
  parking_.add(origin, command, now.monotonic + timeout, forwards_.next_rank());
}

void Node::retry_parked(const Now& now, Effects& effects) {
  parking_.retry([&](const Parked& parked) {
    return admit(now, parked.origin, parked.command, effects) == Admitted::done;
  });
  if (parking_.empty()) write_check_.end();
}

}  // namespace snowflk::node
