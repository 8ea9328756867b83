// What a check reports when a promise is broken: which one, how severe it is, and a sentence for
// humans.
#pragma once

#include <string>
#include <string_view>

#include "core/base/describe.hpp"
#include "core/base/state.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim {

/// The values are the exit codes of the command.
enum class ViolationKind : u8 {
  mistake = 1,  // the scenario's script asks for something impossible; nothing is judged
  safety = 3,
  liveness = 4,
  linearizability = 5,
  nondeterminism = 6,
  assertion = 7
};
SNOWFLK_NAMES(ViolationKind, mistake, safety, liveness, linearizability, nondeterminism, assertion);

struct Violation {
  std::string property;  // the property that does not hold: "election_safety"
  ViolationKind kind = ViolationKind::safety;
  std::string sentence;  // with nodes, terms, indexes and the virtual time
  /// The broken rule, if one check covers several: "read-back-differs". Failures of the same
  /// property but of different rules count as different failures.
  std::string rule = {};
  std::string details = {};  // whole lines that follow the sentence; two runs may differ in them
  SNOWFLK_STATE(property, kind, sentence, rule, details);
};

}  // namespace snowflk::sim
