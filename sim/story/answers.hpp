// How a client's operation has ended, and why it failed.
//
// A history does not keep the error with which a node refuses a request, so this class notes it
// when the node sends it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/base/history.hpp"
#include "sim/base/record.hpp"

namespace snowflk::sim::story {

class Answers {
 public:
  /// REQUIRES: it is called for every event of the run.
  void observe(const StepRecord& record);
  /// "client 1 gets OK for SET x 1", "client 2 learns that SET x 1 failed: BUSY ..."
  [[nodiscard]] std::string phrase(const Returned& returned, const History& history) const;

 private:
  std::map<u64, std::vector<OperationId>> arrived_;  // by connection, in the order of requests
  std::map<OperationId, std::string> errors_;
};

}  // namespace snowflk::sim::story
