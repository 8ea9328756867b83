// Checks that a quiescent cluster answers every read. The history checkers verify the values.
#pragma once

#include <optional>

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Far longer than any reply takes, so a client that waits this long cannot miss one.
inline constexpr Duration kFinalReplyTimeout = seconds(3);

/// Returns a final read that should have been answered but was not. A read is exempt if:
/// - its client's timeout is so short that the reply may still have been in flight;
/// - its node no longer participates, e.g. because a read detected corruption;
/// - a single-node cluster rejected it because the value is corrupt;
/// - it was rejected and the clients can issue more concurrent reads than a node will queue.
std::optional<Clients::FinalRead> unanswered_read(const World& world);

}  // namespace snowflk::sim
