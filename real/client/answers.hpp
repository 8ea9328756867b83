// What Client and Node make of a node's reply.
#pragma once

#include <string_view>

#include "core/machine/error_codes.hpp"
#include "core/wire/resp_reply.hpp"
#include "snowflk/client.hpp"

namespace snowflk::real {

Received received(wire::RespValue value);

/// No reply of a user's type begins so in a session (core/machine/replica.cpp).
inline bool ends_session(std::string_view error) {
  return error.starts_with("NOSESSION ") || error.starts_with("OUTDATED ");
}

/// Whether a write goes without a session after this answer to the opening of one. The cluster has
/// an older version then, or a full disk that still takes deletions.
inline bool has_no_sessions(std::string_view error) {
  return machine::kind_told_by(error) == machine::ErrorKind::command ||
         error.starts_with("MISCONF");
}

}  // namespace snowflk::real
