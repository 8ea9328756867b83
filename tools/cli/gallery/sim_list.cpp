// `snowflk sim list`: the bundled scenarios, each with the beginning of its story.
#include <algorithm>
#include <map>
#include <memory>
#include <string>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "sim/host/base/output.hpp"
#include "sim/report/story/phrases.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/gallery/catalogue.hpp"

namespace snowflk::host::cli {
namespace {

/// Truncates `story` to `columns`, at a sentence boundary if possible and otherwise between words.
std::string truncate_description(const std::string& story, std::size_t columns) {
  if (story.size() <= columns) return story;
  const std::size_t stop = story.rfind(". ", columns - 1);
  if (stop != std::string::npos) return story.substr(0, stop + 1);
  return story.substr(0, story.rfind(' ', columns - 4)) + " ...";
}

void print_list(const Target& target, const Catalogue& catalogue, Output& out) {
  constexpr std::size_t kColumns = 100;
  std::map<std::string, std::size_t> widths;  // the longest scenario name under each heading
  for (const CatalogueEntry& listed : catalogue.listed) {
    std::size_t& width = widths[heading_of(listed)];
    width = std::max(width, listed.loaded.name.size());
  }
  std::string heading;
  for (const CatalogueEntry& listed : catalogue.listed) {
    if (heading_of(listed) != heading) {
      if (!heading.empty()) out.line("");
      heading = heading_of(listed);
      out.line(heading + ":");
    }
    const std::string name = fmt::format("  {:<{}}  ", listed.loaded.name, widths[heading]);
    out.line(name + truncate_description(listed.loaded.scenario.story, kColumns - name.size()));
  }
  out.line("");
  if (!catalogue.omitted.empty()) {
    out.line(sim::story::wrap_to_columns(omitted_scenarios_note(target, catalogue)));
  }
  out.line(fmt::format("To run one: {} sim run NAME", program_name()));
}

void print_list_as_json(const Target& target, const Catalogue& catalogue, Output& out) {
  for (const CatalogueEntry& listed : catalogue.listed) {
    std::string line;
    trace::JsonWriter{line}
        .begin_object()
        .member("name", listed.loaded.name)
        .member("topic", listed.topic)
        .member("title", listed.title)
        .member("lesson", listed.lesson)
        .member("story", listed.loaded.scenario.story)
        .end_object();
    out.line(line);
  }
  if (!catalogue.omitted.empty()) print_error(omitted_scenarios_note(target, catalogue));
}

}  // namespace

void add_sim_list(CLI::App& sim, Action& action) {
  auto* command = sim.add_subcommand("list", "List the scenarios that come with the program");
  const auto json = std::make_shared<bool>(false);
  command->add_flag("--json", *json, "Print one JSON object for each scenario");
  set_action(*command, action, [json](const Target& target) {
    Output out;
    (*json ? print_list_as_json : print_list)(target, bundled_catalogue(target), out);
    return out.finish(Exit::pass);
  });
}

}  // namespace snowflk::host::cli
