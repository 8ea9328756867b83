// simulate() and replay(), as a user's test calls them.
#include <algorithm>
#include <csignal>
#include <filesystem>
#include <sstream>

#include "sim/host/base/scratch_directory.hpp"
#include "sim/host/testing/child_call.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/scenario/scenario.hpp"
#include "snowflk/map.hpp"
#include "tests/catch.hpp"
#include "tests/testing/types.hpp"

namespace snowflk::testing {
namespace {

using Catch::Contains;

/// The names of the commands in the script of a scenario.
std::vector<std::string> proposed_in(const std::string& scenario) {
  const auto file = sim::scenario::parse_json(scenario);
  REQUIRE(file.has_value());
  std::vector<std::string> names;
  for (const auto& step : file->find("script")->items) {
    if (const auto* words = step.find("propose")) names.push_back(words->items[0].text);
  }
  return names;
}

TEST_CASE(
    "a violated invariant is reported with its command, shrinks to two commands, and can be "
    "replayed") {
  host::ScratchDirectory scratch;
  REQUIRE(scratch.make());
  const SimResult found = simulate<Depot<Flaw::throws>>({.failures = scratch.file("new")});
  INFO(found);
  REQUIRE_FALSE(found);
  CHECK(found.verdict == "safety");
  CHECK(found.property == "invariant");
  CHECK_THAT(found.sentence, Contains("(move ") && Contains("no box appears from nowhere"));
  CHECK(proposed_in(found.scenario) == std::vector<std::string>{"put", "move"});
  CHECK(found.remark.empty());
  CHECK_THAT(found.page, Contains("<html"));
  CHECK(std::filesystem::file_size(found.page_file) == found.page.size());
  CHECK(replay<Depot<Flaw::throws>>(found.scenario_file, {.shrink_runs = 0}).sentence ==
        found.sentence);
  CHECK(replay<SoundDepot>(found.scenario_file));
}

TEST_CASE("a failure that is not shrunk has the scenario of its whole world") {
  host::ScratchDirectory scratch;
  REQUIRE(scratch.make());
  const SimOptions options{.seeds = {7, 20},
                           .scenario = kSmallWorld,
                           .failures = scratch.file(""),
                           .jobs = 2,
                           .shrink_runs = 0};
  const SimResult found = simulate<Depot<Flaw::throws>>(options);
  const SimResult again = replay<Depot<Flaw::throws>>(found.scenario_file, {.shrink_runs = 0});
  CHECK(found.seed == 7 + found.worlds);
  CHECK(again.property == "invariant");
  CHECK(again.seed == found.seed);
  CHECK(again.sentence == found.sentence);
  CHECK(again.scenario_file.empty());
}

TEST_CASE("a correct type passes, and so does a map") {
  const SimResult result = simulate<SoundDepot>({.seeds = {1, 4}});
  REQUIRE(result);
  CHECK(result.worlds == 4);
  CHECK(simulate<Map<std::string, int>>({.scenario = kSmallWorld, .jobs = 2}).worlds == 100);
}

TEST_CASE("a pass has evidence, and runs without an answer are inconclusive") {
  const SimResult passed = simulate<SoundDepot>({.seeds = {1, 4}, .scenario = kSmallWorld});
  CHECK(passed.verdict == "pass");
  CHECK(passed.warnings.empty());
  CHECK_THAT(passed.evidence, Contains("answered=") && Contains("by_kind="));
  const SimResult unanswered = simulate<SoundDepot>({.seeds = {1, 2}, .scenario = R"({"format": 3,
    "story": "Too short.", "duration": "50ms", "heal": false, "workload": {"clients": 2}})"});
  CHECK_FALSE(unanswered);
  CHECK(unanswered.verdict == "inconclusive");
  CHECK_THAT(unanswered.sentence, Contains("no client operation was answered"));
}

TEST_CASE("choose_current_world spells out a world whose nodes run as a server does") {
  for (const bool largest : {false, true}) {
    const auto choose = [&](u64 low, u64 high) { return largest ? high : low; };
    const SimWorld world = choose_current_world(1, choose);
    CHECK_THAT(world.scenario, Contains(R"("format": 3)"));
    const sim::scenario::Scenario scenario = sim::scenario::parse(world.scenario).value();
    CHECK_FALSE(scenario.swarm);
    const sim::WorldOptions options = sim::scenario::run_options(scenario, 1);
    CHECK(options.node.bootstraps);
    CHECK(sim::lowest_initial_version(options) == wire::kProtocolVersion);
  }
}

TEST_CASE("an assertion in check() is a result and shrinks, and nothing is printed") {
  const host::StderrCapture errors;
  const SimResult found = simulate<Depot<Flaw::aborts>>({.scenario = kSmallWorld});
  INFO(found);
  CHECK(errors.last_lines().empty());
  CHECK(found.verdict == "assertion");
  CHECK_THAT(found.sentence,
             Contains("my last words") && Contains("in check(), after entry 3 (move "));
  CHECK(proposed_in(found.scenario) == std::vector<std::string>{"put", "move"});
  CHECK_FALSE(found.page.empty());
}

enum class End : std::uint8_t { crash, exit, loop, loop_in_check, thrown_in_draw };
template <End kEnd>
struct Go {
  static Go draw(Random&) {
    if (kEnd == End::thrown_in_draw) throw std::out_of_range{"nothing to draw"};
    return {};
  }
  static constexpr std::string_view command_name = "go";  // NOLINT(readability-identifier-naming)
};
template <End kEnd>
struct Ending {
  using commands = Commands<Go<kEnd>>;
  int calls = 0;
  static void spin_if(bool wanted) {
    const volatile bool spins = wanted;
    while (spins) {
    }
  }
  void apply(const Go<kEnd>&) {
    calls += 1;
    if (kEnd == End::crash) std::raise(SIGSEGV);
    if (kEnd == End::exit) std::exit(0);  // NOLINT(concurrency-mt-unsafe): there is one thread.
    spin_if(kEnd == End::loop);
  }
  void check() const { spin_if(kEnd == End::loop_in_check && calls > 0); }
};
template <End kEnd>
std::string abnormal_exit_message() {
  const SimResult found = simulate<Ending<kEnd>>(
      {.scenario = kSmallWorld, .shrink_runs = 0, .endless_after = std::chrono::milliseconds{100}});
  CHECK(found.verdict == "assertion");
  return found.sentence;
}

TEST_CASE("any abnormal exit from user code is reported as a result") {
  CHECK_THAT(abnormal_exit_message<End::crash>(), Contains("in the command: go"));
  CHECK(abnormal_exit_message<End::exit>() == "exit status 0");
  CHECK_THAT(abnormal_exit_message<End::loop>(),
             Contains("100 ms of processor time in the command: go"));
  CHECK_THAT(abnormal_exit_message<End::loop_in_check>(),
             Contains("100 ms of processor time in check()"));
  CHECK_THAT(abnormal_exit_message<End::thrown_in_draw>(), Contains("nothing to draw"));
}

TEST_CASE("the handlers of the caller stay as they are") {
  const auto handlers = [] {
    std::vector<void (*)(int)> all;
    for (int signal = 1; signal < 32; ++signal) {
      struct sigaction action = {};
      ::sigaction(signal, nullptr, &action);
      all.push_back(action.sa_handler);
    }
    return all;
  };
  const auto callers = std::signal(SIGCHLD, SIG_IGN);
  const auto before = handlers();
  CHECK_THAT(abnormal_exit_message<End::crash>(), Contains("Segmentation fault"));
  CHECK((handlers() == before));
  std::signal(SIGCHLD, callers);
}

TEST_CASE("invalid options and files are usage errors with a message") {
  const auto mistake = [](const SimResult& result) {
    CHECK(result.verdict == "mistake");
    return (std::ostringstream{} << result).str();
  };
  CHECK_THAT(mistake(simulate<SoundDepot>({.seeds = {2, 1}})), Contains("the first and the last"));
  CHECK_THAT(mistake(simulate<SoundDepot>({.seeds = {100}})), Contains("the first and the last"));
  CHECK_THAT(mistake(simulate<SoundDepot>({.jobs = 0})), Contains("jobs"));
  CHECK_THAT(mistake(simulate<SoundDepot>({.endless_after = {}})), Contains("endless_after"));
  CHECK_THAT(mistake(simulate<SoundDepot>({.scenario = R"({"stor": ""})"})), Contains("story"));
  CHECK_THAT(mistake(replay<SoundDepot>("/no/such.json")), Contains("/no/such.json: No such file"));
}

TEST_CASE("a failure is not lost if its files cannot be written") {
  const SimResult found = simulate<Depot<Flaw::throws>>(
      {.scenario = kSmallWorld, .failures = "/dev/null/none", .shrink_runs = 0});
  CHECK(found.property == "invariant");
  CHECK_THAT(found.remark, Contains("cannot be written"));
  CHECK(found.scenario_file.empty());
  CHECK_FALSE(found.scenario.empty());
}

struct Jobs;
struct Add {};
struct Guess {
  std::uint64_t job = 0;
};
struct Ack {
  std::uint64_t job = 0;
  static Ack draw(Random& random, const Jobs& state);
};
struct Jobs {
  using commands = Commands<Add, Guess, Ack>;
  std::vector<std::uint64_t> open;
  bool check = false;  // A data member named `check` must not be mistaken for the hook.
  void apply(const Add&, const Context& context) { open.push_back(context.index * 1000); }
  void apply(const Guess& guess) { apply(Ack{guess.job}); }
  void apply(const Ack& ack) {
    if (std::erase(open, ack.job) == 0) throw std::runtime_error{"no such job"};
  }
};
Ack Ack::draw(Random& random, const Jobs& state) {
  return {state.open.empty() ? 0 : state.open[random.below(state.open.size())]};
}

TEST_CASE("commands that are drawn from the state fit it, and the result counts that") {
  const SimResult result = simulate<Jobs>({.seeds = {1, 6}});
  REQUIRE(result);
  REQUIRE(result.commands.size() == 3);
  const auto& [add, guess, ack] =
      std::tie(result.commands[0], result.commands[1], result.commands[2]);
  CHECK(add.name == "add");
  CHECK(add.without_error > 100);
  CHECK(guess.answered > 100);
  CHECK(guess.without_error == 0);
  CHECK(ack.without_error > ack.answered / 2);
}

}  // namespace
}  // namespace snowflk::testing
