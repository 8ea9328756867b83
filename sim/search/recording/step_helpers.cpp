#include "sim/search/recording/step_helpers.hpp"

#include <algorithm>

namespace snowflk::sim::search {

using scenario::Step;
using scenario::Verb;

bool involves_node(const Step& step, u32 node) {
  const auto is_node = [&](const scenario::NodeRef& ref) { return ref.number == node; };
  return std::ranges::any_of(step.nodes, is_node) ||
         std::ranges::any_of(step.links, [&](const scenario::LinkRef& link) {
           return is_node(link.from) || is_node(link.to);
         });
}

u64 count_disk_completions(const RecordedRun& recording, u32 node) {
  return static_cast<u64>(std::ranges::count_if(recording.scenario.script, [&](const Step& step) {
    return step.verb == Verb::finish && step.nodes[0].number == node;
  }));
}

bool has_scripted_disk_steps(const RecordedRun& recording) {
  for (u32 node = 1; node <= recording.scenario.nodes; ++node) {
    if (count_disk_completions(recording, node) > 0) return true;
  }
  return false;
}

u64 count_steps(const RecordedRun& recording, Verb verb) {
  return static_cast<u64>(std::ranges::count(recording.scenario.script, verb, &Step::verb));
}

std::vector<std::size_t> phase_boundaries(const RecordedRun& recording) {
  const auto& script = recording.scenario.script;
  std::vector<std::size_t> at{0};
  for (std::size_t step = 1; step < script.size(); ++step) {
    const Verb verb = script[step].verb;
    if (verb != Verb::deliver && verb != Verb::propose) at.push_back(step);
  }
  at.push_back(script.size());
  return at;
}

bool is_scripted_from_start(const RecordedRun& recording, std::string_view event_kind) {
  return std::ranges::count(recording.scenario.manual_scheduling, event_kind) != 0;
}

}  // namespace snowflk::sim::search
