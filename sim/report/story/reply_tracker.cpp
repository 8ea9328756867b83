#include "sim/report/story/reply_tracker.hpp"

#include <fmt/format.h>

#include "sim/report/story/phrases.hpp"

namespace snowflk::sim::story {

void ReplyTracker::observe(const StepRecord& record) {
  if (const auto* request = std::get_if<RequestArrived>(&record.what)) {
    operations_by_connection_[request->connection].push_back(request->operation);
  }
  for (const node::Reply& reply : record.effects->replies) {
    const std::string error = rejection_message(reply);
    const std::vector<OperationId>& operations = operations_by_connection_[reply.client.value];
    const u64 number = reply.request.value;  // Requests on a connection are numbered from 1.
    if (error.empty() || number == 0 || number > operations.size()) continue;
    errors_[operations[number - 1]] = error;
  }
}

std::string ReplyTracker::phrase(const Returned& returned, const History& history) const {
  const Operation& operation = history.operation(returned.operation);
  const std::string command = format_operation_command(history, operation);
  if (returned.outcome == Outcome::ok) {
    return fmt::format("client {} gets {} for {}", returned.client,
                       format_resp_reply(history.reply(operation)), command);
  }
  const auto error = errors_.find(returned.operation);
  if (returned.outcome == Outcome::failed) {
    // A definite failure without an error reply means that the client could not connect.
    return fmt::format("client {} learns that {} failed: {}", returned.client, command,
                       error == errors_.end() ? "its node is down" : error->second);
  }
  return fmt::format("client {} does not learn whether {} took effect", returned.client, command);
}

}  // namespace snowflk::sim::story
