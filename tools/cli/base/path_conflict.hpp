// Detects a command line that would overwrite its input, or write two outputs to one file.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace snowflk::host::cli {

/// A file that an option tells the command to write.
struct OutputFile {
  std::string_view option;  // "--trace"
  const std::string& path;  // borrowed; empty or "-": no file
};

/// Returns an error message if an output is the same file as `input` or as another output, however
/// their paths are spelled.
std::optional<std::string> find_path_conflict(const std::vector<OutputFile>& outputs,
                                              const std::string& input);

}  // namespace snowflk::host::cli
