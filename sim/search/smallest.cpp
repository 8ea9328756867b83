#include "sim/search/smallest.hpp"

#include <algorithm>
#include <utility>

#include "sim/search/rewrites.hpp"

namespace snowflk::sim::search {

Smallest::Smallest(Recording recording, const Failure& failure, const ShrinkOptions& options,
                   Effort& effort)
    : recording_(std::move(recording)),
      failure_(failure),
      options_(options),
      effort_(effort),
      runs_before_(effort.runs) {}

void Smallest::begin(std::string_view pass) const {
  effort_.pass = pass;
  effort_.steps = size();
}

void Smallest::adopt(Recording&& smaller) {
  recording_ = std::move(smaller);
  effort_.steps = size();
  if (options_.smaller) options_.smaller(recording_);
}

std::optional<u64> Smallest::adopt_first(u64 count, const std::function<Recording(u64)>& make) {
  if (exhausted()) return std::nullopt;
  const u64 most = std::min(count, options_.runs_max - runs());
  auto found = first_like(failure_, most, make, effort_);
  if (!found) return std::nullopt;
  adopt(make(found->index));
  prune(found->trial);
  return found->index;
}

bool Smallest::attempt(std::string_view pass, const std::vector<Recording>& candidates) {
  begin(pass);
  return adopt_first(candidates.size(), [&](u64 index) { return candidates[index]; }).has_value();
}

void Smallest::attempt_smaller(std::string_view pass, std::vector<Recording> candidates) {
  std::erase_if(candidates, [this](const Recording& candidate) {
    return candidate.scenario.script.size() >= size();
  });
  attempt(pass, candidates);
}

void Smallest::prune(const Trial& trial) {
  if (trial.steps_done == 0) return;
  Recording pruned = recording_;
  auto& script = pruned.scenario.script;
  if (!pruned.scenario.heal) script.resize(std::min(script.size(), trial.steps_done));
  remove_steps_but_their_waits(pruned, trial.passed_over);
  if (script.size() == size()) return;
  if (first_like(failure_, 1, [&](u64) { return pruned; }, effort_)) adopt(std::move(pruned));
}

}  // namespace snowflk::sim::search
