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
  /// Returns false, after printing why, if it cannot be made.
  bool make();
  [[nodiscard]] std::string file(std::string_view name) const;

 private:
  std::string path_;
};

}  // namespace snowflk::host
