#include "sim/host/explore/explore_runs.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/base/assert.hpp"
#include "sim/base/workers.hpp"
#include "sim/engine/state/pack.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/campaign/campaign_json.hpp"
#include "sim/host/run/failure_file.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/host/run/scope.hpp"
#include "sim/host/search/driver.hpp"
#include "sim/host/search/time_scale.hpp"
#include "sim/scenario/syntax/json.hpp"
#include "sim/search/recording/attempt.hpp"

namespace snowflk::host {

using Json = nlohmann::ordered_json;

namespace {

/// Most failures come early in a run, so many short runs find more than a few long ones.
constexpr std::string_view kShortWorldScenario =
    R"({"format": 3, "story": "A short random world.", "swarm": true, "duration": "4s"})";

/// Leaves headroom, so that incrementing the seed cannot overflow.
constexpr u64 kFirstSeedMax = INT64_MAX / 2;
constexpr u64 kItemsMax = INT64_MAX;

/// A search that is killed loses at most this much CPU time.
constexpr u64 kCheckpointIntervalNs = 1'000'000'000;

OrExit<LoadedScenario> load_scenario_to_explore(const Target& target,
                                                const SamplingArguments& runs) {
  const std::string& scenario = runs.scenario;
  if (!scenario.empty() && scenario != "swarm") {
    return with_scope(load_scenario(target, scenario), runs.scope);
  }
  const sim::Scope scope = with_time_scale(target, runs.scope, {});
  if (scenario.empty() && !scope.is_scaled()) {
    return load_scenario_text(target, "short", std::string{kShortWorldScenario});
  }
  return with_scope(swarm_scenario(target, sim::Mode::swarm), scope);
}

// ---- What was found -------------------------------------------------------------------------

struct FoundFailure {
  std::string file;  // empty if no file was requested or writing it failed
  sim::search::Failure failure;
  std::string origin;  // names the run's seed and scenario in messages
  std::string page;
};

/// Writes the scenario with `seed` and the extra JSON `members`, and reruns it. Prints an error and
/// returns nullopt if the failure does not reproduce.
std::optional<FoundFailure> save_failing_scenario(const LoadedScenario& loaded, u64 seed,
                                                  const std::string& members,
                                                  std::string_view file_suffix,
                                                  const SearchDriver& driver) {
  Json file = Json::parse(reproducible_text(loaded, seed), nullptr, false);
  const Json extra_members = Json::parse("{" + members + "}", nullptr, false);
  SNOWFLK_ASSERT(file.is_object());
  SNOWFLK_ASSERT(extra_members.is_object());
  file.erase("$schema");
  file.update(extra_members);
  const std::string text = file.dump(2) + "\n";
  const std::string name = fmt::format("{}.{}.json", file_name_of(loaded, seed), file_suffix);
  const std::string path = driver.saves_failures() ? driver.failure_path(name) : name;
  const auto reloaded = with_scope(load_scenario_text(loaded.target, path, text), {});
  if (!reloaded) return std::nullopt;
  const auto saved =
      driver.saves_failures() ? driver.save_failure(name, reloaded->text) : std::string{};
  if (!saved) print_error(saved.error().message);
  FoundFailure found{.file = saved.value_or(""),
                     .failure = sim::search::run_candidate(reloaded->scenario, seed).failure,
                     .origin = fmt::format("seed {} of {}, with {}", seed, loaded.name, members),
                     .page = {}};
  if (!found.failure.none()) {
    const std::string page = std::filesystem::path{path}.replace_extension(".html").string();
    CompletedRun run;
    run.result.seed = seed;
    run.result.violation = {found.failure.property, found.failure.kind, found.failure.sentence};
    if (!found.file.empty() && write_html_report(*reloaded, seed, page, run)) found.page = page;
    return found;
  }
  // A user's node is copied by replaying its calls. If it is nondeterministic, that alone may have
  // caused the failure.
  const auto violation_with_copying =
      sim::scenario::run(reloaded->scenario, seed, nullptr, {.copies_world_at_forks = true})
          .violation;
  if (violation_with_copying &&
      violation_with_copying->kind == sim::ViolationKind::nondeterminism) {
    std::remove(std::exchange(found.file, "").c_str());
    found.failure = {violation_with_copying->property, violation_with_copying->kind,
                     violation_with_copying->sentence + '\n' + violation_with_copying->details};
    return found;
  }
  print_error(fmt::format("{}: the run failed, but the scenario made from it passes", path));
  return std::nullopt;
}

std::string describe_found_failure(const Target& target, const FoundFailure& found,
                                   bool scenario_file_requested) {
  const std::string what =
      fmt::format("{} does not hold: {}\n", found.failure.property, found.failure.sentence);
  if (!scenario_file_requested) return what + fmt::format("found in {}\n", found.origin);
  if (found.file.empty()) {
    return what + fmt::format("the failure could not be written as a scenario: {}\n", found.origin);
  }
  return what +
         fmt::format("written as a scenario: {}\nto repeat it: {}\n", found.file,
                     sim_command_line(target, "run " + shell_quote(found.file))) +
         shrink_hint_line(target, found.failure.property, found.file) +
         (found.page.empty() ? "" : fmt::format("to look at it: open {}\n", found.page));
}

// ---- The loop -------------------------------------------------------------------------------

class Exploration {
 public:
  Exploration(const Target& target, Strategy& strategy, const SamplingArguments& runs,
              const SearchArguments& search, Budget budget)
      : target_(&target),
        strategy_(&strategy),
        sampling_arguments_(&runs),
        search_arguments_(&search),
        driver_(
            explore_policy(strategy.traits().is_open_ended),
            {.jobs = search.jobs, .budget = budget, .failures = runs.found, .json = search.json}) {}

  Exit run() {
    const auto started = search_arguments_->resume.empty() ? begin() : resume();
    if (!started) return started.error();
    if (!search_arguments_->saves_to_resume_file() &&
        !is_checkpoint_path_free(search_arguments_->save, identity())) {
      return Exit::usage;
    }
    if (const auto error_exit = strategy_->prepare(state_)) return *error_exit;
    if (state_.next > items()) {  // The checkpoint is corrupt.
      return fail_with(fmt::format("{}: $.next: expected a whole number from 0 to {}",
                                   search_arguments_->resume, items()));
    }
    driver_.resume({.passed = completed_item_count(), .evidence = resumed_evidence_});
    run_items(run_budget_end());
    if (driver_.failed_to_start()) return Exit::environment;
    std::optional<FoundFailure> found;
    if (!failing_run_json_.empty()) {
      const u64 seed = is_open_ended_search() ? state_.next - 1 : state_.seed;
      found = save_failing_scenario(state_.loaded, seed, failing_run_json_,
                                    strategy_->traits().file_suffix, driver_);
      if (!found) return Exit::nondeterminism;
      driver_.record(exit_code_for(found->failure));
      log_failure(
          {found->origin, found->failure.property, found->failure.sentence + '\n' + found->file});
    }
    return report(found);
  }

 private:
  [[nodiscard]] bool is_open_ended_search() const { return strategy_->traits().is_open_ended; }
  [[nodiscard]] u64 items() const {
    return is_open_ended_search() ? kItemsMax : strategy_->items();
  }
  [[nodiscard]] u64 completed_item_count() const {
    return state_.next - (is_open_ended_search() ? state_.seed : 0);
  }

  // ---- Beginning and resuming ----

  OrExit<void> begin() {
    auto loaded = load_scenario_to_explore(*target_, *sampling_arguments_);
    if (!loaded) return std::unexpected(loaded.error());
    state_.loaded = *std::move(loaded);
    const auto seed = seed_option(sampling_arguments_->seed,
                                  is_open_ended_search() ? 1 : state_.loaded.scenario.seed);
    if (!seed) return std::unexpected(seed.error());
    state_.seed = *seed;
    if (is_open_ended_search() && state_.seed > kFirstSeedMax) {
      return usage_error("--seed: expected at most {}", kFirstSeedMax);
    }
    state_.next = is_open_ended_search() ? state_.seed : 0;
    return {};
  }

  OrExit<void> resume() {
    const auto state =
        load_saved_search(*target_, search_arguments_->resume, strategy_->traits().name);
    if (!state) return std::unexpected(state.error());
    CheckpointFields members{search_arguments_->resume, *state};
    serialize_identity(members);
    serialize_progress(members);
    std::string name;
    std::string text;
    members.text("scenario", name);
    members.text("scenario_text", text);
    if (!members.first_error().empty()) return std::unexpected(fail_with(members.first_error()));
    if (!read_evidence(parse_json_line(state->value("evidence", Json{}).dump()),
                       resumed_evidence_)) {
      return usage_error("{}: $.evidence: expected the search's counters",
                         search_arguments_->resume);
    }
    auto loaded = load_scenario_text(*target_, name, text);
    if (!loaded) return std::unexpected(loaded.error());
    state_.loaded = *std::move(loaded);
    return {};
  }

  void serialize_identity(CheckpointFields& members) {
    strategy_->identity(members);
    members.number("seed", state_.seed, 0, is_open_ended_search() ? kFirstSeedMax : UINT64_MAX);
  }
  void serialize_progress(CheckpointFields& members) {
    members.number("next", state_.next, is_open_ended_search() ? state_.seed : 0, kItemsMax);
    members.count("cpu_ns", cpu_ns_);
    strategy_->progress(members);
  }
  Json identity() {
    Json identity = identity_of_search(strategy_->traits().name, state_.loaded);
    CheckpointFields members{identity};
    serialize_identity(members);
    return identity;
  }
  bool checkpoint() {
    Json state = identity();
    CheckpointFields members{state};
    serialize_progress(members);
    Summary evidence;
    write_evidence(driver_.summary().evidence, evidence.json());
    state.update(Json::parse(evidence.line(true)));
    return save_file(search_arguments_->save, state.dump() + "\n", Backup::never);
  }

  // ---- Trying items ----

  /// The exclusive end of the range of items that --budget-runs allows.
  [[nodiscard]] u64 run_budget_end() const {
    const u64 remaining_items = items() - state_.next;
    if (sampling_arguments_->runs_max == 0) return items();
    const u64 item_runs = strategy_->runs_per_item();
    const u64 items_in_budget = sampling_arguments_->runs_max / item_runs +
                                (sampling_arguments_->runs_max % item_runs == 0 ? 0 : 1);
    return state_.next + std::min(remaining_items, items_in_budget);
  }
  void run_items(u64 end) {
    const auto work = [&](u64 item) { return pack(strategy_->run_item(state_, item, {})); };
    const auto emit = [&, ns_before_resume = cpu_ns_](const sim::SeedResult& result) {
      cpu_ns_ = ns_before_resume + driver_.summary().cpu_ns;
      return handle_result(result);
    };
    const auto is_failure = [](const sim::SeedResult& result) {
      return result.status != sim::RunStatus::finished ||
             !unpack<ItemResult>(result.text).found.empty();
    };
    const auto status = [&] { return status_text(); };
    while (state_.next < end) {
      const u64 last = std::min(end, strategy_->begin_batch(state_)) - 1;
      if (!driver_.run_batch({state_.next, last}, work, emit, is_failure, status)) break;
    }
    driver_.clear_status();
  }

  [[nodiscard]] std::string status_text() const {
    const std::string total_suffix = is_open_ended_search() ? "" : fmt::format(" of {}", items());
    return fmt::format("{}: {}{} tried, {}", strategy_->traits().name, completed_item_count(),
                       total_suffix, time_text(driver_.elapsed()));
  }

  /// Returns false if a run of the item failed.
  bool handle_result(const sim::SeedResult& result) {
    if (result.status == sim::RunStatus::finished) {
      const auto item = unpack<ItemResult>(result.text);
      strategy_->count(item);
      driver_.record(item.evidence);
      failing_run_json_ = item.found;
    } else {
      failing_run_json_ = find_crashing_run_json(result.seed);
    }
    state_.next = result.seed + 1;
    if (!failing_run_json_.empty()) return false;
    driver_.record(Exit::pass);
    if (search_arguments_->save != "none" &&
        driver_.summary().cpu_ns - last_checkpoint_cpu_ns_ >= kCheckpointIntervalNs) {
      last_checkpoint_cpu_ns_ = driver_.summary().cpu_ns;
      checkpoint();
    }
    return true;
  }

  /// Reruns a crashed item, and returns the scenario members of the run that crashed.
  [[nodiscard]] std::string find_crashing_run_json(u64 item) const {
    using Text = std::array<char, 65'536>;
    const auto shared = std::static_pointer_cast<Text>(sim::shared_memory(sizeof(Text)));
    Text& text = *shared;
    const auto before_run = [&](const std::string& members) {
      text[members.copy(text.data(), text.size() - 1)] = '\0';
    };
    sim::run_isolated([&] { return strategy_->run_item(state_, item, before_run).found; });
    return text.data();
  }

  // ---- Reporting ----

  Exit report(const std::optional<FoundFailure>& found) {
    const ExploreOutcome end{.cpu_ns = cpu_ns_,
                             .complete = !found && state_.next == items(),
                             .found = found.has_value()};
    std::string checkpoint_path;
    const bool is_reported = found && (!found->file.empty() || !driver_.saves_failures());
    if (end.complete || is_reported) remove_saved_search(search_arguments_->save);
    if (!end.complete && !found && search_arguments_->save != "none" && checkpoint()) {
      checkpoint_path = search_arguments_->save;
    }
    std::string text = strategy_->headline(state_) + '\n';
    if (found) text += describe_found_failure(*target_, *found, driver_.saves_failures());
    if (driver_.interrupted() && !end.complete) text += "stopped: by a signal\n";
    if (!checkpoint_path.empty()) {
      text += resume_line(*target_, strategy_->traits().name, checkpoint_path);
    }
    driver_.print_text(text);

    Summary line;
    strategy_->summarize(state_, end, line);
    const FoundFailure run = found.value_or(FoundFailure{});
    line.json().key("property").raw(dump_json(run.failure.property));
    line.json().key("sentence").raw(dump_json(run.failure.sentence));
    line.json()
        .key("scenario")
        .raw(dump_json(run.file))
        .key("resume")
        .raw(dump_json(checkpoint_path));
    return driver_.finish(line, end.complete);
  }

  const Target* target_;
  Strategy* strategy_;
  const SamplingArguments* sampling_arguments_;
  const SearchArguments* search_arguments_;
  ExploreState state_;
  Evidence resumed_evidence_;  // loaded from the checkpoint
  std::string failing_run_json_;
  u64 cpu_ns_ = 0;                  // including earlier processes
  u64 last_checkpoint_cpu_ns_ = 0;  // the driver's CPU time when the search was last saved
  SearchDriver driver_;
};

}  // namespace

Exit exit_code_for(const sim::search::Failure& failure) {
  if (failure.property.starts_with("assertion: ") || failure.property.starts_with("crash: ")) {
    return Exit::assertion;
  }
  return static_cast<Exit>(failure.kind);
}

Exit explore_runs(const Target& target, Strategy& strategy, const SamplingArguments& runs,
                  const SearchArguments& search) {
  if (strategy.traits().is_open_ended && runs.runs_max == 0 && search.budget.empty()) {
    return fail_with(
        fmt::format("--{}: this search never ends by itself: add --budget-runs N or --budget 60s",
                    strategy.traits().name));
  }
  const auto budget = parse_budget(search.budget, "60s");
  if (!budget) return budget.error();
  return Exploration{target, strategy, runs, search, *budget}.run();
}

}  // namespace snowflk::host
