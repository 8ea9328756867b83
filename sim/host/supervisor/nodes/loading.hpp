// An *image* is a process that has loaded its program, and has then been stopped for good. Later
// runs fork it, which is far faster than loading an interpreter again.
#pragma once

#include <map>

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

/// Whether the thread's call is part of loading: it depends on no run, and changes only state that
/// fork_image() copies.
bool is_loading_call(const Thread& thread);

/// Makes a copy of the image's process the first one of `machine`. `files` maps the image's
/// standard streams to those of the copy. REQUIRES: `image` has made only loading calls.
void fork_image(Thread& image, Machine& machine, std::map<const File*, FilePtr> files);

}  // namespace snowflk::supervisor
