// Checks that an older binary would reject each data directory, because it would otherwise skip
// newer commands in the log. Inspects the metadata only; no older binary is run.
#include <fmt/format.h>

#include "core/node/membership/versions.hpp"
#include "sim/systems/full/check/storage/disk_rules.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {

void check_downgrade_rejected(QuiescentProbe& probe) {
  const World& world = probe.world();
  for (const NodeId node : world.member_ids()) {
    const Host& host = world.host(node);
    const u16 version =
        full_node(host).versions().last_activation_at(host.replica().applied_index()).second;
    if (version == 0 || !host.disk.damages().empty()) continue;
    probe.expect(is_too_new_for(host, static_cast<u16>(version - 1)),
                 fmt::format("an earlier version would open the directory of n{}, though it must "
                             "reject the newer format (the cluster uses protocol version {})",
                             node.value, version));
  }
}

}  // namespace snowflk::sim
