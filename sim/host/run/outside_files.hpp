// The real files and variables on which a run of a server depends. A trace records their hashes, so
// that a replay that differs can name what has changed.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "sim/host/base/target.hpp"

namespace snowflk::host {

/// By path, or by "$NAME" for a variable. A directory stands for the names in it.
using InputHashes = std::map<std::string, std::string>;

InputHashes hash_inputs(const Target& target, const std::vector<std::string>& outside_files);

/// A line for each input that differs from its recorded hash, up to a limit.
std::string describe_changed_inputs(const Target& target, const InputHashes& recorded);

}  // namespace snowflk::host
