// What follows from the claims of a user's store (stores::Survives).
#pragma once

#include "sim/base/options.hpp"
#include "snowflk/store_node.hpp"

namespace snowflk::sim {

inline const stores::Survives& fault_model_of(const WorldOptions& options) {
  return options.user_code->store->survives;
}

u32 down_max(const stores::Survives& survives, u32 nodes);
u32 down_for_good_max(const stores::Survives& survives, u32 nodes);
inline bool bounds_delay(const stores::Survives& survives) { return survives.delay.count() != 0; }
inline bool may_pause(const stores::Survives& survives) {
  return survives.pauses && !bounds_delay(survives);
}
/// Whether a fault of this class can be within the claims.
bool is_claimed(FaultClass kind, const stores::Survives& survives, u32 nodes);

/// What is wrong with the claims, as a message.
std::optional<std::string> invalid(const stores::Survives& survives);

}  // namespace snowflk::sim
