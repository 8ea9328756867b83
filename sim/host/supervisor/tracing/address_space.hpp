// Gives a new process the same memory layout in every run. Containers forbid personality(), so the
// supervisor moves what the kernel has placed at random.
#pragma once

#include <string>
#include <vector>

#include "sim/host/supervisor/tracing/tracee.hpp"

namespace snowflk::supervisor {

inline constexpr u64 kPageBytes = 4096;
/// The user and group of all simulated processes and files.
inline constexpr u32 kUserId = 1000;

struct Mapping {
  Address begin = 0;
  Address end = 0;
  std::string permissions{};  // such as "r-xp"
  u64 offset = 0;
  std::string name{};
};

/// All mappings of the thread's process, in address order.
std::vector<Mapping> mappings_of(const Tracee& tracee);

struct ProgramStart {
  std::string path;
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  std::string random_bytes;  // 16 of them
  u64 stack_bytes = 0;
};

/// Moves the program and its loader, and builds its stack. Later mappings are then placed alike in
/// each run. Returns the auxiliary vector. REQUIRES: the process has just been spawned.
std::vector<u64> lay_out_process(Tracee& tracee, const ProgramStart& start);

}  // namespace snowflk::supervisor
