#include "sim/scenario/deviations.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "core/base/quantity.hpp"
#include "sim/scenario/syntax/quantity.hpp"

namespace snowflk::sim::scenario {
namespace {

u64 number_at(const Value& object, std::string_view key, u64 otherwise) {
  const Value* value = object.find(key);
  return value == nullptr ? otherwise : static_cast<u64>(value->integer);
}

CrashPoint crash_point_of(const Value& value) {
  CrashPoint point;
  point.event = number_at(value, "event", 0);
  point.node = NodeId{static_cast<u32>(number_at(value, "node", 0))};
  const std::string& at = value.find("at")->text;
  point.before = at.starts_with("before");
  point.effect = at.substr(at.find(' ') + 1);
  point.nth = static_cast<u32>(number_at(value, "nth", 1));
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
    const Value* nodes = file.find("nodes");
    const bool swarm = file.find("swarm") != nullptr;
    const u64 count = nodes != nullptr ? static_cast<u64>(nodes->integer) : swarm ? 9 : 3;
    if (deviations.crash_point->node.value > count) {
      return std::unexpected(ParseError{.line = point->line,
                                        .path = "$.crash_point.node",
                                        .text = fmt::format("there are {} nodes, found {}", count,
                                                            deviations.crash_point->node.value)});
    }
  }
  if (const Value* forks = file.find("forks")) {
    for (std::size_t at = 0; at < forks->items.size(); ++at) {
      const Value& fork = forks->items[at];
      const ForkPoint point{.event = number_at(fork, "event", 0),
                            .seed = number_at(fork, "seed", 0),
                            .fault_at = static_cast<u32>(number_at(fork, "fault_at", 0))};
      if (!deviations.forks.empty() && point.event < deviations.forks.back().event) {
        return std::unexpected(ParseError{.line = fork.line,
                                          .path = fmt::format("$.forks[{}].event", at),
                                          .text = "forks must be in the order of their events"});
      }
      deviations.forks.push_back(point);
    }
  }
  if (const Value* priorities = file.find("priorities")) {
    deviations.priorities =
        PriorityOptions{.depth = static_cast<u32>(number_at(*priorities, "depth", 1)),
                        .steps = number_at(*priorities, "steps", 1),
                        .window = *parse_duration(priorities->find("window")->text)};
  }
  return deviations;
}

Trap trap_of(const CrashPoint& point) {
  const bool power = point.crash == CrashKind::machine;
  return Trap{.node = point.node,
              .effect = point.effect,
              .nth = point.nth,
              .before = point.before,
              .crash = point.crash,
              .unsynced = power ? Unsynced::chosen : Unsynced::drawn,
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
    const std::string fault =
        fork.fault_at == 0 ? "" : fmt::format(R"(, "fault_at": {})", fork.fault_at);
    items.push_back(fmt::format(R"({{"event": {}, "seed": {}{}}})", fork.event, fork.seed, fault));
  }
  return fmt::format(R"("forks": [{}])", fmt::join(items, ", "));
}

std::string write(const PriorityOptions& priorities) {
  return fmt::format(R"("priorities": {{"depth": {}, "steps": {}, "window": "{}"}})",
                     priorities.depth, priorities.steps, snowflk::print(priorities.window));
}

}  // namespace snowflk::sim::scenario
