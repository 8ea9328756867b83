// The text form of a Raft configuration: "voters n1 n2 n4 (joint with n1 n2 n3), learners n5".
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/raft/configuration.hpp"

namespace snowflk::sim {

std::string text_of(const raft::Configuration& members);
/// The inverse of `text_of()`. Returns nullopt for any other text, or for ids outside 1 to `nodes`.
std::optional<raft::Configuration> parse_configuration(std::string_view text, u32 nodes);

}  // namespace snowflk::sim
