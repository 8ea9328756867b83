#include "sim/systems/user/fault_model.hpp"

#include <bit>

#include "sim/base/time/clock.hpp"
#include "sim/systems/user/user_node.hpp"

namespace snowflk::sim {
namespace {

u32 resolve_node_limit(u32 declared_limit, u32 nodes) {
  return declared_limit == stores::kMinority ? (nodes - 1) / 2 : std::min(declared_limit, nodes);
}

void limit_network(const stores::Survives& fault_model, NetworkOptions& network) {
  network.flip_ppm = 0;  // Corrupt frames are dropped, so a bit flip would only add loss.
  if (!fault_model.loss) network.loss_ppm = network.queue_max = 0;
  if (!fault_model.duplicates) {
    network.duplicate_ppm = network.straggler_ppm = network.late_answer_ppm = 0;
  }
  if (!fault_model.reordering) network.reorder_ppm = 0;
  if (!fault_model.reordering || has_delay_bound(fault_model)) {
    network.tail_ppm = network.straggler_ppm = network.late_answer_ppm = 0;
  }
  if (!has_delay_bound(fault_model)) return;
  // A random delay exceeds 32 times its mean once in 10^14 messages.
  const Duration maximum{fault_model.delay.count()};
  network.delay_min = std::min(network.delay_min, maximum / 2);
  network.delay_mean = std::min(network.delay_mean, (maximum - network.delay_min) / 32);
}

}  // namespace

stores::Survives fault_model_of(const AnyProtocol& code) {
  if (code.store != nullptr) return code.store->survives;
  return code.survives != nullptr ? *code.survives : stores::Survives{};
}

u32 permanently_down_max(const stores::Survives& fault_model, u32 nodes) {
  return std::min({resolve_node_limit(fault_model.down_for_good, nodes),
                   resolve_node_limit(fault_model.down, nodes), nodes - 1});
}

u32 nodes_down_max(const stores::Survives& fault_model, u32 nodes) {
  return fault_model.restarts ? resolve_node_limit(fault_model.down, nodes)
                              : permanently_down_max(fault_model, nodes);
}

bool fault_model_allows(FaultClass kind, const stores::Survives& fault_model, u32 nodes) {
  using enum FaultClass;
  const auto is_fault_kind_among = [&](auto... kinds) { return ((kind == kinds) || ...); };
  const u32 down = nodes_down_max(fault_model, nodes);
  const bool allows_link_clogs = fault_model.reordering && !has_delay_bound(fault_model);
  if (is_fault_kind_among(process_crash, machine_crash, crash_at_io)) return down != 0;
  if (kind == crash_loop) return down != 0 && fault_model.restarts;
  if (kind == power_cut) return down == nodes;
  if (is_fault_kind_among(pause, stall)) return may_pause(fault_model);
  if (is_fault_kind_among(partition, one_way_partition, shape, forced_leader_change,
                          message_type_loss)) {
    return fault_model.loss;
  }
  if (kind == jam) return allows_link_clogs;
  if (kind == rolling_partition) return allows_link_clogs && fault_model.loss;
  if (kind == clock_jump) return fault_model.clock_jumps;
  if (kind == drift_change) return fault_model.drift_ppm != 0;
  return is_fault_kind_among(client_partition, reset, targeted);
}

std::optional<std::string> invalid(const stores::Survives& fault_model) {
  const auto is_within = [](stores::Time time, Duration minimum, Duration maximum) {
    return minimum.value <= time.count() && time.count() <= maximum.value;
  };
  if (fault_model.drift_ppm > kDriftPpmMax) {
    return "the fault model's drift_ppm must be at most 50000";
  }
  if (has_delay_bound(fault_model) && !is_within(fault_model.delay, milliseconds(5), seconds(10))) {
    return "the fault model's delay must be 0, or between 5 ms and 10 s";
  }
  if (!is_within(fault_model.served_within, seconds(1), seconds(600))) {
    return "the fault model's served_within must be between 1 s and 600 s";
  }
  return std::nullopt;
}

void remove_excluded_faults(const stores::Survives& fault_model, WorldOptions& options) {
  FaultOptions& faults = options.faults;
  for (const FaultClassSpec& spec : kFaultClassSpecs) {
    if (!fault_model_allows(spec.kind, fault_model, options.nodes)) {
      faults.*spec.every = Duration{0};
    }
  }
  faults.clock_leap = Duration{0};
  if (!fault_model.repeated_values) options.workload.distinct_values = 0;
  if (!fault_model.any_text) options.workload.odd_text_ppm = 0;
  if (faults.permanent_faults_max != 0) {
    faults.permanent_faults_max = permanently_down_max(fault_model, options.nodes);
  }
  limit_network(fault_model, options.network);
  options.clock = {.drift_ppm_max = std::min(options.clock.drift_ppm_max, fault_model.drift_ppm),
                   .wall_offset_max = {}};
}

u32 down_node_mask(const World& world) {
  u32 down = 0;
  for (const Host& node_host : world.supervisor().hosts()) {
    const auto& node = dynamic_cast<const UserNode&>(*node_host.node);
    if (node_host.running ? node.is_recovering() : node_host.starts != 0) {
      down |= node_mask_of(node_host.id);
    }
  }
  return down;
}

bool may_crash(const World& world, NodeId node) {
  return std::cmp_less_equal(std::popcount(down_node_mask(world) | node_mask_of(node)),
                             nodes_down_max(fault_model_of(world.options()), world.size()));
}

std::vector<FaultyNode> draw_permanent_crashes(World& world) {
  const stores::Survives& fault_model = fault_model_of(world.options());
  const u32 max_crashes = std::min(world.options().faults.permanent_faults_max,
                                   permanently_down_max(fault_model, world.size()));
  std::vector<FaultyNode> crashed_nodes;
  u32 down = down_node_mask(world);
  for (u32 attempt = 0; attempt < max_crashes; ++attempt) {
    const NodeId node{static_cast<u32>(1 + world.faults().healing_stream().below(world.size()))};
    if (std::cmp_greater(std::popcount(down | node_mask_of(node)),
                         nodes_down_max(fault_model, world.size()))) {
      continue;
    }
    down |= node_mask_of(node);
    crashed_nodes.push_back({.node = node, .fault = PermanentFault::down});
  }
  return crashed_nodes;
}

}  // namespace snowflk::sim
