// Argument parsers for the commands that `parse_default_args()` cannot handle. They report the same
// errors as Redis, with the same precedence.
#pragma once

#include <type_traits>

#include "core/kv/parsed_command.hpp"

namespace snowflk::kv {

using ArgParserFunction = std::remove_pointer_t<ArgParser>;
ArgParserFunction parse_incr_args;
ArgParserFunction parse_decr_args;
ArgParserFunction parse_decrby_args;
ArgParserFunction parse_member_id_args;
ArgParserFunction parse_set_args;
ArgParserFunction parse_setex_args;
ArgParserFunction parse_getex_args;
ArgParserFunction parse_expire_args;
ArgParserFunction parse_setrange_args;
ArgParserFunction parse_bit_args;
ArgParserFunction parse_bitcount_args;
ArgParserFunction parse_copy_args;
ArgParserFunction parse_flush_args;
ArgParserFunction parse_scan_args;

}  // namespace snowflk::kv
