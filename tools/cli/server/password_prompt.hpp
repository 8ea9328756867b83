// Reads a password from standard input. Command-line arguments would be visible to other users.
#pragma once

#include <string>
#include <string_view>

#include "real/os/fd.hpp"

namespace snowflk::host::cli {

/// Reads one line. At a terminal it shows `prompt`, and hides what is typed.
real::Result<std::string> prompt_for_password(std::string_view prompt);

}  // namespace snowflk::host::cli
