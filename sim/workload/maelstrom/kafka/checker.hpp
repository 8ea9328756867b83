// Checks a history of the kafka workload.
#pragma once

#include "sim/workload/maelstrom/spec.hpp"

namespace snowflk::sim::maelstrom {

/// A poll's argument may lack a key of its result, if the position is not known.
std::optional<Violation> check_kafka_log(const History& history);
std::optional<Violation> check_committed_offsets(const History& history);

}  // namespace snowflk::sim::maelstrom
