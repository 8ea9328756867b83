// The scenarios compiled into the program: everything in scenarios/ except the regression tests.
#pragma once

#include <expected>
#include <string>

#include "sim/host/base/embedded_file.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/target.hpp"

namespace snowflk::host {

/// The bundled scenarios, ordered by topic. sim/host/CMakeLists.txt generates the definition.
std::span<const EmbeddedFile> bundled_scenarios();

/// Returns false if the scenario needs the key-value store but the target is a user-defined state
/// machine.
bool can_run(const Target& target, const EmbeddedFile& bundled);

/// Reads the file `name`. If there is none, returns the bundled scenario of that name.
std::expected<std::string, FileError> read_file_or_bundled(const Target& target,
                                                           const std::string& name);

}  // namespace snowflk::host
