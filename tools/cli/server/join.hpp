// What a node needs to know of its cluster before it starts, if `peers` does not say it.
#pragma once

#include <expected>

#include "real/config/config.hpp"

namespace snowflk::tools {

/// Completes `config` from the data directory, and from the node at `config.join` if the directory
/// does not know the members. It changes nothing on the disk.
std::expected<void, real::Failure> learn_of_cluster(real::Config& config);

}  // namespace snowflk::tools
