// Shortens what the runtime of a language prints about its threads on SIGABRT.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::host::maelstrom {

/// Groups goroutines by the line of the program at which they are. Of other runtimes' text, it
/// keeps the beginning.
std::string summarize_stack_dumps(std::string_view dumps);

}  // namespace snowflk::host::maelstrom
