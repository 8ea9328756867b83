// Detects histories that are linearizable only because they are too weak to reveal a bug.
#pragma once

#include "sim/base/history.hpp"
#include "sim/host/run/verdict.hpp"

namespace snowflk::host::cli {

Assessment assess_history(const sim::History& history);

}  // namespace snowflk::host::cli
