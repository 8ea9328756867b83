#include "sim/systems/in_memory/in_memory_system.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "core/kv/service.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/raft/node_options.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim {
namespace {

/// If the two option groups differ, sets `differing_key` to the scenario key of one differing
/// option.
template <class Group>
void find_difference(const Group& requested, const Group& supported, std::string& differing_key) {
  std::string_view name;
  apply_to_fields<Group>([&](const auto&... field) {
    ((name = requested.*field.member != supported.*field.member ? field.name : name), ...);
  });
  if (name.ends_with("_ns") || name.ends_with("_ppm")) name = name.substr(0, name.rfind('_'));
  if (!name.empty()) differing_key = fmt::format("{}.{}", Group::kName, name);
}

}  // namespace

std::optional<std::string> InMemoryNodes::settings_error(const WorldOptions& options) const {
  return node::invalid(node_options(options, NodeId{1}));
}

void InMemoryWorlds::restrict_options(WorldOptions& options) const {
  options.versions.clear();
  options.disk = {.write_mean = options.disk.write_mean,
                  .sync_mean = options.disk.sync_mean,
                  .read_mean = options.disk.read_mean,
                  .queued_counts_as_in_flight = options.disk.queued_counts_as_in_flight};
  FaultOptions& faults = options.faults;
  for (const FaultClassSpec& row : kFaultClassSpecs) {
    if (!options.system->faults->supports(row.kind)) faults.*row.every = Duration{0};
  }
  faults.wrong_members_ppm = faults.permanent_stall_ppm = 0;
  faults.waits_for_bootstrap = false;
  WorkloadOptions& workload = options.workload;
  workload.any_command_ppm = workload.msetnx_ppm = workload.session_ppm = workload.keyspace_ppm = 0;
  NodeSettings& node = options.node;
  node.bootstraps = node.leases = node.compacts_on_request = node.runs_connection_probe = false;
  node.initial_members = node.randomized_settings_ppm = node.crash_probe_budget_ppm = 0;
}

std::optional<std::string> InMemoryWorlds::unsupported_option(const WorldOptions& options) const {
  const kv::Service& service = kv::service_of(options.type);
  if (service.type() != nullptr) {
    return fmt::format("Raft-only nodes cannot replicate {}: that needs full nodes",
                       service.name());
  }
  return first_restricted_option(options);
}

std::optional<std::string> first_restricted_option(const WorldOptions& options) {
  WorldOptions supported = options;
  options.system->worlds->restrict_options(supported);
  std::string key = options.versions.empty() ? "" : "versions";
  for (const StartingLog& start : options.start) {
    if (!start.members.empty()) key = "start.members";
  }
  if (!options.system->has_properties(PropertyFamily::raft) && !options.start.empty()) {
    key = "start";
  }
  find_difference(options.network, supported.network, key);
  find_difference(options.disk, supported.disk, key);
  find_difference(options.faults, supported.faults, key);
  find_difference(options.workload, supported.workload, key);
  find_difference(options.node, supported.node, key);
  if (key.empty()) return std::nullopt;
  return fmt::format("\"{}\" is not supported by {}", key,
                     options.user_code != nullptr ? options.user_code->name : "Raft-only nodes");
}

void InMemoryWorlds::repair_mutated_options(const WorldOptions& before,
                                            WorldOptions& options) const {
  // Keep the timeouts unchanged, because a user's Raft may hard-code them.
  options.node.election_timeout_min = before.node.election_timeout_min;
  options.node.election_timeout_max = before.node.election_timeout_max;
  options.node.heartbeat_interval = before.node.heartbeat_interval;
  options.workload.value_bytes = options.workload.edge_ppm = options.workload.empty_ppm = 0;
  options.network.bytes_per_second = options.faults.corruptible_nodes_max = 0;
  restrict_options(options);
}

bool InMemoryFaults::can_crash_at_effect(std::string_view effect) const {
  return effect == "sync" || effect.starts_with("request_vote") ||
         effect.starts_with("append_entries");
}

// Excludes full and stalled disks, which in-memory nodes cannot detect.
std::vector<FaultyNode> InMemoryFaults::choose_permanent_faults(World& world) const {
  return choose_faulty_minority(world, {PermanentFault::disk_full, PermanentFault::disk_stalled});
}

System in_memory_defaults() {
  return {.worlds = instance_of<InMemoryWorlds>(),
          .faults = instance_of<InMemoryFaults>(),
          .traits = {.fixed_mode = Mode::protocol,
                     .ignored_options = {"read", "full", "park", "request", "segment", "batch",
                                         "cache"},
                     .routes_writes_to_leaders = true},
          // In-memory nodes run much faster than full nodes, so searches can afford more runs.
          .tuning = {.steps_per_work_unit = 3,
                     .seeds_per_reduction = 400,
                     .seeds_per_later_reduction = 400,
                     .long_schedule_steps = 300,
                     .shrinks_event_order = false}};
}

}  // namespace snowflk::sim
