// Reads a password from standard input. No command takes one as an argument, where others see it.
#pragma once

#include <string>
#include <string_view>

#include "real/os/fd.hpp"

namespace snowflk::host::cli {

/// Reads one line. At a terminal it shows `prompt`, and hides what is typed.
real::Result<std::string> prompt_for_password(std::string_view prompt);

}  // namespace snowflk::host::cli
