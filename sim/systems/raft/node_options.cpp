#include "sim/systems/raft/node_options.hpp"

#include <array>
#include <string>

#include "core/kv/command.hpp"

namespace snowflk::sim {

node::Options node_options(const WorldOptions& options, NodeId self) {
  node::Options result;
  result.type = options.type;
  result.cluster = ClusterId{kSimulatedClusterId};
  result.self = self;
  result.voters = initial_members(options);
  result.joins = self.value > initial_member_count(options);
  result.bootstrap = true;
  result.election_timeout_min = options.node.election_timeout_min;
  result.election_timeout_max = options.node.election_timeout_max;
  result.heartbeat_interval = options.node.heartbeat_interval;
  result.park_timeout = options.node.park_timeout;
  result.request_timeout = options.node.request_timeout;
  result.segment_bytes = options.node.segment_bytes;
  result.batch_bytes_max = options.node.batch_bytes_max;
  result.value_cache_bytes = options.node.value_cache_bytes;
  result.bounds = static_cast<const NodeBounds&>(options.node);
  result.version = initial_version(options, self);
  result.always_sends_handshake = options.node.bootstraps || members_may_change(options);
  if (!options.node.bootstraps) result.first_version = lowest_initial_version(options);
  result.check_quorum = options.node.check_quorum;
  result.leader_stickiness = options.node.leader_stickiness;
  result.joint_changes = options.node.joint_changes;
  result.leases = options.node.leases;
  result.drift_ppm_max = options.node.lease_drift_ppm;
  result.compacts_on_request = options.node.compacts_on_request;
  result.scrub_interval = options.node.scrub_interval;
  result.check_expensive_invariants = options.check_expensive_invariants;
  return result;
}

std::vector<std::byte> preloaded_entry_payload(LogIndex index) {
  std::vector<std::byte> command;
  const std::string value = std::to_string(index.value);
  const std::array<std::string_view, 3> words{"SET", "x", value};
  const auto encoded = kv::encode_command(words, command);
  SNOWFLK_ASSERT(encoded.has_value());
  return command;
}

}  // namespace snowflk::sim
