// A short command can make every replica see and compute long values. So that work counts like the
// bytes of a request, and a client can have only a little of it under way.
#pragma once

#include "real/net/step_target.hpp"

namespace snowflk::real {

/// About how many bytes of values a command of the key-value store sees or computes, and does not
/// return. `longest`: the longest value that the client's unanswered commands may have made. The
/// call raises it for this command.
u64 estimate_work(Bytes command, const StepTarget& node, u64& longest);

}  // namespace snowflk::real
