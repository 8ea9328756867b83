#include "sim/check/outcomes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include "sim/base/system.hpp"

namespace snowflk::sim {
namespace {

constexpr auto kSkipReasonRows = std::to_array<SkipReasonRow>({
    {SkipReason::no_case, "Nothing happened that the rule is about."},
    {SkipReason::no_feature, "The world lacks the feature or the fault that the rule is about."},
    {SkipReason::ended_early, "Another violation ended the run."},
    {SkipReason::damaged_disk,
     "The simulator had damaged the disk, so the node may lack data or be in a repair."},
    {SkipReason::disk_errors,
     "An I/O error may have ended a merge or a removal. The next snapshot or start makes up for "
     "it."},
    {SkipReason::little_room, "The node was short of disk space, and then keeps less for others."},
    {SkipReason::tampered,
     "The simulator had changed a state in silence, or used an older copy of a directory."},
    {SkipReason::lost_value, "A single voter had to do without a damaged value."},
    {SkipReason::older_release, "A node ran a release that does not make this promise."},
    {SkipReason::beyond_bounds, "The faults were stronger than those that the promise allows."},
    {SkipReason::no_majority, "Damage left no majority. A certificate proves that."},
    {SkipReason::members_missing,
     "A member stayed in its fault, so the others kept working for it."},
    {SkipReason::not_at_rest, "The run ended before the cluster was at rest."},
    {SkipReason::other_faults,
     "Another fault, or a message from before the healing, may have the same effect."},
    {SkipReason::busy_node, "The node was stopping, bound by a promise, or waiting for its disk."},
    {SkipReason::too_few_members, "The cluster could spare no member."},
    {SkipReason::no_answer, "The trial's own request was refused or not answered."},
    {SkipReason::waived, "The user has waived the property."},
    {SkipReason::search_limit,
     "The search reached its limit, so only a log can judge the history."},
});
static_assert(kSkipReasonRows.size() == static_cast<std::size_t>(SkipReason::search_limit) + 1);

bool applies(const PropertyRow::Counted& property, const WorldOptions& options) {
  const bool has_family =
      property.family == PropertyFamily::any || options.system->has_properties(property.family);
  return has_family && property.has_feature(options);
}

constexpr std::string_view kHeld = "held";
constexpr std::string_view kBroken = "broken";

}  // namespace

std::span<const SkipReasonRow> skip_reason_rows() { return kSkipReasonRows; }

Outcomes outcomes_of(const CheckedProperties& judged, const WorldOptions& options,
                     std::string_view broken) {
  Outcomes outcomes;
  for (std::size_t at = 0; at < outcomes.size(); ++at) {
    std::optional<SkipReason> excuse = judged.skip_reason_at(at);
    if (excuse == SkipReason::no_case && !broken.empty()) excuse = SkipReason::ended_early;
    if (excuse && !applies(kCountedProperties[at]->counted, options)) {
      excuse = SkipReason::no_feature;
    }
    if (options.scope.waives(kCountedProperties[at]->name)) excuse = SkipReason::waived;
    outcomes[at] = excuse ? name_of(*excuse) : kHeld;
    if (kCountedProperties[at]->name == broken) outcomes[at] = kBroken;
  }
  return outcomes;
}

void OutcomeCounts::add(const Outcomes& outcomes) {
  for (std::size_t at = 0; at < outcomes.size(); ++at) counts_[at][outcomes[at]] += 1;
}

OutcomeCounts::Row OutcomeCounts::row(std::size_t index) const {
  Row made{.property = kCountedProperties[index]->name,
           .floor_percent = kCountedProperties[index]->counted.floor_percent};
  for (const auto& [outcome, count] : counts_[index]) {
    if (outcome == name_of(SkipReason::no_feature)) continue;
    made.runs += count;
    if (outcome == kHeld || outcome == kBroken) made.judged += count;
    if (outcome != kHeld) made.excuses += fmt::format(" {}={}", outcome, count);
  }
  return made;
}

std::string OutcomeCounts::table() const {
  std::string text =
      "property                   runs  judged share floor other outcomes than held\n";
  for (std::size_t at = 0; at < counts_.size(); ++at) {
    const Row one = row(at);
    if (one.runs == 0) continue;
    text += fmt::format("{:<24}{:>7}{:>8}{:>5}%{:>5}%{}\n", one.property, one.runs, one.judged,
                        one.judged * 100 / one.runs, one.floor_percent, one.excuses);
  }
  return text;
}

std::string OutcomeCounts::summary() const {
  u64 judged = 0;
  std::vector<std::string_view> silent;
  for (std::size_t at = 0; at < counts_.size(); ++at) {
    const Row one = row(at);
    judged += one.judged != 0 ? 1 : 0;
    if (one.runs != 0 && one.judged == 0) silent.push_back(one.property);
  }
  constexpr std::size_t kNamedMax = 3;
  const std::string text = fmt::format("{} properties were judged", judged);
  if (silent.size() > kNamedMax) return fmt::format("{}, and {} were not", text, silent.size());
  return silent.empty() ? text : fmt::format("{}, but not {}", text, fmt::join(silent, ", "));
}

}  // namespace snowflk::sim
