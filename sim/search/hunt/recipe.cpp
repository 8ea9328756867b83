#include "sim/search/hunt/recipe.hpp"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "sim/base/random.hpp"
#include "sim/base/system.hpp"
#include "sim/scenario/file/migrate.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/workload/swarm/fit.hpp"
#include "sim/workload/swarm/ranges.hpp"
#include "sim/workload/swarm/subjects/subjects.hpp"

namespace snowflk::sim::hunt {
namespace {

WorldOptions generate_world(u32 seed, const System& system, const machine::Type& type) {
  return swarm_options(seed, system.traits.fixed_mode.value_or(Mode::swarm), type);
}

void resample_some_options(u32 number, WorldOptions& options) {
  swarm::resample_options(number, {u64{1} << (number % 4), 48}, options);
}

void crossover(u32 number, WorldOptions& options) {
  swarm::copy_random_options(number, {1, 3}, generate_world(number, *options.system, *options.type),
                             options);
}

/// Disables about half of the faults, so that the cluster makes more progress.
void reduce_faults(u32 number, WorldOptions& options) {
  WorldOptions fault_free = swarm::with_faults_disabled(options);
  fault_free.clock = options.clock;
  fault_free.disk.background_delay = options.disk.background_delay;
  swarm::copy_random_options(number, {1, 2}, fault_free, options);
}

/// Randomizes many node limits and workload settings at once, keeping the faults.
void reconfigure(u32 number, WorldOptions& options) {
  WorldOptions resampled = options;
  swarm::resample_options(number, {1, 2}, resampled);
  const NodeBounds& bounds = resampled.node;
  if (number % 3 != 0) static_cast<NodeBounds&>(options.node) = bounds;
  if (number % 3 != 1) options.workload = resampled.workload;
}

void add_profile(u32 number, WorldOptions& options) {
  options.system->worlds->apply_profile(number, options);
}

/// Compresses the same number of faults and operations into half the time.
void compress_time(u32 /*number*/, WorldOptions& options) {
  if (options.chaos < seconds(3)) return;
  options.chaos = options.chaos / 2;
  options.workload.think_mean = options.workload.think_mean / 2;
  FaultOptions& faults = options.faults;
  for (const FaultClassSpec& spec : kFaultClassSpecs) {
    if (faults.*spec.every > milliseconds(50)) faults.*spec.every = faults.*spec.every / 2;
  }
  for (Duration* length : {&faults.down_mean, &faults.cut_mean, &faults.pause_mean,
                           &faults.stall_mean, &faults.disk_full_mean}) {
    *length = std::max(*length / 2, milliseconds(5));
  }
}

/// Replaces the faults with partitions that outlast an election. Meanwhile, a node that is cut off
/// receives most of its recent messages again, and clients keep asking it.
void redeliver_during_partitions(u32 number, WorldOptions& options) {
  Prng prng = stream_of(number, 1, Stream::hunt);
  const Duration election = options.node.election_timeout_max;
  options = swarm::with_faults_disabled(options);
  if (options.node.initial_members == 0) {
    options.nodes = 3;  // Each partition then isolates one node.
  }
  options.chaos = election * 10;
  NetworkOptions& network = options.network;
  network.straggler_ppm = static_cast<u32>(log_uniform(prng, kMillion / 2, kMillion));
  network.straggler_delay = log_uniform(prng, election, election * 3);
  network.isolated_get_duplicates = true;
  network.delay_min = network.delay_mean = election / 256;
  options.disk.sync_mean = std::min(options.disk.sync_mean, election / 64);
  options.faults.cut_mean = log_uniform(prng, election * 2, election * 4);
  options.faults.partition_every = options.faults.cut_mean;
  options.workload = {.clients = 6,
                      .operations = 300,
                      .keys = 1,
                      .value_bytes = std::min(options.workload.value_bytes, 16U),
                      .think_mean = election / 6,
                      .timeout = election,
                      .pinned_client_ppm = kMillion / 2,
                      .readers = 3};
}

constexpr auto kMutationOperators =
    std::to_array<MutationOperator>({{'r', "redraw", resample_some_options},
                                     {'b', "borrow", crossover},
                                     {'o', "focus", add_profile},
                                     {'c', "calm", reduce_faults},
                                     {'s', "settings", reconfigure},
                                     {'d', "condense", compress_time},
                                     {'y', "redeliver", redeliver_during_partitions}});

const MutationOperator* find_mutation(char letter) {
  const auto* const spec = std::ranges::find(kMutationOperators, letter, &MutationOperator::letter);
  return spec == kMutationOperators.end() ? nullptr : spec;
}

/// Consumes a one-character prefix and the number after it. Returns 0 if there is no number.
u32 take_number(std::string_view& rest) {
  u32 number = 0;
  if (!rest.empty()) rest = {std::from_chars(rest.begin() + 1, rest.end(), number).ptr, rest.end()};
  return number;
}

}  // namespace

std::span<const MutationOperator> mutation_operators() { return kMutationOperators; }

std::string print(const Recipe& recipe) {
  std::string line = fmt::format("{}{}", recipe.nodes->letter, recipe.seed);
  if (recipe.time_scale_ms != 0) line += fmt::format(" t{}", recipe.time_scale_ms);
  for (const auto& [letter, number] : recipe.changes) line += fmt::format(" {}{}", letter, number);
  if (recipe.fault_phase_end_ms != 0) line += fmt::format(" e{}", recipe.fault_phase_end_ms);
  for (const auto& fork : recipe.forks) {
    line += fmt::format(" f{}.{}.{}", fork.event, fork.seed, fork.fault_target_node);
  }
  return line;
}

std::optional<Recipe> parse_recipe(std::string_view text) {
  std::string line{text};
  const std::size_t second_word = std::min(line.find(' '), line.size());
  if ((line + ' ').compare(second_word, 5, " g14 ") == 0) line.erase(second_word, 4);
  std::string_view rest = line;
  Recipe recipe{.seed = take_number(rest)};
  for (const NodeKind* kind : kNodeKinds) {
    if (line.starts_with(kind->letter)) recipe.nodes = kind;
  }
  while (rest.size() > 1) {
    rest.remove_prefix(1);
    const char letter = rest.front();
    const u32 number = take_number(rest);
    if (letter == 't' && is_valid_time_scale(milliseconds(number))) recipe.time_scale_ms = number;
    if (letter == 'e') recipe.fault_phase_end_ms = number;
    if (letter == 'f') {
      recipe.forks.push_back({number, take_number(rest), std::min(take_number(rest), kNodesMax)});
    }
    if (find_mutation(letter) != nullptr) recipe.changes.push_back({letter, number});
    if (std::max(recipe.changes.size(), recipe.forks.size()) > Recipe::kMutationsOrForksMax) {
      return std::nullopt;
    }
  }
  const bool is_ordered = std::ranges::is_sorted(recipe.forks, {}, &scenario::ForkPoint::event);
  return is_ordered && print(recipe) == line ? std::optional{recipe} : std::nullopt;
}

std::vector<const NodeKind*> node_kinds(
    const HuntTarget& target, const std::set<std::string, std::less<>>& disabled_features) {
  std::vector<const NodeKind*> kinds;
  for (const NodeKind* kind : kNodeKinds) {
    const System& system = system_of(target.user_code, kind->mode);
    if (disabled_features.contains(kind->name) || !system.can_replicate(*target.type)) continue;
    if (system.traits.fixed_mode.value_or(kind->mode) == kind->mode) kinds.push_back(kind);
  }
  return kinds;
}

WorldOptions options_of(const HuntTarget& target, const Recipe& recipe) {
  const System& system = system_of(target.user_code, recipe.nodes->mode);
  WorldOptions options = generate_world(recipe.seed, system, *target.type);
  system.worlds->adapt_generated_options(options, target.user_code);
  system.adopt(options, target.user_code);
  for (const auto& [letter, number] : recipe.changes) {
    const WorldOptions before = options;
    find_mutation(letter)->apply(number, options);
    swarm::fit_to_fault_model(before, options);
  }
  Scope scope = target.scope;
  if (target.user_code != nullptr) scope.time_scale = milliseconds(recipe.time_scale_ms);
  swarm::limit_to_scope(scope, options);
  if (recipe.fault_phase_end_ms != 0) {
    options.chaos = std::min(options.chaos, milliseconds(recipe.fault_phase_end_ms));
  }
  options.node.crash_probe_budget_ppm = system.tuning.search_crash_probe_budget_ppm;
  return options;
}

std::string scenario_text(const HuntTarget& target, const Recipe& recipe) {
  const std::string forks = recipe.forks.empty() ? "" : ", " + write(recipe.forks);
  const std::string scenario_skeleton =
      fmt::format(R"({{"format": {}, "story": "A hunt has found this world: {}."{}}})",
                  scenario::kScenarioFormat, print(recipe), forks);
  return write_with_options(
      scenario::parse(scenario_skeleton, *target.type, target.user_code).value(),
      options_of(target, recipe));
}

}  // namespace snowflk::sim::hunt
