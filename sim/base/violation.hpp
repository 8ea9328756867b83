// A property violation, as reported by a checker.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"
#include "sim/base/history.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

/// Each value is the process exit code for that kind of violation.
enum class ViolationKind : u8 {
  mistake = 1,  // a scenario step cannot be executed, so there is no verdict
  safety = 3,
  liveness = 4,
  linearizability = 5,
  nondeterminism = 6,
  assertion = 7,
  limit = 8  // the simulator cannot control a program, so there is no verdict
};
SNOWFLK_NAMES(ViolationKind, mistake, safety, liveness, linearizability, nondeterminism, assertion,
              limit);

inline constexpr std::string_view kLimitHeading = "no verdict, because of a limit of the simulator";

constexpr bool is_verdict(ViolationKind kind) {
  return kind != ViolationKind::mistake && kind != ViolationKind::limit;
}

/// Where a violation happened, if a checker detects it only later. The failure report starts there.
struct ViolationSite {
  std::vector<OperationId> operations = {};  // the operations with wrong replies, or else:
  NodeId node = {};                          // a node whose state was wrong ...
  EventId event = {};                        // ... after this event
};

struct Violation {
  std::string property;  // the property that does not hold: "election_safety"
  ViolationKind kind = ViolationKind::safety;
  std::string sentence;  // the message, with nodes, terms, indexes and virtual time
  /// The broken rule, if one check covers several: "read-back-differs". Failures of the same
  /// property but of different rules count as different failures.
  std::string rule = {};
  std::string details = {};  // extra lines after the message; may differ between runs
  ViolationSite site = {};
  SNOWFLK_STATE(property, kind, sentence, rule, details, SNOWFLK_NOT_STATE(site));
};

}  // namespace snowflk::sim
