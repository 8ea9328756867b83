#include "sim/host/testing/test_call.hpp"

#include <unistd.h>

#include <array>
#include <stdexcept>

#include <fmt/format.h>

#include "core/typed/typed_service.hpp"
#include "sim/base/user/watchdog.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/scratch_directory.hpp"
#include "sim/host/base/user_code.hpp"
#include "sim/host/run/failure_file.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/host/run/run_seed.hpp"
#include "sim/host/search/driver.hpp"
#include "sim/host/shrink/explanation.hpp"
#include "sim/host/shrink/shrink_run.hpp"
#include "sim/host/testing/child_call.hpp"
#include "sim/report/story/actor.hpp"
#include "sim/scenario/file/write.hpp"
#include "snowflk/testing.hpp"

namespace snowflk::host {
namespace {

// Runs a seed and calls a user's property with a RunView after each event.

constexpr std::string_view kPropertyFailurePrefix = "your property, after event ";

class HostLog final : public RunView::Log {
 public:
  /// Selects the node whose log is exposed. `host` is null if the node is down.
  void attach(const sim::World& world, const sim::Host* host) {
    world_ = &world;
    host_ = host;
  }
  [[nodiscard]] u64 last_index() const override {
    return host_ == nullptr ? 0 : log().last_index().value;
  }
  [[nodiscard]] u64 term_at(u64 index) const override {
    return index == 0 || index > last_index() ? 0 : log().term_at(LogIndex{index}).value;
  }
  [[nodiscard]] std::string text_at(u64 index) const override {
    if (term_at(index) == 0 || index < log().first_index().value) return {};
    return sim::story::describe_log_entry(sim::story::actor_of(*world_, host_->id),
                                          LogIndex{index});
  }

 private:
  [[nodiscard]] const raft::Log& log() const { return *host_->replica().view()->log; }
  const sim::World* world_ = nullptr;
  const sim::Host* host_ = nullptr;
};

RunView::Role role_in_view(raft::Role role) {
  switch (role) {
    case raft::Role::follower: return RunView::Role::follower;
    case raft::Role::pre_candidate: return RunView::Role::pre_candidate;
    case raft::Role::candidate: return RunView::Role::candidate;
    case raft::Role::leader: return RunView::Role::leader;
  }
  return RunView::Role::down;
}

RunView::Node node_in_view(const sim::World& world, const sim::Host& host, HostLog& log) {
  const auto raft = host.running ? host.replica().view() : std::nullopt;
  log.attach(world, !raft ? nullptr : &host);
  if (!raft) return {.id = host.id.value, .log = &log};
  return {.id = host.id.value,
          .role = role_in_view(raft->role),
          .term = raft->term.value,
          .vote = raft->vote.value,
          .commit_index = raft->commit.value,
          .applied_index = host.replica().applied_index().value,
          .state_digest = host.replica().state_digest(),
          .log = &log,
          .machine = host.replica().user_state_machine()};
}

class PropertyWatcher final : public sim::scenario::Watcher {
 public:
  explicit PropertyWatcher(const SimProperty& property) : property_(&property) {}

  void event(const sim::World& world, const sim::StepRecord& record) override {
    for (u32 at = 0; at < world.size(); ++at) {
      nodes_[at] = node_in_view(world, world.host(NodeId{at + 1}), logs_[at]);
      nodes_[at].is_state_requested = &is_state_requested_;
    }
    const auto failure_message = check_property({.time = std::chrono::nanoseconds{record.at.value},
                                                 .event = record.event.value,
                                                 .nodes = std::span{nodes_}.first(world.size())});
    if (!failure_message) return;
    violation_ = sim::Violation{
        .property = "your_property",
        .kind = sim::ViolationKind::safety,
        .sentence = fmt::format("after event {}, at {}: {}", record.event.value,
                                sim::text_of(Instant{record.at.value}), *failure_message)};
  }
  [[nodiscard]] bool should_keep_running() const override { return !violation_; }
  [[nodiscard]] const sim::Finding& violation() const { return violation_; }
  [[nodiscard]] bool is_state_requested() const { return is_state_requested_; }

 private:
  [[nodiscard]] std::optional<std::string> check_property(const RunView& view) const {
    const sim::UserHook hook{fmt::format("{}{}", kPropertyFailurePrefix, view.event)};
    return detail::text_thrown_by([&] { (*property_)(view); });
  }

  const SimProperty* property_;
  std::array<HostLog, sim::kNodesMax> logs_;
  std::array<RunView::Node, sim::kNodesMax> nodes_;
  sim::Finding violation_;
  bool is_state_requested_ = false;
};

/// Runs one seed in this process, until the property throws.
CompletedRun run_with_property(const LoadedScenario& loaded, u64 seed,
                               const SimProperty& property) {
  PropertyWatcher watcher{property};
  CompletedRun run = run_timed(loaded, seed, &watcher);
  if (watcher.violation()) run.result.violation = watcher.violation();
  if (watcher.is_state_requested() && loaded.target.user_type() == nullptr) {
    run.result.evidence.warnings["no_state"] =
        "the property calls state<T>(), which is always null, because this world has no state "
        "machine of yours; call always<T>() or watch<T>() with your replicated type";
  }
  return run;
}

/// Like run_with_property(), but for the caller's process: no watchdog and no result.
void rerun_with_property(const sim::scenario::Scenario& scenario, u64 seed,
                         const SimProperty& property) {
  PropertyWatcher watcher{property};
  static_cast<void>(sim::scenario::run(scenario, seed, &watcher));
}

/// A test framework's assertion terminates the process in mid-run. If `crash` describes such an
/// assertion inside a property, returns a property that throws the same message at the same event,
/// so that a rerun yields a complete result. Otherwise returns an empty function.
SimProperty property_reproducing_crash(const std::string& crash) {
  const std::size_t at = crash.rfind(fmt::format("\nin {}", kPropertyFailurePrefix));
  if (at == std::string::npos) return {};
  const u64 event = std::stoull(crash.substr(crash.rfind(' ')));
  return [event, error = std::runtime_error{crash.substr(0, at)}](const RunView& run) {
    if (run.event == event) throw std::runtime_error{error};
  };
}

/// Loads the call's scenario, and returns what the loader printed as the error.
std::expected<LoadedRun, std::string> load_test_scenario(const Target& target,
                                                         const TestCall& call) {
  const StderrCapture captured_errors;
  auto run = call.load(target);
  if (!run) return std::unexpected{captured_errors.last_lines()};
  run->loaded.scenario.checked = call.property == nullptr;
  return *std::move(run);
}

constexpr u32 kAlwaysRerunPpm = 1'000'000;

/// Runs the seeds until one fails, and returns that run.
std::optional<CompletedRun> run_until_failure(const TestCall& call, const LoadedScenario& loaded,
                                              sim::SeedRange seeds, u32 rerun_ppm,
                                              SearchDriver& driver) {
  const SimProperty* property = call.property;
  const auto run_seed = [&](u64 seed, const sim::scenario::RunSettings& settings) {
    return property == nullptr ? run_timed(loaded, seed, nullptr, settings)
                               : run_with_property(loaded, seed, *property);
  };
  std::optional<CompletedRun> failed_run;
  const auto keep_failure = [&](const CompletedRun& run) {
    if (exit_code_for(run) != Exit::pass) failed_run = run;
    return !failed_run;
  };
  driver.run_seeds(seeds, rerun_ppm, run_seed, keep_failure);
  if (!failed_run) return failed_run;
  if (const SimProperty crash_property = property_reproducing_crash(failed_run->crash)) {
    property = &crash_property;
    SearchDriver{kLibraryPolicy, driver.options()}.run_seeds(seeds, rerun_ppm, run_seed,
                                                             keep_failure);
  }
  return failed_run;
}

void copy_verdict(const CompletedRun& run, SimResult& result) {
  result.verdict = verdict_of(run);
  result.property = property_of(run);
  result.sentence = failure_message_of(run);
}

/// Reruns a failed world, and appends its standard error to a crash message. Returns nullopt if the
/// rerun passes.
std::optional<CompletedRun> rerun_failure(const TestCall& call, const LoadedRun& failed_run,
                                          SimResult& result) {
  const StderrCapture errors;
  SearchDriver driver{kLibraryPolicy};
  const u32 rerun_ppm = result.verdict == "nondeterminism" ? kAlwaysRerunPpm : 0;
  auto run = run_until_failure(call, failed_run.loaded, {failed_run.seed, failed_run.seed},
                               rerun_ppm, driver);
  if (!run) return run;
  copy_verdict(*run, result);
  const std::string stderr_tail = run->crash.empty() ? "" : errors.last_lines();
  if (!stderr_tail.empty()) {
    result.sentence = is_hang(result) ? stderr_tail : result.sentence + ": " + stderr_tail;
  }
  return run;
}

/// The text of the scenario, with the seed and the world of this run in it.
std::string text_with_seed(const LoadedRun& run) {
  const sim::scenario::Scenario& scenario = run.loaded.scenario;
  if (!scenario.swarm && scenario.seed == run.seed) return run.loaded.text;
  return reproducible_text(run.loaded, run.seed);
}

/// Shrinks the failed run. On failure, returns the reason why it could not be shrunk.
std::expected<SimResult, std::string> shrunk_result(const TestCall& call,
                                                    const LoadedRun& failed_run, SimResult result) {
  sim::search::SearchContext context;
  context.jobs = call.options.jobs;
  const auto failure =
      sim::search::run_candidate(failed_run.loaded.scenario, failed_run.seed, context).failure;
  if (failure.none()) return std::unexpected{"a single run of this seed passes"};
  ShrunkFile file{shrunk_file_name(failed_run), failure, failed_run};
  const auto is_minimal =
      shrink_to_file(file, failed_run, failure, call.options.shrink_runs, context);
  if (!is_minimal) return std::unexpected{is_minimal.error().message};
  const auto shrunk = load_run(failed_run.loaded.target, file.path(), "");
  if (!shrunk) return std::unexpected{"the shrunk scenario file cannot be read"};
  static_cast<void>(rerun_failure(call, *shrunk, result));
  result.scenario = shrunk->loaded.text;
  result.scenario_file = file.path();
  if (write_shrunk_report("page.html", failed_run, file, failure, *is_minimal, context)) {
    result.page = read_file("page.html").value_or("");
  }
  return result;
}

}  // namespace

bool is_hang(const SimResult& search_result) {
  return search_result.sentence == fmt::format("exit status {}", kHangExitStatus);
}

SimResult first_failure(const Target& target, const TestCall& call) {
  CommandLog log;
  log.is_strict = call.options.strict;
  const CurrentCommandLog current{&log};
  const auto run = load_test_scenario(target, call);
  if (!run) return make_sim_result("mistake", run.error());
  SearchDriver driver{kLibraryPolicy, {.jobs = call.options.jobs}};
  // A user's property may be stateful, so it must not see the same run twice.
  const u32 rerun_ppm = call.property == nullptr ? kAlwaysRerunPpm : 0;
  const auto failed_run =
      call.seeds ? run_until_failure(call, run->loaded, *call.seeds, kDefaultRerunPpm, driver)
                 : run_until_failure(call, run->loaded, {run->seed, run->seed}, rerun_ppm, driver);
  if (driver.failed_to_start()) {
    return make_sim_result("environment", "cannot start a worker process");
  }
  SimResult result = make_sim_result("pass", "");
  result.worlds = driver.summary().passed;
  for (const auto& [answered, without_error] : driver.summary().answers) {
    const std::string& name = call.type->commands()[result.commands.size()].name;
    result.commands.push_back({.name = name, .answered = answered, .without_error = without_error});
  }
  if (!failed_run) {
    const Evidence& evidence = driver.summary().evidence;
    // A property sees one world of many and needs no client, so only its run's warnings count.
    Evidence warnings_only;
    warnings_only.warnings = evidence.warnings;
    const Assessment assessment = assess(call.property == nullptr ? evidence : warnings_only);
    if (report_assessment(assessment) != Exit::pass) {
      result.verdict = "inconclusive";
      result.sentence = log.inconclusive == kUnacceptedWarning ? log.warnings[0] : log.inconclusive;
    }
    Summary line;
    add_evidence(evidence, line);
    result.evidence = line.line(false);
    result.warnings = log.warnings;
  }
  if (!failed_run) return result;
  copy_verdict(*failed_run, result);
  result.seed = failed_run->result.seed;
  return result;
}

SimResult add_counterexample(const Target& target, const TestCall& call, SimResult search_result,
                             bool should_shrink) {
  auto failed_run = load_test_scenario(target, call);
  if (!failed_run) return make_sim_result("environment", failed_run.error());
  failed_run->seed = search_result.seed;
  // Reports and scenarios embed file names. Relative paths keep them reproducible.
  ScratchDirectory scratch;
  const bool has_directory = scratch.make() && ::chdir(scratch.file(".").c_str()) == 0;
  if (has_directory && should_shrink) {
    auto shrunk = shrunk_result(call, *failed_run, search_result);
    if (shrunk) return *std::move(shrunk);
    search_result.remark = "the failure was not shrunk: " + shrunk.error();
  }
  search_result.scenario = text_with_seed(*failed_run);
  search_result.scenario_file = file_name_of(failed_run->loaded, search_result.seed) + ".json";
  const auto run = rerun_failure(call, *failed_run, search_result);
  if (!has_directory) {
    search_result.remark = "cannot create a temporary directory for shrinking and the HTML report";
  }
  if (run && has_directory) {
    search_result.page = render_html_report(failed_run->loaded, *run, "page").value_or("");
  }
  return search_result;
}

bool rerun_in_caller(const TestCall& call, const SimResult& search_result) {
  const SimResult source = run_in_child(call, [&](const Target& target) {
    SimResult result;
    if (const auto run = load_test_scenario(target, call)) {
      // With several seeds, a swarm must stay a swarm: each seed has its own world.
      result.scenario = call.seeds ? run->loaded.text : text_with_seed(*run);
    }
    return result;
  });
  const auto service = call.type == nullptr ? nullptr : typed::make_service(*call.type);
  auto scenario =
      sim::scenario::parse(source.scenario, service ? *service : kv::key_value_type(), call.raft);
  if (!scenario) return false;
  scenario->checked = call.property == nullptr;
  // Catch2's REQUIRE throws an unknown type.
  const bool threw_unknown_exception = search_result.sentence == sim::kUnknownException;
  const bool has_crashed = search_result.verdict == "assertion" && !threw_unknown_exception &&
                           !is_skipped(search_result);
  const bool repeats_failure =
      !search_result && !has_crashed && search_result.verdict != "inconclusive";
  const u64 first = call.seeds ? call.seeds->first : scenario->seed;
  try {
    for (u64 seed = first; seed < first + search_result.worlds + (repeats_failure ? 1 : 0);
         ++seed) {
      if (call.property != nullptr) {
        rerun_with_property(*scenario, seed, *call.property);
      } else {
        static_cast<void>(sim::scenario::run(*scenario, seed, nullptr));
      }
    }
  } catch (...) {
    if (!threw_unknown_exception) throw;
  }
  return true;
}

}  // namespace snowflk::host
