// Shrinker rewrites that switch events from scripted to automatic scheduling.
#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "sim/search/recording/step_helpers.hpp"
#include "sim/search/rewrite/rewrites.hpp"

namespace snowflk::sim::search {

using scenario::ManualSchedulingArgs;
using scenario::Step;
using scenario::Verb;

namespace {

bool is_disk_scripted(const RecordedRun& recording, u32 node, std::size_t before) {
  bool is_scripted = is_scripted_from_start(recording, "disks");
  for (const Step& step : std::span{recording.scenario.script}.first(before)) {
    if (step.verb == Verb::manual_scheduling) {
      is_scripted = std::ranges::count(step.args<ManualSchedulingArgs>().kinds, "disks") != 0;
    }
    if (is_verb_at_node(step, Verb::hold_disk, node)) is_scripted = true;
    if (is_verb_at_node(step, Verb::release_disk, node)) is_scripted = false;
  }
  return is_scripted;
}

/// Returns the kinds of event that are scripted just before step `before`.
std::vector<std::string> scripted_kinds_at(const RecordedRun& recording, std::size_t before) {
  std::vector<std::string> event_kinds = recording.scenario.manual_scheduling;
  for (const Step& step : std::span{recording.scenario.script}.first(before)) {
    if (step.verb == Verb::manual_scheduling) event_kinds = step.args<ManualSchedulingArgs>().kinds;
  }
  return event_kinds;
}

/// Inserts a `manual_scheduling` step at `at` that makes the event kinds in `event_kinds` scripted.
/// That verb holds all disks or none, so extra `release_disk` steps preserve each disk's mode.
void insert_scheduling_step(RecordedRun& recording, std::size_t at,
                            std::vector<std::string> event_kinds) {
  auto& script = recording.scenario.script;
  std::vector<Step> steps{Step{Verb::manual_scheduling}};
  for (u32 node = 1; node <= recording.scenario.nodes; ++node) {
    if (!is_disk_scripted(recording, node, at)) {
      steps.push_back(step_of(Verb::release_disk, node, {}));
    }
  }
  std::erase(event_kinds, "disks");
  if (steps.size() > recording.scenario.nodes) {
    steps.resize(1);
  } else {
    event_kinds.emplace_back("disks");
  }
  steps[0].args<ManualSchedulingArgs>().kinds = std::move(event_kinds);
  steps[0].not_before = script[at - 1].not_before;
  script.insert(script.begin() + static_cast<std::ptrdiff_t>(at), steps.begin(), steps.end());
}

}  // namespace

RecordedRun with_automatic_reads(RecordedRun recording) {
  std::erase(recording.scenario.manual_scheduling, "reads");
  std::erase_if(recording.scenario.script,
                [](const Step& step) { return step.verb == Verb::finish_read; });
  return recording;
}

RecordedRun with_automatic_streams(RecordedRun recording) {
  std::erase(recording.scenario.manual_scheduling, "streams");
  std::erase_if(recording.scenario.script, [](const Step& step) {
    return step.verb == Verb::stream_up || step.verb == Verb::stream_down;
  });
  return recording;
}

RecordedRun with_unscripted_prefix(const RecordedRun& recording, std::string_view event_kind,
                                   std::size_t until) {
  RecordedRun candidate = recording;
  auto& script = candidate.scenario.script;
  std::erase(candidate.scenario.manual_scheduling, event_kind);
  std::vector<std::size_t> removed_steps;
  for (std::size_t at = 0; at < until; ++at) {
    Step& step = script[at];
    if (event_kind == "reads" ? step.verb == Verb::finish_read : is_delivery_step(step)) {
      removed_steps.push_back(at);
    }
    if (step.verb == Verb::manual_scheduling) {
      std::erase(step.args<ManualSchedulingArgs>().kinds, event_kind);
    }
  }
  insert_scheduling_step(candidate, until, scripted_kinds_at(recording, until));
  remove_steps_keeping_waits(candidate, removed_steps);
  return candidate;
}

RecordedRun with_silent_nodes_down(const RecordedRun& recording) {
  RecordedRun candidate = recording;
  auto& script = candidate.scenario.script;
  for (u32 node = 1; node <= recording.scenario.nodes; ++node) {
    const auto is_node_message = [&](const Step& step) {
      return is_delivery_step(step) && involves_node(step, node);
    };
    const auto after_last_message =
        std::find_if(script.rbegin(), script.rend(), is_node_message).base();
    if (3 * (script.end() - after_last_message) <= std::ssize(script)) continue;
    script.insert(after_last_message, step_of(Verb::crash, node, VirtualTime{}));
  }
  return candidate;
}

RecordedRun with_automatic_timers_from(const RecordedRun& recording, std::size_t from) {
  RecordedRun candidate = recording;
  auto& script = candidate.scenario.script;
  std::vector<std::string> manual_scheduling = scripted_kinds_at(recording, from);
  std::erase(manual_scheduling, "timers");
  const auto begin = script.begin() + static_cast<std::ptrdiff_t>(from);
  script.erase(
      std::remove_if(begin, script.end(), [](const Step& step) { return step.verb == Verb::wake; }),
      script.end());
  for (Step& step : std::span{script}.subspan(from)) {
    if (step.verb == Verb::manual_scheduling) {
      std::erase(step.args<ManualSchedulingArgs>().kinds, "timers");
    }
  }
  if (from == 0) {
    candidate.scenario.manual_scheduling = std::move(manual_scheduling);
  } else {
    insert_scheduling_step(candidate, from, std::move(manual_scheduling));
  }
  return candidate;
}

RecordedRun with_only_commands_and_faults(const RecordedRun& recording) {
  using enum Verb;
  constexpr std::array kSchedulingVerbs{deliver,     duplicate,         exchange,     wake,
                                        campaign,    manual_scheduling, stream_up,    stream_down,
                                        finish_read, hold_disk,         release_disk, run};
  RecordedRun candidate = with_automatic_disks(recording, false);
  candidate.scenario.manual_scheduling.clear();
  auto& script = candidate.scenario.script;
  Step end{run};
  end.args<scenario::IntervalArgs>().interval = seconds(3);
  end.not_before = script.back().not_before;
  script.push_back(end);
  std::vector<std::size_t> removed_steps;
  for (std::size_t at = 0; at + 1 < script.size(); ++at) {
    if (std::ranges::count(kSchedulingVerbs, script[at].verb) != 0) removed_steps.push_back(at);
  }
  remove_steps_keeping_waits(candidate, removed_steps);
  return candidate;
}

RecordedRun with_unscripted_suffix(const RecordedRun& recording, std::size_t from) {
  const auto& script = recording.scenario.script;
  RecordedRun candidate = without_steps(recording, from, script.size());
  candidate.scenario.script.emplace_back(Verb::manual_scheduling);
  std::ranges::move(
      with_only_commands_and_faults(without_steps(recording, 0, from)).scenario.script,
      std::back_inserter(candidate.scenario.script));
  return candidate;
}

RecordedRun with_compaction(const RecordedRun& recording, std::size_t at) {
  RecordedRun candidate = recording;
  auto& script = candidate.scenario.script;
  if (at == script.size() && !scripted_kinds_at(recording, at).empty()) {
    script.emplace_back(Verb::manual_scheduling);
    at += 1;
  }
  Step& compact = *script.emplace(script.begin() + static_cast<std::ptrdiff_t>(at), Verb::compact);
  compact.all_nodes = true;
  candidate.options.node.compacts_on_request = true;
  return candidate;
}

}  // namespace snowflk::sim::search
