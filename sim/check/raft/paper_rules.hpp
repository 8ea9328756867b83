// The rule of Raft's paper that the author of a Raft should read when a property does not hold.
#pragma once

#include <string>
#include <string_view>

namespace snowflk::sim {

/// Empty if the paper has none.
std::string_view paper_rule_of(std::string_view property);

/// Whether a user's Raft is judged by `property`, so that it can be waived.
bool can_be_waived(std::string_view property);
/// The names of all these, with commas.
std::string waivable_properties();

}  // namespace snowflk::sim
