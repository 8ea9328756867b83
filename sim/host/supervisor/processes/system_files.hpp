// The files of the simulated operating system, in /dev, /etc, /proc and /sys. The real ones would
// describe the real machine, and differ between runs.
#pragma once

#include <string>
#include <string_view>

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::host {

// The build embeds these.
std::string_view guest_library();
std::string_view lock_library();

}  // namespace snowflk::host

namespace snowflk::supervisor {

struct SystemImage {
  u32 nodes = 0;
  std::string start_directory;  // the real directory in which the user has started snowflk
  std::string home;
  std::string_view guest_library;
  std::string_view lock_library{};  // for a machine with an Interleaver
};

/// For programs that start in the current directory. It has no lock library.
SystemImage system_image(u32 nodes);
void install_system_files(Machine& machine, const SystemImage& image);

/// The mappings that a program may know about, with the names that it knows.
std::vector<Mapping> visible_mappings(const Process& process);

}  // namespace snowflk::supervisor
