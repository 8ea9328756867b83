#include "sim/search/shrink/shrink.hpp"

#include <algorithm>

#include "sim/search/recording/step_helpers.hpp"
#include "sim/search/rewrite/rewrites.hpp"
#include "sim/search/shrink/passes.hpp"

namespace snowflk::sim::search {

using scenario::CrashArgs;
using scenario::RequestArgs;
using scenario::Scenario;
using scenario::Step;
using scenario::Verb;

namespace {

class Shrinker {
 public:
  explicit Shrinker(ShrinkState& best) : best_(best) {}

  ShrinkResult run() {
    if (best_->options.system->tuning.scripts_only_faults) return shrink_server_faults();
    if (has_expensive_runs() && best_->scenario.manual_scheduling.empty()) {
      return shrink_fault_script();
    }
    if (best_.context().uses_external_program && size() > kReadableStepsMax) run_coarse_passes();
    run_passes(&Shrinker::unify_versions, &Shrinker::simplify_clients,
               &Shrinker::shorten_arguments);
    unscript_each_kind();
    for (const std::size_t chunk_min : {64U, 8U, 1U}) {
      // A fully scripted schedule makes a better test, so keep it while it shrinks well.
      constexpr std::size_t kScriptedChunksMax = 20;
      constexpr std::size_t kScriptedStepsSlack = 80;
      if (size() > chunk_min * kScriptedChunksMax + kScriptedStepsSlack) unscript_order();
      drop_steps(chunk_min);
      run_passes(&Shrinker::merge_finish_steps);
      if (chunk_min <= 8) run_passes(&Shrinker::merge_deliveries);
      run_passes(&Shrinker::simplify_clients);
      unscript_each_kind();
    }
    unscript_order();
    run_passes(&Shrinker::reset_world_options, &Shrinker::shorten_arguments,
               &Shrinker::drop_in_flight_ops, &Shrinker::simplify_crashes,
               &Shrinker::send_to_leaders, &Shrinker::drop_nodes, &Shrinker::drop_waits);
    drop_steps(1);
    if (best_->options.system->tuning.shrinks_by_random_edits) {
      run_passes(edit_at_random, &Shrinker::drop_nodes, &Shrinker::drop_waits);
    }
    while (!is_budget_exhausted() && (simplify_steps() || merge_deliveries() || unscript_order() ||
                                      drop_step_windows() || drop_step_pairs())) {
      drop_steps(1);
    }
    run_passes(&Shrinker::simplify_clients, &Shrinker::simplify_commands,
               &Shrinker::reset_node_options, unscript_reads, unscript_streams,
               &Shrinker::shorten_arguments_of_each, &Shrinker::drop_initial_disk_releases);
    return minimize_single_steps();
  }

 private:
  [[nodiscard]] std::size_t size() const { return best_.size(); }
  [[nodiscard]] bool is_budget_exhausted() const { return best_.is_budget_exhausted(); }

  [[nodiscard]] bool has_expensive_runs() const {
    return best_->options.system->tuning.has_expensive_runs;
  }

  ShrinkResult shrink_fault_script() {
    run_passes(end_early, &Shrinker::drop_steps_by_kind);
    drop_steps(size() / 8 + 1);
    run_passes(simplify_network, shorten_waits);
    drop_steps(1);
    run_passes(simplify_network, shorten_waits, &Shrinker::reset_world_options,
               &Shrinker::simplify_clients);
    return minimize_single_steps();
  }

  ShrinkResult shrink_server_faults() {
    run_passes(end_early, lose_all_unsynced_data, keep_few_faults);
    drop_steps(1);
    best_.set_seeds_per_candidate(best_->options.system->tuning.seeds_per_reduction);
    run_passes(reduce_workload, &Shrinker::drop_nodes, shorten_waits, steady_network,
               simplify_network);
    best_.set_seeds_per_candidate(1);
    run_passes(&Shrinker::reset_world_options, lose_all_unsynced_data);
    ShrinkResult result = minimize_single_steps();
    run_passes(end_early, merge_simultaneous_steps);
    result.recording = *best_;
    return result;
  }

  /// Adopts `candidate` if it is set and reproduces the failure.
  bool try_adopt(const std::optional<RecordedRun>& candidate) {
    return candidate && best_.adopt_first_reproducing(1, [&](u64) { return *candidate; });
  }

  /// Runs the passes in order until the search ends. The rest are skipped because, for a long
  /// schedule, even generating their candidates is slow.
  template <class... Pass>
  void run_passes(Pass... passes) {
    ((is_budget_exhausted() ? void() : run_pass(passes)), ...);
  }
  void run_pass(void (*pass)(ShrinkState&)) { pass(best_); }
  template <class Result>
  void run_pass(Result (Shrinker::*pass)()) {
    (this->*pass)();
  }

  /// The passes that remove the most steps per run, for nodes whose runs are expensive.
  void run_coarse_passes() {
    constexpr std::size_t kChunksMax = 8;
    run_passes(unscript_polling, slice_by_causes);
    if (has_scripted_disk_steps(*best_)) {
      try_adopt(with_automatic_disks(*best_, false));
    }
    run_passes(slice_by_causes, &Shrinker::drop_nodes, &Shrinker::drop_steps_by_kind);
    drop_steps(size() / kChunksMax + 1);
    run_passes(slice_by_causes);
  }

  void unscript_each_kind() {
    run_passes(unscript_reads, &Shrinker::untarget_read_faults, &Shrinker::shrink_caches,
               unscript_streams, unscript_disks, unscript_timers);
  }
  /// Tries to leave the event order to the simulator. Returns true if the schedule got shorter.
  bool unscript_order() {
    const std::size_t before = size();
    if (before <= kReadableStepsMax || is_budget_exhausted()) return false;
    if (unscript_all(best_)) drop_nodes();
    run_passes(&Shrinker::drop_steps_by_kind, insert_compaction, unscript_prefix, unscript_suffix);
    return size() < before;
  }
  void reset_world_options() {
    best_.try_candidates("default options", default_option_candidates(*best_));
  }
  void drop_in_flight_ops() {
    best_.try_candidates("no disk operations in flight", {with_nothing_in_flight(*best_)});
  }
  void drop_initial_disk_releases() {
    best_.try_candidates("unscripted disk operations", {without_initial_disk_releases(*best_)});
  }

  /// Removes single steps until none can be removed.
  ShrinkResult minimize_single_steps() {
    best_.begin("fewer steps");
    std::size_t before = size() + 1;
    while (size() < before && !is_budget_exhausted()) {
      before = size();
      drop_chunks(1);
    }
    return ShrinkResult{
        .recording = *best_, .runs = best_.runs(), .minimal = !is_budget_exhausted()};
  }

  /// Removes all steps of one kind at a time. A failure may need no requests, or no messages of
  /// some type, which removing chunks discovers only slowly.
  void drop_steps_by_kind() {
    best_.begin("removing steps by kind");
    for (const std::string& kind : frequent_step_kinds(*best_)) {
      best_.adopt_first_reproducing(1, [&](u64) { return without_steps_of_kind(*best_, kind); });
    }
  }

  /// Removes chunks of steps, starting from the end, and halves the chunk size down to `chunk_min`.
  void drop_steps(std::size_t chunk_min) {
    best_.begin("fewer steps");
    std::size_t chunk = std::max(size() / 2, chunk_min);
    while (!is_budget_exhausted()) {
      drop_chunks(chunk);
      if (chunk <= chunk_min) return;
      chunk = std::max(chunk / 2, chunk_min);
    }
  }

  void drop_chunks(std::size_t chunk) {
    std::size_t end = size();
    while (end > 0 && !is_budget_exhausted()) {
      const u64 chunks = (end + chunk - 1) / chunk;
      const auto chunk_end = [&](u64 index) { return end - index * chunk; };
      const auto make_candidate = [&](u64 index) {
        const std::size_t to = chunk_end(index);
        return without_steps(*best_, to - std::min(chunk, to), to);
      };
      const auto index = best_.adopt_first_reproducing(chunks, make_candidate);
      if (!index) return;
      end = std::min(chunk_end(*index) - std::min(chunk, chunk_end(*index)), size());
    }
  }

  /// Merges or drops consecutive deliveries and requests, where who receives what matters more than
  /// when. Tries the whole schedule, then its halves, and so on. Returns true if it got shorter.
  bool merge_deliveries() {
    best_.begin("merging message deliveries");
    const std::size_t before = size();
    for (std::size_t parts = 1;
         parts <= 2 * phase_boundaries(*best_).size() && !is_budget_exhausted(); parts *= 2) {
      for (std::size_t part = 0; part < parts && !is_budget_exhausted(); ++part) {
        merge_deliveries_in_part(part, parts);
      }
    }
    return size() < before;
  }

  void merge_deliveries_in_part(std::size_t part, std::size_t parts) {
    for (bool made_progress = true; made_progress && !is_budget_exhausted();) {
      const std::vector<std::size_t> at = phase_boundaries(*best_);
      const std::size_t from = at[(at.size() - 1) * part / parts];
      const std::size_t to = at[(at.size() - 1) * (part + 1) / parts];
      if (from >= to) return;
      made_progress = best_.try_candidates("merging message deliveries",
                                           bulk_simplification_candidates(*best_, from, to));
    }
  }

  /// Removes short sliding windows of steps, since steps that depend on each other are often
  /// adjacent, such as a request and its disk operations. Returns true if any were removed.
  bool drop_step_windows() {
    best_.begin("removing adjacent steps");
    const std::size_t before = size();
    for (const std::size_t width : {2U, 3U, 4U, 6U}) {
      std::size_t end = size();
      while (end >= width && !is_budget_exhausted()) {
        const auto make_candidate = [&](u64 index) {
          return without_steps(*best_, end - index - width, end - index);
        };
        const auto index = best_.adopt_first_reproducing(end - width + 1, make_candidate);
        if (!index) break;
        end = std::min(end - *index, size());
      }
    }
    return size() < before;
  }

  /// Removes pairs of steps that can only be removed together. Returns true if any were.
  bool drop_step_pairs() {
    best_.begin("removing pairs of steps");
    constexpr std::size_t kStepsMax = 160;  // the number of pairs is quadratic in this
    if (size() > kStepsMax || has_expensive_runs()) return false;
    const std::size_t before = size();
    while (!is_budget_exhausted()) {
      const u64 steps = size();
      const auto make_candidate = [&](u64 first) {
        std::size_t second = steps - 1;
        while (first >= second) first -= second--;
        return without_steps(without_steps(*best_, second, second + 1), first, first + 1);
      };
      if (!best_.adopt_first_reproducing(steps * (steps - 1) / 2, make_candidate)) break;
    }
    return size() < before;
  }

  /// Tries a crash in place of an upgrade, and the same version for all nodes.
  void unify_versions() {
    if (best_->scenario.versions.empty() && count_steps(*best_, Verb::upgrade) == 0) return;
    const RecordedRun no_upgrades = without_upgrades(*best_);
    best_.try_candidates(
        "one version on all nodes",
        {without_starting_versions(no_upgrades), no_upgrades, without_starting_versions(*best_)});
  }

  /// Completes consecutive disk operations in one step: all groups at once, then one by one.
  /// Returns true if the schedule got shorter.
  bool merge_finish_steps() {
    best_.begin("merging disk steps");
    const std::size_t before = size();
    best_.try_shorter_candidates("merging disk steps", {with_merged_finish_steps(*best_)});
    constexpr std::size_t kStepsMax = 500;  // Each position costs one run.
    for (std::size_t at = 0; at < size() && size() <= kStepsMax && !is_budget_exhausted(); ++at) {
      try_adopt(with_merged_finish_steps_at(*best_, at));
    }
    return size() < before;
  }

  /// Removes from crash steps the detail of which disk queues were busy, where it does not matter.
  void simplify_crashes() {
    best_.begin("simpler crashes");
    for (std::size_t at = size(); at > 0 && !is_budget_exhausted(); --at) {
      if (at > size() || !is_crash_verb(best_->scenario.script[at - 1].verb)) continue;
      if (best_->scenario.script[at - 1].args<CrashArgs>().in_flight_lane.empty()) continue;
      best_.adopt_first_reproducing(1, [&](u64) { return with_all_in_flight_at(*best_, at - 1); });
    }
  }

  void drop_nodes() {
    best_.begin("fewer nodes");
    while (best_->scenario.nodes > 1) {
      if (!best_.try_candidates("fewer nodes", smaller_clusters(*best_))) break;
    }
  }

  /// Shortens the keys and values of all requests. One byte can make distinct keys collide, so a
  /// few bytes are tried next.
  void shorten_arguments() {
    const RecordedRun one_entry_per_message = with_one_entry_per_message(*best_);
    best_.try_candidates(
        "shorter keys and values",
        {with_short_arguments(*best_, 0, size(), kArgumentBytesMin),
         with_short_arguments(*best_, 0, size(), kArgumentBytesShort),
         with_short_arguments(one_entry_per_message, 0, size(), kArgumentBytesMin),
         with_short_arguments(one_entry_per_message, 0, size(), kArgumentBytesShort)});
  }

  /// Removes sessions and shared connections. A session id depends on all earlier log entries,
  /// which would keep any of them from being removed.
  void simplify_clients() {
    best_.try_candidates("commands without sessions", {without_sessions(*best_)});
    best_.try_candidates("a client for each command", {with_separate_clients(*best_)});
  }

  /// A WATCH token contains a log index, so removing an earlier write requires adjusting the token.
  void drop_writes_before_watch_tokens() {
    best_.begin("fewer steps");
    for (std::size_t at = size(); at > 0 && !is_budget_exhausted(); at = std::min(at - 1, size())) {
      try_adopt(without_write_before_watch_tokens(*best_, at - 1));
    }
  }

  /// Simplifies the arguments of user-defined commands. An earlier command may be needed only
  /// because of a later one's arguments.
  void simplify_commands() {
    if (kv::service_of(best_->options.type).type() == nullptr) return;
    drop_steps(1);
    while (best_.try_candidates("simpler arguments", simpler_arguments(*best_))) drop_steps(1);
  }

  /// Rewrites the whole script at once, or else each applicable step, from the last to the first.
  void rewrite_all_or_each(RecordedRun (*rewrite)(RecordedRun, std::size_t from, std::size_t to),
                           bool (*applies_to_step)(const Step&)) {
    if (best_.adopt_first_reproducing(1, [&](u64) { return rewrite(*best_, 0, size()); })) return;
    for (std::size_t at = size(); at > 0 && !is_budget_exhausted(); --at) {
      if (at > size() || !applies_to_step(best_->scenario.script[at - 1])) continue;
      best_.adopt_first_reproducing(1, [&](u64) { return rewrite(*best_, at - 1, at); });
    }
  }

  /// Makes read faults hit any read instead of a specific one, in as many steps as possible.
  void untarget_read_faults() {
    best_.begin("less specific read faults");
    const auto is_targeted = [](const Step& step) {
      return step.verb == Verb::fail && !step.args<scenario::FailDiskOpArgs>().file.empty();
    };
    if (std::ranges::none_of(best_->scenario.script, is_targeted)) return;
    rewrite_all_or_each(with_untargeted_read_faults, is_targeted);
  }

  void shrink_caches() {
    best_.begin("shrinking value caches");
    if (try_adopt(with_small_cache(*best_))) shorten_arguments();
  }

  /// Resets each node option to its default, if the failure still reproduces.
  void reset_node_options() {
    best_.begin("default options");
    for (std::size_t next = 0; !is_budget_exhausted();) {
      const std::vector<RecordedRun> candidates = default_node_option_candidates(*best_);
      const auto found =
          best_.adopt_first_reproducing(candidates.size() - std::min(next, candidates.size()),
                                        [&](u64 index) { return candidates[next + index]; });
      if (!found) break;
      // An adopted candidate is absent from the next list, except for candidate 0, which is always
      // there.
      next += next + *found == 0 ? 1 : *found;
    }
  }

  /// Shortens keys and values one request at a time.
  void shorten_arguments_of_each() {
    best_.begin("shorter keys and values");
    for (std::size_t at = size(); at > 0 && !is_budget_exhausted(); --at) {
      for (const std::size_t bytes : {kArgumentBytesMin, kArgumentBytesShort}) {
        const auto* request = best_->scenario.script[at - 1].args_if<RequestArgs>();
        if (request == nullptr) break;
        RecordedRun shorter = with_short_arguments(*best_, at - 1, at, bytes);
        const auto& shortened = shorter.scenario.script[at - 1].args<RequestArgs>();
        if (shortened.command == request->command) continue;
        if (best_.adopt_first_reproducing(1, [&](u64) { return shorter; })) break;
        if (at > size()) break;
      }
      at = std::min(at, size() + 1);
    }
  }

  /// Sends all requests to the current leader, or else as many as possible.
  void send_to_leaders() {
    best_.begin("sending requests to the leader");
    rewrite_all_or_each(with_requests_to_leader, [](const Step& step) {
      return step.verb == Verb::propose && !step.nodes.empty();
    });
  }

  /// Removes all waits, or else as many as possible.
  void drop_waits() {
    best_.begin("removing waits");
    const auto has_wait = [](const Step& step) { return step.not_before != VirtualTime{}; };
    rewrite_all_or_each(without_waits, has_wait);
  }

  /// Simplifies the script in ways that need not remove steps. Returns true if anything changed.
  bool simplify_steps() {
    best_.begin("simplifying steps");
    const std::size_t before = size();
    bool changed = false;
    for (std::size_t at = 0; at < size() && !is_budget_exhausted(); ++at) {
      changed |= try_adopt(with_exchange_at(*best_, at));
    }
    changed |= merge_finish_steps();
    drop_writes_before_watch_tokens();
    for (std::size_t at = 0; at < size() && !is_budget_exhausted(); ++at) {
      if (best_->scenario.script[at].verb != Verb::wake) continue;
      changed |= try_adopt(with_campaign_at(*best_, at));
    }
    unscript_disks(best_);
    drop_nodes();
    return changed || size() < before;
  }

  static constexpr std::size_t kArgumentBytesMin = 1;
  static constexpr std::size_t kArgumentBytesShort = 8;

  ShrinkState& best_;
};

}  // namespace

ShrinkResult shrink(const RecordedRun& recording, const Failure& failure,
                    const ShrinkOptions& options, SearchContext& context) {
  ShrinkState best{recording, failure, options, context};
  best.begin("fewer steps");
  best.prune(run_candidate(recording, context));
  return Shrinker{best}.run();
}

u64 count_faults(const Scenario& scenario) {
  return static_cast<u64>(std::ranges::count_if(scenario.script, is_fault));
}

}  // namespace snowflk::sim::search
