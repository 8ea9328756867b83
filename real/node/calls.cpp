#include "real/node/calls.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/machine/error_codes.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/trace/codec.hpp"
#include "real/client/replies.hpp"

namespace snowflk::real {
namespace {

using machine::ErrorKind;

constexpr Duration kRetryPause = milliseconds(20);

/// Why the node cannot serve a call now, or empty if it can. We hold calls back in that case: if
/// one timed out while queued inside the node, its outcome would be unknown.
std::string_view unavailable_reason(const node::Node& node) {
  if (!node.refusing_reason().empty()) return node.refusing_reason();
  if (node.directories().is_removed()) return machine::kRemovedText;
  if (node.phase() == node::Phase::waiting) {
    return "CLUSTERDOWN this node is waiting for its cluster to bootstrap or to add it";
  }
  if (node.raft() == nullptr) return machine::kLoadingText;
  return node.raft()->leader().nobody() ? machine::kNoLeaderText : "";
}

}  // namespace

LocalCallResult decode_call_result(Bytes reply) {
  std::vector<std::byte> resp;
  const bool written = machine::write_resp(reply, wire::Protocol::resp2, resp);
  SNOWFLK_ASSERT(written);  // The core has validated each reply, also those from peers.
  wire::ReplyParser parser;
  if (parser.parse(resp) != wire::ReplyParser::Status::reply) {
    return std::unexpected{CallError{ErrorKind::command, "ERR " + std::string{parser.fault()}}};
  }
  if (!parser.reply().is_error()) return parser.take();
  return std::unexpected{CallError{machine::decode_reply(reply)->head().error, parser.take().text}};
}

LocalCallTracker::LocalCallTracker(std::size_t sessions, Duration timeout)
    : sessions_max_(sessions), min_attempt_time_(std::min(timeout / 10, milliseconds(100))) {}

void LocalCallTracker::add(LocalCall call) {
  expire_at_ = std::min(expire_at_, call.deadline);
  if (call.kind == LocalCall::Kind::write) return awaiting_session_.push_back(std::move(call));
  unsent_calls_.push_back({.call = std::move(call)});
}

void LocalCallTracker::take(std::span<const node::Reply> replies) {
  for (const node::Reply& reply : replies) {
    const u64 client = reply.client.value;
    if (in_flight_.contains(client)) replies_.emplace_back(client, decode_call_result(reply.reply));
  }
}

void LocalCallTracker::process_pending(const node::Node& node, NodeInputSink& input_sink,
                                       Instant now) {
  handle_replies(now);
  send_at_ = kNever;
  if (now >= expire_at_) expire_calls(node, input_sink, now);
  if (!close_reason_.empty() || !unavailable_reason(node).empty()) return;
  resend_on_leader_change(node, input_sink);
  assign_sessions();
  send_due_calls(input_sink, now);
}

Instant LocalCallTracker::deadline() const {
  return replies_.empty() ? std::min(send_at_, expire_at_) : Instant{0};
}

// ---- Replies ---------------------------------------------------------------------------------

void LocalCallTracker::handle_replies(Instant now) {
  for (auto& [client, reply] : std::exchange(replies_, {})) {
    auto found = in_flight_.extract(client);
    if (found.empty()) continue;  // The attempt was abandoned in the meantime.
    ActiveCall& active_call = found.mapped();
    if (active_call.attempt == Attempt::opening_session) {
      on_session_opened(std::move(active_call), reply, now);
    } else if (reply || active_call.call.kind == LocalCall::Kind::admin_command) {
      finish(std::move(active_call), std::move(reply));
    } else {
      handle_error(std::move(active_call), std::move(reply.error()), now);
    }
  }
}

void LocalCallTracker::on_session_opened(ActiveCall active_call, const LocalCallResult& reply,
                                         Instant now) {
  if (reply) {
    active_call.tag = {.session = static_cast<u64>(reply->integer), .sequence = 1};
    return schedule_retry(std::move(active_call), now);
  }
  active_call.last_error = reply.error().text;
  active_call.skip_session = sessions_unavailable(active_call.last_error);
  const Instant send_time = active_call.skip_session ? now : now + kRetryPause;
  schedule_retry(std::move(active_call), send_time);
}

void LocalCallTracker::handle_error(ActiveCall active_call, CallError error, Instant now) {
  if (active_call.attempt == Attempt::in_session && is_session_lost_error(error.text)) {
    active_call.tag = {};
    if (!active_call.indeterminate_error.empty()) {
      return fail_call(std::move(active_call), error.text);
    }
    return schedule_retry(std::move(active_call), now);
  }
  const bool is_permanent = machine::error_kind_from_text(error.text) == ErrorKind::command;
  if (error.kind == ErrorKind::command ||
      (is_permanent && active_call.indeterminate_error.empty())) {
    error.kind = ErrorKind::command;
    return finish(std::move(active_call), std::unexpected{std::move(error)});
  }
  if (error.kind == ErrorKind::unknown && active_call.may_modify_state()) {
    active_call.indeterminate_error = error.text;
    if (active_call.attempt == Attempt::sessionless) {
      return fail_call(std::move(active_call), error.text);
    }
  }
  active_call.last_error = std::move(error.text);
  schedule_retry(std::move(active_call), now + kRetryPause);
}

void LocalCallTracker::schedule_retry(ActiveCall active_call, Instant send_time) {
  if (!close_reason_.empty()) return fail_call(std::move(active_call), close_reason_);
  active_call.not_before = send_time;
  unsent_calls_.push_back(std::move(active_call));
}

void LocalCallTracker::finish(ActiveCall active_call, LocalCallResult end) {
  if (active_call.call.kind == LocalCall::Kind::write) active_writes_ -= 1;
  if (active_call.tag.session != 0) idle_sessions_.push_back(active_call.tag);
  active_call.call.end(std::move(end));
}

void LocalCallTracker::fail_call(ActiveCall active_call, const std::string& why) {
  const ErrorKind kind =
      active_call.indeterminate_error.empty() ? ErrorKind::refused : ErrorKind::unknown;
  finish(std::move(active_call), std::unexpected{CallError{kind, why}});
}

// ---- Timeouts and shutdown -------------------------------------------------------------------

void LocalCallTracker::expire_calls(const node::Node& node, NodeInputSink& input_sink,
                                    Instant now) {
  const std::string unavailable_error{unavailable_reason(node)};
  const std::string timeout_error =
      unavailable_error.empty() ? "TIMEOUT there was no answer in time" : unavailable_error;
  expire_at_ = kNever;
  const auto is_expired = [&](const LocalCall& call) {
    if (call.deadline > now) expire_at_ = std::min(expire_at_, call.deadline);
    return call.deadline <= now;
  };
  for (auto at = in_flight_.begin(); at != in_flight_.end();) {
    const auto current = at++;
    if (!is_expired(current->second.call)) continue;
    input_sink.step(node::ClientGone{.client = {current->first}});
    ActiveCall active_call = std::move(in_flight_.extract(current).mapped());
    if (active_call.may_modify_state()) active_call.indeterminate_error = timeout_error;
    fail_call(std::move(active_call), timeout_error);
  }
  for (ActiveCall& active_call : std::exchange(unsent_calls_, {})) {
    if (!is_expired(active_call.call)) {
      unsent_calls_.push_back(std::move(active_call));
      continue;
    }
    const std::string why = unavailable_error.empty() && !active_call.last_error.empty()
                                ? active_call.last_error
                                : timeout_error;
    fail_call(std::move(active_call), why);
  }
  for (; !awaiting_session_.empty() && is_expired(awaiting_session_.front());
       awaiting_session_.pop_front()) {
    const std::string why = unavailable_error.empty()
                                ? "BUSY timed out waiting for earlier submits to complete"
                                : unavailable_error;
    awaiting_session_.front().end(std::unexpected{CallError{ErrorKind::refused, why}});
  }
}

void LocalCallTracker::close(const std::string& why) {
  close_reason_ = why;
  for (ActiveCall& active_call : std::exchange(unsent_calls_, {})) {
    fail_call(std::move(active_call), why);
  }
  for (LocalCall& call : std::exchange(awaiting_session_, {})) {
    call.end(std::unexpected{CallError{ErrorKind::refused, why}});
  }
}

void LocalCallTracker::fail_all_calls(const std::string& why) {
  close(why);
  handle_replies(Instant{0});
  for (auto& [client, active_call] : std::exchange(in_flight_, {})) {
    if (active_call.may_modify_state()) active_call.indeterminate_error = why;
    fail_call(std::move(active_call), why);
  }
}

// ---- Sending ---------------------------------------------------------------------------------

/// After a leader change, resends all writes that are safe to retry. A deposed leader fails a write
/// only once another entry commits at its index, which may never happen in an idle cluster.
void LocalCallTracker::resend_on_leader_change(const node::Node& node, NodeInputSink& input_sink) {
  const Term term = node.raft()->hard_state().current_term;
  if (std::exchange(term_, term) == term) return;
  for (auto at = in_flight_.begin(); at != in_flight_.end();) {
    const auto current = at++;
    if (current->second.attempt == Attempt::sessionless) continue;
    input_sink.step(node::ClientGone{.client = {current->first}});
    ActiveCall active_call = std::move(in_flight_.extract(current).mapped());
    if (active_call.may_modify_state()) active_call.indeterminate_error = "the leader has changed";
    unsent_calls_.push_back(std::move(active_call));
  }
}

void LocalCallTracker::assign_sessions() {
  for (; !awaiting_session_.empty() && active_writes_ < sessions_max_;
       awaiting_session_.pop_front()) {
    ActiveCall& active_call =
        unsent_calls_.emplace_back(ActiveCall{.call = std::move(awaiting_session_.front())});
    active_writes_ += 1;
    if (idle_sessions_.empty()) continue;
    active_call.tag = {.session = idle_sessions_.back().session,
                       .sequence = idle_sessions_.back().sequence + 1};
    idle_sessions_.pop_back();
  }
}

void LocalCallTracker::send_due_calls(NodeInputSink& input_sink, Instant now) {
  for (std::size_t remaining = unsent_calls_.size(); remaining > 0; --remaining) {
    ActiveCall active_call = std::move(unsent_calls_.front());
    unsent_calls_.pop_front();
    const Instant send_time = std::max(active_call.not_before, delayed_until_);
    // Skip attempts close to the deadline: a timeout would turn a definite failure into an unknown
    // outcome.
    const bool is_near_deadline = active_call.call.deadline - now < min_attempt_time_;
    if (send_time <= now && !is_near_deadline) {
      send(std::move(active_call), input_sink);
      continue;
    }
    if (!is_near_deadline) send_at_ = std::min(send_at_, send_time);
    unsent_calls_.push_back(std::move(active_call));
  }
}

/// Each attempt uses a fresh client id, so that the node does not order attempts with each other.
void LocalCallTracker::send(ActiveCall active_call, NodeInputSink& input_sink) {
  std::vector<std::byte> command;
  if (active_call.call.kind != LocalCall::Kind::write ||
      std::exchange(active_call.skip_session, false)) {
    active_call.attempt = Attempt::sessionless;
    command = active_call.call.command;
  } else if (active_call.tag.session == 0) {
    active_call.attempt = Attempt::opening_session;
    trace::encode(machine::NodeCommand{.op = machine::NodeOp::open_session}, command);
  } else {
    active_call.attempt = Attempt::in_session;
    command = active_call.call.command;
    machine::add_session_tag(active_call.tag, 0, command);
  }
  last_client_id_ += 1;
  in_flight_.emplace(last_client_id_, std::move(active_call));
  input_sink.step(
      node::ClientRequest{.client = {last_client_id_}, .request = {1}, .command = command});
}

}  // namespace snowflk::real
