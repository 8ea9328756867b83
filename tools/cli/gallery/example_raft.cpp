#include "tools/cli/base/example_raft.hpp"

// Every header of the example must be included here, outside the namespace below.
#include <algorithm>
#include <array>
#include <cstdlib>
#include <set>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "sim/host/base/user_code.hpp"
#include "snowflk/codec.hpp"
#include "snowflk/protocol.hpp"

// The namespace keeps the example's names apart from those of programs that link this library.
namespace snowflk_example {
// Declares the example's main() as static, so that the compiler discards it.
[[maybe_unused]] static int main(int argc, char** argv);
#include "examples/my_raft.cpp"  // NOLINT(bugprone-suspicious-include)
}  // namespace snowflk_example

namespace snowflk::host::cli {

Exit run_with_example_raft(const Target& target, const Action& action) {
  // In a user's own executable, the flag would silently replace the compiled-in code under test.
  if (!target.provides(RequiredTarget::store)) {
    return fail_with(
        fmt::format("{}: this executable was built to test only {}; use snowflk itself (the "
                    "standard binary) for this flag",
                    kExampleRaftFlag, target.name()));
  }
  try {
    static_cast<void>(snowflk_example::mistake(""));
  } catch (const std::invalid_argument& unknown_name) {
    return fail_with(fmt::format("{}: {}", kExampleRaftFlag, unknown_name.what()));
  }
  const UserCodeGuard code{protocol_of<snowflk_example::MyRaft>()};
  Target example = code.target();
  // The commands that a failure report suggests must enable the same bug.
  const char* const bug = std::getenv("MISTAKE");  // NOLINT(concurrency-mt-unsafe)
  example.node_arguments.push_back(bug == nullptr || *bug == '\0'
                                       ? kExampleRaftFlag
                                       : fmt::format("{}={}", kExampleRaftFlag, bug));
  return action(example);
}

}  // namespace snowflk::host::cli
