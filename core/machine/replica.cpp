#include "core/machine/replica.hpp"

#include <algorithm>
#include <string>
#include <tuple>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"

namespace snowflk::machine {
namespace {

/// Whether the session bit is set. Such a command may reach the machine only without its tag.
bool has_session_bit(Bytes command) {
  return !command.empty() && (command.front() & std::byte{kInSession}) != std::byte{0};
}

/// Prefixes "ERR " to an error from a user-defined type that looks like a session error. Otherwise
/// the client would retry the already executed command in a new session.
void escape_session_error_prefix(ReplyWriter& reply, std::size_t from) {
  const Bytes encoded = reply.since(from);
  if (encoded.empty() || encoded.front() != static_cast<std::byte>(ReplyKind::error)) return;
  const auto decoded = decode_reply(encoded);
  const std::string_view text = decoded ? as_text(decoded->head().bytes) : "";
  const auto has_code_of = [&](std::string_view verdict) {
    return text.starts_with(verdict.substr(0, verdict.find(' ')));
  };
  if (!has_code_of(kNoSessionText) && !has_code_of(kOutdatedCallText)) return;
  const std::string escaped = std::string{"ERR "}.append(text);
  reply.buffer().resize(from);
  reply.error(ErrorKind::command, escaped);
}

}  // namespace

CommandInfo Replica::classify(Bytes command, u16 version) const {
  if (version >= kNodeCommandsMinVersion) {
    if (const auto builtin = decode_node_command(command)) {
      return {.access = Access::write, .since = kNodeCommandsMinVersion, .node_command = builtin};
    }
    if (const auto call = decode_session_call(command)) {
      CommandInfo info = machine_->classify(call->command, version);
      info.since = std::max(info.since, kNodeCommandsMinVersion);
      return info.admin_command ? CommandInfo{} : info;
    }
  }
  return has_session_bit(command) ? CommandInfo{} : machine_->classify(command, version);
}

ApplyStatus Replica::run(const EntryHead& head, Bytes command, u16 version, Change& change) {
  if (version >= kNodeCommandsMinVersion) {
    const auto builtin = decode_node_command(command);
    if (builtin && builtin->op == NodeOp::open_session) {
      change.reply.integer(
          static_cast<i64>(sessions_.open(builtin->bounds, head.index, head.time)));
      return ApplyStatus::done;
    }
    if (builtin && builtin->op == NodeOp::close_session) {
      change.reply.integer(sessions_.close(builtin->subject, head.time) ? 1 : 0);
      return ApplyStatus::done;
    }
    if (const auto wanted = builtin ? TypeSwitch::of(*builtin) : std::nullopt) {
      const LoadedScenario switched = machine_->switch_type(*wanted, head);
      switched ? change.reply.ok() : change.reply.error(ErrorKind::command, switched.error());
      return switched ? ApplyStatus::done : ApplyStatus::stops;
    }
    if (const auto call = decode_session_call(command)) {
      return run_in_session(head, *call, version, change);
    }
  }
  return has_session_bit(command) ? ApplyStatus::malformed
                                  : machine_->apply(command, version, change);
}

// Thesis §6.3: "If it receives a command whose serial number has already been executed, it responds
// immediately without re-executing the request."
ApplyStatus Replica::run_in_session(const EntryHead& head, const SessionCall& call, u16 version,
                                    Change& change) {
  ReplyWriter& reply = change.reply;
  switch (sessions_.classify(call.tag, head.time)) {
    case Sessions::Verdict::expired: reply.error(ErrorKind::command, kNoSessionText); break;
    case Sessions::Verdict::outdated: reply.error(ErrorKind::command, kOutdatedCallText); break;
    case Sessions::Verdict::repeated: {
      const Bytes stored = sessions_.reply_of(call.tag.session);
      reply.buffer().insert(reply.buffer().end(), stored.begin(), stored.end());
      break;
    }
    case Sessions::Verdict::is_new: {
      const std::size_t reply_from = reply.position();
      const ApplyStatus status = machine_->apply(call.command, version, change);
      if (status != ApplyStatus::done) return status;
      escape_session_error_prefix(reply, reply_from);
      sessions_.record(call.tag, reply.since(reply_from), head.index, head.time);
    }
  }
  return ApplyStatus::done;
}

ApplyStatus Replica::apply(const EntryHead& head, Bytes command, u16 version,
                           const PayloadLocation& place, const LoadedValues& loaded,
                           const Outcome& outcome) {
  const std::size_t reply_from = outcome.reply.position();
  Change change{records_, loaded, head, place, outcome, computed_};
  const WallTime before = records_.deadlines().time();
  records_.set_time(head.time);
  const ApplyStatus status = run(head, command, version, change);
  if (status == ApplyStatus::waits || status == ApplyStatus::stops) {
    records_.set_time(before);  // Reads and snapshots see the state before the entry.
    return status;
  }
  last_work_ = command.size() + change.work();
  chain(head, command, outcome.reply.since(reply_from));
  return status;
}

void Replica::chain(const EntryHead& head, Bytes payload, Bytes reply) {
  SNOWFLK_ASSERT(head.index == applied_.next());
  applied_ = head.index;
  u64 digest = mix64(digest_ ^ applied_.value);
  std::tie(digest, last_hash_) = hash64_twice(payload, digest ^ mix64(head.term.value), 0);
  digest = hash64(computed_, digest);
  digest_ = hash64(reply, digest);
  computed_.clear();
}

}  // namespace snowflk::machine
