#include "sim/check/rest/older_programs.hpp"

#include <fmt/format.h>

#include "core/node/membership/versions.hpp"
#include "sim/check/storage/metadata.hpp"

namespace snowflk::sim {

void keeps_older_programs_out(RestTrial& trial) {
  const World& world = trial.world();
  for (const NodeId node : world.member_ids()) {
    const Host& host = world.host(node);
    const u16 version = host.node.whole().versions().begun_by(host.node.applied_index()).second;
    if (version == 0 || !host.disk.damages().empty()) continue;
    trial.expect(is_too_new_for(host, static_cast<u16>(version - 1)),
                 fmt::format("an earlier version would open the directory of n{}", node.value));
  }
}

}  // namespace snowflk::sim
