// Rewrites of the disk steps of a schedule.
#include <algorithm>
#include <utility>

#include "sim/search/recording/step_helpers.hpp"
#include "sim/search/rewrite/rewrites.hpp"

namespace snowflk::sim::search {

using scenario::FailDiskOpArgs;
using scenario::FinishDiskOpArgs;
using scenario::Step;
using scenario::Verb;

namespace {

/// The position after the last step before `crash` that finished an operation on the disk of `node`
/// or restarted the node; 0 if there is none.
std::size_t last_completion_before(const std::vector<Step>& script, std::size_t crash, u32 node) {
  for (std::size_t at = crash; at > 0; --at) {
    if (is_verb_at_node(script[at - 1], Verb::finish, node)) return at;
    if (is_verb_at_node(script[at - 1], Verb::restart, node)) return at;
  }
  return 0;
}

/// Converts a failed `finish` step for an unscripted disk: either the disk becomes full, or its
/// next write fails. That may be a different operation, but any write failure halts the node.
Step as_fault_step(const Step& finish) {
  Step fault_step = finish;
  const bool is_disk_full =
      finish.args<FinishDiskOpArgs>().error == name_of(bitcask::DiskError::no_space);
  fault_step.set_verb(is_disk_full ? Verb::fill : Verb::fail);
  if (!is_disk_full) fault_step.args<FailDiskOpArgs>().operation = name_of(DiskActionKind::write);
  return fault_step;
}

/// Appends the equivalent of `step` for a schedule that no longer drives the disk of `node`.
void add_for_automatic_disk(std::vector<Step>& script, const Step& step, u32 node) {
  if (is_verb_at_node(step, Verb::finish, node)) {
    if (!step.args<FinishDiskOpArgs>().error.empty()) script.push_back(as_fault_step(step));
    return;
  }
  script.push_back(step);
  const bool holds_all_disks =
      step.verb == Verb::manual_scheduling &&
      std::ranges::count(step.args<scenario::ManualSchedulingArgs>().kinds, "disks") != 0;
  if (holds_all_disks) script.push_back(step_of(Verb::release_disk, node, VirtualTime{}));
}

/// The number of successive `finish` steps of one node, from `at` on, that do not fail.
std::size_t count_consecutive_finishes(const std::vector<Step>& script, std::size_t at) {
  if (script[at].verb != Verb::finish || script[at].args<FinishDiskOpArgs>().all) return 0;
  const u32 node = script[at].nodes[0].number;
  std::size_t end = at;
  while (end < script.size() && is_verb_at_node(script[end], Verb::finish, node) &&
         script[end].args<FinishDiskOpArgs>().error.empty()) {
    end += 1;
  }
  return end - at;
}

/// Merges the `count` `finish` steps that start at `at` into one.
Step merged_disk_finish_step(const std::vector<Step>& before, std::size_t at, std::size_t count) {
  Step all = before[at];
  auto& args = all.args<FinishDiskOpArgs>();
  args.all = true;
  args.operation.clear();
  for (const Step& step : std::span{before}.subspan(at, count)) {
    if (step.args<FinishDiskOpArgs>().lane != args.lane) args.lane.clear();
  }
  return all;
}

}  // namespace

RecordedRun with_automatic_disk(const RecordedRun& recording, u32 node, bool hold_before_crash) {
  RecordedRun candidate = recording;
  const std::vector<Step>& before = recording.scenario.script;
  std::vector<std::vector<Step>> steps_to_insert(before.size() +
                                                 1);  // steps to insert at each position
  steps_to_insert[0].push_back(step_of(Verb::release_disk, node, VirtualTime{}));
  for (std::size_t at = 0; hold_before_crash && at < before.size(); ++at) {
    if (!is_crash_verb(before[at].verb) || !is_verb_at_node(before[at], before[at].verb, node)) {
      continue;
    }
    const std::size_t from = last_completion_before(before, at, node);
    steps_to_insert[from].push_back(step_of(Verb::hold_disk, node, VirtualTime{}));
    steps_to_insert[at + 1].push_back(step_of(Verb::release_disk, node, VirtualTime{}));
  }
  auto& after = candidate.scenario.script;
  after.clear();
  for (std::size_t at = 0; at <= before.size(); ++at) {
    for (Step& step : steps_to_insert[at]) after.push_back(std::move(step));
    if (at == before.size()) break;
    add_for_automatic_disk(after, before[at], node);
  }
  return candidate;
}

RecordedRun with_disk_held_from(RecordedRun recording, u32 node, std::size_t from) {
  auto& script = recording.scenario.script;
  std::vector<Step> steps;
  steps.push_back(step_of(Verb::release_disk, node, VirtualTime{}));
  for (std::size_t at = 0; at < script.size(); ++at) {
    if (at == from) steps.push_back(step_of(Verb::hold_disk, node, VirtualTime{}));
    if (at < from && is_verb_at_node(script[at], Verb::finish, node) &&
        script[at].args<FinishDiskOpArgs>().error.empty()) {
      continue;
    }
    steps.push_back(script[at]);
  }
  script = std::move(steps);
  return recording;
}

RecordedRun with_disk_released_from(RecordedRun recording, u32 node, std::size_t from) {
  auto& script = recording.scenario.script;
  std::vector<Step> steps{script.begin(), script.begin() + static_cast<std::ptrdiff_t>(from)};
  steps.push_back(step_of(Verb::release_disk, node, VirtualTime{}));
  for (std::size_t at = from; at < script.size(); ++at) {
    add_for_automatic_disk(steps, script[at], node);
  }
  script = std::move(steps);
  return recording;
}

RecordedRun with_automatic_disks(RecordedRun recording, bool hold_before_crash) {
  for (u32 node = 1; node <= recording.scenario.nodes; ++node) {
    recording = with_automatic_disk(recording, node, hold_before_crash);
  }
  return recording;
}

RecordedRun with_untargeted_read_faults(RecordedRun recording, std::size_t from, std::size_t to) {
  for (std::size_t at = from; at < to; ++at) {
    auto* failure = recording.scenario.script[at].args_if<FailDiskOpArgs>();
    if (failure == nullptr || failure->operation != name_of(DiskActionKind::read)) continue;
    *failure = {.operation = failure->operation, .length = std::min<u64>(failure->length, 1)};
  }
  return recording;
}

RecordedRun without_initial_disk_releases(RecordedRun recording) {
  auto& script = recording.scenario.script;
  const auto first_non_release_step = std::ranges::find_if(
      script, [](const Step& step) { return step.verb != Verb::release_disk; });
  const auto release_step_count = static_cast<std::size_t>(first_non_release_step - script.begin());
  if (release_step_count < recording.scenario.nodes) return recording;
  script.erase(script.begin(), first_non_release_step);
  std::erase(recording.scenario.manual_scheduling, "disks");
  return recording;
}

RecordedRun with_merged_finish_steps(const RecordedRun& recording) {
  RecordedRun shorter = recording;
  const std::vector<Step>& before = recording.scenario.script;
  shorter.scenario.script.clear();
  for (std::size_t at = 0, count = 0; at < before.size(); at += std::max<std::size_t>(count, 1)) {
    count = count_consecutive_finishes(before, at);
    shorter.scenario.script.push_back(count < 2 ? before[at]
                                                : merged_disk_finish_step(before, at, count));
  }
  return shorter;
}

std::optional<RecordedRun> with_merged_finish_steps_at(const RecordedRun& recording,
                                                       std::size_t at) {
  const std::size_t count = count_consecutive_finishes(recording.scenario.script, at);
  if (count < 2) return std::nullopt;
  RecordedRun shorter = without_steps(recording, at + 1, at + count);
  shorter.scenario.script[at] = merged_disk_finish_step(recording.scenario.script, at, count);
  return shorter;
}

}  // namespace snowflk::sim::search
