// Titles and descriptions of events for the HTML report.
#pragma once

#include <string>

#include "sim/base/record.hpp"

namespace snowflk::sim {
class World;
}

namespace snowflk::sim::page {

/// Describes the contents of an intact message. May be empty.
std::string frame_text(NodeId from, Bytes bytes);

/// The event's title, such as "append_entries from n1" or "disk op finished".
std::string event_title(const StepRecord& record);

/// The event's description, such as "n2 grants its vote in term 3". May be empty.
std::string event_text(const World& world, const StepRecord& record);

/// One line with a step's input and events, followed by the messages and disk operations that it
/// issues.
std::string step_details(const World& world, const StepRecord& record);

}  // namespace snowflk::sim::page
