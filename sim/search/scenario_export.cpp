#include "sim/search/scenario_export.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/workers.hpp"
#include "sim/engine/state/pack.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/search/recording/attempt.hpp"
#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/shrink/shrink_script.hpp"

namespace snowflk::sim::search {

using scenario::Step;
using scenario::Verb;

namespace {

void select_by_position(scenario::MessageArgs& message,
                        const scenario::PickedMessage& picked_messages) {
  message.frame = 0;
  message.newest = picked_messages.place != 1 && picked_messages.place == picked_messages.of;
  message.number = message.newest ? 1 : picked_messages.place;
}

bool gives_up_removed_request(std::span<const Step> script, const Step& step) {
  const auto sends_request = [&](const Step& other) {
    const auto* request = other.args_if<scenario::RequestArgs>();
    return request != nullptr && other.verb != Verb::give_up &&
           request->name == step.args<scenario::RequestArgs>().name;
  };
  return step.verb == Verb::give_up && std::ranges::none_of(script, sends_request);
}

/// A `give_up` step in a file cannot refer to a request that was removed, so keep only its wait.
void replace_give_up_with_wait(Step& step) {
  if (step.verb != Verb::give_up) return;
  step.set_verb(Verb::run);
  step.args<scenario::IntervalArgs>().interval = std::exchange(step.after, {});
}

/// The leaders at the end of a run.
struct LeaderCollector final : scenario::Watcher {
  void ended(const World& world) override {
    for (const NodeId node : world.nodes()) {
      const auto raft = world.is_up(node) ? world.raft(node) : std::nullopt;
      if (!raft || raft->role != raft::Role::leader) continue;
      found.push_back(fmt::format("n{} leads term {}", node.value, raft->term.value));
    }
  }
  std::vector<std::string> found;
};

/// The leaders after the first N steps of the script, for each N from 0 to all of them. Empty where
/// an assertion ends the run.
std::vector<std::vector<std::string>> leaders_after_each_step(const RecordedRun& recording,
                                                              SearchContext& context) {
  const std::size_t steps = recording.scenario.script.size();
  std::vector<std::vector<std::string>> leaders(steps + 1);
  const auto work = [&](u64 step_count) {
    RecordedRun prefix = without_steps(recording, step_count, steps);
    prefix.scenario.heal = false;
    LeaderCollector watcher;
    static_cast<void>(scenario::run_with_options(prefix.scenario, prefix.options, &watcher));
    return pack(watcher.found);
  };
  const auto on_result = [&](const SeedResult& result) {
    if (result.status != RunStatus::finished) return true;
    leaders[result.seed] = unpack<std::vector<std::string>>(result.text);
    return true;
  };
  context.run_each(steps + 1, work, on_result);
  return leaders;
}

Duration rounded_up(Duration wait, Duration unit) {
  return Duration{(wait.value + unit.value - 1) / unit.value * unit.value};
}

}  // namespace

RecordedRun to_scenario_file_steps(const RecordedRun& recording, SearchContext& context) {
  if (!recording.scenario.recorded) return recording;
  RecordedRun exported = recording;
  exported.scenario.heal = false;  // Only the script matters here.
  const auto result = run_guarded(exported.scenario, exported.options, nullptr, context);
  if (context.stopped()) return recording;
  exported.scenario.heal = recording.scenario.heal;
  auto& script = exported.scenario.script;
  script.resize(std::min(script.size(), result.step_start_times.size()));
  for (std::size_t at = 0; at < script.size(); ++at) {
    const Duration wait = script[at].not_before - result.step_start_times[at];
    script[at].after = std::max(script[at].after, std::max(wait, Duration{0}));
    script[at].not_before = VirtualTime{};
  }
  for (const scenario::PickedMessage& picked_messages : result.picked_messages) {
    select_by_position(script[picked_messages.step].args<scenario::MessageArgs>(), picked_messages);
  }
  for (const std::size_t at : result.skipped_step_indexes) replace_give_up_with_wait(script[at]);
  // A run that fails while its last step waits neither executes that step nor skips it.
  if (!script.empty() && gives_up_removed_request(script, script.back())) {
    replace_give_up_with_wait(script.back());
  }
  return exported;
}

RecordedRun with_rounded_waits(const RecordedRun& recording, const Failure& failure,
                               SearchContext& context) {
  const auto round_waits = [&](u64 index) {
    constexpr Duration kUnits[] = {milliseconds(100), milliseconds(10), milliseconds(1),
                                   microseconds(1)};
    RecordedRun candidate = recording;
    for (Step& step : candidate.scenario.script) step.after = rounded_up(step.after, kUnits[index]);
    return candidate;
  };
  const auto found = first_reproducing_candidate(failure, 4, round_waits, context);
  return found ? round_waits(found->index) : recording;
}

RecordedRun with_election_notes(const RecordedRun& recording, SearchContext& context) {
  constexpr std::size_t kStepsMax = 200;  // each step costs a run
  RecordedRun annotated = recording;
  auto& script = annotated.scenario.script;
  if (script.size() > kStepsMax) return annotated;
  context.pass = "annotating elections";
  const auto leaders = leaders_after_each_step(recording, context);
  if (context.stopped()) return annotated;
  for (std::size_t at = 0; at < script.size(); ++at) {
    std::vector<std::string> new_leaders = leaders[at + 1];
    for (const std::string& previous_leader : leaders[at]) std::erase(new_leaders, previous_leader);
    if (!new_leaders.empty()) {
      script[at].note = fmt::format("After this step, {}.", fmt::join(new_leaders, ", "));
    }
  }
  return annotated;
}

std::string shrunk_scenario_text(const RecordedRun& recording, const Failure& failure,
                                 std::string_view origin) {
  RecordedRun described_recording = recording;
  const bool is_assertion = failure.property.starts_with("assertion: ");
  const bool is_recorded_schedule =
      described_recording.scenario.recorded && !is_expectation_failure(failure);
  const std::string_view kind_name =
      described_recording.scenario.script.empty() ? "world" : "scenario";
  described_recording.scenario.story =
      fmt::format("This {}, shrunk from {}, broke {} when it was found: {}",
                  is_recorded_schedule ? "schedule" : kind_name, origin,
                  is_assertion ? "an assertion" : failure.property, failure.sentence);
  if (!is_recorded_schedule) {
    return scenario::write_with_options(described_recording.scenario, described_recording.options);
  }
  return scenario::write(described_recording.scenario, described_recording.options,
                         described_recording.options.system->traits.default_expectation_json);
}

}  // namespace snowflk::sim::search
