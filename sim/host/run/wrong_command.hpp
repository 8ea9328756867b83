// Names the right command for a file that was passed to the wrong one.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::host {

enum class InputFileKind : u8 { scenario, trace, chain, journal, history };

/// Returns an error message if `text` is recognizably of another kind than `expected`. Call it only
/// after parsing has failed, because it may parse the whole text again.
std::optional<std::string> wrong_command_message(const std::string& file, std::string_view text,
                                                 InputFileKind expected);

/// What to append to the error for an unexpected argument; empty unless it is a known kind of file.
std::string unexpected_argument_hint(const std::string& word);

}  // namespace snowflk::host
