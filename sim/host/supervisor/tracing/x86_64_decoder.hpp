// Finds instructions in machine code.
#pragma once

#include <string_view>
#include <vector>

namespace snowflk::supervisor::cpu {

/// The offsets of the direct calls in the code of a whole function. A breakpoint in the middle of
/// an instruction would corrupt it, so there are none unless all of the function can be decoded.
std::vector<std::size_t> find_calls(std::string_view function);

}  // namespace snowflk::supervisor::cpu
