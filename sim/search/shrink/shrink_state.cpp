#include "sim/search/shrink/shrink_state.hpp"

#include <algorithm>
#include <utility>

#include "sim/search/rewrite/rewrites.hpp"

namespace snowflk::sim::search {

ShrinkState::ShrinkState(RecordedRun recording, const Failure& failure,
                         const ShrinkOptions& options, SearchContext& context)
    : recording_(std::move(recording)),
      failure_(failure),
      options_(options),
      context_(context),
      runs_at_start_(context.runs) {}

void ShrinkState::begin(std::string_view pass) const {
  context_.pass = pass;
  context_.steps = size();
}

void ShrinkState::adopt(RecordedRun&& smaller) {
  recording_ = std::move(smaller);
  context_.steps = size();
  if (options_.smaller) options_.smaller(recording_);
}

std::optional<u64> ShrinkState::adopt_first_reproducing(
    u64 count, const std::function<RecordedRun(u64)>& make_candidate) {
  if (is_budget_exhausted()) return std::nullopt;
  const u64 attempts = std::min(count, options_.runs_max - runs());
  auto found = first_reproducing_candidate(failure_, attempts, make_candidate, context_);
  if (!found) return std::nullopt;
  adopt(make_candidate(found->index));
  prune(found->attempt_result);
  return found->index;
}

bool ShrinkState::try_candidates(std::string_view pass,
                                 const std::vector<RecordedRun>& candidates) {
  begin(pass);
  const auto make_candidate = [&](u64 index) {
    RecordedRun candidate = candidates[index % candidates.size()];
    if (index >= candidates.size()) candidate.options.seed += index;
    return candidate;
  };
  return adopt_first_reproducing(candidates.size() * seeds_per_candidate_, make_candidate)
      .has_value();
}

void ShrinkState::try_shorter_candidates(std::string_view pass,
                                         std::vector<RecordedRun> candidates) {
  std::erase_if(candidates, [this](const RecordedRun& candidate) {
    return candidate.scenario.script.size() >= size();
  });
  try_candidates(pass, candidates);
}

void ShrinkState::prune(const AttemptResult& attempt_result) {
  if (attempt_result.steps_done == 0) return;
  RecordedRun pruned = recording_;
  auto& script = pruned.scenario.script;
  if (!pruned.scenario.heal) script.resize(std::min(script.size(), attempt_result.steps_done));
  remove_steps_keeping_waits(pruned, attempt_result.skipped_script_steps);
  if (script.size() == size()) return;
  if (first_reproducing_candidate(failure_, 1, [&](u64) { return pruned; }, context_)) {
    adopt(std::move(pruned));
  }
}

}  // namespace snowflk::sim::search
