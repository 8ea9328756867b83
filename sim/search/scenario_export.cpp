#include "sim/search/scenario_export.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/workers.hpp"
#include "sim/journal/pack.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/search/guarded_run.hpp"
#include "sim/search/rewrites.hpp"
#include "sim/search/shrink_script.hpp"

namespace snowflk::sim::search {

using scenario::Step;
using scenario::Verb;

namespace {

void select_by_position(scenario::MessageArgs& message, const scenario::PickedMessage& picked) {
  message.frame = 0;
  message.newest = picked.place != 1 && picked.place == picked.of;
  message.number = message.newest ? 1 : picked.place;
}

/// The leaders at the end of a run.
struct Leaders final : scenario::Watcher {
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
std::vector<std::vector<std::string>> leaders_after_each(const RecordedRun& recording,
                                                         SearchContext& effort) {
  const std::size_t steps = recording.scenario.script.size();
  std::vector<std::vector<std::string>> leaders(steps + 1);
  const auto work = [&](u64 done) {
    RecordedRun beginning = without_steps(recording, done, steps);
    beginning.scenario.heal = false;
    Leaders watcher;
    static_cast<void>(scenario::run_in(beginning.scenario, beginning.options, &watcher));
    return pack(watcher.found);
  };
  const auto keep = [&](const SeedResult& result) {
    if (result.status != RunStatus::finished) return true;
    leaders[result.seed] = unpack<std::vector<std::string>>(result.text);
    return true;
  };
  effort.run_each(steps + 1, work, keep);
  return leaders;
}

Duration rounded_up(Duration wait, Duration unit) {
  return Duration{(wait.value + unit.value - 1) / unit.value * unit.value};
}

}  // namespace

RecordedRun to_file_form(const RecordedRun& recording, SearchContext& effort) {
  RecordedRun written = recording;
  written.scenario.heal = false;  // Only the script matters here.
  const auto result = run_guarded(written.scenario, written.options, nullptr, effort);
  if (effort.stopped()) return recording;
  written.scenario.heal = recording.scenario.heal;
  auto& script = written.scenario.script;
  script.resize(std::min(script.size(), result.steps_began.size()));
  for (std::size_t at = 0; at < script.size(); ++at) {
    const Duration wait = script[at].not_before - result.steps_began[at];
    script[at].after = std::max(script[at].after, std::max(wait, Duration{0}));
    script[at].not_before = VirtualTime{};
  }
  for (const scenario::PickedMessage& picked : result.picked) {
    select_by_position(script[picked.step].args<scenario::MessageArgs>(), picked);
  }
  // A `give_up` step cannot refer to a request that was removed, so keep only its wait.
  for (const std::size_t at : result.steps_passed_over) {
    if (script[at].verb != Verb::give_up) continue;
    script[at].set_verb(Verb::run);
    script[at].args<scenario::IntervalArgs>().interval = std::exchange(script[at].after, {});
  }
  return written;
}

RecordedRun with_round_waits(const RecordedRun& recording, const Failure& failure,
                             SearchContext& effort) {
  const auto rounded = [&](u64 index) {
    constexpr Duration kUnits[] = {milliseconds(100), milliseconds(10), milliseconds(1),
                                   microseconds(1)};
    RecordedRun round = recording;
    for (Step& step : round.scenario.script) step.after = rounded_up(step.after, kUnits[index]);
    return round;
  };
  const auto found = first_reproducing(failure, 4, rounded, effort);
  return found ? rounded(found->index) : recording;
}

RecordedRun with_election_notes(const RecordedRun& recording, SearchContext& effort) {
  constexpr std::size_t kStepsMax = 200;  // each step costs a run
  RecordedRun named = recording;
  auto& script = named.scenario.script;
  if (script.size() > kStepsMax) return named;
  effort.pass = "annotating elections";
  const auto leaders = leaders_after_each(recording, effort);
  if (effort.stopped()) return named;
  for (std::size_t at = 0; at < script.size(); ++at) {
    std::vector<std::string> added = leaders[at + 1];
    for (const std::string& known : leaders[at]) std::erase(added, known);
    if (!added.empty()) {
      script[at].note = fmt::format("After this step, {}.", fmt::join(added, ", "));
    }
  }
  return named;
}

std::string file_of(const RecordedRun& recording, const Failure& failure, std::string_view origin) {
  RecordedRun described = recording;
  const bool asserted = failure.property.starts_with("assertion: ");
  const bool is_schedule = described.scenario.recorded && !is_expectation_failure(failure);
  const std::string_view form = described.scenario.script.empty() ? "world" : "scenario";
  described.scenario.story = fmt::format(
      "This {}, shrunk from {}, broke {} when it was found: {}", is_schedule ? "schedule" : form,
      origin, asserted ? "an assertion" : failure.property, failure.sentence);
  if (!is_schedule) return scenario::write_world(described.scenario, described.options);
  return scenario::write(described.scenario, described.options,
                         described.options.system->standard_expectation());
}

}  // namespace snowflk::sim::search
