// The scenarios that the program contains: all of scenarios/ but its regression tests.
#pragma once

#include <expected>
#include <string>

#include "sim/host/base/embedded_file.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/target.hpp"

namespace snowflk::host {

/// They are ordered by topic. sim/host/CMakeLists.txt writes the definition.
std::span<const EmbeddedFile> bundled_scenarios();

/// False if the program replicates a user's type, and the scenario needs the key-value store.
bool can_run(const Target& target, const EmbeddedFile& bundled);

/// Reads the file `name`. If there is none, returns the bundled scenario of that name.
std::expected<std::string, FileError> read_file_or_bundled(const Target& target,
                                                           const std::string& name);

}  // namespace snowflk::host
