// Converts the public NodeConfig into the server's Config.
#pragma once

#include "real/config/config.hpp"
#include "snowflk/node.hpp"

namespace snowflk::real {

/// Merges the configuration file, the settings map and the fields of `user_config`; later sources
/// win. Throws std::invalid_argument for an invalid value.
Config read_node_config(const NodeConfig& user_config, const kv::Service& service);
/// Completes `config` from the data directory and the cluster, and validates it. Throws
/// std::runtime_error if discovery fails, and std::invalid_argument for an invalid setting.
void complete_node_config(Config& config);

}  // namespace snowflk::real
