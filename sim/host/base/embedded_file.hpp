// A file that the build compiles into the program (cmake/embed.cmake).
#pragma once

#include <span>
#include <string_view>

namespace snowflk::host {

struct EmbeddedFile {
  std::string_view path;  // "replication/figure8.json"
  std::string_view text;

  /// The directory part of `path`, such as "replication".
  [[nodiscard]] std::string_view folder() const { return path.substr(0, path.rfind('/')); }
  /// The file name without its extension, such as "figure8".
  [[nodiscard]] std::string_view stem() const {
    return path.substr(0, path.rfind('.')).substr(path.rfind('/') + 1);
  }
};

}  // namespace snowflk::host
