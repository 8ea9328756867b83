// `snowflk sim gallery`: a page for each scenario that explains something, and an index of them.
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/files.hpp"
#include "tools/cli/base/html.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/run/gallery_scenarios.hpp"
#include "tools/cli/run/run_files.hpp"

namespace snowflk::tools {
namespace {

struct GalleryArguments {
  std::string directory;
  std::vector<std::string> scenarios;
};

struct Shown {
  std::string topic;  // "replication"
  std::string title;  // "figure 8 e"
  std::string story;
  std::string page;  // its file in the directory
};

constexpr std::string_view kIndexHead = R"(<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>snowflk: Raft in pictures</title>
<style>
:root { color-scheme: light dark; }
body { font: 16px/1.5 system-ui, sans-serif; margin: 2em auto; max-width: 46em; padding: 0 1em; }
dt { font-weight: 600; margin-top: .9em; } dd { margin: 0; }
</style>
<h1>Raft in pictures</h1>
<p>Each page shows a small cluster in one situation. The buttons "note" lead through its story, and
the arrow keys through its events. Begin with figure 8.</p>
)";

std::string title_of(const std::filesystem::path& file) {
  std::string title = file.stem().string();
  std::ranges::replace(title, '_', ' ');
  return title;
}

std::string index_of(const std::vector<Shown>& all) {
  std::map<std::string, std::string> topics;
  for (const Shown& shown : all) {
    topics[shown.topic] +=
        fmt::format("<dt><a href=\"{}\">{}</a></dt>\n<dd>{}</dd>\n", escape_html(shown.page),
                    escape_html(shown.title), escape_html(shown.story));
  }
  std::string index{kIndexHead};
  for (const auto& [topic, entries] : topics) {
    if (!topic.empty()) index += fmt::format("<h2>{}</h2>\n", escape_html(topic));
    index += fmt::format("<dl>\n{}</dl>\n", entries);
  }
  return index + "</html>\n";
}

/// The scenarios that were named, or those of the program.
OrExit<std::vector<Loaded>> load(const std::vector<std::string>& files) {
  std::vector<Loaded> all;
  for (const std::string& file : files) {
    auto loaded = load_scenario(file);
    if (!loaded) return std::unexpected(loaded.error());
    all.push_back(*std::move(loaded));
  }
  if (!files.empty()) return all;
  for (const GalleryScenario& scenario : gallery_scenarios()) {
    auto loaded = load_text(scenario.name, scenario.text);
    if (!loaded) return std::unexpected(loaded.error());
    all.push_back(*std::move(loaded));
  }
  return all;
}

Exit run(const GalleryArguments& arguments) {
  const auto scenarios = load(arguments.scenarios);
  if (!scenarios) return scenarios.error();
  const std::filesystem::path directory{arguments.directory};
  std::error_code created;  // if it fails, writing a page says why
  std::filesystem::create_directories(directory, created);
  std::vector<Shown> all;
  for (const Loaded& loaded : *scenarios) {
    const std::filesystem::path file{loaded.name};
    const std::string topic = file.parent_path().filename().string();
    const std::string page = (topic.empty() ? "" : topic + "-") + file.stem().string() + ".html";
    RunFiles files;
    files.push_back(page_file((directory / page).string()));
    Finished done;
    if (!run_into_files(loaded, loaded.scenario.seed, files, nullptr, done)) {
      return Exit::environment;
    }
    all.push_back(
        {.topic = topic, .title = title_of(file), .story = loaded.scenario.story, .page = page});
  }
  const std::string index = (directory / "index.html").string();
  if (const auto problem = write_file(index, index_of(all))) return refuse(*problem);
  Output out;
  out.line(fmt::format("{} pages; begin with {}", all.size(), index));
  return out.finish(Exit::pass);
}

}  // namespace

void add_sim_gallery(CLI::App& sim, Action& action) {
  auto* command = sim.add_subcommand("gallery", "Write pages that show how Raft works");
  const auto arguments = std::make_shared<GalleryArguments>();
  command->add_option("DIR", arguments->directory, "The directory for the pages")->required();
  command->add_option("SCENARIO", arguments->scenarios,
                      "Scenario files to show instead of those in the program");
  command->callback([arguments, &action] { action = [arguments] { return run(*arguments); }; });
}

}  // namespace snowflk::tools
