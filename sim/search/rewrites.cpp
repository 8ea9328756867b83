#include "sim/search/rewrites.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "sim/search/step_parts.hpp"

namespace snowflk::sim::search {

using scenario::CrashArgs;
using scenario::NodeRef;
using scenario::RequestArgs;
using scenario::Scenario;
using scenario::Step;
using scenario::Verb;
using scenario::WakeArgs;

namespace {

/// Node `gone` is removed, so nodes with higher numbers move down by one.
void renumber(NodeRef& ref, u32 gone) {
  if (ref.number > gone) ref.number -= 1;
}

Recording without_node(const Recording& recording, u32 node) {
  Recording smaller = recording;
  Scenario& scenario = smaller.scenario;
  std::erase_if(scenario.script, [&](const Step& step) { return touches(step, node); });
  for (Step& step : scenario.script) {
    for (NodeRef& ref : step.nodes) renumber(ref, node);
    for (scenario::LinkRef& link : step.links) {
      renumber(link.from, node);
      renumber(link.to, node);
    }
    // Frames contain node ids, so the recorded hash no longer matches. The hash 1 matches no frame,
    // so the ordinal picks the message.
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
  smaller.options.nodes = scenario.nodes;
  if (u32& founders = smaller.options.node.founders; node <= founders) founders -= 1;
  smaller.options.start = scenario.start;
  smaller.options.versions = scenario.versions;
  return smaller;
}

bool is_between(const Step& step, const scenario::LinkRef& link) {
  if (step.verb != Verb::deliver || step.links.size() != 1) return false;
  const scenario::LinkRef& other = step.links[0];
  return other == link || (other.from == link.to && other.to == link.from);
}

/// The verb, and what it is about. The second may be empty.
std::array<std::string_view, 2> kinds_of(const Step& step) {
  if (step.verb == Verb::propose) {
    return {name_of(step.verb), step.args<RequestArgs>().command.front()};
  }
  return {name_of(step.verb), is_message(step) ? message_type(step) : std::string_view{}};
}

}  // namespace

std::vector<std::string> kinds_of_steps(const Recording& recording) {
  const auto& script = recording.scenario.script;
  std::map<std::string_view, std::size_t> counts;
  for (const Step& step : script) {
    for (const std::string_view kind : kinds_of(step)) counts[kind] += 1;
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

Recording without_kind(const Recording& recording, std::string_view kind) {
  Recording shorter = recording;
  std::erase_if(shorter.scenario.script,
                [&](const Step& step) { return std::ranges::count(kinds_of(step), kind) != 0; });
  return shorter;
}

Recording without_steps(const Recording& recording, std::size_t from, std::size_t to) {
  Recording shorter = recording;
  auto& script = shorter.scenario.script;
  script.erase(script.begin() + static_cast<std::ptrdiff_t>(from),
               script.begin() + static_cast<std::ptrdiff_t>(to));
  return shorter;
}

void remove_steps_but_their_waits(Recording& recording, std::span<const std::size_t> steps) {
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

Recording without_waits(const Recording& recording, std::size_t from, std::size_t to) {
  Recording hasty = recording;
  for (std::size_t at = from; at < to; ++at) {
    hasty.scenario.script[at].not_before = VirtualTime{};
    hasty.scenario.script[at].after = Duration{0};
  }
  return hasty;
}

std::vector<Recording> smaller_clusters(const Recording& recording) {
  std::vector<Recording> smaller;
  if (recording.scenario.nodes <= 1) return smaller;
  const u32 nodes = recording.scenario.nodes;
  for (u32 node = nodes; node >= 1; --node) smaller.push_back(without_node(recording, node));
  // With an odd number of nodes, a majority becomes smaller only without two of them.
  for (u32 second = nodes; nodes > 2 && second >= 2; --second) {
    for (u32 first = second - 1; first >= 1; --first) {
      smaller.push_back(without_node(without_node(recording, second), first));
    }
  }
  return smaller;
}

std::optional<Recording> with_exchange_at(const Recording& recording, std::size_t at) {
  const auto& script = recording.scenario.script;
  const Step& first = script[at];
  if (first.verb != Verb::deliver || first.links.size() != 1) return std::nullopt;
  const scenario::LinkRef link = first.links[0];
  Recording shorter = recording;
  auto& steps = shorter.scenario.script;
  steps.resize(at);
  Step exchange = step_of(Verb::exchange, link.from.number, first.not_before);
  exchange.nodes.push_back(link.to);
  steps.push_back(std::move(exchange));
  std::size_t next = at + 1;
  for (; next < script.size() && script[next].verb == Verb::deliver; ++next) {
    if (!is_between(script[next], link)) steps.push_back(script[next]);
  }
  steps.insert(steps.end(), script.begin() + static_cast<std::ptrdiff_t>(next), script.end());
  if (steps.size() >= script.size()) return std::nullopt;
  return shorter;
}

std::vector<Recording> coarser_within(const Recording& recording, std::size_t from,
                                      std::size_t to) {
  std::vector<Recording> coarser;
  const auto offer = [&](auto is_gone, std::optional<Step> instead) {
    Recording changed = recording;
    auto& script = changed.scenario.script;
    const auto begin = script.begin() + static_cast<std::ptrdiff_t>(from);
    const auto end = script.begin() + static_cast<std::ptrdiff_t>(to);
    if (instead) instead->not_before = std::prev(end)->not_before;
    const auto kept = std::remove_if(begin, end, is_gone);
    const auto rest = script.erase(kept, end);
    if (instead) script.insert(rest, *std::move(instead));
    if (script.size() < recording.scenario.script.size()) coarser.push_back(std::move(changed));
  };
  offer([](const Step& step) { return step.verb == Verb::propose; }, std::nullopt);
  for (u32 second = 2; second <= recording.scenario.nodes; ++second) {
    for (u32 first = 1; first < second; ++first) {
      const scenario::LinkRef link{.from = {.number = first, .name = {}},
                                   .to = {.number = second, .name = {}}};
      const auto is_gone = [&](const Step& step) { return is_between(step, link); };
      Step exchange = step_of(Verb::exchange, first, VirtualTime{});
      exchange.nodes.push_back(link.to);
      offer(is_gone, std::move(exchange));
      offer(is_gone, std::nullopt);
    }
  }
  return coarser;
}

Recording with_wakes_if_due(const Recording& recording) {
  Recording patient = recording;
  for (Step& step : patient.scenario.script) {
    if (auto* wake = step.args_if<WakeArgs>()) wake->if_due = true;
  }
  return patient;
}

Recording without_early_wakes(const Recording& recording,
                              std::span<const std::size_t> passed_over) {
  Recording fewer = recording;
  auto& script = fewer.scenario.script;
  for (const std::size_t at : passed_over) {
    if (script[at].verb == Verb::wake) script[at].set_verb(Verb::none);
  }
  std::erase_if(script, [](const Step& step) { return step.verb == Verb::none; });
  return fewer;
}

Recording with_all_under_way_at(const Recording& recording, std::size_t at) {
  Recording changed = recording;
  changed.scenario.script[at].args<CrashArgs>().in_flight_lane.clear();
  return changed;
}

Recording with_nothing_under_way(const Recording& recording) {
  Recording changed = recording;
  for (Step& step : changed.scenario.script) {
    if (auto* crash = step.args_if<CrashArgs>()) crash->in_flight_lane.clear();
  }
  changed.scenario.under_way = changed.options.disk.waiting_is_under_way = false;
  return changed;
}

Recording without_upgrades(const Recording& recording) {
  Recording changed = recording;
  for (Step& step : changed.scenario.script) {
    if (step.verb != Verb::upgrade) continue;
    step.verb = Verb::crash;
    step.args<CrashArgs>().version = 0;
  }
  return changed;
}

Recording without_starting_versions(const Recording& recording) {
  Recording changed = recording;
  changed.scenario.versions.clear();
  changed.options.versions.clear();
  return changed;
}

Recording with_leader_asked(const Recording& recording, std::size_t from, std::size_t to) {
  Recording changed = recording;
  for (std::size_t at = from; at < to; ++at) {
    Step& step = changed.scenario.script[at];
    if (step.verb == Verb::propose) step.nodes.clear();
  }
  return changed;
}

Recording with_campaign_at(const Recording& recording, std::size_t at) {
  Recording changed = recording;
  changed.scenario.script[at].set_verb(Verb::campaign);
  return changed;
}

}  // namespace snowflk::sim::search
