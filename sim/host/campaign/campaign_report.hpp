// Merged results as a page of HTML that needs no other file, no network and no server.
#pragma once

#include <string>

#include "sim/host/campaign/campaign_merge.hpp"

namespace snowflk::tools {

std::string html_report(const Merged& merged);

}  // namespace snowflk::tools
