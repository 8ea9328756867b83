// Corpus minimization: selects a small, cheap set of worlds that preserves the most coverage.
#include <queue>

#include "sim/search/hunt/hunt.hpp"

namespace snowflk::sim::hunt {
namespace {

/// One bitset of coverage states per signal, numbered in order of discovery.
using StateSet = std::array<std::vector<u64>, kCoverageSignals.size()>;

u64 count_uncovered_bits(const std::vector<u64>& bits, const std::vector<u64>& covered) {
  u64 count = 0;
  for (std::size_t at = 0; at < bits.size(); ++at) {
    count += static_cast<u64>(std::popcount(bits[at] & ~covered[at]));
  }
  return count;
}

struct Candidate {
  StateSet states;
  u64 work = 1;

  [[nodiscard]] u64 coverage_per_cost(const StateSet& covered) const {
    u64 weighted_gain = 0;
    for (std::size_t at = 0; at < kCoverageSignalWeights.size(); ++at) {
      weighted_gain += kCoverageSignalWeights[at] * count_uncovered_bits(states[at], covered[at]);
    }
    return (weighted_gain << 32) / work;
  }
};

/// Lazy greedy set cover. A candidate's yield can only decrease, so most need no recomputation.
void greedy_set_cover(std::span<const Recipe> worlds, const std::vector<Candidate>& candidates,
                      MinimizedCorpus& result) {
  StateSet covered;
  for (std::size_t at = 0; at < covered.size(); ++at) {
    covered[at].resize(result.input_states[at] / 64 + 1);
  }
  std::priority_queue<std::pair<u64, std::size_t>> queue;
  for (std::size_t at = 0; at < candidates.size(); ++at) queue.emplace(UINT64_MAX, at);
  for (u64 bytes = 0; !queue.empty();) {
    const auto [cached_coverage_per_cost, world_index] = queue.top();
    queue.pop();
    const Candidate& candidate = candidates[world_index];
    const u64 line_bytes = print(worlds[world_index]).size() + 1;
    if (result.work + candidate.work > kCorpusWorkMax || bytes + line_bytes > kCorpusBytesMax) {
      continue;
    }
    if (const u64 coverage_per_cost = candidate.coverage_per_cost(covered);
        coverage_per_cost != cached_coverage_per_cost) {
      if (coverage_per_cost != 0) queue.emplace(coverage_per_cost, world_index);
      continue;
    }
    result.corpus.push_back(worlds[world_index]);
    result.work += candidate.work;
    bytes += line_bytes;
    for (std::size_t signal = 0; signal < covered.size(); ++signal) {
      result.states[signal] += count_uncovered_bits(candidate.states[signal], covered[signal]);
      for (std::size_t at = 0; at < candidate.states[signal].size(); ++at) {
        covered[signal][at] |= candidate.states[signal][at];
      }
    }
  }
}

}  // namespace

std::optional<MinimizedCorpus> minimize_corpus(const Executor& executor,
                                               std::span<const Recipe> worlds) {
  MinimizedCorpus result;
  // Renumbers each signal's states consecutively from 1, to keep the bitsets small.
  std::vector<u32> dense_ids(kCoverageSignals.size() * CoverageMap::kStatesPerSignal);
  std::vector<Candidate> candidates;
  const auto on_report = [&](std::size_t world_index, const CoverageReport& report) {
    Candidate& candidate = candidates.emplace_back();
    if (report.violation) {
      result.failures.push_back(*report.violation);
      result.corpus.push_back(worlds[world_index]);
      return true;
    }
    candidate.work = report.work;
    for (const u32 state : report.states) {
      const auto signal = static_cast<std::size_t>(CoverageMap::signal_of(state));
      u32& number = dense_ids[state];
      if (number == 0) number = static_cast<u32>(++result.input_states[signal]);
      if (candidate.states[signal].size() <= number / 64) {
        candidate.states[signal].resize(result.input_states[signal] / 64 + 1);
      }
      candidate.states[signal][number / 64] |= u64{1} << (number % 64);
    }
    return true;
  };
  CoverageMap empty_coverage;
  if (!executor.run(worlds, empty_coverage, on_report) || candidates.size() != worlds.size()) {
    return std::nullopt;
  }
  greedy_set_cover(worlds, candidates, result);
  return result;
}

}  // namespace snowflk::sim::hunt
