// The files of examples/new, which the command has wherever it is installed.
#pragma once

#include "sim/host/base/embedded_file.hpp"

namespace snowflk::host {

std::span<const EmbeddedFile> project_files();

}  // namespace snowflk::host
