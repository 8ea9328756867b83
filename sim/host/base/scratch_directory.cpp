#include "sim/host/base/scratch_directory.hpp"

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"

namespace snowflk::host {

ScratchDirectory::~ScratchDirectory() {
  if (path_.empty()) return;
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

bool ScratchDirectory::make() {
  std::error_code error;
  path_ = (std::filesystem::temp_directory_path(error) / "snowflk-XXXXXX").string();
  if (!error && ::mkdtemp(path_.data()) != nullptr) return true;
  print_error(make_io_error(path_, errno).message);
  path_.clear();
  return false;
}

std::string ScratchDirectory::file(std::string_view name) const {
  return (std::filesystem::path{path_} / name).string();
}

}  // namespace snowflk::host
