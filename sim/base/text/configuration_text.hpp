// A configuration in words: "voters n1 n2 n4 (joint with n1 n2 n3), learners n5".
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/raft/configuration.hpp"

namespace snowflk::sim {

std::string text_of(const raft::Configuration& members);
/// Nothing unless text_of() gives `text` for a configuration of nodes from 1 to `nodes`.
std::optional<raft::Configuration> parse_configuration(std::string_view text, u32 nodes);

}  // namespace snowflk::sim
