#include "real/node/calls.hpp"

#include <algorithm>
#include <utility>

#include "core/base/assert.hpp"
#include "core/machine/error_codes.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/trace/codec.hpp"
#include "real/client/answers.hpp"

namespace snowflk::real {
namespace {

using machine::ErrorKind;

constexpr Duration kRetryPause = milliseconds(20);

/// Why the node cannot serve a call now, or empty if it can. We hold calls back in that case: if
/// one timed out while queued inside the node, its outcome would be unknown.
std::string_view hindrance_at(const node::Node& node) {
  if (!node.refusing_reason().empty()) return node.refusing_reason();
  if (node.directories().is_removed()) return machine::kRemovedText;
  if (node.phase() == node::Phase::waiting) {
    return "CLUSTERDOWN this node is waiting for its cluster to bootstrap or to add it";
  }
  if (node.raft() == nullptr) return machine::kLoadingText;
  return node.raft()->leader().nobody() ? machine::kNoLeaderText : "";
}

}  // namespace

CallEnd end_of(Bytes reply) {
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

LocalCalls::LocalCalls(std::size_t sessions, Duration patience)
    : sessions_max_(sessions), least_time_(std::min(patience / 10, milliseconds(100))) {}

void LocalCalls::add(LocalCall call) {
  expire_at_ = std::min(expire_at_, call.deadline);
  if (call.kind == LocalCall::Kind::write) return queued_.push_back(std::move(call));
  due_.push_back({.call = std::move(call)});
}

void LocalCalls::take(std::span<const node::Reply> replies) {
  for (const node::Reply& reply : replies) {
    const u64 client = reply.client.value;
    if (sent_.contains(client)) replies_.emplace_back(client, end_of(reply.reply));
  }
}

void LocalCalls::settle(const node::Node& node, StepTarget& target, Instant now) {
  judge_replies(now);
  send_at_ = kNever;
  if (now >= expire_at_) expire(node, target, now);
  if (!closed_.empty() || !hindrance_at(node).empty()) return;
  follow_leader(node, target);
  give_sessions();
  send_due(target, now);
}

Instant LocalCalls::deadline() const {
  return replies_.empty() ? std::min(send_at_, expire_at_) : Instant{0};
}

// ---- Replies ---------------------------------------------------------------------------------

void LocalCalls::judge_replies(Instant now) {
  for (auto& [client, reply] : std::exchange(replies_, {})) {
    auto found = sent_.extract(client);
    if (found.empty()) continue;  // The attempt was abandoned in the meantime.
    Begun& begun = found.mapped();
    if (begun.attempt == Attempt::opening) {
      judge_opening(std::move(begun), reply, now);
    } else if (reply || begun.call.kind == LocalCall::Kind::order) {
      finish(std::move(begun), std::move(reply));
    } else {
      judge_error(std::move(begun), std::move(reply.error()), now);
    }
  }
}

void LocalCalls::judge_opening(Begun begun, const CallEnd& reply, Instant now) {
  if (reply) {
    begun.tag = {.session = static_cast<u64>(reply->integer), .sequence = 1};
    return try_again(std::move(begun), now);
  }
  begun.refusal = reply.error().text;
  begun.goes_plain = has_no_sessions(begun.refusal);
  const Instant when = begun.goes_plain ? now : now + kRetryPause;
  try_again(std::move(begun), when);
}

void LocalCalls::judge_error(Begun begun, CallError error, Instant now) {
  if (begun.attempt == Attempt::in_session && ends_session(error.text)) {
    begun.tag = {};
    if (!begun.doubt.empty()) return give_up(std::move(begun), error.text);
    return try_again(std::move(begun), now);
  }
  const bool lasts = machine::kind_told_by(error.text) == ErrorKind::command;
  if (error.kind == ErrorKind::command || (lasts && begun.doubt.empty())) {
    error.kind = ErrorKind::command;
    return finish(std::move(begun), std::unexpected{std::move(error)});
  }
  if (error.kind == ErrorKind::unknown && begun.changes()) {
    begun.doubt = error.text;
    if (begun.attempt == Attempt::plain) return give_up(std::move(begun), error.text);
  }
  begun.refusal = std::move(error.text);
  try_again(std::move(begun), now + kRetryPause);
}

void LocalCalls::try_again(Begun begun, Instant when) {
  if (!closed_.empty()) return give_up(std::move(begun), closed_);
  begun.not_before = when;
  due_.push_back(std::move(begun));
}

void LocalCalls::finish(Begun begun, CallEnd end) {
  if (begun.call.kind == LocalCall::Kind::write) writing_ -= 1;
  if (begun.tag.session != 0) idle_.push_back(begun.tag);
  begun.call.end(std::move(end));
}

void LocalCalls::give_up(Begun begun, const std::string& why) {
  const ErrorKind kind = begun.doubt.empty() ? ErrorKind::refused : ErrorKind::unknown;
  finish(std::move(begun), std::unexpected{CallError{kind, why}});
}

// ---- Timeouts and shutdown -------------------------------------------------------------------

void LocalCalls::expire(const node::Node& node, StepTarget& target, Instant now) {
  const std::string hindrance{hindrance_at(node)};
  const std::string late = hindrance.empty() ? "TIMEOUT there was no answer in time" : hindrance;
  expire_at_ = kNever;
  const auto is_over = [&](const LocalCall& call) {
    if (call.deadline > now) expire_at_ = std::min(expire_at_, call.deadline);
    return call.deadline <= now;
  };
  for (auto at = sent_.begin(); at != sent_.end();) {
    const auto here = at++;
    if (!is_over(here->second.call)) continue;
    target.step(node::ClientGone{.client = {here->first}});
    Begun begun = std::move(sent_.extract(here).mapped());
    if (begun.changes()) begun.doubt = late;
    give_up(std::move(begun), late);
  }
  for (Begun& begun : std::exchange(due_, {})) {
    if (!is_over(begun.call)) {
      due_.push_back(std::move(begun));
      continue;
    }
    const std::string why = hindrance.empty() && !begun.refusal.empty() ? begun.refusal : late;
    give_up(std::move(begun), why);
  }
  for (; !queued_.empty() && is_over(queued_.front()); queued_.pop_front()) {
    const std::string why =
        hindrance.empty() ? "BUSY timed out waiting for earlier submits to complete" : hindrance;
    queued_.front().end(std::unexpected{CallError{ErrorKind::refused, why}});
  }
}

void LocalCalls::close(const std::string& why) {
  closed_ = why;
  for (Begun& begun : std::exchange(due_, {})) give_up(std::move(begun), why);
  for (LocalCall& call : std::exchange(queued_, {})) {
    call.end(std::unexpected{CallError{ErrorKind::refused, why}});
  }
}

void LocalCalls::abandon(const std::string& why) {
  close(why);
  judge_replies(Instant{0});
  for (auto& [client, begun] : std::exchange(sent_, {})) {
    if (begun.changes()) begun.doubt = why;
    give_up(std::move(begun), why);
  }
}

// ---- Sending ---------------------------------------------------------------------------------

/// After a leader change, resends all writes that are safe to retry. A deposed leader fails a write
/// only once another entry commits at its index, which may never happen in an idle cluster.
void LocalCalls::follow_leader(const node::Node& node, StepTarget& target) {
  const Term term = node.raft()->hard_state().current_term;
  if (std::exchange(term_, term) == term) return;
  for (auto at = sent_.begin(); at != sent_.end();) {
    const auto here = at++;
    if (here->second.attempt == Attempt::plain) continue;
    target.step(node::ClientGone{.client = {here->first}});
    Begun begun = std::move(sent_.extract(here).mapped());
    if (begun.changes()) begun.doubt = "the leader has changed";
    due_.push_back(std::move(begun));
  }
}

void LocalCalls::give_sessions() {
  for (; !queued_.empty() && writing_ < sessions_max_; queued_.pop_front()) {
    Begun& begun = due_.emplace_back(Begun{.call = std::move(queued_.front())});
    writing_ += 1;
    if (idle_.empty()) continue;
    begun.tag = {.session = idle_.back().session, .sequence = idle_.back().sequence + 1};
    idle_.pop_back();
  }
}

void LocalCalls::send_due(StepTarget& target, Instant now) {
  for (std::size_t left = due_.size(); left > 0; --left) {
    Begun begun = std::move(due_.front());
    due_.pop_front();
    const Instant when = std::max(begun.not_before, held_until_);
    // Skip attempts close to the deadline: a timeout would turn a definite failure into an unknown
    // outcome.
    const bool is_late = begun.call.deadline - now < least_time_;
    if (when <= now && !is_late) {
      send(std::move(begun), target);
      continue;
    }
    if (!is_late) send_at_ = std::min(send_at_, when);
    due_.push_back(std::move(begun));
  }
}

/// Each attempt uses a fresh client id, so that the node does not order attempts with each other.
void LocalCalls::send(Begun begun, StepTarget& target) {
  std::vector<std::byte> command;
  if (begun.call.kind != LocalCall::Kind::write || std::exchange(begun.goes_plain, false)) {
    begun.attempt = Attempt::plain;
    command = begun.call.command;
  } else if (begun.tag.session == 0) {
    begun.attempt = Attempt::opening;
    trace::encode(machine::NodeCommand{.op = machine::NodeOp::open_session}, command);
  } else {
    begun.attempt = Attempt::in_session;
    command = begun.call.command;
    machine::put_in_session(begun.tag, 0, command);
  }
  last_client_ += 1;
  sent_.emplace(last_client_, std::move(begun));
  target.step(node::ClientRequest{.client = {last_client_}, .request = {1}, .command = command});
}

}  // namespace snowflk::real
