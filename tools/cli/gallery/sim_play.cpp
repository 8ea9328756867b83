// `snowflk sim play`: writes the playground, with a scenario in it if one is named.
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/html.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/scenario/file/write.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/path_conflict.hpp"
#include "tools/cli/gallery/playground_file.hpp"

namespace snowflk::host::cli {
namespace {

struct PlayArguments {
  std::string scenario;
  std::string seed;
  std::string page{kPlaygroundFile};
};

OrExit<std::string> preloaded_scenario_text(const Target& target, const PlayArguments& arguments) {
  if (arguments.scenario.empty()) return std::string{};
  const auto loaded = load_scenario(target, arguments.scenario);
  if (!loaded) return std::unexpected{loaded.error()};
  if (arguments.seed.empty()) return loaded->text;
  const auto seed = parse_seed(arguments.seed);
  if (!seed || *seed > INT64_MAX) {
    return std::unexpected{
        fail_with("--seed: " + (seed ? "a scenario's seed must be below 2^63" : seed.error()))};
  }
  sim::scenario::Value file = loaded->scenario.file;
  file.set("seed", sim::scenario::integer_value(static_cast<i64>(*seed)));
  return sim::scenario::json_of(file);
}

Exit run(const Target& target, const PlayArguments& arguments) {
  if (arguments.page == "-") return fail_with("--page: expected a file, found -");
  if (const auto error_message =
          find_path_conflict({{"--page", arguments.page}}, arguments.scenario)) {
    return fail_with(*error_message);
  }
  const auto text = preloaded_scenario_text(target, arguments);
  if (!text) return text.error();
  const auto page = read_playground(target);
  if (!page) return report_error(Exit::environment, page.error());
  if (const auto problem =
          write_file(arguments.page, text->empty() ? *page : embed_run_in_html(*text, *page))) {
    return fail_with(*problem);
  }
  return print_line(fmt::format("open {} in a browser", arguments.page));
}

}  // namespace

void add_sim_play(CLI::App& sim, Action& action) {
  auto* command = sim.add_subcommand("play", "Write the playground: the simulator in a browser");
  const auto arguments = std::make_shared<PlayArguments>();
  auto* scenario =
      command->add_option("SCENARIO", arguments->scenario,
                          "The scenario file or bundled scenario to preload; see docs/try/PAGE.md");
  command->add_option("--seed", arguments->seed, "The seed of that run [the seed of the scenario]")
      ->needs(scenario);
  command->add_option("--page", arguments->page, "The HTML file to write [playground.html]");
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::host::cli
