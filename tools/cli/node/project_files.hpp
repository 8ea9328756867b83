// The files of examples/new, which the command has wherever it is installed.
#pragma once

#include <span>
#include <string_view>

namespace snowflk::tools {

struct ProjectFile {
  std::string_view path;  // "go/raft.go"
  std::string_view text;
};
std::span<const ProjectFile> project_files();

}  // namespace snowflk::tools
