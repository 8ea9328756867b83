#include "sim/host/base/scratch_directory.hpp"

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>

#include "sim/host/base/output.hpp"

namespace snowflk::tools {

ScratchDirectory::~ScratchDirectory() {
  if (path_.empty()) return;
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

bool ScratchDirectory::make() {
  std::error_code error;
  path_ = (std::filesystem::temp_directory_path(error) / "snowflk-XXXXXX").string();
  if (!error && ::mkdtemp(path_.data()) != nullptr) return true;
  complain(fmt::format("{}: {}", path_, std::generic_category().message(errno)));
  path_.clear();
  return false;
}

std::string ScratchDirectory::file(std::string_view name) const {
  return (std::filesystem::path{path_} / name).string();
}

}  // namespace snowflk::tools
