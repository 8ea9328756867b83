// Shrinker rewrites that switch events from scripted to automatic scheduling.
#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "sim/search/rewrites.hpp"
#include "sim/search/step_helpers.hpp"

namespace snowflk::sim::search {

using scenario::ManualSchedulingArgs;
using scenario::Step;
using scenario::Verb;

namespace {

bool is_disk_held(const RecordedRun& recording, u32 node, std::size_t before) {
  bool held = is_scripted_from_start(recording, "disks");
  for (const Step& step : std::span{recording.scenario.script}.first(before)) {
    if (step.verb == Verb::by_hand) {
      held = std::ranges::count(step.args<ManualSchedulingArgs>().kinds, "disks") != 0;
    }
    if (is_verb_at_node(step, Verb::hold_disk, node)) held = true;
    if (is_verb_at_node(step, Verb::release_disk, node)) held = false;
  }
  return held;
}

/// Returns the kinds of event that are scripted just before step `before`.
std::vector<std::string> scripted_kinds_at(const RecordedRun& recording, std::size_t before) {
  std::vector<std::string> words = recording.scenario.by_hand;
  for (const Step& step : std::span{recording.scenario.script}.first(before)) {
    if (step.verb == Verb::by_hand) words = step.args<ManualSchedulingArgs>().kinds;
  }
  return words;
}

/// Inserts a `by_hand` step at `at` that makes the event kinds in `words` scripted. That verb holds
/// all disks or none, so extra `release_disk` steps preserve each disk's mode.
void insert_scheduling_step(RecordedRun& recording, std::size_t at,
                            std::vector<std::string> words) {
  auto& script = recording.scenario.script;
  std::vector<Step> steps{Step{Verb::by_hand}};
  for (u32 node = 1; node <= recording.scenario.nodes; ++node) {
    if (!is_disk_held(recording, node, at)) steps.push_back(step_of(Verb::release_disk, node, {}));
  }
  std::erase(words, "disks");
  if (steps.size() > recording.scenario.nodes) {
    steps.resize(1);
  } else {
    words.emplace_back("disks");
  }
  steps[0].args<ManualSchedulingArgs>().kinds = std::move(words);
  steps[0].not_before = script[at - 1].not_before;
  script.insert(script.begin() + static_cast<std::ptrdiff_t>(at), steps.begin(), steps.end());
}

}  // namespace

RecordedRun with_automatic_reads(RecordedRun recording) {
  std::erase(recording.scenario.by_hand, "reads");
  std::erase_if(recording.scenario.script,
                [](const Step& step) { return step.verb == Verb::finish_read; });
  return recording;
}

RecordedRun with_automatic_streams(RecordedRun recording) {
  std::erase(recording.scenario.by_hand, "streams");
  std::erase_if(recording.scenario.script, [](const Step& step) {
    return step.verb == Verb::stream_up || step.verb == Verb::stream_down;
  });
  return recording;
}

RecordedRun with_unscripted_prefix(const RecordedRun& recording, std::string_view event_kind,
                                   std::size_t until) {
  RecordedRun candidate = recording;
  auto& script = candidate.scenario.script;
  std::erase(candidate.scenario.by_hand, event_kind);
  std::vector<std::size_t> removed;
  for (std::size_t at = 0; at < until; ++at) {
    Step& step = script[at];
    if (event_kind == "reads" ? step.verb == Verb::finish_read : is_delivery_step(step)) {
      removed.push_back(at);
    }
    if (step.verb == Verb::by_hand) std::erase(step.args<ManualSchedulingArgs>().kinds, event_kind);
  }
  insert_scheduling_step(candidate, until, scripted_kinds_at(recording, until));
  remove_steps_keeping_waits(candidate, removed);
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
  std::vector<std::string> by_hand = scripted_kinds_at(recording, from);
  std::erase(by_hand, "timers");
  const auto begin = script.begin() + static_cast<std::ptrdiff_t>(from);
  script.erase(
      std::remove_if(begin, script.end(), [](const Step& step) { return step.verb == Verb::wake; }),
      script.end());
  for (Step& step : std::span{script}.subspan(from)) {
    if (step.verb == Verb::by_hand) std::erase(step.args<ManualSchedulingArgs>().kinds, "timers");
  }
  if (from == 0) {
    candidate.scenario.by_hand = std::move(by_hand);
  } else {
    insert_scheduling_step(candidate, from, std::move(by_hand));
  }
  return candidate;
}

RecordedRun with_only_commands_and_faults(const RecordedRun& recording) {
  using enum Verb;
  constexpr std::array kSchedulingVerbs{deliver,     duplicate, exchange,     wake,
                                        campaign,    by_hand,   stream_up,    stream_down,
                                        finish_read, hold_disk, release_disk, run};
  RecordedRun candidate = with_automatic_disks(recording, false);
  candidate.scenario.by_hand.clear();
  auto& script = candidate.scenario.script;
  Step end{run};
  end.args<scenario::IntervalArgs>().interval = seconds(3);
  end.not_before = script.back().not_before;
  script.push_back(end);
  std::vector<std::size_t> removed;
  for (std::size_t at = 0; at + 1 < script.size(); ++at) {
    if (std::ranges::count(kSchedulingVerbs, script[at].verb) != 0) removed.push_back(at);
  }
  remove_steps_keeping_waits(candidate, removed);
  return candidate;
}

RecordedRun with_unscripted_suffix(const RecordedRun& recording, std::size_t from) {
  const auto& script = recording.scenario.script;
  RecordedRun candidate = without_steps(recording, from, script.size());
  candidate.scenario.script.emplace_back(Verb::by_hand);
  std::ranges::move(
      with_only_commands_and_faults(without_steps(recording, 0, from)).scenario.script,
      std::back_inserter(candidate.scenario.script));
  return candidate;
}

RecordedRun with_compaction(const RecordedRun& recording, std::size_t at) {
  RecordedRun candidate = recording;
  auto& script = candidate.scenario.script;
  if (at == script.size() && !scripted_kinds_at(recording, at).empty()) {
    script.emplace_back(Verb::by_hand);
    at += 1;
  }
  Step& compact = *script.emplace(script.begin() + static_cast<std::ptrdiff_t>(at), Verb::compact);
  compact.all_nodes = true;
  candidate.options.node.compacts_on_request = true;
  return candidate;
}

}  // namespace snowflk::sim::search
