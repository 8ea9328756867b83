// The refusal of a user's store, which may name another node.
#pragma once

#include <optional>
#include <string>

#include "core/base/types.hpp"

namespace snowflk::sim {

inline constexpr std::string_view kNotDone = "NOTDONE ask ";

inline std::string not_done_text(NodeId other) {
  return std::string{kNotDone} + (other.nobody() ? "again" : "n" + std::to_string(other.value));
}

/// The node that a reply names, or nobody.
inline NodeId node_to_ask(std::string_view reply) {
  const std::size_t at = reply.find(std::string{kNotDone} + 'n');
  if (at == std::string_view::npos) return {};
  return NodeId{static_cast<u32>(reply[at + kNotDone.size() + 1] - '0')};
}

}  // namespace snowflk::sim
