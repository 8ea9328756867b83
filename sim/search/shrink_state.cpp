#include "sim/search/shrink_state.hpp"

#include <algorithm>
#include <utility>

#include "sim/search/rewrites.hpp"

namespace snowflk::sim::search {

ShrinkState::ShrinkState(RecordedRun recording, const Failure& failure,
                         const ShrinkOptions& options, SearchContext& effort)
    : recording_(std::move(recording)),
      failure_(failure),
      options_(options),
      effort_(effort),
      runs_before_(effort.runs) {}

void ShrinkState::begin(std::string_view pass) const {
  effort_.pass = pass;
  effort_.steps = size();
}

void ShrinkState::adopt(RecordedRun&& smaller) {
  recording_ = std::move(smaller);
  effort_.steps = size();
  if (options_.smaller) options_.smaller(recording_);
}

std::optional<u64> ShrinkState::adopt_first(u64 count,
                                            const std::function<RecordedRun(u64)>& make) {
  if (exhausted()) return std::nullopt;
  const u64 most = std::min(count, options_.runs_max - runs());
  auto found = first_reproducing(failure_, most, make, effort_);
  if (!found) return std::nullopt;
  adopt(make(found->index));
  prune(found->trial);
  return found->index;
}

bool ShrinkState::attempt(std::string_view pass, const std::vector<RecordedRun>& candidates) {
  begin(pass);
  return adopt_first(candidates.size(), [&](u64 index) { return candidates[index]; }).has_value();
}

void ShrinkState::attempt_smaller(std::string_view pass, std::vector<RecordedRun> candidates) {
  std::erase_if(candidates, [this](const RecordedRun& candidate) {
    return candidate.scenario.script.size() >= size();
  });
  attempt(pass, candidates);
}

void ShrinkState::prune(const AttemptResult& trial) {
  if (trial.steps_done == 0) return;
  RecordedRun pruned = recording_;
  auto& script = pruned.scenario.script;
  if (!pruned.scenario.heal) script.resize(std::min(script.size(), trial.steps_done));
  remove_steps_keeping_waits(pruned, trial.passed_over);
  if (script.size() == size()) return;
  if (first_reproducing(failure_, 1, [&](u64) { return pruned; }, effort_)) {
    adopt(std::move(pruned));
  }
}

}  // namespace snowflk::sim::search
