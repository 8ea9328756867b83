// Reports which faults a run enables, at what rates, and how often each occurred.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "core/base/describe.hpp"
#include "sim/engine/world/world.hpp"

namespace snowflk::sim::scenario {

/// Counted faults that are not a FaultClass: network, disk and permanent faults.
inline constexpr std::array<std::string_view, 17> kExtraFaultCounterNames{
    "loss",        "duplicate",  "flip",       "queue",           "straggler",  "late_reply",
    "write_error", "sync_error", "read_error", "short_write",     "short_read", "writeback",
    "no_space",    "garbage",    "lying_sync", "permanent_fault", "forged"};
inline constexpr std::size_t kFaultCounterCount = kExtraFaultCounterNames.size() + kFaultClassCount;
consteval std::size_t fault_counter_index(std::string_view name_of_fault) {
  return static_cast<std::size_t>(std::ranges::find(kExtraFaultCounterNames, name_of_fault) -
                                  kExtraFaultCounterNames.begin());
}
constexpr std::size_t fault_counter_index(FaultClass kind) {
  return kExtraFaultCounterNames.size() + static_cast<std::size_t>(kind);
}
constexpr std::string_view fault_counter_name(std::size_t counter_index) {
  if (counter_index < kExtraFaultCounterNames.size()) return kExtraFaultCounterNames[counter_index];
  return name_of(static_cast<FaultClass>(counter_index - kExtraFaultCounterNames.size()));
}

/// Occurrences of each kind of fault, whether random or scripted. Indexed by `fault_counter_index`.
using FaultCounts = std::array<u64, kFaultCounterCount>;

/// Counts the event if it is a fault with several possible causes, such as a crash.
void count_fault(const EventPayload& what, FaultCounts& fault_counts);
/// Adds the cumulative network, disk and fault class counters. Call at most once per
/// `fault_counts`.
void add_counters(const World& world, FaultCounts& fault_counts);

/// Whether an option enables faults: true for probabilities, intervals and limits, but not for
/// fault durations or for corruptible_nodes_max, which several classes share.
template <class Member>
constexpr bool enables_faults(std::string_view field) {
  if constexpr (std::is_same_v<Member, Duration>) return field.ends_with("_every_ns");
  return !std::is_same_v<Member, bool> && field != "corruptible_nodes_max";
}
/// Strips the suffix from an option name: "loss_ppm" becomes "loss".
constexpr std::string_view fault_name(std::string_view field) {
  for (const std::string_view suffix : {"_every_ns", "_ppm", "_max"}) {
    if (field.ends_with(suffix)) return field.substr(0, field.size() - suffix.size());
  }
  return field;
}

/// An enabled fault and its rate, such as "loss" and "12.3%".
struct EnabledFault {
  std::string name;
  std::string rate_text;
};
std::vector<EnabledFault> enabled_faults(const WorldOptions& options);

/// Formats the generated options: "nodes=5 chaos=8.2s delay=1ms+2ms ... loss=12.3%".
std::string format_generated_options(const WorldOptions& options);
/// Adds one run's fault counts to `sum`.
void add_fault_counts(const FaultCounts& run, FaultCounts& sum);
/// Formats the non-zero counts: "loss=120 process_crash=3".
std::string format_fault_counts(const FaultCounts& fault_counts);

}  // namespace snowflk::sim::scenario
