// What a hunt leaves and prints: the files of its failures, and its summary.
#pragma once

#include <string>

#include "sim/hunt/hunt.hpp"
#include "tools/cli/base/exit_codes.hpp"

namespace snowflk::tools {

struct HuntOutput {
  std::string failures = ".";  // a directory, or "none"
  bool no_shrink = false;
  bool json = false;
};

/// Returns the exit code of the hunt.
Exit report_hunt(const sim::hunt::Crew& crew, const sim::hunt::Tally& tally,
                 const HuntOutput& output);

Exit exit_of_violation(const sim::Violation& violation);

}  // namespace snowflk::tools
