// Checks a user's store from outside: by what its nodes say, and by the history of its clients.
#pragma once

#include <map>

#include "sim/base/step_view.hpp"
#include "sim/check/checks.hpp"
#include "sim/history/linearizability.hpp"

namespace snowflk::sim {

struct StoreFront;

class StoreRules {
 public:
  Finding observe(const StepView& view, const StoreFront& front);
  [[nodiscard]] const StateCounts& reached() const { return reached_; }

 private:
  struct Said {
    std::string value;
    NodeId node;
    Instant at;
    u64 event = 0;
  };
  std::map<std::string, Said> agreed_;  // the first saying of each name
  StateCounts reached_;
};

/// The verdict also names the writes whose values its operations have seen.
LinearVerdict check_store_history(const History& history);
Finding store_linearizability(const History& history, CheckedProperties& checked);

}  // namespace snowflk::sim
