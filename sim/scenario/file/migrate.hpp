// Converts the scenarios of release 0.4 and earlier to the current format. No other code knows the
// older formats.
#pragma once

#include <optional>

#include "sim/scenario/syntax/json.hpp"

namespace snowflk {
struct AnyProtocol;
}

namespace snowflk::sim::scenario {

/// Migrates an unvalidated `file` that has no "format": renames its keys, and spells out the
/// defaults that it relied on. Whatever release it named, its nodes then run the current one.
/// `user_code` is the user's Raft or store that the file will run, or null. Invalid values are left
/// for the parser to report.
std::optional<ParseError> migrate(Value& file, const AnyProtocol* user_code);

/// Records in `file` that an earlier generator drew the world that it was saved for from `seed`.
void mark_world_as_lost(Value& file, u64 seed);

}  // namespace snowflk::sim::scenario
