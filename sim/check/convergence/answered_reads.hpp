// A quiescent cluster answers each read.
#pragma once

#include <optional>

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// An answer takes a fraction of this: a client that waits this long gets it if there is one.
inline constexpr Duration kAnswerTimeout = seconds(3);

/// The final read that must have an answer and has none. The exceptions:
/// - an impatient client may leave while its answer is in flight;
/// - a read may find corruption, and then that node stops answering others too;
/// - a single node refuses the read of a damaged value;
/// - the clients can send more reads at once than a node lets wait.
std::optional<Clients::FinalRead> unanswered_read(const World& world);

}  // namespace snowflk::sim
