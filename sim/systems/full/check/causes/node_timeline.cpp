#include "sim/systems/full/check/causes/node_timeline.hpp"

#include <algorithm>

#include "core/machine/reply.hpp"
#include "core/node/node.hpp"

namespace snowflk::sim {

void NodeTimeline::begin_step(const StepRecord& record, const StepView& view) {
  if (view.booted) *this = {};
  if (clock_) own_time_ = own_time_ + (std::clamp(deadline_, *clock_, view.clock) - *clock_);
  clock_ = view.clock;
  is_stopping_ = is_stopping_ || view.stop_requested;
  if (const auto* request = std::get_if<RequestArrived>(&record.what)) {
    pending_.push_back({.client = {request->connection},
                        .id = {request->request},
                        .operation = request->operation,
                        .term = term_,
                        .arrived_at = view.clock,
                        .own_time_then = own_time_});
  } else if (const auto* gone = std::get_if<ClientDisconnected>(&record.what)) {
    std::erase_if(pending_, [&](const Request& it) { return it.client.value == gone->connection; });
  }
}

void NodeTimeline::end_step(const StepView& view) {
  for (const node::Reply& reply : view.replies) {
    if (const Request* request = request_of(reply)) {
      pending_.erase(pending_.begin() + (request - pending_.data()));
    }
  }
  deadline_ = view.deadline;
  previous_phase_ = view.raft != nullptr ? node::Phase::running : view.state->phase();
  if (view.raft == nullptr) return;
  term_ = view.term;
  configuration_index_ = view.raft->configuration_index();
}

const NodeTimeline::Request* NodeTimeline::request_of(const node::Reply& reply) const {
  const auto found = std::ranges::find_if(pending_, [&](const Request& request) {
    return request.client == reply.client && request.id == reply.request;
  });
  return found != pending_.end() ? &*found : nullptr;
}

std::string_view node_error_text(Bytes reply) {
  if (reply.empty() || reply[0] != static_cast<std::byte>(machine::ReplyKind::error)) return {};
  const auto decoded = machine::decode_reply(reply);
  const bool is_node_error = decoded && decoded->head().error != machine::ErrorKind::command;
  return is_node_error ? as_text(decoded->head().bytes) : std::string_view{};
}

}  // namespace snowflk::sim
