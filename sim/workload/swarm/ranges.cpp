#include "sim/workload/swarm/ranges.hpp"

#include <algorithm>
#include <vector>

#include "core/base/hash.hpp"
#include "sim/base/random.hpp"

namespace snowflk::sim::swarm {
namespace {

struct Range {
  std::string_view option;
  u64 low = 0;
  u64 high = 0;
  Ratio default_probability{0, 1};  // probability of using `default_value` instead of a sample
  u64 default_value = 0;
};

constexpr u64 kUs = 1'000;
constexpr u64 kMs = 1'000 * kUs;
constexpr Ratio kOffHalfTheTime{1, 2};

constexpr Range kRanges[] = {
    {"loss_ppm", 1'000, 300'000, kOffHalfTheTime},
    {"duplicate_ppm", 1'000, 200'000, kOffHalfTheTime},
    {"tail_ppm", 1'000, 20'000, kOffHalfTheTime},
    {"flip_ppm", 1'000, 10'000, kOffHalfTheTime},
    {"delay_min_ns", 20 * kUs, 30 * kMs},
    {"delay_mean_ns", 50 * kUs, 50 * kMs},
    {"bytes_per_second", 32'000, 1'000'000, kOffHalfTheTime},
    {"queue_max", 2, 6, kOffHalfTheTime},
    {"straggler_ppm", 2'000, 100'000, kOffHalfTheTime},
    {"straggler_delay_ns", 50 * kMs, 4'000 * kMs},
    {"late_reply_delay_ns", 20 * kMs, 1'000 * kMs},
    {"forged_ppm", 500, 20'000, kOffHalfTheTime},

    {"write_mean_ns", 5 * kUs, 5 * kMs},
    {"sync_mean_ns", 100 * kUs, 25 * kMs},
    {"read_mean_ns", 10 * kUs, 5 * kMs},
    {"write_error_ppm", 500, 8'000, kOffHalfTheTime},
    {"sync_error_ppm", 500, 8'000, kOffHalfTheTime},
    {"read_error_ppm", 1'000, 200'000, kOffHalfTheTime},
    {"short_ppm", 2'000, 500'000, kOffHalfTheTime},
    {"slow_read_ppm", 2'000, 100'000, kOffHalfTheTime},
    {"capacity_bytes", 1'100 << 10, 3'000 << 10, kOffHalfTheTime},
    {"weak_nodes", 1, 2, kOffHalfTheTime},
    {"weak_capacity_bytes", 1'100 << 10, 2'000 << 10, kOffHalfTheTime},
    {"weak_delay_ns", 2 * kMs, 200 * kMs, kOffHalfTheTime},
    {"background_delay_ns", kMs, 30 * kMs, kOffHalfTheTime},

    {"wake_delay_max_ns", 250 * kUs, 16 * kMs, kOffHalfTheTime},
    {"drift_ppm_max", 200, 50'000, kOffHalfTheTime},
    {"wall_offset_max_ns", 4 * kMs, 4'000'000 * kMs, kOffHalfTheTime},

    {"down_mean_ns", 5 * kMs, 2'000 * kMs},
    {"pause_mean_ns", 20 * kMs, 2'000 * kMs},
    {"cut_mean_ns", 50 * kMs, 4'000 * kMs},
    {"stall_mean_ns", 20 * kMs, 1'500 * kMs},
    {"disk_full_mean_ns", 20 * kMs, 4'000 * kMs},
    {"crash_loop_uptime_mean_ns", 2 * kMs, 500 * kMs},
    {"wrong_members_ppm", 10'000, 100'000, kOffHalfTheTime},
    {"corruptible_nodes_max", 1, 4, kOffHalfTheTime},
    {"permanent_faults_max", 1, 4, kOffHalfTheTime},
    {"io_error_every_ns", 100 * kMs, 4'000 * kMs, kOffHalfTheTime},
    {"targeted_fault_every_ns", 50 * kMs, 2'000 * kMs, kOffHalfTheTime},
    {"command_every_ns", 50 * kMs, 2'000 * kMs, kOffHalfTheTime},
    {"transfer_every_ns", 100 * kMs, 4'000 * kMs, kOffHalfTheTime},

    {"clients", 1, 12},
    {"operations", 50, 1'600},
    {"keys", 1, 512},
    {"value_bytes", 1, 16'000},
    {"think_mean_ns", kMs, 200 * kMs},
    {"timeout_ns", 100 * kMs, 4'000 * kMs},
    {"empty_ppm", 10'000, 200'000, kOffHalfTheTime},
    {"long_value_bytes", 4 << 10, 256 << 10, kOffHalfTheTime},
    {"pipeline", 1, 64},
    {"readers", 1, 8, kOffHalfTheTime},
    {"exec_ro_ppm", 20'000, 250'000, kOffHalfTheTime},
    {"edge_ppm", 20'000, 500'000, kOffHalfTheTime},
    {"command_bias_seed", 1 << 16, 1 << 17, kOffHalfTheTime},

    {"election_timeout_min_ns", 150 * kMs, 600 * kMs},
    {"election_timeout_max_ns", 200 * kMs, 1'200 * kMs},
    {"heartbeat_interval_ns", 25 * kMs, 200 * kMs},
    {"park_timeout_ns", 4 * kMs, 2'000 * kMs},
    {"request_timeout_ns", 500 * kMs, 4'000 * kMs},
    {"segment_bytes", 64 << 10, 256 << 10},
    {"batch_bytes_max", 64, 64 << 10},
    {"value_cache_bytes", 256, 256 << 10, kOffHalfTheTime},
    {"scrub_interval_ns", 100 * kMs, 8'000 * kMs, kOffHalfTheTime},
    {"lease_drift_ppm", 200, 500'000},
};

/// Options that are never resampled, because they are valid or useful only in combination with
/// others.
constexpr std::string_view kDependentOptions[] = {"garbage_ppm",
                                                  "lying_sync_ppm",
                                                  "roll_back_every_ns",
                                                  "diverge_every_ns",
                                                  "membership_change_every_ns",
                                                  "initial_members",
                                                  "stop_one_by_one",
                                                  "waits_for_bootstrap",
                                                  "compacts_on_request",
                                                  "tick_ns",
                                                  "crash_probe_budget_ppm",
                                                  "connection_probe",
                                                  "colliding_keys",
                                                  "isolated_get_duplicates",
                                                  "shifting_partitions",
                                                  "fault_after_request_ppm",
                                                  "partial_step_ppm",
                                                  "crash_at_partition_ppm",
                                                  "distinct_values",
                                                  "odd_text_ppm",
                                                  "write_ppm",
                                                  "burst_ppm",
                                                  "chases_stale_reads",
                                                  "drifts_at_partition",
                                                  "bootstraps"};

/// An option's name and its value, converted to an integer.
struct Option {
  std::string_view name;
  u64 value = 0;
  bool is_boolean = false;
};

template <class Options, class Visit>
void for_each_option(Options& options, Visit visit) {
  const auto visit_groups = [&](auto&... group) { (for_each_field(group, visit), ...); };
  visit_groups(options.network, options.disk, options.clock, options.faults, options.workload,
               options.node);
}

std::vector<Option> flatten_options(const WorldOptions& options) {
  std::vector<Option> flat_options;
  for_each_option(options,
                  Overloaded{[&](std::string_view name, Duration time) {
                               flat_options.push_back({name, static_cast<u64>(time.value)});
                             },
                             [&]<class T>(std::string_view name, T value) {
                               flat_options.push_back({name, value, std::is_same_v<T, bool>});
                             }});
  return flat_options;
}

std::optional<Range> range_of(const Option& option) {
  const std::string_view name = option.name;
  if (std::ranges::count(kDependentOptions, name) != 0) return std::nullopt;
  for (const Range& range : kRanges) {
    if (range.option == name) return range;
  }
  for (const BoundRow& row : kBoundRows) {
    if (row.field.name != name) continue;
    // Favour small values, because short runs never reach a large limit.
    const u64 approximate_sqrt = u64{1} << (std::bit_width(row.most) / 2);
    return Range{name,
                 std::max<u64>(row.least, 1),
                 std::min(row.most, 8 * std::max(row.least, approximate_sqrt)),
                 {1, 3},
                 row.shipped};
  }
  // Boolean options are usually enabled, as most are on a real server.
  if (option.is_boolean) return Range{name, 1, 1, {1, 8}};
  if (name.ends_with("_every_ns")) return Range{name, 250 * kMs, 8'000 * kMs, kOffHalfTheTime};
  if (name.ends_with("_ppm")) return Range{name, 62'500, kMillion, kOffHalfTheTime};
  return std::nullopt;
}

/// Each option has its own random stream, so adding an option does not affect the others.
void change_options(u64 seed, Ratio probability, const std::vector<Option>& donor_options,
                    WorldOptions& options) {
  std::vector<Option> flat_options = flatten_options(options);
  for (std::size_t at = 0; at < flat_options.size(); ++at) {
    Prng prng =
        stream_of(seed, hash64(as_bytes(flat_options[at].name), 0), Stream::swarm_option_ranges);
    const auto range = prng.chance(probability) ? range_of(flat_options[at]) : std::nullopt;
    if (!range) continue;
    const u64 sample = prng.chance(range->default_probability)
                           ? range->default_value
                           : log_uniform(prng, range->low, range->high);
    flat_options[at].value = donor_options.empty() ? sample : donor_options[at].value;
  }
  auto next = flat_options.begin();
  for_each_option(
      options,
      Overloaded{
          [&](std::string_view, Duration& time) { time.value = static_cast<i64>(next++->value); },
          [&]<class T>(std::string_view, T& value) { value = static_cast<T>(next++->value); }});
}

}  // namespace

void resample_options(u64 seed, Ratio probability, WorldOptions& options) {
  change_options(seed, probability, {}, options);
}

void copy_random_options(u64 seed, Ratio probability, const WorldOptions& other,
                         WorldOptions& options) {
  change_options(seed, probability, flatten_options(other), options);
}

}  // namespace snowflk::sim::swarm
