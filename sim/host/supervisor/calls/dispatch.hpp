// Finds the handler of a thread's current call.
#pragma once

#include <string_view>

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

/// Throws a Limit for a call that is not simulated.
Result dispatch_call(Thread& thread);
std::string_view current_call_name(const Thread& thread);

}  // namespace snowflk::supervisor
