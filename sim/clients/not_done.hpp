// The NOTDONE error with which a user's store rejects a request, optionally with a redirect.
#pragma once

#include <optional>
#include <string>

#include "core/base/types.hpp"

namespace snowflk::sim {

inline constexpr std::string_view kNotDoneErrorPrefix = "NOTDONE ask ";

inline std::string not_done_error_text(NodeId other) {
  return std::string{kNotDoneErrorPrefix} +
         (other.nobody() ? "again" : "n" + std::to_string(other.value));
}

/// The redirect target in `reply`, or an unset id.
inline NodeId redirect_target(std::string_view reply) {
  const std::size_t at = reply.find(std::string{kNotDoneErrorPrefix} + 'n');
  if (at == std::string_view::npos) return {};
  return NodeId{static_cast<u32>(reply[at + kNotDoneErrorPrefix.size() + 1] - '0')};
}

}  // namespace snowflk::sim
