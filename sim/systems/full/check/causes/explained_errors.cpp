#include "sim/systems/full/check/causes/explained_errors.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/machine/reply.hpp"
#include "core/node/membership/versions.hpp"
#include "core/node/node.hpp"
#include "sim/base/frame_inspection.hpp"
#include "sim/checkers/clients/typed_replay.hpp"

namespace snowflk::sim {
namespace {

using Step = ExplainedErrors::Step;
using Request = NodeTimeline::Request;

/// An upper bound on the encoded size of any command so far.
u64 largest_command_bytes(const History& history) {
  constexpr u64 kOverheadPerWord = 64;
  u64 largest = 0;
  for (const Operation& operation : history.operations()) {
    u64 bytes = kOverheadPerWord;
    for (u32 at = 0; at < operation.word_count; ++at) {
      bytes += history.word(operation, at).size() + kOverheadPerWord;
    }
    largest = std::max(largest, bytes);
  }
  return largest;
}

bool has_reached_limit(const Step& step) {
  const StepView& view = step.view;
  const NodeBounds& bounds = view.state->options().bounds;
  const u64 requests =
      view.state->pending_request_count() + view.replies.size() + view.sends.size();
  if (requests > std::min(bounds.parked_requests_max, bounds.pending_reads_max)) return true;
  const u64 uncommitted = view.raft != nullptr ? view.raft->uncommitted_bytes() : 0;
  return uncommitted != 0 &&
         uncommitted + largest_command_bytes(step.world.history()) > bounds.uncommitted_bytes_max;
}

/// Whether the node may give up on requests before their timeouts: it stops, has left Raft, or has
/// learned that the leader will not answer a forwarded command.
bool may_abandon_requests(const Step& step) {
  const bool has_left_raft =
      (step.timeline.previous_phase() == node::Phase::running && step.view.raft == nullptr) ||
      has_event<node::WithdrewFromRaft>(step.view.events);
  return step.timeline.is_stopping() || has_left_raft ||
         std::holds_alternative<StreamDown>(step.record.what) ||
         peek_kind(step.view.received_frame) == wire::kFrameKindOf<wire::ForwardReply>;
}

/// Whether a leader steps down with a read that needs the current time, which it can no longer get.
bool abandons_timed_read(const Step& step, const Request& request) {
  if (!has_event<raft::SteppedDown>(step.view.events)) return false;
  const History& history = step.world.history();
  std::vector<std::string_view> words;
  history.words(history.operation(request.operation), words);
  const auto payload = payload_of(kv::service_of(step.world.options().type), words);
  return step.view.state->replica().classify(payload, UINT16_MAX).needs_time;
}

/// Returns nullopt unless `text` is one of the errors that depend on the request's age.
std::optional<bool> explains_timeout(const Step& step, std::string_view text,
                                     const Request* request) {
  const node::Options& options = step.view.state->options();
  if (text != machine::kNoLeaderText && text != machine::kOutcomeUnknownText &&
      text != machine::kNoQuorumForReadText) {
    return std::nullopt;
  }
  if (request == nullptr || may_abandon_requests(step)) return true;
  if (text == machine::kNoLeaderText && abandons_timed_read(step, *request)) return true;
  Duration timeout = options.request_timeout;
  if (text == machine::kNoLeaderText) timeout = std::min(timeout, options.park_timeout);
  // A follower stops waiting for a former leader after one election timeout.
  if (text != machine::kNoQuorumForReadText && step.view.term != request->term) {
    timeout = std::min(timeout, options.election_timeout_max);
  }
  return step.view.clock - request->arrived_at >= timeout;
}

/// Whether the step's input is a follower's reply to a heartbeat of the node's current term. A
/// follower that is too old for the leader's log does not count.
bool received_heartbeat_reply(const StepView& view) {
  if (peek_kind(view.received_frame) != wire::kFrameKindOf<raft::AppendEntriesReply>) return false;
  const u16 version = wire::frame_protocol_version(view.received_frame).value_or(0);
  if (version < view.state->versions().needed()) return false;
  const auto reply = peek_fields<raft::AppendEntriesReply>(view.received_frame);
  return reply && reply->term == view.term && view.events.empty();
}

}  // namespace

Finding ExplainedErrors::observe(const Step& step) {
  const StepView& view = step.view;
  if (!view.events.empty()) {
    if (Finding finding = check_events(step)) return finding;
  }
  track_node(view);
  if (view.replies.empty() && view.sends.empty()) return std::nullopt;
  return check_replies(step);
}

void ExplainedErrors::track_node(const StepView& view) {
  Leader& leader = leaders_[view.node.value - 1];
  leader.clocks.observe(view);
  if (view.raft != nullptr) leader.has_own_removal = !view.raft->configuration().has(view.node);
  if (view.raft == nullptr || view.role != raft::Role::leader) {
    leader.last_reply_at = {};
  } else if (view.raft->configuration().has(view.received_from) && received_heartbeat_reply(view)) {
    leader.last_reply_at[view.received_from.value - 1] = view.clock;
  }
  if (view.booted || (!view.disk_read_in_flight && view.state->disk_is_idle())) {
    leader.disk_busy_since.reset();
  } else if (!leader.disk_busy_since) {
    leader.disk_busy_since = view.clock;
  }
}

/// `request` is null if a peer has forwarded it, so that its age is unknown.
bool ExplainedErrors::explains_error(const Step& step, std::string_view text,
                                     const Request* request) const {
  const World& world = step.world;
  const StepView& view = step.view;
  const Host& host = world.host(view.node);
  const Leader& leader = leaders_[view.node.value - 1];
  if (const auto is_explained = explains_timeout(step, text, request)) return *is_explained;
  if (text == machine::kLoadingText) return step.timeline.previous_phase() == node::Phase::booting;
  if (text == machine::kBusyText) return has_reached_limit(step);
  if (text == machine::kEntryOverwrittenText) {
    // A node that halts in this step has no term to compare.
    return request == nullptr || view.raft == nullptr || view.term != request->term;
  }
  if (text == machine::kRemovedText) {
    // The world learns the members from running nodes, so it misses the commit by a node that halts
    // in the same step.
    return !world.members().has(view.node) || (view.raft == nullptr && leader.has_own_removal);
  }
  if (text == machine::kDiskFullText) return any_node_may_lack_space(world);
  if (text == machine::kDiskErrorText) return may_lack_space(host) || may_fail_reads(host);
  if (text.starts_with("MISCONF")) {  // The node is out of service, or has lost a value.
    return may_find_corruption(world, host) || may_lack_space(host) ||
           step.damage.states_may_differ(world) ||
           step.damage.may_have_lost_values(world, view.node);
  }
  if (text.starts_with("ERR the leader is too old")) {
    return may_have_run_older_version(world);
  }
  if (text.contains("no majority agrees on the time")) {
    return !leader.clocks.holds_for_majority(view);
  }
  if (text.contains("too old for its cluster")) return may_have_run_older_version(world);
  if (text.contains("this node does not count")) {
    return may_have_unknown_directory(world, view.node);
  }
  return true;  // Admin commands have operator_model.
}

Finding ExplainedErrors::check_replies(const Step& step) const {
  const StepView& view = step.view;
  const auto check = [&](Bytes reply, const Request* request) -> Finding {
    const std::string_view text = node_error_text(reply);
    view.mark_property_checked("explained_errors");
    if (text.empty() || explains_error(step, text, request)) return std::nullopt;
    Violation violation = make_step_violation(
        view, "explained_errors",
        fmt::format("answers \"{}\", but no fault, timeout or limit explains that", text),
        text.substr(0, text.find(' ')));
    if (request != nullptr) violation.site.operations = {request->operation};
    return violation;
  };
  const auto relayed = peek_kind(view.received_frame) == wire::kFrameKindOf<wire::ForwardReply>
                           ? peek_fields<wire::ForwardReply>(view.received_frame)
                           : std::nullopt;
  for (const node::Reply& reply : view.replies) {
    if (relayed && std::ranges::equal(relayed->reply, reply.reply)) continue;
    if (Finding finding = check(reply.reply, step.timeline.request_of(reply))) return finding;
  }
  for (const node::Send& send : view.sends) {
    if (peek_kind(send.frame) != wire::kFrameKindOf<wire::ForwardReply>) continue;
    const auto forward_reply = peek_fields<wire::ForwardReply>(send.frame);
    if (Finding finding = forward_reply ? check(forward_reply->reply, nullptr) : std::nullopt) {
      return finding;
    }
  }
  return std::nullopt;
}

Finding ExplainedErrors::check_events(const Step& step) const {
  const StepView& view = step.view;
  std::string what;
  const auto check_space = [&](NodeId node) {
    if (may_lack_space(step.world.host(node))) return;
    what = fmt::format("reports that the disk of node {} is full", node.value);
  };
  for_each_event(
      view,
      [&](const raft::SteppedDown& event) {
        if (explains_step_down(step, event)) return;
        what = fmt::format("steps down for the reason {}", name_of(event.reason));
      },
      [&](const node::DiskFullChanged&) { check_space(view.node); },
      [&](const node::DataDropped&) { check_space(view.node); },
      [&](const node::MemberOutOfSpace& event) { check_space(event.member); });
  if (what.empty()) return std::nullopt;
  return make_step_violation(view, "explained_errors", what + ", but nothing has caused that");
}

bool ExplainedErrors::explains_step_down(const Step& step, const raft::SteppedDown& event) const {
  const StepView& view = step.view;
  if (view.raft == nullptr) return true;  // The node has left Raft in the same step.
  const Leader& leader = leaders_[view.node.value - 1];
  const node::Options& options = view.state->options();
  const Host& host = step.world.host(view.node);
  const auto has_answered_recently = [&](NodeId voter) {
    const auto at = leader.last_reply_at[voter.value - 1];
    return voter == view.node ||
           (at != Instant{} && view.clock - at < options.election_timeout_max);
  };
  switch (event.reason) {
    case raft::StepDownReason::newer_term:
      return view.term > event.term ||
             peek_kind(view.received_frame) == wire::kFrameKindOf<wire::Rebuild>;
    case raft::StepDownReason::lost_quorum:
      return options.check_quorum &&
             !view.raft->configuration().holds_for_majority(has_answered_recently);
    case raft::StepDownReason::stopping: return step.timeline.is_stopping();
    case raft::StepDownReason::disk_full: return may_lack_space(host);
    case raft::StepDownReason::disk_stalled:
      return may_lack_space(host) ||
             (leader.disk_busy_since &&
              view.clock - *leader.disk_busy_since >= options.election_timeout_max);
    case raft::StepDownReason::removed: return !view.raft->configuration().stays_voter(view.node);
  }
  return false;
}

}  // namespace snowflk::sim
