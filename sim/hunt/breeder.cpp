#include "sim/hunt/breeder.hpp"

#include <algorithm>

#include "sim/swarm/subjects/subjects.hpp"

namespace snowflk::sim::hunt {
namespace {

constexpr std::string_view kBySeed = "seed";
constexpr std::string_view kByFork = "fork";
constexpr std::string_view kByFault = "fault";
constexpr u64 kUsualWork = 10'000;  // of a run, until a method has made some

}  // namespace

std::vector<std::string_view> method_names() {
  std::vector<std::string_view> names{kBySeed, kByFork, kByFault};
  for (const ChangeRow& row : change_rows()) names.push_back(row.name);
  return names;
}

Breeder::Breeder(const Subject& subject, u64 seed,
                 const std::set<std::string, std::less<>>& without)
    : subject_(subject), prng_(stream_of(seed, 1, Stream::hunt)) {
  for (const NodeKind* nodes : node_kinds(subject, without)) {
    const bool has_profiles = system_of(subject.user_code, nodes->mode).tuning().has_profiles;
    for (const std::string_view name : method_names()) {
      if (!without.contains(name) && (name != "focus" || has_profiles)) {
        methods_.push_back({.name = name, .nodes = nodes});
      }
    }
  }
  SNOWFLK_ASSERT(!methods_.empty());
}

// A method gets work in proportion to its yield, but always some. New seeds get much, or all
// worlds would descend from a few.
std::size_t Breeder::draw_method() {
  if (system_of(subject_.user_code).tuning().prefers_new_seeds && methods_[0].name == kBySeed &&
      prng_.chance({1, 2})) {
    return 0;
  }
  std::vector<u64> weights;
  weights.reserve(methods_.size());
  for (const Method& method : methods_) {
    weights.push_back(((method.recent_gain + 1) << 32) / (method.recent_work + kUsualWork));
  }
  const u64 best = std::ranges::max(weights);
  u64 sum = 0;
  for (std::size_t at = 0; at < weights.size(); ++at) {
    const bool is_minor = methods_[at].nodes != methods_.front().nodes;
    const u64 least = best / (methods_[at].name == kBySeed ? 1 : 8) / (is_minor ? 8 : 1);
    const u64 work_of_run = (methods_[at].work + kUsualWork) / (methods_[at].runs + 1);
    sum += 1 + (std::max(weights[at], least) << 16) / work_of_run;
    weights[at] = sum;
  }
  return static_cast<std::size_t>(std::ranges::upper_bound(weights, prng_.below(sum)) -
                                  weights.begin());
}

// The later a state was found, the rarer it is. Of a few such worlds, a cheap and unused one wins.
const Breeder::Kept& Breeder::draw_parent(std::vector<Kept>& kept) {
  const auto cost = [](const Kept* one) { return one->price * (one->children + 1); };
  Kept* best = nullptr;
  for (int drawn = 0; drawn < 3; ++drawn) {
    const u64 first = prng_.below(kept.size());
    Kept* const one = &kept[std::max(first, prng_.below(kept.size()))];
    if (best == nullptr || cost(one) < cost(best)) best = one;
  }
  best->children += 1;
  return *best;
}

/// The child repeats its parent up to a new state, or nearly, and its faults stop soon after that.
void Breeder::fork(const Kept& parent, bool with_fault, Recipe& child) {
  const Moment moment =
      parent.moments.empty() ? Moment{} : parent.moments[prng_.below(parent.moments.size())];
  const u64 distance = octaves(prng_, 1, with_fault ? 15 : 255) - 1;
  const bool is_after = prng_.chance({1, 2});
  const u64 event =
      is_after ? moment.event + distance / 4 : moment.event - std::min(moment.event, distance);
  std::erase_if(child.forks, [&](const scenario::ForkPoint& one) { return one.event > event; });
  if (child.forks.size() == Recipe::kPartsMax) child.forks.pop_back();
  with_fault = with_fault && !swarm::needs_steady_leader(options_of(subject_, child));
  child.forks.push_back({event, draw_number() % 1000, with_fault ? moment.node : 0});
  const Duration rest = milliseconds(static_cast<i64>(octaves(prng_, 250, 3'999)));
  child.end_ms =
      moment.ms + static_cast<u32>(subject_.scope.scaled(rest).value / milliseconds(1).value);
}

Breeder::Plan Breeder::plan() {
  const std::size_t at = draw_method();
  const Method& method = methods_[at];
  std::vector<Kept>& kept = kept_[method.nodes->mode];
  if (method.name == kBySeed || kept.empty()) {
    const auto seed = static_cast<u32>(prng_.next());
    const auto scale = static_cast<u32>(subject_.scope.time_scale.value / milliseconds(1).value);
    return {{.nodes = method.nodes,
             .seed = seed,
             .generator = method.nodes->generator,
             .time_scale_ms = scale},
            at};
  }
  const Kept& parent = draw_parent(kept);
  Recipe child = parent.recipe;
  const auto row = std::ranges::find(change_rows(), method.name, &ChangeRow::name);
  if (row == change_rows().end()) {
    fork(parent, method.name == kByFault, child);
  } else {
    if (child.changes.size() == Recipe::kPartsMax) child.changes.pop_back();
    child.changes.push_back({row->letter, draw_number()});
    child.forks.clear();
    child.end_ms = 0;
  }
  return {child, at};
}

// Flags come in groups, so one discovery may count as many states.
void Breeder::learn(const Plan& plan, const Report& report, u64 states) {
  const u64 gain = static_cast<u32>(std::bit_width(states));
  if (gain != 0) {
    kept_[plan.recipe.nodes->mode].push_back(
        {plan.recipe, report.moments, report.work * 16 / (gain * gain)});
  }
  if (plan.method == SIZE_MAX) return;
  Method& method = methods_[plan.method];
  method.runs += 1;
  method.work += report.work;
  method.states += states;
  method.recent_work += report.work;
  method.recent_gain += 16 * gain * gain * gain;
}

void Breeder::end_round() {
  for (Method& method : methods_) {
    method.recent_work -= method.recent_work / 8;
    method.recent_gain -= method.recent_gain / 8;
  }
}

}  // namespace snowflk::sim::hunt
