// Splits shell text into words, closely enough to find the paths in it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace snowflk::host {

/// Removes quotes, and expands ~, $NAME and ${NAME}. Leaves out operators, comments and the targets
/// of output redirections. Executes nothing, and accepts any text.
std::vector<std::string> split_shell_words(std::string_view text);

}  // namespace snowflk::host
