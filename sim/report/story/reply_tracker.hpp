// Describes the outcome of a client operation, including why it failed.
//
// The history does not store the error with which a node rejects a request, so this class records
// it when the node sends the reply.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/base/history.hpp"
#include "sim/base/record.hpp"

namespace snowflk::sim::story {

class ReplyTracker {
 public:
  /// Records request arrivals and error replies. Must be called for every event of the run.
  void observe(const StepRecord& record);
  /// Describes the outcome, such as "client 1 gets OK for SET x 1".
  [[nodiscard]] std::string phrase(const Returned& returned, const History& history) const;

 private:
  std::map<u64, std::vector<OperationId>> operations_by_connection_;  // in request order
  std::map<OperationId, std::string> errors_;
};

}  // namespace snowflk::sim::story
