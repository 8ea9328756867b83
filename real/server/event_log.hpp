// Writes the events of the node to the server's log.
#pragma once

#include <span>

#include "core/node/api/events.hpp"

namespace snowflk::real {

/// Elections have the level `info`, rot and refused messages `error`, most others `debug` or
/// `trace`.
void log_events(std::span<const node::Event> events);

}  // namespace snowflk::real
