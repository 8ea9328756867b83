// The project templates of examples/new, embedded in the executable.
#pragma once

#include "sim/host/base/embedded_file.hpp"

namespace snowflk::host {

std::span<const EmbeddedFile> project_files();

}  // namespace snowflk::host
