#include "sim/host/explore/explore_runs.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/base/assert.hpp"
#include "sim/base/workers.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/campaign/campaign_json.hpp"
#include "sim/host/run/failure_file.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/host/run/scope.hpp"
#include "sim/host/search/driver.hpp"
#include "sim/host/search/time_scale.hpp"
#include "sim/journal/pack.hpp"
#include "sim/scenario/syntax/plain_json.hpp"
#include "sim/search/attempt.hpp"

namespace snowflk::host {

using Json = nlohmann::ordered_json;

namespace {

/// Most failures come early in a run, so many short runs find more than a few long ones.
constexpr std::string_view kShortWorlds =
    R"({"story": "A short random world.", "swarm": true, "duration": "4s"})";

/// Leaves headroom, so that incrementing the seed cannot overflow.
constexpr u64 kFirstSeedMax = INT64_MAX / 2;
constexpr u64 kItemsMax = INT64_MAX;

/// A search that is killed loses at most this much CPU time.
constexpr u64 kSaveEveryNs = 1'000'000'000;

OrExit<LoadedScenario> load_explored(const Target& target, const SamplingArguments& runs) {
  const std::string& scenario = runs.scenario;
  if (!scenario.empty() && scenario != "swarm") {
    return with_scope(load_scenario(target, scenario), runs.scope);
  }
  const sim::Scope scope = with_time_scale(target, runs.scope, {});
  if (scenario.empty() && !scope.is_scaled()) {
    return load_text(target, "short", std::string{kShortWorlds});
  }
  return with_scope(swarm_scenario(target, sim::Mode::swarm, sim::kGeneratorVersion), scope);
}

// ---- What was found -------------------------------------------------------------------------

struct FoundFailure {
  std::string file;  // empty: none was wanted, or an error has been printed
  sim::search::Failure failure;
  std::string how;  // "seed 7 of short, with "forks": [...]"
  std::string page;
};

/// Writes the scenario with `seed` and the extra JSON `members`, and reruns it. Prints an error and
/// returns nullopt if the failure does not reproduce.
std::optional<FoundFailure> save_failing_scenario(const LoadedScenario& loaded, u64 seed,
                                                  const std::string& members,
                                                  std::string_view file_suffix,
                                                  const SearchDriver& driver) {
  Json file = Json::parse(sim::scenario::plain_json(loaded.text).value(), nullptr, false);
  const Json more = Json::parse("{" + members + "}", nullptr, false);
  SNOWFLK_ASSERT(file.is_object());
  SNOWFLK_ASSERT(more.is_object());
  file.erase("$schema");
  file["seed"] = seed;
  if (loaded.scenario.swarm) file["generator"] = loaded.scenario.generator;
  file.update(more);
  const std::string text = file.dump(2) + "\n";
  const std::string name = fmt::format("{}.{}.json", file_name_of(loaded, seed), file_suffix);
  const std::string path = driver.saves_failures() ? driver.failure_path(name) : name;
  const auto again = with_scope(load_text(loaded.target, path, text), {});
  if (!again) return std::nullopt;
  const auto saved =
      driver.saves_failures() ? driver.save_failure(name, again->text) : std::string{};
  if (!saved) print_error(saved.error().message);
  FoundFailure found{.file = saved.value_or(""),
                     .failure = sim::search::run_candidate(again->scenario, seed).failure,
                     .how = fmt::format("seed {} of {}, with {}", seed, loaded.name, members),
                     .page = {}};
  if (!found.failure.none()) {
    const std::string page = std::filesystem::path{path}.replace_extension(".html").string();
    CompletedRun run;
    run.result.seed = seed;
    run.result.violation = {found.failure.property, found.failure.kind, found.failure.sentence};
    if (!found.file.empty() && write_html_report(*again, seed, page, run)) found.page = page;
    return found;
  }
  // A user's node is copied by replaying its calls. If it is nondeterministic, that alone may have
  // caused the failure.
  const auto copied =
      sim::scenario::run(again->scenario, seed, nullptr, {.copies_to_deviate = true}).violation;
  if (copied && copied->kind == sim::ViolationKind::nondeterminism) {
    std::remove(std::exchange(found.file, "").c_str());
    found.failure = {copied->property, copied->kind, copied->sentence + '\n' + copied->details};
    return found;
  }
  print_error(fmt::format("{}: the run failed, but the scenario made from it passes", path));
  return std::nullopt;
}

std::string describe_found_failure(const Target& target, const FoundFailure& found,
                                   bool wants_file) {
  const std::string what =
      fmt::format("{} does not hold: {}\n", found.failure.property, found.failure.sentence);
  if (!wants_file) return what + fmt::format("found in {}\n", found.how);
  if (found.file.empty()) {
    return what + fmt::format("it could not be written as a scenario: {}\n", found.how);
  }
  return what +
         fmt::format("written as a scenario: {}\nto repeat it: {}\n", found.file,
                     sim_command_line(target, "run " + shell_quote(found.file))) +
         shrink_line(target, found.failure.property, found.file) +
         (found.page.empty() ? "" : fmt::format("to look at it: open {}\n", found.page));
}

// ---- The loop -------------------------------------------------------------------------------

class Exploration {
 public:
  Exploration(const Target& target, Strategy& strategy, const SamplingArguments& runs,
              const SearchArguments& search, Budget budget)
      : target_(&target),
        strategy_(&strategy),
        runs_(&runs),
        search_(&search),
        driver_(
            explore_policy(strategy.traits().endless),
            {.jobs = search.jobs, .budget = budget, .failures = runs.found, .json = search.json}) {}

  Exit run() {
    const auto begun = search_->resume.empty() ? begin() : resume();
    if (!begun) return begun.error();
    if (!search_->saves_to_resume_file() && !may_save_at(search_->save, identity())) {
      return Exit::usage;
    }
    if (const auto refused = strategy_->prepare(explored_)) return *refused;
    if (explored_.next > items()) {  // The checkpoint is corrupt.
      return fail_with(fmt::format("{}: $.next: expected a whole number from 0 to {}",
                                   search_->resume, items()));
    }
    driver_.resume({.passed = items_tried(), .evidence = earlier_evidence_});
    try_items(run_budget_end());
    if (driver_.failed_to_start()) return Exit::environment;
    std::optional<FoundFailure> found;
    if (!failing_run_json_.empty()) {
      const u64 seed = is_endless() ? explored_.next - 1 : explored_.seed;
      found = save_failing_scenario(explored_.loaded, seed, failing_run_json_,
                                    strategy_->traits().file_suffix, driver_);
      if (!found) return Exit::nondeterminism;
      driver_.record(exit_of(found->failure));
      log_failure(
          {found->how, found->failure.property, found->failure.sentence + '\n' + found->file});
    }
    return report(found);
  }

 private:
  [[nodiscard]] bool is_endless() const { return strategy_->traits().endless; }
  [[nodiscard]] u64 items() const { return is_endless() ? kItemsMax : strategy_->items(); }
  [[nodiscard]] u64 items_tried() const {
    return explored_.next - (is_endless() ? explored_.seed : 0);
  }

  // ---- Beginning and resuming ----

  OrExit<void> begin() {
    auto loaded = load_explored(*target_, *runs_);
    if (!loaded) return std::unexpected(loaded.error());
    explored_.loaded = *std::move(loaded);
    const auto seed = seed_option(runs_->seed, is_endless() ? 1 : explored_.loaded.scenario.seed);
    if (!seed) return std::unexpected(seed.error());
    explored_.seed = *seed;
    if (is_endless() && explored_.seed > kFirstSeedMax) {
      return usage_error("--seed: expected at most {}", kFirstSeedMax);
    }
    explored_.next = is_endless() ? explored_.seed : 0;
    return {};
  }

  OrExit<void> resume() {
    const auto state = load_saved_search(*target_, search_->resume, strategy_->traits().name);
    if (!state) return std::unexpected(state.error());
    CheckpointFields members{search_->resume, *state};
    list_identity(members);
    list_progress(members);
    std::string name;
    std::string text;
    members.text("scenario", name);
    members.text("scenario_text", text);
    if (!members.first_error().empty()) return std::unexpected(fail_with(members.first_error()));
    if (!read_evidence(parse_json_line(state->value("evidence", Json{}).dump()),
                       earlier_evidence_)) {
      return usage_error("{}: $.evidence: expected the counts of a search", search_->resume);
    }
    auto loaded = load_text(*target_, name, text);
    if (!loaded) return std::unexpected(loaded.error());
    explored_.loaded = *std::move(loaded);
    return {};
  }

  void list_identity(CheckpointFields& members) {
    strategy_->identity(members);
    members.number("seed", explored_.seed, 0, is_endless() ? kFirstSeedMax : UINT64_MAX);
  }
  void list_progress(CheckpointFields& members) {
    members.number("next", explored_.next, is_endless() ? explored_.seed : 0, kItemsMax);
    members.count("cpu_ns", cpu_ns_);
    strategy_->progress(members);
  }
  Json identity() {
    Json identity = identity_of_search(strategy_->traits().name, explored_.loaded);
    CheckpointFields members{identity};
    list_identity(members);
    return identity;
  }
  bool checkpoint() {
    Json state = identity();
    CheckpointFields members{state};
    list_progress(members);
    Summary evidence;
    write_evidence(driver_.summary().evidence, evidence.json());
    state.update(Json::parse(evidence.line(true)));
    return save_file(search_->save, state.dump() + "\n", Backup::never);
  }

  // ---- Trying items ----

  /// The item after the last that --budget-runs allows.
  [[nodiscard]] u64 run_budget_end() const {
    const u64 left = items() - explored_.next;
    if (runs_->runs_max == 0) return items();
    const u64 each = strategy_->runs_per_item();
    const u64 wanted = runs_->runs_max / each + (runs_->runs_max % each == 0 ? 0 : 1);
    return explored_.next + std::min(left, wanted);
  }
  void try_items(u64 end) {
    const auto work = [&](u64 item) { return pack(strategy_->try_item(explored_, item, {})); };
    const auto emit = [&, earlier_ns = cpu_ns_](const sim::SeedResult& result) {
      cpu_ns_ = earlier_ns + driver_.summary().cpu_ns;
      return take(result);
    };
    while (explored_.next < end) {
      const u64 last = std::min(end, strategy_->begin_batch(explored_)) - 1;
      if (!driver_.run_batch({explored_.next, last}, work, emit, [&] { return status_text(); })) {
        break;
      }
    }
    driver_.clear_status();
  }

  [[nodiscard]] std::string status_text() const {
    const std::string of = is_endless() ? "" : fmt::format(" of {}", items());
    return fmt::format("{}: {}{} tried, {}", strategy_->traits().name, items_tried(), of,
                       time_text(driver_.elapsed()));
  }

  /// Returns false if a run of the item failed.
  bool take(const sim::SeedResult& result) {
    if (result.status == sim::RunStatus::finished) {
      const auto item = unpack<ItemResult>(result.text);
      strategy_->count(item);
      driver_.record(item.evidence);
      failing_run_json_ = item.found;
    } else {
      failing_run_json_ = find_crashing_run_json(result.seed);
    }
    explored_.next = result.seed + 1;
    if (!failing_run_json_.empty()) return false;
    driver_.record(Exit::pass);
    if (search_->save != "none" && driver_.summary().cpu_ns - saved_at_ >= kSaveEveryNs) {
      saved_at_ = driver_.summary().cpu_ns;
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
    sim::run_isolated([&] { return strategy_->try_item(explored_, item, before_run).found; });
    return text.data();
  }

  // ---- Reporting ----

  Exit report(const std::optional<FoundFailure>& found) {
    const ExploreOutcome end{.cpu_ns = cpu_ns_,
                             .complete = !found && explored_.next == items(),
                             .found = found.has_value()};
    std::string kept;
    const bool is_reported = found && (!found->file.empty() || !driver_.saves_failures());
    if (end.complete || is_reported) remove_saved_search(search_->save);
    if (!end.complete && !found && search_->save != "none" && checkpoint()) kept = search_->save;
    std::string text = strategy_->headline(explored_) + '\n';
    if (found) text += describe_found_failure(*target_, *found, driver_.saves_failures());
    if (driver_.interrupted() && !end.complete) text += "stopped: by a signal\n";
    if (!kept.empty()) text += resume_line(*target_, strategy_->traits().name, kept);
    driver_.print_text(text);

    Summary line;
    strategy_->summarize(explored_, end, line);
    const FoundFailure run = found.value_or(FoundFailure{});
    line.json().key("property").raw(dump_json(run.failure.property));
    line.json().key("sentence").raw(dump_json(run.failure.sentence));
    line.json().key("scenario").raw(dump_json(run.file)).key("resume").raw(dump_json(kept));
    return driver_.finish(line, end.complete);
  }

  const Target* target_;
  Strategy* strategy_;
  const SamplingArguments* runs_;
  const SearchArguments* search_;
  ExploreState explored_;
  Evidence earlier_evidence_;  // loaded from the checkpoint
  std::string failing_run_json_;
  u64 cpu_ns_ = 0;    // including earlier processes
  u64 saved_at_ = 0;  // the driver's CPU time when the search was last saved
  SearchDriver driver_;
};

}  // namespace

Exit exit_of(const sim::search::Failure& failure) {
  if (failure.property.starts_with("assertion: ") || failure.property.starts_with("crash: ")) {
    return Exit::assertion;
  }
  return static_cast<Exit>(failure.kind);
}

Exit explore_runs(const Target& target, Strategy& strategy, const SamplingArguments& runs,
                  const SearchArguments& search) {
  if (strategy.traits().endless && runs.runs_max == 0 && search.budget.empty()) {
    return fail_with(
        fmt::format("--{}: this search never ends by itself: add --budget-runs N or --budget 60s",
                    strategy.traits().name));
  }
  const auto budget = parse_budget(search.budget, "60s");
  if (!budget) return budget.error();
  return Exploration{target, strategy, runs, search, *budget}.run();
}

}  // namespace snowflk::host
