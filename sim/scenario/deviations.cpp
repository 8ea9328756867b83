#include "sim/scenario/deviations.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/quantity.hpp"
#include "sim/scenario/syntax/values.hpp"

namespace snowflk::sim::scenario {
namespace {

CrashPoint crash_point_of(const Value& value) {
  CrashPoint point;
  point.event = number_member<u64>(value, "event", 0);
  point.node = NodeId{number_member<u32>(value, "node", 0)};
  const std::string& at = value.find("at")->text;
  point.before = at.starts_with("before");
  point.effect = at.substr(at.find(' ') + 1);
  point.nth = number_member<u32>(value, "nth", 1);
  if (const Value* keep = value.find("keep")) {
    point.crash = CrashKind::machine;
    point.keep = keep->text;
  }
  return point;
}

}  // namespace

std::expected<Deviations, ParseError> parse_deviations(const Value& file) {
  Deviations deviations;
  if (const Value* point = file.find("crash_point")) {
    deviations.crash_point = crash_point_of(*point);
    const u32 count = number_member(file, "nodes", file.find("swarm") != nullptr ? 9U : 3U);
    if (deviations.crash_point->node.value > count) {
      return std::unexpected(
          ParseError{.line = point->line,
                     .path = "$.crash_point.node",
                     .text = fmt::format("the cluster has {} nodes, so there is no node {}", count,
                                         deviations.crash_point->node.value)});
    }
  }
  for (const Value* fork : items_of(file.find("forks"))) {
    const ForkPoint point{.event = number_member<u64>(*fork, "event", 0),
                          .seed = number_member<u64>(*fork, "seed", 0),
                          .fault_target_node = number_member<u32>(*fork, "fault_at", 0)};
    if (!deviations.forks.empty() && point.event < deviations.forks.back().event) {
      return std::unexpected(ParseError{fork->line,
                                        fmt::format("$.forks[{}].event", deviations.forks.size()),
                                        "forks must be sorted by event number"});
    }
    deviations.forks.push_back(point);
  }
  if (const Value* priorities = file.find("priorities")) {
    deviations.priorities =
        PriorityOptions{.depth = number_member<u32>(*priorities, "depth", 1),
                        .steps = number_member<u64>(*priorities, "steps", 1),
                        .window = *parse_duration(priorities->find("window")->text)};
  }
  return deviations;
}

CrashTrigger crash_trigger_of(const CrashPoint& point) {
  const bool is_power_cut = point.crash == CrashKind::machine;
  return CrashTrigger{.node = point.node,
                      .effect = point.effect,
                      .nth = point.nth,
                      .before = point.before,
                      .crash = point.crash,
                      .unsynced = is_power_cut ? Unsynced::chosen : Unsynced::drawn,
                      .kept = point.keep};
}

std::string write(const CrashPoint& point) {
  std::string text =
      fmt::format(R"("crash_point": {{"event": {}, "node": {}, "at": "{} {}")", point.event,
                  point.node.value, point.before ? "before" : "after", point.effect);
  if (point.nth > 1) text += fmt::format(R"(, "nth": {})", point.nth);
  if (point.crash == CrashKind::machine) text += fmt::format(R"(, "keep": "{}")", point.keep);
  return text + "}";
}

std::string write(const std::vector<ForkPoint>& forks) {
  std::vector<std::string> items;
  items.reserve(forks.size());
  for (const ForkPoint& fork : forks) {
    const std::string fault = fork.fault_target_node == 0
                                  ? ""
                                  : fmt::format(R"(, "fault_at": {})", fork.fault_target_node);
    items.push_back(fmt::format(R"({{"event": {}, "seed": {}{}}})", fork.event, fork.seed, fault));
  }
  return fmt::format(R"("forks": [{}])", fmt::join(items, ", "));
}

std::string write(const PriorityOptions& priorities) {
  return fmt::format(R"("priorities": {{"depth": {}, "steps": {}, "window": "{}"}})",
                     priorities.depth, priorities.steps, snowflk::print(priorities.window));
}

}  // namespace snowflk::sim::scenario
