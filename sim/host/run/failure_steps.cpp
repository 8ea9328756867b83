#include "sim/host/run/failure_steps.hpp"

#include <fmt/format.h>
#include <map>
#include <ranges>
#include "sim/host/run/run_report.hpp"
#include "sim/page/step_details.hpp"
#include "sim/story/phrases.hpp"

namespace snowflk::host {
namespace {

constexpr u64 kLastEventsExamined = 3'000;
constexpr std::size_t kFailureStepsShown = 8;

class LastSteps final : public sim::scenario::Watcher {
 public:
  explicit LastSteps(u64 all_events) : all_events_(all_events) {}

  void event(const sim::World& world, const sim::StepRecord& record) override {
    const u64 event = record.event.value;
    if (event + kLastEventsExamined < all_events_) return;
    if (const auto* returned = std::get_if<sim::Returned>(&record.what);
        returned != nullptr && returned->outcome == sim::Outcome::ok) {
      replied_in_[returned->operation] = record.cause.value;
    }
    if (!record.stepped && !record.stopped) return;
    steps_[event] = {.at = record.at,
                     .node = record.node,
                     .cause = record.cause.value,
                     .previous_change = last_change_[record.node],
                     .text = sim::page::step_details(world, record)};
    const bool is_change = !record.effects->events.empty() || !record.effects->disk.empty() ||
                           world.host(record.node).node->notes(record).is_notable.value_or(false);
    if (is_change || record.stopped) last_change_[record.node] = event;
  }
  [[nodiscard]] bool shows_probes() const override { return true; }
  // A probe continues a copy of the world to check it. A cluster-wide probe is a separate run, so
  // its steps replace those collected so far. A single-node probe (event 0) is ignored.
  void probe_event(const sim::World& copy, const sim::StepRecord& record) override {
    if (record.event.value == 0) return;
    if (!std::exchange(is_in_probe_, true)) steps_.clear();
    event(copy, record);
    // A probe is idle most of the time, so heartbeats would crowd out the steps that matter.
    if (last_change_[record.node] != record.event.value) steps_.erase(record.event.value);
  }
  [[nodiscard]] bool is_in_probe() const { return is_in_probe_; }
  void ended(const sim::World& world) override {
    for (const sim::OperationId id : world.system().highlighted_operations(world.history())) {
      if (replied_in_.contains(id)) wrong_replies_.push_back(replied_in_[id]);
    }
  }

  /// Follows causes backwards from the non-linearizable replies, or else from the last step.
  [[nodiscard]] std::string causal_past() const {
    if (steps_.empty()) return {};
    std::vector<u64> queue = wrong_replies_;
    if (queue.empty()) queue.push_back(steps_.rbegin()->first);
    std::map<u64, u64> shown;
    for (std::size_t at = 0; at < queue.size() && shown.size() < kFailureStepsShown; ++at) {
      const auto step = steps_.find(queue[at]);
      if (step == steps_.end() || !shown.emplace(step->first, 1).second) continue;
      queue.push_back(step->second.cause);
      queue.push_back(step->second.previous_change);
    }
    return listing(wrong_replies_.empty() ? "the last step and its causes"
                                          : "the conflicting replies and their causes",
                   shown);
  }

  /// A liveness failure has no single cause, so this shows what the nodes kept doing.
  [[nodiscard]] std::string last_of_each_kind() const {
    std::map<std::string, u64> last_by_pattern;
    std::map<u64, u64> shown;
    for (const auto& [event, step] : steps_ | std::views::reverse) {
      std::string pattern = step.text;
      std::erase_if(pattern, [](char c) { return c >= '0' && c <= '9'; });
      if (shown.size() < kFailureStepsShown) last_by_pattern.emplace(pattern, event);
      if (last_by_pattern.contains(pattern)) shown[last_by_pattern[pattern]] += 1;
    }
    return listing("the last steps, one of each kind", shown);
  }

 private:
  struct DescribedStep {
    sim::VirtualTime at;
    NodeId node;
    u64 cause = 0;
    u64 previous_change = 0;  // the node's last earlier step that changed its state
    std::string text;
  };

  /// `shown` maps events to the number of similar steps that each stands for.
  [[nodiscard]] std::string listing(std::string_view title, const std::map<u64, u64>& shown) const {
    if (shown.empty()) return {};
    std::string text = fmt::format("{} (input: events => output):\n", title);
    for (const auto& [event, count] : shown) {
      const DescribedStep& step = steps_.at(event);
      text += fmt::format("{:>11}  n{}  {}{}\n", sim::story::seconds_text(step.at.value),
                          step.node.value, count == 1 ? "" : fmt::format("({} times) ", count),
                          step.text);
    }
    return text + '\n';
  }

  u64 all_events_;
  bool is_in_probe_ = false;
  std::map<u64, DescribedStep> steps_;  // by event
  std::map<NodeId, u64> last_change_;
  std::map<sim::OperationId, u64> replied_in_;
  std::vector<u64> wrong_replies_;
};

}  // namespace

std::string steps_to_failure(const LoadedScenario& loaded, const CompletedRun& run) {
  const auto& violation = run.result.violation;
  if (!violation || is_hung_run(run) || violation->property == "expectation") return {};
  using enum sim::ViolationKind;
  const sim::ViolationKind kind = violation->kind;
  if (kind != safety && kind != liveness && kind != linearizability) return {};
  LastSteps steps{run.result.events};
  const CompletedRun again = run_with_crash_guard(loaded, run.result.seed, &steps);
  if (again.result.digest != run.result.digest) return {};
  return kind == liveness || steps.is_in_probe() ? steps.last_of_each_kind() : steps.causal_past();
}

}  // namespace snowflk::host
