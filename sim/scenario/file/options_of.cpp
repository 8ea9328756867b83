// Computes a scenario's options: the file's settings override the defaults or the generated values.
#include <algorithm>
#include <type_traits>

#include "core/base/assert.hpp"
#include "core/node/api/options.hpp"
#include "sim/base/system.hpp"
#include "sim/scenario/file/forms.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/syntax/reference.hpp"
#include "sim/scenario/syntax/values.hpp"
#include "sim/workload/swarm/fit.hpp"
#include "sim/workload/swarm/swarm.hpp"

namespace snowflk::sim::scenario {
namespace {

template <class Member>
void assign(const Value& value, std::string_view field, Member& member) {
  if constexpr (std::is_same_v<Member, Duration>) {
    member = *parse_duration(value.text);
  } else if constexpr (std::is_same_v<Member, bool>) {
    member = value.boolean;
  } else if (field.ends_with("_ppm")) {
    const Ratio fraction = *parse_ratio(value.text);
    SNOWFLK_ASSERT(kPartsPerMillion % fraction.denominator == 0);
    member = static_cast<Member>(fraction.numerator * (kPartsPerMillion / fraction.denominator));
  } else {
    member = static_cast<Member>(value.integer);
  }
}

/// Overwrites the fields of `options` that the file sets.
template <class Options>
void apply(const Value& file, Options& options) {
  const Value* group = file.find(Options::kName);
  if (group == nullptr) return;
  for_each_field(options, [&]<class Member>(std::string_view field, Member& member) {
    if (const Value* value = group->find(key_of_field(field))) assign(*value, field, member);
  });
}

void apply_duration(const Value& file, std::string_view key, Duration& member) {
  if (const Value* value = file.find(key)) member = *parse_duration(value->text);
}

bool file_sets_option(const Value& file, std::string_view group, std::string_view key) {
  return file.find(group, key) != nullptr;
}

/// Whether the scenario may name nodes. The parser checked these names against scenario.nodes, so
/// the cluster must have at least so many.
bool refers_to_nodes(const Scenario& scenario) {
  return !scenario.script.empty() || !scenario.start.empty() || !scenario.versions.empty() ||
         std::ranges::any_of(scenario.expect, [](const ScenarioExpectation& expectation) {
           return expectation.node.number != 0 || expectation.other.number != 0;
         });
}

void limit_faulty_nodes(const Value& file, WorldOptions& options) {
  const u32 minority_size = options.nodes - (options.nodes / 2 + 1);  // a majority stays undamaged
  u32& maximum = options.faults.corruptible_nodes_max;
  // Only one kind of generated single-node world enables corruption, and does so deliberately.
  const bool is_generated_single_node = options.nodes == 1 && file.find("nodes") == nullptr;
  if (!file_sets_option(file, "faults", "corruptible_nodes_max") && !is_generated_single_node) {
    maximum = std::min(maximum, options.safety_only ? options.nodes : minority_size);
  }
  if (file.find("nodes") == nullptr) maximum = std::min(maximum, options.nodes);
  if (!file_sets_option(file, "disk", "weak_nodes")) {
    options.disk.weak_nodes = std::min(options.disk.weak_nodes, options.nodes);
  }
  if (!file_sets_option(file, "faults", "permanent_faults_max")) {
    options.faults.permanent_faults_max =
        std::min(options.faults.permanent_faults_max, minority_size);
  }
}

void reconcile_timeouts(const Value& file, NodeSettings& node) {
  const bool min = file_sets_option(file, "node", "election_timeout_min");
  const bool max = file_sets_option(file, "node", "election_timeout_max");
  const bool sets_heartbeat = file_sets_option(file, "node", "heartbeat_interval");
  Duration& minimum = node.election_timeout_min;
  Duration& maximum = node.election_timeout_max;
  if (!min && max) minimum = std::min(minimum, maximum);
  if (!min && sets_heartbeat && minimum <= node.heartbeat_interval) {
    minimum = node.heartbeat_interval * 3;
    if (max) minimum = std::min(minimum, maximum);
  }
  if (!max && maximum < minimum) maximum = minimum * 2;
  if (!sets_heartbeat && node.heartbeat_interval >= minimum) node.heartbeat_interval = minimum / 3;
}

void reconcile_sizes(const Value& file, NodeSettings& node) {
  const bool sets_segment = file_sets_option(file, "node", "segment_bytes");
  const bool sets_batch = file_sets_option(file, "node", "batch_bytes_max");
  if (!sets_batch) node.batch_bytes_max = std::min(node.batch_bytes_max, node.segment_bytes / 4);
  constexpr u64 kSegmentAlignment = 4096;
  const u64 segment_bytes_min =
      (node.batch_bytes_max * 4 + kSegmentAlignment - 1) / kSegmentAlignment * kSegmentAlignment;
  if (!sets_segment && sets_batch) {
    node.segment_bytes = std::max(node.segment_bytes, segment_bytes_min);
  }
}

/// A file that sets the node count or refers to nodes expects all of them to be members.
void reconcile_membership(const Scenario& scenario, WorldOptions& options) {
  const Value& file = scenario.file;
  const bool has_fixed_members = file.find("nodes") != nullptr || refers_to_nodes(scenario);
  if (!has_fixed_members || file_sets_option(file, "node", "initial_members")) return;
  options.node.initial_members = 0;
  if (!file_sets_option(file, "faults", "membership_change_every")) {
    options.faults.membership_change_every = Duration{0};
  }
}

/// Adjusts generated options that conflict with those set in the file.
void reconcile_generated_options(const Scenario& scenario, WorldOptions& options) {
  // If the file adds its own faults, the cluster may be unable to detect a disk rollback.
  const bool file_adds_faults = has_any_key(scenario.file, {"network", "disk", "faults", "script"});
  if (file_adds_faults && !file_sets_option(scenario.file, "faults", "roll_back_every")) {
    options.faults.roll_back_every = Duration{0};
  }
  // Resolving a divergence needs a majority of correct replicas, which permanent faults may
  // prevent.
  if (options.faults.permanent_faults_max != 0 &&
      !file_sets_option(scenario.file, "faults", "diverge_every")) {
    options.faults.diverge_every = Duration{0};
  }
  reconcile_membership(scenario, options);
  limit_faulty_nodes(scenario.file, options);
  reconcile_timeouts(scenario.file, options.node);
  reconcile_sizes(scenario.file, options.node);
}

/// The length of the fault phase if the file has neither a script nor a "duration".
constexpr Duration kDefaultFaultPhase = seconds(10);

bool has_fault_or_workload_keys(const Value& file) {
  return has_any_key(file, {"network", "disk", "clock", "faults", "workload"});
}

}  // namespace

NodeSettings default_node_settings() {
  // With a server's 64 MiB segments, no short run would take a snapshot, and a run with crashes
  // would take seven times as long.
  NodeSettings node;
  node.election_timeout_min = milliseconds(500);
  node.election_timeout_max = seconds(1);
  node.heartbeat_interval = milliseconds(100);
  node.park_timeout = seconds(2);
  node.request_timeout = seconds(5);
  node.lease_drift_ppm = node::Options{}.drift_ppm_max;
  node.bootstraps = true;
  return node;
}

WorldOptions fault_free_options(const Scenario& scenario) {
  WorldOptions options;
  options.node = default_node_settings();
  options.node.bootstraps = scenario.start.empty() && scenario.manual_scheduling.empty();
  options.clock.synchronized = true;
  scenario.system().adopt(options, scenario.user_code);
  const bool uses_default_duration =
      scenario.script.empty() && has_fault_or_workload_keys(scenario.file);
  options.chaos = uses_default_duration ? kDefaultFaultPhase : Duration{0};
  if (scenario.file.find("workload") == nullptr) {
    options.workload.clients = 0;
    options.workload.operations = 0;
  }
  if (scenario.quiesces_after_steps()) {
    options.network.delay_min = options.network.delay_mean = Duration{0};
    options.disk.read_mean = options.disk.write_mean = options.disk.sync_mean = Duration{0};
  }
  options.disk.queued_counts_as_in_flight = scenario.held_disk_op_is_in_flight;
  return options;
}

WorldOptions generated_options(const Scenario& scenario, u64 seed) {
  WorldOptions options = swarm_options(seed, scenario.mode, *scenario.type);
  scenario.system().worlds->adapt_generated_options(options, scenario.user_code);
  swarm::limit_to_scope(scenario.scope, options);
  return options;
}

WorldOptions options_of(const Scenario& scenario, WorldOptions base) {
  const Value& file = scenario.file;
  if (!scenario.swarm || has_any_key(file, {"nodes", "start"})) base.nodes = scenario.nodes;
  if (refers_to_nodes(scenario)) base.nodes = std::max(base.nodes, scenario.nodes);
  base.scope = scenario.scope;
  scenario.system().adopt(base, scenario.user_code);
  base.type = scenario.type;

  base.start = scenario.start;
  if (!scenario.start.empty()) {  // Initial logs describe a formed cluster on one release.
    base.node.bootstraps = false;
    base.versions.clear();
  }
  if (!scenario.versions.empty()) base.versions = scenario.versions;
  if (base.versions.size() > base.nodes) base.versions.resize(base.nodes);
  base.safety_only = bool_member(file, "safety_only", base.safety_only);
  apply_duration(file, "duration", base.chaos);
  apply_duration(file, "converge_within", base.converge_within);
  apply(file, base.network);
  apply(file, base.disk);
  apply(file, base.clock);
  apply(file, base.faults);
  apply(file, base.workload);
  apply(file, base.node);
  if (scenario.swarm) reconcile_generated_options(scenario, base);
  return base;
}

}  // namespace snowflk::sim::scenario
