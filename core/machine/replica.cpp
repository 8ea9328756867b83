#include "core/machine/replica.hpp"

#include <algorithm>
#include <string>
#include <tuple>

#include "core/base/assert.hpp"
#include "core/base/hash.hpp"
#include "core/machine/read_barrier.hpp"
#include "core/wire/limits.hpp"

namespace snowflk::machine {
namespace {

/// Whether the session bit is set. Such a command may reach the machine only without its tag.
bool has_session_bit(Bytes command) {
  return !command.empty() && (command.front() & std::byte{kSessionFlag}) != std::byte{0};
}

/// Prefixes "ERR " to an error from a user-defined type that looks like a session error. Otherwise
/// the client would retry the already executed command in a new session.
void escape_session_error_prefix(ReplyWriter& reply, std::size_t start_offset) {
  const Bytes encoded = reply.since(start_offset);
  if (encoded.empty() || encoded.front() != static_cast<std::byte>(ReplyKind::error)) return;
  const auto decoded = decode_reply(encoded);
  const std::string_view text = decoded ? as_text(decoded->head().bytes) : "";
  const auto has_same_error_code = [&](std::string_view error_text) {
    return text.starts_with(error_text.substr(0, error_text.find(' ')));
  };
  if (!has_same_error_code(kNoSessionText) && !has_same_error_code(kOutdatedCallText)) return;
  const std::string escaped = std::string{"ERR "}.append(text);
  reply.buffer().resize(start_offset);
  reply.error(ErrorKind::command, escaped);
}

/// This is no write by a client, so it does not conflict with a WATCH.
void restore_value(const RestoredValue& restored, Change& change) {
  if (!restored.exists) return static_cast<void>(change.erase(restored.key));
  change.put_computed(restored.key, restored.value);
  change.set_expiry_time(restored.key, restored.expiry);
}

}  // namespace

CommandInfo Replica::classify(Bytes command, u16 version) const {
  if (is_read_barrier(command)) return {.access = Access::read};
  if (version >= kNodeCommandsMinVersion) {
    if (const auto node_request = decode_node_command(command)) {
      return {
          .access = Access::write, .since = kNodeCommandsMinVersion, .node_command = node_request};
    }
    if (const auto call = decode_session_call(command)) {
      CommandInfo info = machine_->classify(call->command, version);
      info.since = std::max(info.since, kNodeCommandsMinVersion);
      return info.admin_command ? CommandInfo{} : info;
    }
  }
  return has_session_bit(command) ? CommandInfo{} : machine_->classify(command, version);
}

ApplyStatus Replica::run(const EntryMetadata& head, Bytes command, u16 version, Change& change) {
  if (version >= kNodeCommandsMinVersion) {
    if (const auto node_request = decode_node_command(command)) {
      return run_node_command(head, *node_request, change);
    }
    if (const auto call = decode_session_call(command)) {
      return run_in_session(head, *call, version, change);
    }
  }
  return has_session_bit(command) ? ApplyStatus::malformed
                                  : machine_->apply(command, version, change);
}

ApplyStatus Replica::run_node_command(const EntryMetadata& head, const NodeCommand& node_request,
                                      Change& change) {
  if (node_request.op == NodeOp::open_session) {
    change.reply.integer(static_cast<i64>(
        sessions_.open(node_request.bounds, head.index, head.time, head.protocol_version)));
  } else if (node_request.op == NodeOp::close_session) {
    change.reply.integer(sessions_.close(node_request.subject, head.time) ? 1 : 0);
  } else if (node_request.op == NodeOp::set_clock_lead) {
    records_.set_clock_lead_ms(static_cast<i64>(std::min(node_request.subject, wire::kCountMax)));
  } else if (const auto restored = RestoredValue::of(node_request)) {
    restore_value(*restored, change);
  } else if (const auto wanted = TypeSwitch::of(node_request)) {
    const LoadResult switch_result = machine_->switch_type(*wanted, head);
    switch_result ? change.reply.ok()
                  : change.reply.error(ErrorKind::command, switch_result.error());
    return switch_result ? ApplyStatus::done : ApplyStatus::fatal;
  } else {
    return ApplyStatus::malformed;  // The other ops never become command entries.
  }
  return ApplyStatus::done;
}

// Thesis §6.3: "If it receives a command whose serial number has already been executed, it responds
// immediately without re-executing the request."
ApplyStatus Replica::run_in_session(const EntryMetadata& head, const SessionCall& call, u16 version,
                                    Change& change) {
  ReplyWriter& reply = change.reply;
  switch (sessions_.classify(call.tag, head.time)) {
    case Sessions::Verdict::expired: reply.error(ErrorKind::command, kNoSessionText); break;
    case Sessions::Verdict::outdated: reply.error(ErrorKind::command, kOutdatedCallText); break;
    case Sessions::Verdict::repeated: {
      const Bytes cached_reply = sessions_.reply_of(call.tag.session);
      reply.buffer().insert(reply.buffer().end(), cached_reply.begin(), cached_reply.end());
      break;
    }
    case Sessions::Verdict::is_new: {
      const std::size_t reply_start = reply.position();
      const ApplyStatus status = machine_->apply(call.command, version, change);
      if (status != ApplyStatus::done) return status;
      escape_session_error_prefix(reply, reply_start);
      sessions_.record(call.tag, reply.since(reply_start), head.index, head.time);
    }
  }
  return ApplyStatus::done;
}

ApplyStatus Replica::apply(const EntryMetadata& head, Bytes command, u16 version,
                           const PayloadLocation& payload_location, const LoadedValues& loaded,
                           const ApplyOutputs& outputs) {
  const std::size_t reply_start = outputs.reply.position();
  Change change{records_, loaded, head, payload_location, outputs, computed_values_};
  const WallTime previous_time = records_.expiries().time();
  records_.set_time(head.time);
  const ApplyStatus status = run(head, command, version, change);
  if (status == ApplyStatus::needs_disk_read || status == ApplyStatus::fatal) {
    records_.set_time(previous_time);  // Reads and snapshots see the state before the entry.
    return status;
  }
  last_entry_cost_ = command.size() + change.work();
  extend_digest(head, command, outputs.reply.since(reply_start));
  return status;
}

void Replica::extend_digest(const EntryMetadata& head, Bytes payload, Bytes reply) {
  SNOWFLK_ASSERT(head.index == applied_.next());
  applied_ = head.index;
  u64 digest = mix64(digest_ ^ applied_.value);
  std::tie(digest, last_command_hash_) = hash64_twice(payload, digest ^ mix64(head.term.value), 0);
  digest = hash64(computed_values_, digest);
  digest_ = hash64(reply, digest);
  computed_values_.clear();
}

}  // namespace snowflk::machine
