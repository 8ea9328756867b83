// The scenarios that the program contains: all of scenarios/ but its regression tests.
#pragma once

#include <expected>
#include <span>
#include <string>
#include <string_view>

#include "tools/cli/base/files.hpp"

namespace snowflk::tools {

struct BundledScenario {
  std::string_view topic;  // its folder: "replication"
  std::string_view name;   // "figure8"
  std::string_view text;
};

/// They are ordered by topic. tools/CMakeLists.txt writes the definition.
std::span<const BundledScenario> bundled_scenarios();

/// False if the program replicates a user's type, and the scenario needs the key-value store.
bool can_run(const BundledScenario& bundled);

/// Reads the file `name`. If there is none, returns the bundled scenario of that name.
std::expected<std::string, FileProblem> read_file_or_bundled(const std::string& name);

}  // namespace snowflk::tools
