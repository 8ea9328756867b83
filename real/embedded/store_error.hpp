// Words a node's errors for the users of snowflk::Bitcask, who know of no server and no cluster.
#pragma once

#include <string_view>

#include "snowflk/bitcask.hpp"

namespace snowflk::real {

/// `text`: why a directory cannot be opened, why a node has halted, or its answer to a command.
BitcaskError store_error(std::string_view text);

}  // namespace snowflk::real
