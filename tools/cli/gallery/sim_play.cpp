// `snowflk sim play`: writes the playground, with a scenario in it if one is named.
#include <algorithm>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/scenario/file/write.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/files.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/base/overwriting.hpp"
#include "tools/cli/base/viewer_page.hpp"
#include "tools/cli/gallery/playground_file.hpp"
#include "tools/cli/run/load_scenario.hpp"

namespace snowflk::tools {
namespace {

struct PlayArguments {
  std::string scenario;
  std::string seed;
  std::string page{kPlaygroundFile};
};

OrExit<std::string> text_to_play(const PlayArguments& arguments) {
  if (arguments.scenario.empty()) return std::string{};
  const auto loaded = load_scenario(arguments.scenario);
  if (!loaded) return std::unexpected{loaded.error()};
  if (arguments.seed.empty()) return loaded->text;
  const auto seed = parse_seed(arguments.seed);
  if (!seed || *seed > INT64_MAX) {
    return std::unexpected{
        refuse("--seed: " + (seed ? "the seed of a file has at most 63 bits" : seed.error()))};
  }
  sim::scenario::Value file = loaded->scenario.file;
  const auto at =
      static_cast<std::size_t>(std::ranges::find(file.keys, "seed") - file.keys.begin());
  if (at == file.keys.size()) {
    file.keys.emplace_back("seed");
    file.items.emplace_back().kind = sim::scenario::ValueKind::integer;
  }
  file.items[at].integer = static_cast<i64>(*seed);
  return sim::scenario::json_of(file);
}

Exit run(const PlayArguments& arguments) {
  if (arguments.page == "-") return refuse("--page: expected a file, found -");
  if (const auto why = overwriting({{"--page", arguments.page}}, arguments.scenario)) {
    return refuse(*why);
  }
  const auto text = text_to_play(arguments);
  if (!text) return text.error();
  const auto page = read_playground();
  if (!page) return refuse(FileProblem{Exit::environment, page.error()});
  if (const auto problem =
          write_file(arguments.page, text->empty() ? *page : page_with(*text, *page))) {
    return refuse(*problem);
  }
  Output out;
  out.line(fmt::format("open {} in a browser", arguments.page));
  return out.finish(Exit::pass);
}

}  // namespace

void add_sim_play(CLI::App& sim, Action& action) {
  auto* command = sim.add_subcommand("play", "Write the playground: the simulator in a browser");
  const auto arguments = std::make_shared<PlayArguments>();
  auto* scenario = command->add_option(
      "SCENARIO", arguments->scenario,
      "It opens with this file, or bundled scenario; see docs/try/PLAYGROUND.md");
  command->add_option("--seed", arguments->seed, "The seed of that run [the seed of the scenario]")
      ->needs(scenario);
  command->add_option("--page", arguments->page, "Write it to this file [playground.html]");
  command->callback([arguments, &action] { action = [arguments] { return run(*arguments); }; });
}

}  // namespace snowflk::tools
