#include "sim/search/hunt/coverage_run.hpp"

#include "core/base/maybe.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/scenario/run/twice.hpp"
#include "sim/workload/swarm/swarm.hpp"

namespace snowflk::sim::hunt {
namespace {

u64 compare_three_way(auto one, auto other) { return one < other ? 0 : one == other ? 1 : 2; }

/// Encodes how two nodes' terms and logs compare, and whether `other` leads, in [0, 54).
u64 encode_node_relation(const RaftView& own_view, const RaftView& other) {
  const LogIndex common = std::min(own_view.log->last_index(), other.log->last_index());
  const u64 log_length_order =
      compare_three_way(own_view.log->last_index(), other.log->last_index());
  const u64 common_entry_term_order =
      compare_three_way(own_view.log->term_at(common), other.log->term_at(common));
  return ((compare_three_way(own_view.term, other.term) * 3 + log_length_order) * 3 +
          common_entry_term_order) *
             2 +
         (other.role == raft::Role::leader ? 1 : 0);
}

class CoverageWatcher final : public scenario::Watcher {
 public:
  CoverageWatcher(const System& system, CoverageMap& reached, CoverageReport& report)
      : coverage_(system.checking->make_coverage()), covered_states_(reached), report_(report) {}

  void resume(const World& world) {
    if (coverage_) coverage_->resume(world);
  }
  void event(const World& world, const StepRecord& record) override {
    constexpr std::size_t kForkCandidatesMax = 16;
    if (record.node.nobody()) return;
    report_.work += estimate_step_cost(*record.effects);
    if (coverage_) coverage_->observe(world, record, covered_states_, report_);
    if (!record.effects->events.empty()) record_cluster_coverage(world, record);
    // Once a run finds new code coverage, which is rarer, only such steps become fork points.
    if (code_states_seen_ == 0 && !code_coverage_sink.new_code_states.empty()) {
      report_.fork_candidates.clear();
    }
    const bool is_new_code =
        std::exchange(code_states_seen_, code_coverage_sink.new_code_states.size()) !=
        code_coverage_sink.new_code_states.size();
    const bool is_new = std::exchange(states_seen_, report_.states.size()) != report_.states.size();
    if (!(code_states_seen_ != 0 ? is_new_code : is_new) || world.healed()) return;
    if (report_.fork_candidates.size() == kForkCandidatesMax) {
      report_.fork_candidates.erase(report_.fork_candidates.begin());
    }
    report_.fork_candidates.push_back({record.event.value, record.node.value,
                                       static_cast<u32>(record.at.value / milliseconds(1).value)});
  }

 private:
  /// Covers the step's Raft events combined with each pair of peer relations
  /// (`encode_node_relation()`).
  void record_cluster_coverage(const World& world, const StepRecord& record) {
    const auto own_view = world.raft(record.node);
    u64 events = 0;
    for (const node::Event& event : record.effects->events) {
      if (const auto* raft_event = std::get_if<raft::Event>(&event)) {
        events |= u64{1} << raft_event->index();
      }
    }
    if (!own_view || events == 0) return;
    u64 relations = 0;
    for (u32 id = 1; id <= world.size(); ++id) {
      const auto other = id == record.node.value ? std::nullopt : world.raft(NodeId{id});
      if (other) relations |= u64{1} << encode_node_relation(*own_view, *other);
    }
    const u64 step = mix64(events * 4 + static_cast<u64>(own_view->role));
    for (; relations != 0; relations &= relations - 1) {
      for (u64 rest = relations; rest != 0; rest &= rest - 1) {
        const int relation_pair = std::countr_zero(relations) * 64 + std::countr_zero(rest);
        covered_states_.add(
            CoverageMap::state_of(Signal::cluster, step + static_cast<u64>(relation_pair)),
            report_.states);
      }
    }
  }

  std::unique_ptr<Coverage> coverage_;
  CoverageMap& covered_states_;
  CoverageReport& report_;
  std::size_t states_seen_ = 0;
  std::size_t code_states_seen_ = 0;
};

void record_coverage_point(const Mark& mark, bool holds) {
  record_code_coverage(hash64(as_bytes(std::string_view{mark.condition}), holds ? 1 : 0));
}

scenario::Scenario scenario_of(const HuntTarget& target, const Recipe& recipe) {
  scenario::Scenario world;
  world.type = target.type;
  world.swarm = true;
  world.user_code = target.user_code;
  world.deviations.forks = recipe.forks;
  return world;
}

/// The recipe without the forks after its shared events.
Recipe trunk_of(Recipe recipe) {
  std::erase_if(recipe.forks, [&](const scenario::ForkPoint& fork) {
    return fork.event >= recipe.shared_events;
  });
  return recipe;
}

/// Repeats some runs, to check that they are deterministic and use no global state.
void check_by_repeating(const scenario::Scenario& world, const WorldOptions& options,
                        u64 recipe_hash, bool must_isolate, scenario::RunResult& result,
                        CoverageReport& report) {
  const auto repeat = [&](const scenario::RunSettings& settings) {
    return run_with_options(world, options, nullptr, nullptr, settings);
  };
  const SearchTuning& tuning = options.system->tuning;
  if (recipe_hash % tuning.runs_per_determinism_check == 0 && !report.violation) {
    report.violation = compare_repeated_runs(result, repeat(scenario::kSecondRunSettings));
  }
  // Starting processes is slow, so only half of the repeated runs are also isolated.
  if (!report.violation && result.isolation != Isolation::none &&
      (must_isolate || recipe_hash % (u64{2} * tuning.runs_per_determinism_check) == 0)) {
    report.violation = check_global_state(result, repeat(scenario::kIsolatedRunSettings));
  }
  // A nondeterministic failure cannot be shrunk, so the nondeterminism is reported instead.
  if (tuning.reruns_failures && result.violation && result.violation->rule != kHangRule) {
    const auto first = repeat(scenario::kFirstRunSettings);
    const auto second = repeat(scenario::kSecondRunSettings);
    if (first.digest != second.digest) report.violation = compare_repeated_runs(first, second);
  }
}

}  // namespace

/// A run that has stopped after its shared events.
class SharedPrefix final : private scenario::Watcher {
 public:
  SharedPrefix(const HuntTarget& target, const Recipe& recipe, bool with_digest)
      : trunk_(trunk_of(recipe)),
        world_(scenario_of(target, trunk_)),
        run_(world_, options_of(target, trunk_), this) {
    start_run(run_, {.computes_run_digest = with_digest});
    const VirtualTime end{run_.world.options().chaos.value};
    while (!run_.violation && run_.world.counters().events < trunk_.shared_events &&
           run_.advance(end)) {
    }
    probe_work_ = run_.checks->checked().work();
  }

  [[nodiscard]] bool is_prefix_of(const Recipe& recipe) const {
    return recipe.shared_events == trunk_.shared_events && print(trunk_of(recipe)) == print(trunk_);
  }
  [[nodiscard]] const scenario::RunState& run() const { return run_; }
  [[nodiscard]] u64 work() const { return step_work_ + probe_work_; }
  [[nodiscard]] u64 probe_work() const { return probe_work_; }

 private:
  void event(const World& /*world*/, const StepRecord& record) override {
    if (!record.node.nobody()) step_work_ += estimate_step_cost(*record.effects);
  }

  Recipe trunk_;
  scenario::Scenario world_;
  scenario::RunState run_;
  u64 step_work_ = 0;
  u64 probe_work_ = 0;
};

CoverageRunner::CoverageRunner(const HuntTarget& target, bool with_digests)
    : target_(target), with_digests_(with_digests) {}
CoverageRunner::~CoverageRunner() = default;

// Expensive checks run only on a sample of worlds, because the bugs that they find occur in many.
CoverageReport CoverageRunner::run(const Recipe& recipe, CoverageMap& reached) {
  constexpr u64 kRunStartupCost = 200;
  const scenario::Scenario world = scenario_of(target_, recipe);
  const u64 recipe_hash = hash64(as_bytes(print(recipe)), 0);
  const System& system = system_of(target_.user_code, recipe.nodes->mode);
  const SearchTuning& tuning = system.tuning;
  const bool must_isolate =
      recipe.checks_global_state && isolation_of(target_.user_code) != Isolation::none;
  const bool checks_determinism =
      must_isolate || recipe_hash % tuning.runs_per_determinism_check == 0;
  const bool is_branch = recipe.shared_events != 0 && !checks_determinism;
  if (is_branch && !(prefix_ && prefix_->is_prefix_of(recipe))) {
    prefix_ = std::make_unique<SharedPrefix>(target_, recipe, with_digests_);
  }
  const WorldOptions options =
      is_branch ? prefix_->run().world.options() : options_of(target_, recipe);
  const scenario::RunSettings fast_settings{.searches_history = false,
                                            .runs_probes = recipe_hash % 4 == 0,
                                            .computes_run_digest = with_digests_};
  CoverageReport report;
  CoverageWatcher watcher{system, reached, report};
  code_coverage_sink = {.reached = &reached, .bucket_offset = recipe_hash % 4 << 20};
  const CoverageHandler previous_handler = set_coverage_handler(record_coverage_point);
  scenario::RunResult result;
  if (is_branch) {
    scenario::RunState branch{prefix_->run()};
    branch.scenario = &world;
    branch.watcher = &watcher;
    branch.settings = fast_settings;
    watcher.resume(branch.world);
    result = complete_run(branch);
    report.shared_work = prefix_->work() / tuning.steps_per_work_unit;

  } else {
    result = run_with_options(world, options, &watcher, nullptr,
                              checks_determinism ? scenario::kFirstRunSettings : fast_settings);
  }
  set_coverage_handler(previous_handler);
  code_coverage_sink.reached = nullptr;
  report.states.insert(report.states.end(), code_coverage_sink.new_code_states.begin(),
                       code_coverage_sink.new_code_states.end());
  if (with_digests_) report.digest = hash64(as_bytes(digest_text(result.digest)), 0);
  for (const u32 state : report.states) reached.erase(state);
  const u64 probe_work = result.property_checks.work() - (is_branch ? prefix_->probe_work() : 0);
  report.work = (report.work + probe_work + kRunStartupCost) * (checks_determinism ? 3 : 1) /
                tuning.steps_per_work_unit;
  report.violation = result.violation;
  report.user_coverage_hits = result.reached;
  check_by_repeating(world, options, recipe_hash, must_isolate, result, report);
  report.evidence = std::move(result.evidence);
  report.evidence.warnings.erase("missed");  // A short run may end before one of its forks.
  return report;
}

}  // namespace snowflk::sim::hunt
