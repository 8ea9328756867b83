// Says in a sentence who does not take part because of a lost disk, for the log and for INFO.
#pragma once

#include <string>

#include "core/node/node.hpp"

namespace snowflk::real {

/// Empty: all members count.
std::string membership_note(const node::Node& node);
/// Whose state differed in the last comparison, in a sentence; empty: nobody's.
std::string divergence_note(const node::Node& node);

}  // namespace snowflk::real
