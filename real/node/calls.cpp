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
  if (call.kind == LocalCall::Kind::write) return queued_.push_back(std::move(call));
  due_.push_back({.call = std::move(call)});
}

void LocalCallTracker::take(std::span<const node::Reply> replies) {
  for (const node::Reply& reply : replies) {
    const u64 client = reply.client.value;
    if (sent_.contains(client)) replies_.emplace_back(client, decode_call_result(reply.reply));
  }
}

void LocalCallTracker::settle(const node::Node& node, StepTarget& target, Instant now) {
  handle_replies(now);
  send_at_ = kNever;
  if (now >= expire_at_) expire(node, target, now);
  if (!close_reason_.empty() || !unavailable_reason(node).empty()) return;
  resend_on_leader_change(node, target);
  assign_sessions();
  send_due(target, now);
}

Instant LocalCallTracker::deadline() const {
  return replies_.empty() ? std::min(send_at_, expire_at_) : Instant{0};
}

// ---- Replies ---------------------------------------------------------------------------------

void LocalCallTracker::handle_replies(Instant now) {
  for (auto& [client, reply] : std::exchange(replies_, {})) {
    auto found = sent_.extract(client);
    if (found.empty()) continue;  // The attempt was abandoned in the meantime.
    ActiveCall& active = found.mapped();
    if (active.attempt == Attempt::opening) {
      on_session_opened(std::move(active), reply, now);
    } else if (reply || active.call.kind == LocalCall::Kind::admin_command) {
      finish(std::move(active), std::move(reply));
    } else {
      handle_error(std::move(active), std::move(reply.error()), now);
    }
  }
}

void LocalCallTracker::on_session_opened(ActiveCall active, const LocalCallResult& reply,
                                         Instant now) {
  if (reply) {
    active.tag = {.session = static_cast<u64>(reply->integer), .sequence = 1};
    return try_again(std::move(active), now);
  }
  active.last_error = reply.error().text;
  active.skip_session = sessions_unavailable(active.last_error);
  const Instant when = active.skip_session ? now : now + kRetryPause;
  try_again(std::move(active), when);
}

void LocalCallTracker::handle_error(ActiveCall active, CallError error, Instant now) {
  if (active.attempt == Attempt::in_session && ends_session(error.text)) {
    active.tag = {};
    if (!active.indeterminate_error.empty()) return give_up(std::move(active), error.text);
    return try_again(std::move(active), now);
  }
  const bool is_permanent = machine::error_kind_from_text(error.text) == ErrorKind::command;
  if (error.kind == ErrorKind::command || (is_permanent && active.indeterminate_error.empty())) {
    error.kind = ErrorKind::command;
    return finish(std::move(active), std::unexpected{std::move(error)});
  }
  if (error.kind == ErrorKind::unknown && active.may_modify_state()) {
    active.indeterminate_error = error.text;
    if (active.attempt == Attempt::plain) return give_up(std::move(active), error.text);
  }
  active.last_error = std::move(error.text);
  try_again(std::move(active), now + kRetryPause);
}

void LocalCallTracker::try_again(ActiveCall active, Instant when) {
  if (!close_reason_.empty()) return give_up(std::move(active), close_reason_);
  active.not_before = when;
  due_.push_back(std::move(active));
}

void LocalCallTracker::finish(ActiveCall active, LocalCallResult end) {
  if (active.call.kind == LocalCall::Kind::write) active_writes_ -= 1;
  if (active.tag.session != 0) idle_sessions_.push_back(active.tag);
  active.call.end(std::move(end));
}

void LocalCallTracker::give_up(ActiveCall active, const std::string& why) {
  const ErrorKind kind =
      active.indeterminate_error.empty() ? ErrorKind::refused : ErrorKind::unknown;
  finish(std::move(active), std::unexpected{CallError{kind, why}});
}

// ---- Timeouts and shutdown -------------------------------------------------------------------

void LocalCallTracker::expire(const node::Node& node, StepTarget& target, Instant now) {
  const std::string unavailable{unavailable_reason(node)};
  const std::string late =
      unavailable.empty() ? "TIMEOUT there was no answer in time" : unavailable;
  expire_at_ = kNever;
  const auto is_expired = [&](const LocalCall& call) {
    if (call.deadline > now) expire_at_ = std::min(expire_at_, call.deadline);
    return call.deadline <= now;
  };
  for (auto at = sent_.begin(); at != sent_.end();) {
    const auto here = at++;
    if (!is_expired(here->second.call)) continue;
    target.step(node::ClientGone{.client = {here->first}});
    ActiveCall active = std::move(sent_.extract(here).mapped());
    if (active.may_modify_state()) active.indeterminate_error = late;
    give_up(std::move(active), late);
  }
  for (ActiveCall& active : std::exchange(due_, {})) {
    if (!is_expired(active.call)) {
      due_.push_back(std::move(active));
      continue;
    }
    const std::string why =
        unavailable.empty() && !active.last_error.empty() ? active.last_error : late;
    give_up(std::move(active), why);
  }
  for (; !queued_.empty() && is_expired(queued_.front()); queued_.pop_front()) {
    const std::string why = unavailable.empty()
                                ? "BUSY timed out waiting for earlier submits to complete"
                                : unavailable;
    queued_.front().end(std::unexpected{CallError{ErrorKind::refused, why}});
  }
}

void LocalCallTracker::close(const std::string& why) {
  close_reason_ = why;
  for (ActiveCall& active : std::exchange(due_, {})) give_up(std::move(active), why);
  for (LocalCall& call : std::exchange(queued_, {})) {
    call.end(std::unexpected{CallError{ErrorKind::refused, why}});
  }
}

void LocalCallTracker::abandon(const std::string& why) {
  close(why);
  handle_replies(Instant{0});
  for (auto& [client, active] : std::exchange(sent_, {})) {
    if (active.may_modify_state()) active.indeterminate_error = why;
    give_up(std::move(active), why);
  }
}

// ---- Sending ---------------------------------------------------------------------------------

/// After a leader change, resends all writes that are safe to retry. A deposed leader fails a write
/// only once another entry commits at its index, which may never happen in an idle cluster.
void LocalCallTracker::resend_on_leader_change(const node::Node& node, StepTarget& target) {
  const Term term = node.raft()->hard_state().current_term;
  if (std::exchange(term_, term) == term) return;
  for (auto at = sent_.begin(); at != sent_.end();) {
    const auto here = at++;
    if (here->second.attempt == Attempt::plain) continue;
    target.step(node::ClientGone{.client = {here->first}});
    ActiveCall active = std::move(sent_.extract(here).mapped());
    if (active.may_modify_state()) active.indeterminate_error = "the leader has changed";
    due_.push_back(std::move(active));
  }
}

void LocalCallTracker::assign_sessions() {
  for (; !queued_.empty() && active_writes_ < sessions_max_; queued_.pop_front()) {
    ActiveCall& active = due_.emplace_back(ActiveCall{.call = std::move(queued_.front())});
    active_writes_ += 1;
    if (idle_sessions_.empty()) continue;
    active.tag = {.session = idle_sessions_.back().session,
                  .sequence = idle_sessions_.back().sequence + 1};
    idle_sessions_.pop_back();
  }
}

void LocalCallTracker::send_due(StepTarget& target, Instant now) {
  for (std::size_t left = due_.size(); left > 0; --left) {
    ActiveCall active = std::move(due_.front());
    due_.pop_front();
    const Instant when = std::max(active.not_before, held_until_);
    // Skip attempts close to the deadline: a timeout would turn a definite failure into an unknown
    // outcome.
    const bool is_late = active.call.deadline - now < min_attempt_time_;
    if (when <= now && !is_late) {
      send(std::move(active), target);
      continue;
    }
    if (!is_late) send_at_ = std::min(send_at_, when);
    due_.push_back(std::move(active));
  }
}

/// Each attempt uses a fresh client id, so that the node does not order attempts with each other.
void LocalCallTracker::send(ActiveCall active, StepTarget& target) {
  std::vector<std::byte> command;
  if (active.call.kind != LocalCall::Kind::write || std::exchange(active.skip_session, false)) {
    active.attempt = Attempt::plain;
    command = active.call.command;
  } else if (active.tag.session == 0) {
    active.attempt = Attempt::opening;
    trace::encode(machine::NodeCommand{.op = machine::NodeOp::open_session}, command);
  } else {
    active.attempt = Attempt::in_session;
    command = active.call.command;
    machine::add_session_tag(active.tag, 0, command);
  }
  last_client_ += 1;
  sent_.emplace(last_client_, std::move(active));
  target.step(node::ClientRequest{.client = {last_client_}, .request = {1}, .command = command});
}

}  // namespace snowflk::real
