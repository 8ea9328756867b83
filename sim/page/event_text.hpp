// What the page says of an event, beside its kind.
#pragma once

#include <string>

#include "sim/base/record.hpp"

namespace snowflk::sim {
class World;
}

namespace snowflk::sim::page {

/// What a whole message says. May be empty.
std::string frame_text(NodeId from, Bytes bytes);

/// "append_entries from n1", "disk op finished"
std::string event_title(const StepRecord& record);

/// "n2 grants its vote in term 3; n1 is elected: leads term 3". May be empty.
std::string event_text(const World& world, const StepRecord& record);

}  // namespace snowflk::sim::page
