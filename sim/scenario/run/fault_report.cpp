#include "sim/scenario/run/fault_report.hpp"

#include <tuple>

#include <fmt/format.h>

#include "sim/scenario/syntax/values.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Formats a duration with at most about three significant digits, such as "8.2s".
std::string short_duration(Duration duration) {
  constexpr i64 kNanosPerMicrosecond = 1'000;
  constexpr i64 kNanosPerMillisecond = 1'000'000;
  constexpr i64 kSecond = 1'000'000'000;
  if (duration.value < kNanosPerMillisecond) {
    return fmt::format("{}us", duration.value / kNanosPerMicrosecond);
  }
  if (duration.value < kSecond) return fmt::format("{}ms", duration.value / kNanosPerMillisecond);
  return fmt::format("{}.{}s", duration.value / kSecond, duration.value % kSecond * 10 / kSecond);
}

std::string percent(u64 ppm) { return fmt::format("{}.{:02}%", ppm / 10'000, ppm % 10'000 / 100); }

std::string rate_text(std::string_view field, u64 number) {
  return field.ends_with("_ppm") ? percent(number) : fmt::format("{}", number);
}
std::string rate_text(std::string_view, Duration duration) { return short_duration(duration); }

/// Appends each fault-enabling option that differs from its default to `faults`.
template <class Options>
void add(const Options& options, std::vector<EnabledFault>& faults) {
  const Options defaults;
  const auto add_if_enabled = [&]<class Member>(const Field<Options, Member>& field) {
    if constexpr (!std::is_same_v<Member, bool>) {
      const Member& member = options.*field.member;
      if (!enables_faults<Member>(field.name) || member == defaults.*field.member) return;
      faults.push_back({std::string{fault_name(field.name)}, rate_text(field.name, member)});
    }
  };
  apply_to_fields<Options>([&](const auto&... field) { (add_if_enabled(field), ...); });
}

/// These faults are counted by event, because other classes and scripts cause them too. For
/// example, a forced leader change partitions the cluster.
constexpr bool is_counted_by_events(FaultClass kind) {
  using enum FaultClass;
  return kind == process_crash || kind == machine_crash || kind == partition || kind == rot ||
         kind == bad_sector || kind == lost_file || kind == upgrade || kind == damaged_range;
}

}  // namespace

void count_fault(const EventPayload& what, FaultCounts& fault_counts) {
  using enum FaultClass;
  const auto count = [&](FaultClass kind) { fault_counts[fault_counter_index(kind)] += 1; };
  std::visit(Overloaded{[&](const NodeCrashed& e) {
                          count(e.kind == CrashKind::process ? process_crash : machine_crash);
                        },
                        [&](const ClusterSplit&) { count(partition); },
                        [&](const DiskBitFlipped&) { count(rot); },
                        [&](const SectorFaultInjected& e) {
                          if (e.kind == SectorFaultKind::bad_sector) count(bad_sector);
                        },
                        [&](const FileLost&) { count(lost_file); },
                        [&](const NodeUpgraded&) { count(upgrade); },
                        [&](const RangeDamaged&) { count(damaged_range); },
                        [&](const NodeFailedPermanently&) {
                          fault_counts[fault_counter_index("permanent_fault")] += 1;
                        },
                        [](const auto&) {}},
             what);
}

void add_counters(const World& world, FaultCounts& fault_counts) {
  const NetworkCounters& network = world.links().network().counters();
  fault_counts[fault_counter_index("loss")] += network.lost;
  fault_counts[fault_counter_index("duplicate")] += network.duplicated;
  fault_counts[fault_counter_index("flip")] += network.damaged;
  fault_counts[fault_counter_index("queue")] += network.queue_drops;
  fault_counts[fault_counter_index("straggler")] += network.delayed_duplicate_count;
  fault_counts[fault_counter_index("late_reply")] += network.delayed_reply_copies;
  fault_counts[fault_counter_index("forged")] += network.impossible;
  for (u32 id = 1; id <= world.size(); ++id) {
    const DiskCounters& disk = world.host(NodeId{id}).disk.counters();
    fault_counts[fault_counter_index("write_error")] += disk.write_errors;
    fault_counts[fault_counter_index("sync_error")] += disk.sync_errors;
    fault_counts[fault_counter_index("read_error")] += disk.read_errors;
    fault_counts[fault_counter_index("short_write")] += disk.short_writes;
    fault_counts[fault_counter_index("short_read")] += disk.short_reads;
    fault_counts[fault_counter_index("writeback")] += disk.writebacks;
    fault_counts[fault_counter_index("no_space")] += disk.no_space;
    fault_counts[fault_counter_index("garbage")] += disk.garbage;
    fault_counts[fault_counter_index("lying_sync")] += disk.ignored_syncs;
  }
  for (const FaultClassSpec& spec : kFaultClassSpecs) {
    if (is_counted_by_events(spec.kind)) continue;
    fault_counts[fault_counter_index(spec.kind)] += world.faults().counted(spec.kind);
  }
}

std::vector<EnabledFault> enabled_faults(const WorldOptions& options) {
  std::vector<EnabledFault> faults;
  add(options.network, faults);
  add(options.disk, faults);
  add(options.faults, faults);
  const auto add_probability = [&](const char* name, u32 ppm) {
    if (ppm != 0) faults.push_back({name, percent(ppm)});
  };
  add_probability("empty", options.workload.empty_ppm);
  add_probability("pinned_clients", options.workload.pinned_client_ppm);
  for (const BoundRow& spec : kBoundRows) {
    const u64 bound = options.node.*spec.field.member;
    if (bound == kProductionBounds.*spec.field.member) continue;
    faults.push_back({std::string{fault_name(spec.field.name)}, fmt::format("{}", bound)});
  }
  add_probability("drift", options.clock.drift_ppm_max);
  if (options.clock.wall_offset_max != Duration{0}) {
    faults.push_back({"wall_offset", short_duration(options.clock.wall_offset_max)});
  }
  return faults;
}

std::string format_generated_options(const WorldOptions& options) {
  const auto& [network, disk, workload, node] =
      std::tie(options.network, options.disk, options.workload, options.node);
  const auto& faults = options.faults;
  using std::to_string;
  const std::pair<std::string_view, std::string> values[] = {
      {"chaos", short_duration(options.chaos)},
      {"delay", short_duration(network.delay_min) + '+' + short_duration(network.delay_mean)},
      {"write", short_duration(disk.write_mean)},
      {"sync", short_duration(disk.sync_mean)},
      {"read", short_duration(disk.read_mean)},
      {"down", short_duration(faults.down_mean)},
      {"pause", short_duration(faults.pause_mean)},
      {"cut", short_duration(faults.cut_mean)},
      {"stall", short_duration(faults.stall_mean)},
      {"full", short_duration(faults.disk_full_mean)},
      {"clients", to_string(workload.clients)},
      {"operations", to_string(workload.operations)},
      {"keys", to_string(workload.keys)},
      {"value_bytes", to_string(workload.value_bytes)},
      {"think", short_duration(workload.think_mean)},
      {"timeout", short_duration(workload.timeout)},
      {"election", short_duration(node.election_timeout_min) + ".." +
                       short_duration(node.election_timeout_max)},
      {"heartbeat", short_duration(node.heartbeat_interval)},
      {"park", short_duration(node.park_timeout)},
      {"request", short_duration(node.request_timeout)},
      {"segment", to_string(node.segment_bytes)},
      {"batch", to_string(node.batch_bytes_max)},
      {"cache", to_string(node.value_cache_bytes)},
  };
  std::string text = fmt::format("nodes={}", options.nodes);
  for (const auto& [name, value] : values) {
    if (std::ranges::count(options.system->traits.ignored_options, name) != 0) continue;
    text += fmt::format(" {}={}", name, value);
  }
  text += " with";
  for (const EnabledFault& fault : enabled_faults(options)) {
    text += fmt::format(" {}={}", fault.name, fault.rate_text);
  }
  return text;
}

void add_fault_counts(const FaultCounts& run, FaultCounts& sum) {
  for (std::size_t at = 0; at < kFaultCounterCount; ++at) sum[at] += run[at];
}

std::string format_fault_counts(const FaultCounts& fault_counts) {
  std::string text;
  for (std::size_t at = 0; at < kFaultCounterCount; ++at) {
    if (fault_counts[at] != 0) {
      text += fmt::format(" {}={}", fault_counter_name(at), fault_counts[at]);
    }
  }
  return text.empty() ? "nothing" : text.substr(1);
}

}  // namespace snowflk::sim::scenario
