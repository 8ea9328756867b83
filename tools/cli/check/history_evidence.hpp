// Whether a linearizable history had any chance of showing a violation.
#pragma once

#include "sim/base/history.hpp"
#include "sim/host/run/verdict.hpp"

namespace snowflk::host::cli {

Assessment assess_history(const sim::History& history);

}  // namespace snowflk::host::cli
