// Writes the events of the node to the server's log.
#pragma once

#include <span>

#include "core/io/events.hpp"

namespace snowflk::real {

/// Logs elections at `info`, corruption and protocol violations at `error`, and most other events
/// at `debug` or `trace`.
void log_events(std::span<const node::Event> events);

}  // namespace snowflk::real
