// Says at which command a user's type has ended the program, or does not return.
#pragma once

namespace snowflk::tools {

/// Handles signals such as SIGABRT. For programs that replicate a user's type.
void tell_crashes_of_user_code();

/// From now on, reports a command that has taken 10 seconds of processor time. A simulated run then
/// ends. No effect in programs without a user's type. A child process needs a call of its own.
void time_user_code();

}  // namespace snowflk::tools
