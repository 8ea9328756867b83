#include "sim/checkers/outcomes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/system.hpp"

namespace snowflk::sim {
namespace {

constexpr auto kSkipReasonInfos = std::to_array<SkipReasonInfo>({
    {SkipReason::no_case, "Nothing in the run exercised the property."},
    {SkipReason::no_feature,
     "The run did not enable the feature or fault that the property covers."},
    {SkipReason::ended_early, "Another violation ended the run."},
    {SkipReason::damaged_disk,
     "The simulator had damaged the disk, so the node may lack data or be repairing it."},
    {SkipReason::disk_errors,
     "An I/O error may have aborted a merge or a file removal. It is retried at the next snapshot "
     "or restart."},
    {SkipReason::little_room,
     "The node was low on disk space, so it retained less log for its peers."},
    {SkipReason::tampered,
     "The simulator had silently altered a node's state or rolled back its data directory."},
    {SkipReason::lost_value, "The only voter lost a value to corruption."},
    {SkipReason::older_release, "A node ran an older version of the user's type."},
    {SkipReason::beyond_bounds,
     "The injected faults exceeded the fault model that the property assumes."},
    {SkipReason::no_majority, "Disk damage provably left the cluster without a majority."},
    {SkipReason::members_missing,
     "The check needs a fully healthy cluster, but a member was permanently faulty or not "
     "participating."},
    {SkipReason::not_at_rest, "The run ended before the cluster was quiescent."},
    {SkipReason::other_faults,
     "Another fault, or a message sent before the faults were healed, could have the same effect."},
    {SkipReason::busy_node,
     "The node was stopping, bound by a leader lease, or waiting for its disk."},
    {SkipReason::too_few_members, "The cluster was too small to lose a member."},
    {SkipReason::no_answer, "The probe's own request was refused or not answered."},
    {SkipReason::waived, "The user has waived the property."},
    {SkipReason::search_limit,
     "The linearizability search reached its limit, so the history can only be checked against the "
     "committed log."},
});
static_assert(kSkipReasonInfos.size() == static_cast<std::size_t>(SkipReason::search_limit) + 1);

bool is_property_applicable(const PropertySpec::CoverageRequirement& property,
                            const WorldOptions& options) {
  const bool system_has_property_family =
      property.family == PropertyFamily::any || options.system->has_properties(property.family);
  return system_has_property_family && property.has_feature(options);
}

constexpr std::string_view kHeldOutcome = "held";
constexpr std::string_view kViolatedOutcome = "broken";

}  // namespace

std::span<const SkipReasonInfo> skip_reason_infos() { return kSkipReasonInfos; }

Outcomes outcomes_of(const CheckedProperties& checked, const WorldOptions& options,
                     std::string_view violated_property) {
  Outcomes outcomes;
  for (std::size_t property_index = 0; property_index < outcomes.size(); ++property_index) {
    std::optional<SkipReason> skip_reason = checked.skip_reason_at(property_index);
    if (skip_reason == SkipReason::no_case && !violated_property.empty()) {
      skip_reason = SkipReason::ended_early;
    }
    if (skip_reason &&
        !is_property_applicable(kCoverageTrackedProperties[property_index]->counted, options)) {
      skip_reason = SkipReason::no_feature;
    }
    if (options.scope.waives(kCoverageTrackedProperties[property_index]->name)) {
      skip_reason = SkipReason::waived;
    }
    outcomes[property_index] = skip_reason ? name_of(*skip_reason) : kHeldOutcome;
    if (kCoverageTrackedProperties[property_index]->name == violated_property) {
      outcomes[property_index] = kViolatedOutcome;
    }
  }
  return outcomes;
}

void OutcomeCounts::add(const Outcomes& outcomes) {
  for (std::size_t property_index = 0; property_index < outcomes.size(); ++property_index) {
    counts_[property_index][outcomes[property_index]] += 1;
  }
}

OutcomeCounts::Row OutcomeCounts::row(std::size_t index) const {
  Row result{.property = kCoverageTrackedProperties[index]->name,
             .min_checked_percent = kCoverageTrackedProperties[index]->counted.min_checked_percent};
  for (const auto& [outcome, count] : counts_[index]) {
    if (outcome == name_of(SkipReason::no_feature)) continue;
    result.runs += count;
    if (outcome == kHeldOutcome || outcome == kViolatedOutcome) result.checked_runs += count;
    if (outcome != kHeldOutcome) result.other_outcomes += fmt::format(" {}={}", outcome, count);
  }
  return result;
}

std::string OutcomeCounts::table() const {
  std::string text =
      "property                   runs checked share floor outcomes other than held\n";
  for (std::size_t property_index = 0; property_index < counts_.size(); ++property_index) {
    const Row property_totals = row(property_index);
    if (property_totals.runs == 0) continue;
    text += fmt::format("{:<24}{:>7}{:>8}{:>5}%{:>5}%{}\n", property_totals.property,
                        property_totals.runs, property_totals.checked_runs,
                        property_totals.checked_runs * 100 / property_totals.runs,
                        property_totals.min_checked_percent, property_totals.other_outcomes);
  }
  return text;
}

std::string OutcomeCounts::summary() const {
  u64 checked_count = 0;
  std::vector<std::string_view> never_checked;
  for (std::size_t property_index = 0; property_index < counts_.size(); ++property_index) {
    const Row property_totals = row(property_index);
    checked_count += property_totals.checked_runs != 0 ? 1 : 0;
    if (property_totals.runs != 0 && property_totals.checked_runs == 0) {
      never_checked.push_back(property_totals.property);
    }
  }
  constexpr std::size_t kListedPropertiesMax = 3;
  const std::string text = fmt::format("{} properties were checked", checked_count);
  if (never_checked.size() > kListedPropertiesMax) {
    return fmt::format("{}, and {} were not", text, never_checked.size());
  }
  return never_checked.empty()
             ? text
             : fmt::format("{}, but not {}", text, fmt::join(never_checked, ", "));
}

}  // namespace snowflk::sim
