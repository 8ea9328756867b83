#include "sim/search/forks.hpp"

#include <algorithm>
#include <memory>

#include "sim/scenario/run/run_state.hpp"

namespace snowflk::sim::search {

using scenario::ForkPoint;
using scenario::RunState;

namespace {

/// Buckets a count as none, some or many. Finer features would make every state rare.
u64 count_bucket(u64 count) { return count == 0 ? 0 : count < 4 ? 1 : 2; }

/// The highest values that any node has.
struct ClusterMaxima {
  u64 term = 0;
  u64 last_term = 0;
  u64 last_index = 0;
  u64 commit = 0;
};

ClusterMaxima cluster_maxima(const World& world) {
  ClusterMaxima maxima;
  for (u32 id = 1; id <= world.size(); ++id) {
    const auto raft = world.raft(NodeId{id});
    if (!raft) continue;
    maxima.term = std::max(maxima.term, raft->term.value);
    maxima.last_term = std::max(maxima.last_term, raft->log->last_term().value);
    maxima.last_index = std::max(maxima.last_index, raft->log->last_index().value);
    maxima.commit = std::max(maxima.commit, raft->commit.value);
  }
  return maxima;
}

u64 connectivity_bucket(const World& world, NodeId node) {
  u64 open = 0;
  for (u32 other = 1; other <= world.size(); ++other) {
    if (NodeId{other} == node) continue;
    if (world.links().network().link(node, NodeId{other}) == LinkState::open) open += 1;
    if (world.links().network().link(NodeId{other}, node) == LinkState::open) open += 1;
  }
  return open == 0 ? 0 : open < 2 * (world.size() - 1) ? 1 : 2;
}

/// A coarse abstraction of one node's state, packed as 2-bit fields.
u64 node_feature(const World& world, NodeId node, const ClusterMaxima& maxima) {
  u64 packed = 1;
  const auto add = [&packed](u64 value) { packed = packed * 4 + std::min<u64>(value, 3); };
  const Host& host = world.host(node);
  add(host.running ? host.paused ? 1 : 0 : host.rejected_directory ? 3 : 2);
  add(connectivity_bucket(world, node));
  add(world.host(node).disk.tasks(bitcask::Lane::log).empty() ? 0 : 1);
  const auto raft = host.replica().view();
  if (!raft) return packed;
  const u64 last_index = raft->log->last_index().value;
  const u64 commit = raft->commit.value;
  add(static_cast<u64>(raft->role));
  add(count_bucket(maxima.term - raft->term.value));
  add(raft->vote.nobody() ? 0 : 1);
  add(count_bucket(maxima.last_term - raft->log->last_term().value));
  add(count_bucket(maxima.last_index - last_index));
  add(count_bucket(maxima.commit - commit));
  add(last_index == commit ? 0 : 1);
  return packed;
}

/// A state to fork from.
struct ForkCandidate {
  std::shared_ptr<const RunState> run;
  std::vector<ForkPoint> forks;  // the forks that led to this state
  u64 feature = 0;
  u64 fork_count = 0;
};

class ForkExplorer {
 public:
  ForkExplorer(const FeatureCounts& prior_counts, const ForkLimits& limits,
               const std::function<void(const std::vector<ForkPoint>&)>& before_run)
      : prior_counts_(prior_counts), limits_(limits), before_run_(before_run) {}

  ForkSearchResult explore(const scenario::Scenario& scenario, const WorldOptions& options) {
    RunState first{scenario, options, nullptr};
    before_run_({});
    if (execute_script(first)) run_to_end(first, {});
    for (u32 fork = 1; fork <= limits_.forks && !result_.first_violation && !candidates_.empty();
         ++fork) {
      fork_from(rarest_candidate(), fork);
    }
    return std::move(result_);
  }

 private:
  [[nodiscard]] u64 times_seen(u64 feature) const {
    const auto count = [feature](const FeatureCounts& counts) {
      const auto found = counts.find(feature);
      return found == counts.end() ? 0 : found->second;
    };
    return count(prior_counts_) + count(result_.seen);
  }

  /// The state that was seen and forked from the least; among equals, the latest.
  ForkCandidate& rarest_candidate() {
    return *std::ranges::min_element(
        candidates_.rbegin(), candidates_.rend(), {}, [&](const ForkCandidate& kept) {
          return (times_seen(kept.feature) + 1) * (kept.fork_count + 1);
        });
  }

  void fork_from(ForkCandidate& kept, u32 number) {
    kept.fork_count += 1;
    RunState run = *kept.run;
    std::vector<ForkPoint> forks = kept.forks;
    forks.push_back(ForkPoint{.event = run.world.counters().events, .seed = number});
    run.change().fork(number);
    result_.forks += 1;
    before_run_(forks);
    run_to_end(run, forks);
  }

  /// Runs to the end, and keeps rare states on the way.
  void run_to_end(RunState& run, const std::vector<ForkPoint>& forks) {
    const VirtualTime end{run.world.options().chaos.value};
    const u64 first_event = run.world.counters().events;
    u64 last_feature = 0;
    while (run.advance(end)) {
      const u64 feature = feature_of(run.world);
      if (feature == last_feature) continue;
      last_feature = feature;
      result_.states += 1;
      result_.seen[feature] += 1;
      maybe_add_candidate(run, forks, feature);
    }
    finish(run);
    result_.events += run.world.counters().events - first_event;
    if (run.violation) {
      result_.first_violation = ForkFinding{.forks = forks, .violation = *run.violation};
    }
  }

  /// Keeps the state as a fork candidate if its feature is new for this seed. When the pool is
  /// full, it replaces the most common candidate, unless it is more common still.
  void maybe_add_candidate(const RunState& run, const std::vector<ForkPoint>& forks, u64 feature) {
    if (result_.seen[feature] > 1) return;
    const auto weighted_visit_count = [&](const ForkCandidate& kept) {
      return times_seen(kept.feature) * (kept.fork_count + 1);
    };
    const bool is_full = candidates_.size() >= limits_.kept;
    ForkCandidate& slot = is_full ? *std::ranges::max_element(candidates_, {}, weighted_visit_count)
                                  : candidates_.emplace_back();
    if (is_full && times_seen(feature) > weighted_visit_count(slot)) return;
    slot = {.run = std::make_shared<const RunState>(run), .forks = forks, .feature = feature};
  }

  const FeatureCounts& prior_counts_;
  ForkLimits limits_;
  const std::function<void(const std::vector<ForkPoint>&)>& before_run_;
  std::vector<ForkCandidate> candidates_;
  ForkSearchResult result_;
};

}  // namespace

u64 feature_of(const World& world) {
  const ClusterMaxima maxima = cluster_maxima(world);
  std::vector<u64> node_features;
  node_features.reserve(world.size());
  for (const NodeId node : world.nodes()) {
    node_features.push_back(node_feature(world, node, maxima));
  }
  std::ranges::sort(node_features);
  u64 feature = 0;
  for (const u64 packed : node_features) feature = mix64(feature + packed);
  return feature;
}

ForkSearchResult explore_seed_forks(
    const scenario::Scenario& scenario, const WorldOptions& options,
    const FeatureCounts& prior_counts, const ForkLimits& limits,
    const std::function<void(const std::vector<ForkPoint>&)>& before_run) {
  return ForkExplorer{prior_counts, limits, before_run}.explore(scenario, options);
}

}  // namespace snowflk::sim::search
