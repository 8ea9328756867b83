#include "tools/cli/base/path_conflict.hpp"

#include <filesystem>

#include <fmt/format.h>

namespace snowflk::host::cli {
namespace {

bool is_file(const std::string& path) { return !path.empty() && path != "-"; }

std::filesystem::path normalized_absolute_path(const std::string& path) {
  std::error_code error;
  auto found = std::filesystem::weakly_canonical(std::filesystem::absolute(path, error), error);
  return error ? std::filesystem::path{path} : found;
}

/// Whether both paths lead to the same file, which need not exist.
bool is_same_file(const std::string& a, const std::string& b) {
  std::error_code error;
  return std::filesystem::equivalent(a, b, error) ||
         normalized_absolute_path(a) == normalized_absolute_path(b);
}

}  // namespace

std::optional<std::string> find_path_conflict(const std::vector<OutputFile>& outputs,
                                              const std::string& input) {
  for (auto output = outputs.begin(); output != outputs.end(); ++output) {
    if (!is_file(output->path)) continue;
    if (is_file(input) && is_same_file(output->path, input)) {
      return fmt::format("{}: {} is the input, and would be overwritten", output->option,
                         output->path);
    }
    for (auto earlier = outputs.begin(); earlier != output; ++earlier) {
      if (!is_file(earlier->path) || !is_same_file(output->path, earlier->path)) continue;
      return fmt::format("{}: {} is also the output file of {}", output->option, output->path,
                         earlier->option);
    }
  }
  return std::nullopt;
}

}  // namespace snowflk::host::cli
