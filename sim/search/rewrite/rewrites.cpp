#include "sim/search/rewrite/rewrites.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "sim/search/recording/step_helpers.hpp"

namespace snowflk::sim::search {

using scenario::CrashArgs;
using scenario::NodeRef;
using scenario::RequestArgs;
using scenario::Scenario;
using scenario::Step;
using scenario::Verb;
using scenario::WakeArgs;

namespace {

/// Node `removed` is removed, so nodes with higher numbers move down by one.
void renumber(NodeRef& ref, u32 removed) {
  if (ref.number > removed) ref.number -= 1;
}

RecordedRun without_node(RecordedRun recording, u32 node) {
  Scenario& scenario = recording.scenario;
  std::erase_if(scenario.script, [&](const Step& step) { return involves_node(step, node); });
  for (Step& step : scenario.script) {
    for (NodeRef& ref : step.nodes) renumber(ref, node);
    for (scenario::LinkRef& link : step.links) {
      renumber(link.from, node);
      renumber(link.to, node);
    }
    // Frames contain node ids, so the recorded hash is now stale. Hash 1 matches no frame, which
    // makes the step select its message by sequence number.
    auto* message = step.args_if<scenario::MessageArgs>();
    if (message != nullptr && message->frame != 0) message->frame = 1;
  }
  if (node <= scenario.start.size()) {
    scenario.start.erase(scenario.start.begin() + static_cast<std::ptrdiff_t>(node - 1));
  }
  if (node <= scenario.versions.size()) {
    scenario.versions.erase(scenario.versions.begin() + static_cast<std::ptrdiff_t>(node - 1));
  }
  scenario.nodes -= 1;
  recording.options.nodes = scenario.nodes;
  if (u32& founders = recording.options.node.initial_members; node <= founders) founders -= 1;
  recording.options.start = scenario.start;
  recording.options.versions = scenario.versions;
  return recording;
}

bool is_delivery_on_link(const Step& step, const scenario::LinkRef& link) {
  if (step.verb != Verb::deliver || step.links.size() != 1) return false;
  const scenario::LinkRef& other = step.links[0];
  return other == link || (other.from == link.to && other.to == link.from);
}

/// Returns the step's verb, and its command name or message type (empty if it has neither).
std::array<std::string_view, 2> verb_and_subtype_of(const Step& step) {
  if (step.verb == Verb::propose) {
    return {name_of(step.verb), step.args<RequestArgs>().command.front()};
  }
  return {name_of(step.verb), is_delivery_step(step) ? message_type(step) : std::string_view{}};
}

}  // namespace

std::vector<std::string> frequent_step_kinds(const RecordedRun& recording) {
  const auto& script = recording.scenario.script;
  std::map<std::string_view, std::size_t> counts;
  for (const Step& step : script) {
    for (const std::string_view kind : verb_and_subtype_of(step)) counts[kind] += 1;
  }
  std::vector<std::string> kinds;
  for (const auto& [kind, count] : counts) {
    if (!kind.empty() && count > 2) kinds.emplace_back(kind);
  }
  std::ranges::sort(kinds, [&](const std::string& a, const std::string& b) {
    return counts[a] != counts[b] ? counts[a] > counts[b] : a < b;
  });
  return kinds;
}

RecordedRun without_steps_of_kind(RecordedRun recording, std::string_view kind) {
  std::erase_if(recording.scenario.script, [&](const Step& step) {
    return std::ranges::count(verb_and_subtype_of(step), kind) != 0;
  });
  return recording;
}

RecordedRun without_steps(RecordedRun recording, std::size_t from, std::size_t to) {
  auto& script = recording.scenario.script;
  script.erase(script.begin() + static_cast<std::ptrdiff_t>(from),
               script.begin() + static_cast<std::ptrdiff_t>(to));
  return recording;
}

void remove_steps_keeping_waits(RecordedRun& recording, std::span<const std::size_t> steps) {
  std::vector<Step> kept;
  VirtualTime not_before;
  Duration after;
  for (std::size_t at = 0; at < recording.scenario.script.size(); ++at) {
    Step& step = recording.scenario.script[at];
    not_before = std::max(step.not_before, not_before);
    after = step.after + after;
    if (!steps.empty() && steps.front() == at) {
      steps = steps.subspan(1);
      continue;
    }
    step.not_before = std::exchange(not_before, VirtualTime{});
    step.after = std::exchange(after, Duration{0});
    kept.push_back(std::move(step));
  }
  recording.scenario.script = std::move(kept);
}

RecordedRun without_waits(RecordedRun recording, std::size_t from, std::size_t to) {
  for (std::size_t at = from; at < to; ++at) {
    recording.scenario.script[at].not_before = VirtualTime{};
    recording.scenario.script[at].after = Duration{0};
  }
  return recording;
}

std::vector<RecordedRun> smaller_clusters(const RecordedRun& recording) {
  std::vector<RecordedRun> smaller;
  if (recording.scenario.nodes <= 1) return smaller;
  const u32 nodes = recording.scenario.nodes;
  for (u32 node = nodes; node >= 1; --node) smaller.push_back(without_node(recording, node));
  // In an odd-sized cluster, the quorum only shrinks when two nodes are removed.
  for (u32 second = nodes; nodes > 2 && second >= 2; --second) {
    for (u32 first = second - 1; first >= 1; --first) {
      smaller.push_back(without_node(without_node(recording, second), first));
    }
  }
  return smaller;
}

std::optional<RecordedRun> with_exchange_at(const RecordedRun& recording, std::size_t at) {
  const auto& script = recording.scenario.script;
  const Step& first = script[at];
  if (first.verb != Verb::deliver || first.links.size() != 1) return std::nullopt;
  const scenario::LinkRef link = first.links[0];
  RecordedRun shorter = recording;
  auto& steps = shorter.scenario.script;
  steps.resize(at);
  steps.push_back(step_of(Verb::exchange, link.from.number, first.not_before));
  steps.back().nodes.push_back(link.to);
  std::size_t next = at + 1;
  for (; next < script.size() && script[next].verb == Verb::deliver; ++next) {
    if (!is_delivery_on_link(script[next], link)) steps.push_back(script[next]);
  }
  steps.insert(steps.end(), script.begin() + static_cast<std::ptrdiff_t>(next), script.end());
  if (steps.size() >= script.size()) return std::nullopt;
  return shorter;
}

std::vector<RecordedRun> bulk_simplification_candidates(const RecordedRun& recording,
                                                        std::size_t from, std::size_t to) {
  std::vector<RecordedRun> simplified_runs;
  const auto add_candidate = [&](auto should_remove, std::optional<Step> replacement) {
    RecordedRun candidate = recording;
    auto& script = candidate.scenario.script;
    const auto begin = script.begin() + static_cast<std::ptrdiff_t>(from);
    const auto end = script.begin() + static_cast<std::ptrdiff_t>(to);
    if (replacement) replacement->not_before = std::prev(end)->not_before;
    const auto kept = std::remove_if(begin, end, should_remove);
    const auto rest = script.erase(kept, end);
    if (replacement) script.insert(rest, *std::move(replacement));
    if (script.size() < recording.scenario.script.size()) {
      simplified_runs.push_back(std::move(candidate));
    }
  };
  add_candidate([](const Step& step) { return step.verb == Verb::propose; }, std::nullopt);
  for (u32 second = 2; second <= recording.scenario.nodes; ++second) {
    for (u32 first = 1; first < second; ++first) {
      const scenario::LinkRef link{.from = {.number = first, .name = {}},
                                   .to = {.number = second, .name = {}}};
      const auto should_remove = [&](const Step& step) { return is_delivery_on_link(step, link); };
      Step exchange = step_of(Verb::exchange, first, VirtualTime{});
      exchange.nodes.push_back(link.to);
      add_candidate(should_remove, std::move(exchange));
      add_candidate(should_remove, std::nullopt);
    }
  }
  return simplified_runs;
}

RecordedRun with_wakes_if_due(RecordedRun recording) {
  for (Step& step : recording.scenario.script) {
    if (auto* wake = step.args_if<WakeArgs>()) wake->only_if_timer_due = true;
  }
  return recording;
}

RecordedRun without_early_wakes(RecordedRun recording, std::span<const std::size_t> skipped_steps) {
  auto& script = recording.scenario.script;
  for (const std::size_t at : skipped_steps) {
    if (script[at].verb == Verb::wake) script[at].set_verb(Verb::none);
  }
  std::erase_if(script, [](const Step& step) { return step.verb == Verb::none; });
  return recording;
}

RecordedRun with_all_in_flight_at(RecordedRun recording, std::size_t at) {
  recording.scenario.script[at].args<CrashArgs>().in_flight_lane.clear();
  return recording;
}

RecordedRun with_nothing_in_flight(RecordedRun recording) {
  for (Step& step : recording.scenario.script) {
    if (auto* crash = step.args_if<CrashArgs>()) crash->in_flight_lane.clear();
  }
  recording.scenario.held_disk_op_is_in_flight = recording.options.disk.queued_counts_as_in_flight =
      false;
  return recording;
}

RecordedRun without_upgrades(RecordedRun recording) {
  for (Step& step : recording.scenario.script) {
    if (step.verb != Verb::upgrade) continue;
    step.verb = Verb::crash;
    step.args<CrashArgs>().version = 0;
  }
  return recording;
}

RecordedRun without_starting_versions(RecordedRun recording) {
  recording.scenario.versions.clear();
  recording.options.versions.clear();
  return recording;
}

RecordedRun with_requests_to_leader(RecordedRun recording, std::size_t from, std::size_t to) {
  for (std::size_t at = from; at < to; ++at) {
    Step& step = recording.scenario.script[at];
    if (step.verb == Verb::propose) step.nodes.clear();
  }
  return recording;
}

RecordedRun with_campaign_at(RecordedRun recording, std::size_t at) {
  recording.scenario.script[at].set_verb(Verb::campaign);
  return recording;
}

}  // namespace snowflk::sim::search
