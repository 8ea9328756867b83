#include "sim/systems/full/converge/type_switch.hpp"

#include <fmt/format.h>

#include "core/kv/service.hpp"
#include "core/node/membership/type_versions.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {

Finding check_version_switch(const World& world) {
  const u32 newest_version_number = world.options().type->newest_version();
  const NodeId leader = world.leader();
  if (leader.nobody()) return {};
  const u32 active_version = full_node(world, leader).replica().machine().type_version();
  if (active_version == newest_version_number) return {};
  std::string message = fmt::format(
      "all members have version {} of {}, but the cluster stays in version {}",
      newest_version_number, kv::service_of(world.options().type).name(), active_version);
  for (const NodeId member : world.member_ids()) {
    const std::string& failure = full_node(world, member).type_versions().failure();
    if (failure.empty()) continue;
    message += ": " + failure;
    break;
  }
  return violation_of("type_switch", message);
}

}  // namespace snowflk::sim
