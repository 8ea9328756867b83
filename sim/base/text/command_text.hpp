// Formats logged commands as a client would type them.
#pragma once

#include <string>
#include <string_view>

#include "core/base/types.hpp"

namespace snowflk::machine {
class Type;
}

namespace snowflk::sim {

/// Keys and values longer than this are truncated for display.
inline constexpr std::size_t kArgumentDisplayBytesMax = 24;

/// Appends a key or a value to a line. It is quoted unless it is one short, printable word.
void append_value(std::string& text, std::string_view value);
/// Appends `value` in quotes. Short UTF-8 text is not escaped.
void append_quoted_value(std::string& text, std::string_view value);
/// The words that a client would type for `payload`; "command" if it cannot be decoded.
std::string format_payload(const machine::Type* machine_type, Bytes payload);

}  // namespace snowflk::sim
