// Checks WorldOptions, and makes each node's options from them.
#include "sim/base/options.hpp"

#include <type_traits>

#include "core/kv/service.hpp"
#include "sim/base/random.hpp"
#include "sim/base/system.hpp"
#include "sim/base/text/raft_text.hpp"

namespace snowflk::sim {
namespace {

std::optional<std::string> validate_network_options(const NetworkOptions& network) {
  if (network.loss_ppm > 900'000) return "the message loss rate exceeds 90 %";
  if (network.duplicate_ppm > kMillion) return "duplicate_ppm is more than a million";
  if (network.reorder_ppm > kMillion) return "reorder_ppm is more than a million";
  if (network.tail_ppm > kMillion) return "tail_ppm is more than a million";
  if (network.flip_ppm > kMillion) return "flip_ppm is more than a million";
  if (network.straggler_ppm > kMillion) return "straggler_ppm is more than a million";
  if (network.straggler_delay < Duration{0}) return "straggler_delay must not be negative";
  if (network.straggler_delay > seconds(60)) return "straggler_delay must be at most 60 seconds";
  if (network.late_answer_ppm > kMillion) return "late_reply_ppm is more than a million";
  if (network.late_answer_delay < Duration{0}) return "late_reply_delay must not be negative";
  if (network.late_answer_delay > seconds(60)) {
    return "late_reply_delay must be at most 60 seconds";
  }
  if (network.forged_message_ppm > kMillion) return "forged_ppm is more than a million";
  if (network.delay_min < Duration{0}) return "the minimum delay is negative";
  if (network.delay_mean < Duration{0}) return "the mean delay is negative";
  if (network.delay_min > seconds(10)) return "the minimum delay is more than 10 seconds";
  if (network.delay_mean > seconds(10)) return "the mean delay is more than 10 seconds";
  return std::nullopt;
}

std::optional<std::string> validate_disk_options(const DiskOptions& disk) {
  for (const Duration mean : {disk.write_mean, disk.sync_mean, disk.read_mean, disk.weak_delay,
                              disk.background_delay, disk.slow_read_delay_max}) {
    if (mean < Duration{0}) return "a mean disk latency is negative";
    if (mean > seconds(10)) return "a mean disk latency is more than 10 seconds";
  }
  for (const u32 share :
       {disk.write_error_ppm, disk.sync_error_ppm, disk.read_error_ppm, disk.short_ppm,
        disk.writeback_ppm, disk.garbage_ppm, disk.lying_sync_ppm}) {
    if (share > kMillion) return "a disk probability (a _ppm option) is more than a million";
  }
  return std::nullopt;
}

// Even a fault without effect costs CPU time, so intervals must be at least a millisecond.
std::optional<std::string> validate_fault_options(const FaultOptions& faults) {
  bool has_negative_duration = false;
  std::string_view too_frequent_option;
  for_each_field(faults, [&]<class Member>(std::string_view field, const Member& member) {
    if constexpr (std::is_same_v<Member, Duration>) {
      has_negative_duration |= member < Duration{0};
      if (field.ends_with("_every_ns") && member != Duration{0} && member < milliseconds(1)) {
        too_frequent_option = field.substr(0, field.rfind('_'));
      }
    }
  });
  if (has_negative_duration) return "a duration in the fault options is negative";
  if (!too_frequent_option.empty()) {
    return std::string{too_frequent_option} + " is less than a millisecond";
  }
  return std::nullopt;
}

std::optional<std::string> validate_workload_options(const WorkloadOptions& workload) {
  if (workload.clients > 64) return "there are more than 64 clients";
  if (workload.keys < 1) return "the workload needs at least one key";
  if (workload.keys > 100'000) return "there are more than 100,000 keys";
  if (workload.value_bytes > 60'000) return "values are longer than 60,000 bytes";
  if (workload.think_mean < Duration{0}) return "the mean think time is negative";
  if (workload.timeout <= Duration{0}) return "the client timeout is 0 or negative";
  if (workload.empty_ppm > kMillion) return "empty_ppm is more than a million";
  if (workload.pinned_client_ppm > kMillion) return "pinned_clients_ppm is more than a million";
  if (workload.msetnx_ppm > kMillion) return "msetnx_ppm is more than a million";
  if (workload.exec_ro_ppm > kMillion) return "exec_ro_ppm is more than a million";
  if (workload.keyspace_ppm > kMillion) return "keyspace_ppm is more than a million";
  if (workload.any_command_ppm > kMillion) return "any_command_ppm is more than a million";
  if (workload.odd_text_ppm > kMillion) return "odd_text_ppm is more than a million";
  if (workload.write_ppm > kMillion) return "write_ppm is more than a million";
  if (workload.burst_ppm > kMillion) return "burst_ppm is more than a million";
  if (workload.long_value_bytes > 1'000'000) return "values are longer than 1,000,000 bytes";
  if (workload.pipeline < 1) return "the client pipeline depth is 0";
  if (workload.pipeline > 1'000) return "the client pipeline depth is more than 1000";
  return std::nullopt;
}

/// Returns an error message if Raft could not have produced both logs. They must satisfy Log
/// Matching (Figure 3 of the Raft paper), and be identical up to the last entry that both have
/// committed.
std::optional<std::string> log_conflict(const StartingLog& one, const StartingLog& other) {
  std::size_t matching_prefix = std::min(one.commit_index.value, other.commit_index.value);
  const std::size_t shorter_log_length = std::min(one.entry_terms.size(), other.entry_terms.size());
  for (std::size_t i = 0; i < shorter_log_length; ++i) {
    if (one.entry_terms[i] == other.entry_terms[i]) {
      matching_prefix = std::max(matching_prefix, i + 1);
    }
  }
  for (std::size_t i = 0; i < std::min(matching_prefix, shorter_log_length); ++i) {
    if (one.entry_terms[i] == other.entry_terms[i]) {
      const auto members_of = [&](const StartingLog& log) {
        return log.members.contains(i + 1) ? log.members.at(i + 1) : std::string{};
      };
      if (members_of(one) == members_of(other)) continue;
      return "have different configurations in the same log entry, at index " +
             std::to_string(i + 1);
    }
    const bool committed = i < one.commit_index.value && i < other.commit_index.value;
    const std::string index = std::to_string(i + 1);
    if (committed) return "have committed different entries at index " + index;
    return "have different entries at index " + index +
           " but a matching later entry, which violates Log Matching";
  }
  return std::nullopt;
}

std::optional<std::string> validate_starting_logs(const WorldOptions& options) {
  if (options.start.size() > options.nodes) return "there are more starting logs than nodes";
  if (!options.start.empty() && options.node.bootstraps) {
    return "nodes with starting logs have already formed a cluster, so \"bootstraps\" must be "
           "false";
  }
  for (const StartingLog& start : options.start) {
    if (auto error = validate_starting_log(start, initial_member_count(options))) return error;
  }
  return starting_log_conflict(options);
}

std::optional<std::string> validate_members_and_versions(const WorldOptions& options) {
  if (options.node.initial_members > options.nodes) {
    return "there are more initial members than nodes";
  }
  for (u32 at = initial_member_count(options); at < options.nodes; ++at) {
    if (at < options.start.size() && options.start[at].term != Term{}) {
      return "a node that is not an initial member cannot have a starting log";
    }
  }
  if (options.versions.size() > options.nodes) {
    return "the list of node versions is longer than the number of nodes";
  }
  for (const u16 version : options.versions) {
    if (version < wire::kPreviousProtocolVersion || version > wire::kProtocolVersion) {
      return "a node's protocol version must be that of this release or the previous one";
    }
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> starting_log_conflict(const WorldOptions& options) {
  for (std::size_t one = 0; one < options.start.size(); ++one) {
    for (std::size_t other = one + 1; other < options.start.size(); ++other) {
      const auto error = log_conflict(options.start[one], options.start[other]);
      if (!error) continue;
      return "n" + std::to_string(one + 1) + " and n" + std::to_string(other + 1) + " " + *error;
    }
  }
  return std::nullopt;
}

std::optional<std::string> validate_starting_log(const StartingLog& start, u32 nodes) {
  Term last;
  for (const Term term : start.entry_terms) {
    if (term < last) return "the terms in its log decrease";
    if (term.value == 0) return "an entry of its log has term 0; terms start at 1";
    last = term;
  }
  if (start.term < last) return "its term is below that of its log's last entry";
  if (start.commit_index.value > start.entry_terms.size()) {
    return "its commit index is beyond its log";
  }
  if (start.voted_for.value > nodes) return "its vote names a node that is not in the cluster";
  for (const auto& [index, text] : start.members) {
    if (index < 1 || index > start.entry_terms.size()) {
      return "its \"members\" name an index outside its log";
    }
    if (!parse_configuration(text, nodes)) {
      return "its \"members\" must have the format \"voters n1 n2 (joint with n1 n3), learners "
             "n4\"";
    }
  }
  return std::nullopt;
}

std::optional<std::string> invalid(const WorldOptions& options) {
  if (options.nodes < 1) return "the cluster needs at least one node";
  if (const u32 nodes_max = options.system->traits.nodes_max; options.nodes > nodes_max) {
    return "there are more than " + std::to_string(nodes_max) + " nodes";
  }
  if (options.chaos < Duration{0}) return "the duration of the fault phase is negative";
  if (options.converge_within <= Duration{0}) return "converge_within is 0 or negative";
  if (options.clock.drift_ppm_max > 50'000) return "clocks drift by more than 5 %";
  if (options.clock.tick < Duration{0} || options.clock.tick > milliseconds(10)) {
    return "the clock's tick must be from 0s to 10ms";
  }
  if (options.clock.wake_delay_max > milliseconds(20)) return "wake_delay_max is more than 20ms";
  if (options.faults.corruptible_nodes_max > options.nodes) {
    return "corruptible_nodes_max exceeds the number of nodes";
  }
  if (options.faults.permanent_faults_max >
      options.system->faults->permanent_faults_max(options.nodes)) {
    return "permanent_faults_max keeps so many nodes faulty that no majority is left";
  }
  if (options.disk.weak_nodes > options.nodes) return "weak_nodes exceeds the number of nodes";
  if (auto error = options.system->worlds->unsupported_option(options)) return error;
  for (const FaultClassSpec& spec : kFaultClassSpecs) {
    if (options.faults.*spec.every == Duration{0} || options.system->faults->supports(spec.kind)) {
      continue;
    }
    return "the system under test does not support the fault " + std::string{name_of(spec.kind)};
  }
  if (auto error = validate_network_options(options.network)) return error;
  if (auto error = validate_disk_options(options.disk)) return error;
  if (auto error = validate_fault_options(options.faults)) return error;
  if (auto error = validate_workload_options(options.workload)) return error;
  if (auto error = validate_starting_logs(options)) return error;
  if (auto error = validate_members_and_versions(options)) return error;
  return options.system->nodes->settings_error(options);
}

const machine::Type& built_in_state_machine() { return kv::key_value_type(); }

std::vector<NodeId> initial_members(const WorldOptions& options) {
  std::vector<NodeId> members;
  for (u32 id = 1; id <= initial_member_count(options); ++id) members.push_back(NodeId{id});
  return members;
}

u16 lowest_initial_version(const WorldOptions& options) {
  return options.versions.empty() ? wire::kProtocolVersion : std::ranges::min(options.versions);
}

DiskOptions disk_options(const WorldOptions& options, NodeId self) {
  DiskOptions disk = options.disk;
  if (self.value + disk.weak_nodes <= options.nodes) return disk;
  if (disk.weak_capacity_bytes != 0) disk.capacity_bytes = disk.weak_capacity_bytes;
  disk.write_mean = disk.write_mean + disk.weak_delay;
  return disk;
}

}  // namespace snowflk::sim
