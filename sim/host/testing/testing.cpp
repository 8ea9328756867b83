// The functions of snowflk/testing.hpp. This part runs in the caller's process.
#include <cctype>
#include <filesystem>
#include <ostream>

#include <fmt/format.h>

#include "core/typed/typed_service.hpp"
#include "real/node/running_nodes.hpp"
#include "sim/base/system.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/run/scope.hpp"
#include "sim/host/search/driver.hpp"
#include "sim/host/search/time_scale.hpp"
#include "sim/host/testing/child_call.hpp"
#include "sim/host/testing/test_call.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/workload/swarm/chosen_world.hpp"
#include "snowflk/testing.hpp"

namespace snowflk::host {
namespace {

std::optional<std::string> validate_test_call(const TestCall& call) {
  const SimOptions& options = call.options;
  if (real::running_nodes() != 0) {
    return "a snowflk::Node is running in this process: stop it before simulating";
  }
  if (options.seeds.first > options.seeds.last) {
    return "seeds: write the first and the last, as in {1, 100}";
  }
  if (options.seeds.last > INT64_MAX) return "seeds: a scenario's seed must be below 2^63";
  if (options.jobs < 1 || options.jobs > 1024) return "jobs: expected 1 to 1024";
  const auto ms = options.endless_after.count();
  if (ms < 10 || ms > 10'000) return "endless_after: expected 10 ms to 10 seconds";
  if (const auto scale = options.time_scale.count();
      scale != 0 && !sim::is_valid_time_scale(milliseconds(std::clamp<i64>(scale, 0, INT32_MAX)))) {
    return std::string{"time_scale: "} + sim::kInvalidTimeScaleMessage;
  }
  if (call.property != nullptr && !*call.property) return "the property is an empty function";
  std::string unsupported_reason = sim::system_of(call.raft).nodes->white_box_feature_error(
      sim::WhiteBoxFeature::user_property, call.raft);
  if (call.property != nullptr && !unsupported_reason.empty()) return unsupported_reason;
  if (call.raft != nullptr) return sim::invalid(*call.raft);
  return call.type == nullptr ? std::nullopt : typed::invalid(*call.type);
}

/// Loads `text`, or the swarm scenario if it is empty. The scenario is named after the target, so
/// that the failure files of different types do not collide.
OrExit<LoadedRun> load_for_target(const Target& target, const std::string& text) {
  std::string name{target.kind->scenario_name.empty() ? target.name() : target.kind->scenario_name};
  for (char& c : name) c = std::isalnum(static_cast<unsigned char>(c)) != 0 ? c : '_';
  const auto loaded = load_scenario_text(
      target, name, text.empty() ? swarm_scenario(target, sim::Mode::swarm).text : text);
  if (!loaded) return std::unexpected{loaded.error()};
  return LoadedRun{.loaded = *loaded, .seed = loaded->scenario.seed};
}

/// Generated worlds assume full nodes. This strips the options that a user's Raft does not support.
std::string adapt_world_to_target(const Target& target, const std::string& text) {
  if (sim::scenario::parse(text, *target.service, target.user_code)) return text;
  const auto full_scenario = sim::scenario::parse(text);
  if (!full_scenario || full_scenario->swarm) return text;
  sim::WorldOptions options = sim::scenario::run_options(*full_scenario, full_scenario->seed);
  target.system().adopt(options, target.user_code);
  return sim::scenario::write_with_options(*full_scenario, options);
}

/// Writes the scenario and the report, and replaces the name in `scenario_file` by their paths.
void write_failure(const std::string& directory, SimResult& result) {
  const SearchDriver driver{kLibraryPolicy, {.failures = directory}};
  std::filesystem::path name = std::exchange(result.scenario_file, {});
  if (directory.empty() || result.scenario.empty()) return;
  const auto write = [&](const std::string& text, std::string& path) {
    const auto saved = driver.save_failure(name, text);
    (saved ? path : result.remark) = saved ? *saved : saved.error().message;
  };
  write(result.scenario, result.scenario_file);
  name.replace_extension(".html");
  if (!result.page.empty()) write(result.page, result.page_file);
}

bool has_verdict(const SimResult& result) {
  return result.verdict != "mistake" && result.verdict != "environment" &&
         result.verdict != "inconclusive";
}

/// Shrinks a failure, and writes its files.
SimResult with_counterexample(const TestCall& call, SimResult search_result) {
  const SimOptions& options = call.options;
  const auto explain = [&](bool should_shrink) {
    return run_in_child(call, [&](const Target& target) {
      return add_counterexample(target, call, search_result, should_shrink);
    });
  };
  // If shrinking or reporting fails, the original verdict is still returned.
  const bool should_shrink =
      call.property == nullptr && options.shrink_runs > 0 && !is_hang(search_result);
  SimResult result = explain(should_shrink);
  if (!has_verdict(result) && should_shrink) {
    search_result.remark = "the failure was not shrunk: " + result.sentence;
    result = explain(false);
  }
  if (!has_verdict(result)) {
    search_result.remark = "no scenario could be created for the failure: " + result.sentence;
    return search_result;
  }
  if (result.page.empty() && result.remark.empty()) result.remark = "cannot create the HTML report";
  write_failure(options.failures, result);
  return result;
}

SimResult execute(const TestCall& call) {
  if (auto usage_error_text = validate_test_call(call)) {
    return make_sim_result("mistake", *std::move(usage_error_text));
  }
  const SimResult search_result =
      run_in_child(call, [&](const Target& target) { return first_failure(target, call); });
  SimResult result = search_result || !has_verdict(search_result) || is_skipped(search_result)
                         ? search_result
                         : with_counterexample(call, search_result);
  for (const std::string& warning : search_result.warnings) warn(warning);
  report_assertion(result);
  // A property may record what it sees in captured variables, which the caller checks afterwards.
  // This rerun comes last, so that the child processes start with their original values.
  const bool has_finished = search_result || search_result.verdict == "inconclusive";
  const bool needs_rerun = has_framework_without_adapter()
                               ? has_finished || has_verdict(search_result)
                               : has_finished && call.property != nullptr;
  if (needs_rerun && !rerun_in_caller(call, search_result) && search_result) {
    return make_sim_result("environment", "cannot reload the scenario to rerun it in the caller");
  }
  repeat_skip(result);
  return result;
}

SimResult simulate_seeds(TestCall call) {
  const SimOptions& options = call.options;
  call.load = [&](const Target& target) -> OrExit<LoadedRun> {
    auto run = load_for_target(target, options.scenario);
    if (!run) return run;
    const sim::Scope scope{.time_scale = milliseconds(options.time_scale.count())};
    const auto loaded = options.scenario.empty() ? with_scope_and_time_scale(run->loaded, scope, {})
                                                 : with_scope(run->loaded, scope);
    if (!loaded) return std::unexpected{loaded.error()};
    return LoadedRun{.loaded = *loaded, .seed = run->seed};
  };
  call.seeds = {.first = options.seeds.first, .last = options.seeds.last};
  return execute(call);
}

SimResult replay_file(TestCall call, const std::string& file) {
  call.load = [&](const Target& target) { return load_run(target, file, ""); };
  return execute(call);
}

}  // namespace
}  // namespace snowflk::host

namespace snowflk {

SimResult simulate(const AnyType& type, const SimOptions& options) {
  return host::simulate_seeds({.type = &type, .options = options});
}

SimResult replay(const AnyType& type, const std::string& file, const SimOptions& options) {
  return host::replay_file({.type = &type, .options = options}, file);
}

SimResult watch(const AnyType* type, const SimWorld& world, const SimProperty& property,
                const SimOptions& options) {
  const auto load = [&](const auto& target) {
    return host::load_for_target(target, world.scenario);
  };
  return host::execute({.type = type, .load = load, .property = &property, .options = options});
}

SimResult simulate(const AnyProtocol& raft, const SimOptions& options) {
  return host::simulate_seeds({.raft = &raft, .options = options});
}

SimResult replay(const AnyProtocol& raft, const std::string& file, const SimOptions& options) {
  return host::replay_file({.raft = &raft, .options = options}, file);
}

SimResult watch(const AnyProtocol& raft, const SimWorld& world, const SimProperty& property,
                const SimOptions& options) {
  const auto load = [&](const auto& target) {
    return host::load_for_target(target, host::adapt_world_to_target(target, world.scenario));
  };
  return host::execute({.raft = &raft, .load = load, .property = &property, .options = options});
}

SimWorld choose_current_world(u64 seed, const std::function<u64(u64, u64)>& choose) {
  sim::scenario::Scenario scenario;
  scenario.story = "A world that a property drew.";
  return {.scenario = sim::scenario::write_with_options(scenario, sim::chosen_world(seed, choose))};
}

std::ostream& operator<<(std::ostream& out, const SimWorld& world) { return out << world.scenario; }

std::ostream& operator<<(std::ostream& out, const SimResult& result) {
  if (result) return out << fmt::format("verdict=pass worlds={}", result.worlds);
  if (!host::has_verdict(result)) {
    return out << "verdict=" << result.verdict << ": " << result.sentence;
  }
  out << fmt::format("{} does not hold: {}\nverdict={} seed={}", result.property, result.sentence,
                     result.verdict, result.seed);
  if (!result.remark.empty()) out << '\n' << result.remark;
  if (!result.page_file.empty()) out << "\nto look at it: open " << result.page_file;
  if (!result.scenario_file.empty()) return out << "\nits scenario: " << result.scenario_file;
  return result.scenario.empty() ? out : out << "\nits scenario: " << result.scenario;
}

}  // namespace snowflk
