// What a hunt leaves and prints: the files of its failures, and its summary.
#pragma once

#include <string>

#include "sim/host/hunt/hunt_run.hpp"

namespace snowflk::tools {

struct HuntOutput {
  std::string failures = ".";  // a directory, or "none"
  bool no_shrink = false;
  bool json = false;
};

/// Returns the exit code of the hunt.
Exit report_hunt(const Target& target, const sim::hunt::Subject& subject,
                 const SearchDriver& driver, const sim::hunt::Tally& tally,
                 const HuntOutput& output);

}  // namespace snowflk::tools
