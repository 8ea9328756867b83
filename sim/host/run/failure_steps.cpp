#include "sim/host/run/failure_steps.hpp"

#include <map>
#include <ranges>
#include <set>

#include <fmt/format.h>

#include "sim/base/text/node_names.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/report/page/event_text.hpp"
#include "sim/report/story/phrases.hpp"

namespace snowflk::host {
namespace {

constexpr u64 kLastEventsExamined = 3'000;
constexpr std::size_t kFailureStepsShown = 8;
constexpr std::size_t kStepKindsShownPerNode = 3;

class FinalStepCollector final : public sim::scenario::Watcher {
 public:
  FinalStepCollector(u64 total_events, sim::ViolationSite site)
      : site_(std::move(site)),
        last_event_(site_.event.value != 0 ? site_.event.value : total_events),
        awaited_replies_(site_.operations.begin(), site_.operations.end()) {}

  void event(const sim::World& world, const sim::StepRecord& record) override {
    const u64 event = record.event.value;
    if (event > last_event_) return;
    if (const auto* returned = std::get_if<sim::Returned>(&record.what);
        returned != nullptr && awaited_replies_.erase(returned->operation) != 0) {
      if (steps_.contains(record.cause.value)) replying_steps_.push_back(record.cause.value);
      if (awaited_replies_.empty() && !replying_steps_.empty()) last_event_ = event;
    }
    if (awaited_replies_.empty() && event + kLastEventsExamined < last_event_) return;
    record_step(world, record);
    // Keep only the recent steps, and those that were recent when a wrong reply arrived.
    const auto oldest = steps_.upper_bound(replying_steps_.empty() ? 0 : replying_steps_.back());
    if (oldest != steps_.end() && oldest->first + kLastEventsExamined < event) steps_.erase(oldest);
  }
  [[nodiscard]] bool shows_probes() const override { return true; }
  // A probe continues a copy of the world to check it. A cluster-wide probe is a separate run, so
  // its steps replace those collected so far. A single-node probe (event 0) only tells us which
  // node to follow.
  void probe_event(const sim::World& copy, const sim::StepRecord& record) override {
    if (record.event.value == 0) {
      if (site_.node.nobody()) site_.node = record.node;
      return;
    }
    if (!std::exchange(is_in_probe_, true)) steps_.clear();
    record_step(copy, record);
    // A probe is idle most of the time, so heartbeats would crowd out the steps that matter.
    if (last_change_[record.node] != record.event.value) steps_.erase(record.event.value);
  }
  [[nodiscard]] bool is_in_probe() const { return is_in_probe_; }

  /// Follows causes backwards from where the violation happened, usually the last step.
  [[nodiscard]] std::string format_causal_steps() const {
    std::vector<u64> queue = failed_steps();
    std::map<u64, u64> counts_by_event;
    for (std::size_t at = 0; at < queue.size() && counts_by_event.size() < kFailureStepsShown;
         ++at) {
      const auto step = steps_.find(queue[at]);
      if (step == steps_.end() || !counts_by_event.emplace(step->first, 1).second) continue;
      queue.push_back(step->second.cause);
      queue.push_back(step->second.previous_change);
    }
    if (!replying_steps_.empty()) {
      return format_steps("the conflicting replies and their causes", counts_by_event);
    }
    if (site_.node.nobody()) return format_steps("the last step and its causes", counts_by_event);
    return format_steps(fmt::format("the last step of {} before it was checked, and its causes",
                                    sim::story::n(site_.node)),
                        counts_by_event);
  }

  /// A liveness failure has no single cause, so this shows what the nodes kept doing.
  [[nodiscard]] std::string format_last_step_per_kind() const {
    std::map<std::string, u64> last_by_pattern;
    std::map<NodeId, std::size_t> kinds_by_node;
    std::map<u64, u64> counts_by_event;
    for (const auto& [event, step] : steps_ | std::views::reverse) {
      std::string pattern = step.text;
      std::erase_if(pattern, [](char c) { return c >= '0' && c <= '9'; });
      pattern += sim::story::n(step.node);
      std::size_t& kinds = kinds_by_node[step.node];
      if (kinds < kStepKindsShownPerNode && last_by_pattern.emplace(pattern, event).second) {
        kinds += 1;
      }
      if (last_by_pattern.contains(pattern)) counts_by_event[last_by_pattern[pattern]] += 1;
    }
    return format_steps("the last kinds of steps of each node", counts_by_event);
  }

 private:
  struct DescribedStep {
    sim::VirtualTime at;
    NodeId node;
    u64 cause = 0;
    u64 previous_change = 0;  // the node's last earlier step that changed its state
    std::string text;
  };

  void record_step(const sim::World& world, const sim::StepRecord& record) {
    if (!record.stepped && !record.stopped) return;
    const u64 event = record.event.value;
    steps_[event] = {.at = record.at,
                     .node = record.node,
                     .cause = record.cause.value,
                     .previous_change = last_change_[record.node],
                     .text = sim::page::step_details(world, record)};
    const bool is_change =
        !record.effects->events.empty() || !record.effects->disk.empty() ||
        world.host(record.node).description().notes(record).is_notable.value_or(false);
    if (is_change || record.stopped) last_change_[record.node] = event;
    if (record.stopped) last_stops_[record.node] = {event, steps_[event]};
  }

  /// The steps whose causes explain the failure, the most important one first.
  [[nodiscard]] std::vector<u64> failed_steps() const {
    if (!replying_steps_.empty()) return {replying_steps_.rbegin(), replying_steps_.rend()};
    for (const auto& [event, step] : steps_ | std::views::reverse) {
      if (site_.node.nobody() || step.node == site_.node) return {event};
    }
    return {};
  }

  /// `counts_by_event` maps events to the number of similar steps that each stands for. Adds the
  /// last crash of each listed node: what a node forgets there can cause a failure much later.
  [[nodiscard]] std::string format_steps(std::string_view title,
                                         const std::map<u64, u64>& counts_by_event) const {
    if (counts_by_event.empty()) return {};
    std::map<u64, std::string> lines;
    const auto add_line = [&](u64 event, const DescribedStep& step, u64 count) {
      lines.emplace(
          event,
          fmt::format("{:>11}  n{}  event {}: {}{}\n", sim::story::seconds_text(step.at.value),
                      sim::shown_number(step.node), event,
                      count == 1 ? "" : fmt::format("({} times) ", count), step.text));
    };
    for (const auto& [event, count] : counts_by_event) add_line(event, steps_.at(event), count);
    for (const u64 event : std::views::keys(counts_by_event)) {
      const auto stop = last_stops_.find(steps_.at(event).node);
      if (stop != last_stops_.end()) add_line(stop->second.first, stop->second.second, 1);
    }
    std::string text = fmt::format("{} (input: events => output):\n", title);
    for (const std::string& line : std::views::values(lines)) text += line;
    return text + '\n';
  }

  sim::ViolationSite site_;
  u64 last_event_;  // later events cannot have caused the violation
  std::set<sim::OperationId> awaited_replies_;
  std::vector<u64> replying_steps_;  // the steps that sent the wrong replies
  bool is_in_probe_ = false;
  std::map<u64, DescribedStep> steps_;  // by event
  std::map<NodeId, u64> last_change_;
  std::map<NodeId, std::pair<u64, DescribedStep>> last_stops_;  // with their events
};

}  // namespace

std::string steps_to_failure(const LoadedScenario& loaded, const CompletedRun& run) {
  const auto& violation = run.result.violation;
  if (!violation || is_hung_run(run) || violation->property == "expectation") return {};
  using enum sim::ViolationKind;
  const sim::ViolationKind kind = violation->kind;
  if (kind != safety && kind != liveness && kind != linearizability) return {};
  FinalStepCollector steps{run.result.events, violation->site};
  const CompletedRun rerun = run_with_crash_guard(loaded, run.result.seed, &steps);
  if (rerun.result.digest != run.result.digest) return {};
  return kind == liveness || steps.is_in_probe() ? steps.format_last_step_per_kind()
                                                 : steps.format_causal_steps();
}

}  // namespace snowflk::host
