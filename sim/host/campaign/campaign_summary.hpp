// The output of `campaign merge`: each kind of failure, each campaign's missing or incomplete
// shards, and a final line with the totals.
#pragma once

#include <string>

#include "sim/host/base/exit_codes.hpp"
#include "sim/host/campaign/campaign_merge.hpp"

namespace snowflk::host {

std::string summary_of(const MergedResults& merged);
/// 42 if a seed failed or a campaign tested nothing, else 8 if seeds were not run, else 0.
Exit exit_code_for(const MergedResults& merged);
/// Prints the warnings and the summary, and returns the exit code.
Exit print_summary(const MergedResults& merged);

}  // namespace snowflk::host
