#include "sim/search/hunt/planner.hpp"

#include <algorithm>

#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::hunt {
namespace {

constexpr std::string_view kSeedMethod = "seed";
constexpr std::string_view kForkMethod = "fork";
constexpr std::string_view kFaultMethod = "fault";
constexpr u64 kPriorRunWork = 10'000;  // prior for the cost of one run

// Fixed-point scales that preserve precision in integer division.
constexpr unsigned kYieldFractionBits = 32;
constexpr unsigned kWeightFractionBits = 16;
constexpr u64 kGainScale = 16;

/// A method's weight is at least the best method's weight divided by this.
constexpr u64 kMinimumShareDivisor = 8;
/// Further divides the minimum weight for node kinds other than the main one.
constexpr u64 kSecondaryKindDivisor = 8;
/// A method's recent work and gain decay by one part in this many per round.
constexpr u64 kRoundDecayDivisor = 8;
/// The number of corpus entries that compete to be a parent.
constexpr int kTournamentSize = 3;

// A fork is fewer than this many events away from the step that found new coverage.
constexpr u64 kFaultForkEventsMax = 15;
constexpr u64 kPlainForkEventsMax = 255;
/// Divides that distance if the fork comes after the step that found new coverage.
constexpr u64 kLaterForkDistanceDivisor = 4;
/// How many forks continue from one copy of their parent, if the system can be copied.
constexpr u64 kSiblingCount = 4;
/// Small fork seeds keep corpus lines short.
constexpr u32 kForkSeedCount = 1000;
// How long a forked run's fault phase continues after the new coverage.
constexpr u64 kFaultsAfterForkMsMin = 250;
constexpr u64 kFaultsAfterForkMsMax = 3'999;

}  // namespace

std::vector<std::string_view> method_names() {
  std::vector<std::string_view> names{kSeedMethod, kForkMethod, kFaultMethod};
  for (const MutationOperator& mutation_operator : mutation_operators()) {
    names.push_back(mutation_operator.name);
  }
  return names;
}

HuntPlanner::HuntPlanner(const HuntTarget& target, u64 seed,
                         const std::set<std::string, std::less<>>& disabled_features)
    : target_(target), prng_(stream_of(seed, 1, Stream::hunt)) {
  for (const NodeKind* nodes : node_kinds(target, disabled_features)) {
    const SearchTuning& tuning = system_of(target.user_code, nodes->mode).tuning;
    for (const std::string_view name : method_names()) {
      if (name != kSeedMethod && !tuning.has_mutable_worlds) continue;
      if (!disabled_features.contains(name) && (name != "focus" || tuning.has_option_profiles)) {
        methods_.push_back({.name = name, .nodes = nodes});
      }
    }
  }
  SNOWFLK_ASSERT(!methods_.empty());
}

// Each method gets work in proportion to its recent yield, subject to a minimum share. Fresh seeds
// get as much as the best method, or the corpus would descend from only a few worlds. So does every
// method for a black box, whose coverage says too little about which one finds bugs.
std::size_t HuntPlanner::draw_method() {
  const bool is_black_box = system_of(target_.user_code).tuning.prefers_new_seeds;
  if (is_black_box && methods_[0].name == kSeedMethod && prng_.chance({1, 2})) return 0;
  std::vector<u64> weights;
  weights.reserve(methods_.size());
  for (const Method& method : methods_) {
    weights.push_back(((method.recent_gain + 1) << kYieldFractionBits) /
                      (method.recent_work + kPriorRunWork));
  }
  const u64 best = std::ranges::max(weights);
  u64 sum = 0;
  for (std::size_t at = 0; at < weights.size(); ++at) {
    const bool is_secondary_kind = methods_[at].nodes != methods_.front().nodes;
    const bool gets_full_share = is_black_box || methods_[at].name == kSeedMethod;
    const u64 min_weight = best / (gets_full_share ? 1 : kMinimumShareDivisor) /
                           (is_secondary_kind ? kSecondaryKindDivisor : 1);
    const u64 mean_work_per_draw = (methods_[at].work + kPriorRunWork) / (methods_[at].draws + 1);
    sum += 1 + (std::max(weights[at], min_weight) << kWeightFractionBits) / mean_work_per_draw;
    weights[at] = sum;
  }
  return static_cast<std::size_t>(std::ranges::upper_bound(weights, prng_.below(sum)) -
                                  weights.begin());
}

// Tournament selection that prefers cheap, rarely used entries. Candidates are biased towards
// recent entries, because coverage that is found late is rarer.
const HuntPlanner::CorpusEntry& HuntPlanner::draw_parent(std::vector<CorpusEntry>& entries) {
  const auto cost = [](const CorpusEntry* candidate) {
    return candidate->cost_per_gain * (candidate->times_chosen_as_parent + 1);
  };
  CorpusEntry* best = nullptr;
  for (int contestant = 0; contestant < kTournamentSize; ++contestant) {
    const u64 first = prng_.below(entries.size());
    CorpusEntry* const candidate = &entries[std::max(first, prng_.below(entries.size()))];
    if (best == nullptr || cost(candidate) < cost(best)) best = candidate;
  }
  best->times_chosen_as_parent += 1;
  return *best;
}

/// Plans siblings. Each repeats the parent up to near one point of new coverage, continues with
/// another seed, and ends its fault phase soon after.
void HuntPlanner::plan_forks(const CorpusEntry& parent, std::size_t method) {
  const ForkCandidate fork_point =
      parent.fork_candidates.empty()
          ? ForkCandidate{}
          : parent.fork_candidates[prng_.below(parent.fork_candidates.size())];
  const WorldOptions options = options_of(target_, parent.recipe);
  const bool with_fault = methods_[method].name == kFaultMethod;
  const bool injects_fault = with_fault && !swarm::needs_stable_leader(options);
  const bool shares_prefix = copies_cheaply(options.user_code);
  u64 shared_events = shares_prefix ? UINT64_MAX : 0;
  for (u64 count = shares_prefix ? kSiblingCount : 1; count > 0; --count) {
    const u64 distance =
        log_uniform(prng_, 1, with_fault ? kFaultForkEventsMax : kPlainForkEventsMax) - 1;
    const bool forks_after_new_coverage = prng_.chance({1, 2});
    const u64 event = forks_after_new_coverage
                          ? fork_point.event + distance / kLaterForkDistanceDivisor
                          : fork_point.event - std::min(fork_point.event, distance);
    Recipe child = parent.recipe;
    std::erase_if(child.forks, [&](const scenario::ForkPoint& it) { return it.event > event; });
    if (child.forks.size() == Recipe::kMutationsOrForksMax) child.forks.pop_back();
    child.forks.push_back(
        {event, draw_random_seed() % kForkSeedCount, injects_fault ? fork_point.node : 0});
    shared_events = std::min(shared_events, event);
    siblings_.push_back({child, method});
  }
  const Duration remaining_fault_time = milliseconds(
      static_cast<i64>(log_uniform(prng_, kFaultsAfterForkMsMin, kFaultsAfterForkMsMax)));
  for (Plan& sibling : siblings_) {
    sibling.recipe.shared_events = shared_events;
    sibling.recipe.fault_phase_end_ms =
        fork_point.ms +
        static_cast<u32>(target_.scope.scaled(remaining_fault_time).value / milliseconds(1).value);
  }
  siblings_.back().pays_for_prefix = true;
}

HuntPlanner::Plan HuntPlanner::next_sibling() {
  Plan sibling = std::move(siblings_.back());
  siblings_.pop_back();
  return sibling;
}

HuntPlanner::Plan HuntPlanner::plan() {
  if (!siblings_.empty()) return next_sibling();
  const std::size_t at = draw_method();
  const Method& method = methods_[at];
  std::vector<CorpusEntry>& entries = corpus_[method.nodes->mode];
  if (method.name == kSeedMethod || entries.empty()) {
    const auto seed_method = std::ranges::find(methods_, method.nodes, &Method::nodes);
    SNOWFLK_ASSERT(seed_method->name == kSeedMethod);
    const auto seed = static_cast<u32>(prng_.next());
    const auto scale = static_cast<u32>(target_.scope.time_scale.value / milliseconds(1).value);
    return {{.nodes = method.nodes, .seed = seed, .time_scale_ms = scale},
            static_cast<std::size_t>(seed_method - methods_.begin())};
  }
  const CorpusEntry& parent = draw_parent(entries);
  const auto mutation_operator =
      std::ranges::find(mutation_operators(), method.name, &MutationOperator::name);
  if (mutation_operator == mutation_operators().end()) {
    plan_forks(parent, at);
    return next_sibling();
  }
  Recipe child = parent.recipe;
  if (child.changes.size() == Recipe::kMutationsOrForksMax) child.changes.pop_back();
  child.changes.push_back({mutation_operator->letter, draw_random_seed()});
  child.forks.clear();
  child.fault_phase_end_ms = 0;
  return {child, at};
}

// The gain is logarithmic, because one discovery often sets many correlated coverage states.
void HuntPlanner::record_result(const Plan& plan, const CoverageReport& report, u64 states) {
  const u64 gain = static_cast<u32>(std::bit_width(states));
  if (gain != 0) {
    const u64 cost = report.shared_work + report.work;
    CorpusEntry entry{plan.recipe, report.fork_candidates, cost * kGainScale / (gain * gain)};
    entry.recipe.shared_events = 0;
    corpus_[plan.recipe.nodes->mode].push_back(std::move(entry));
  }
  if (plan.method == SIZE_MAX) return;
  Method& method = methods_[plan.method];
  method.runs += 1;
  if (plan.recipe.shared_events == 0 || plan.pays_for_prefix) method.draws += 1;
  method.work += plan.work_of(report);
  method.states += states;
  method.recent_work += plan.work_of(report);
  method.recent_gain += kGainScale * gain * gain * gain;
}

void HuntPlanner::end_round() {
  for (Method& method : methods_) {
    method.recent_work -= method.recent_work / kRoundDecayDivisor;
    method.recent_gain -= method.recent_gain / kRoundDecayDivisor;
  }
}

}  // namespace snowflk::sim::hunt
