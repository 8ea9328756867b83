// A temporary directory for the files of one command.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::host {

/// The destructor removes the directory.
class ScratchDirectory {
 public:
  ScratchDirectory() = default;
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;
  ~ScratchDirectory();
  /// Creates the directory. Prints an error and returns false on failure.
  bool make();
  [[nodiscard]] std::string file(std::string_view name) const;

 private:
  std::string path_;
};

}  // namespace snowflk::host
