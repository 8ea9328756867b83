// Rewords a node's errors for users of snowflk::Bitcask, who have no server and no cluster.
#pragma once

#include <string_view>

#include "snowflk/bitcask.hpp"

namespace snowflk::real {

/// `text` is an error from opening the directory, a halt reason, or an error reply.
BitcaskError store_error(std::string_view text);

}  // namespace snowflk::real
