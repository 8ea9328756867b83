// Names the code that decides what a seed does.
#pragma once

#include <string>

#include "sim/host/base/target.hpp"

namespace snowflk::tools {

/// build_id(). In a program with a user's type or Raft, its name and a hash of the program's file
/// follow: "0.2.0+1a2b3c4d5e6f.MyRaft.9f3c01d2". So results from before an edit do not count after
/// it.
std::string program_id(const Target& target);

}  // namespace snowflk::tools
