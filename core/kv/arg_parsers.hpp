// Argument parsers for the commands that `parse_default_args()` cannot handle. They report the same
// errors as Redis, with the same precedence.
#pragma once

#include <type_traits>

#include "core/kv/parsed_command.hpp"

namespace snowflk::kv {

using Reader = std::remove_pointer_t<ArgParser>;
Reader read_incr;
Reader read_decr;
Reader read_decrby;
Reader read_members;
Reader read_set;
Reader read_setex;
Reader read_getex;
Reader read_expire;
Reader read_setrange;
Reader read_bit;
Reader read_bitcount;
Reader read_copy;
Reader read_flush;
Reader read_scan;

}  // namespace snowflk::kv
