// The layout of help texts. CLI11's own layout changes between its versions, but the man pages and
// the reference are generated from this one.
#pragma once

#include <memory>
#include <string>

#include <CLI/CLI.hpp>

namespace snowflk::host::cli {

std::shared_ptr<CLI::FormatterBase> make_help_formatter();
/// Breaks the lines of `text` at the width of the help.
std::string wrapped_help(const std::string& text);

}  // namespace snowflk::host::cli
