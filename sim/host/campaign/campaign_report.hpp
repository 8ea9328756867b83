// Merged results as an HTML report that needs no other file, no network and no server.
#pragma once

#include <string>

#include "sim/host/campaign/campaign_merge.hpp"

namespace snowflk::host {

std::string html_report(const MergedResults& merged);

}  // namespace snowflk::host
