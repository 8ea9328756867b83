// `snowflk sim gallery`: writes an HTML report for each bundled scenario, and an index.
#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/host/run/run_files.hpp"
#include "sim/report/story/phrases.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/gallery/gallery_index.hpp"
#include "tools/cli/gallery/playground_file.hpp"
#include "tools/cli/gallery/store_lessons.hpp"

namespace snowflk::host::cli {
namespace {

constexpr std::string_view kIndexFile = "index.html";

struct GalleryArguments {
  std::string directory;
  std::vector<std::string> scenarios;
};

/// Names the file of each page: "replication-figure8.html". A name that is taken gets a number.
std::vector<GalleryPage> pages_of(const Catalogue& catalogue) {
  std::vector<GalleryPage> pages;
  std::set<std::string> used_names{std::string{kIndexFile}, std::string{kPlaygroundFile}};
  for (const CatalogueEntry& listed : catalogue.listed) {
    const std::string stem = (listed.topic.empty() ? "" : listed.topic + "-") +
                             std::filesystem::path{listed.loaded.name}.stem().string();
    std::string file = stem + ".html";
    for (int count = 2; !used_names.insert(file).second; ++count) {
      file = fmt::format("{}-{}.html", stem, count);
    }
    pages.push_back({.listed = &listed, .file = file});
  }
  return pages;
}

/// A report's title and navigation links, as JSON.
std::string lesson_json(const std::vector<GalleryPage>& pages, std::size_t at,
                        bool has_playground) {
  const CatalogueEntry& listed = *pages[at].listed;
  std::string text;
  trace::JsonWriter json{text};
  json.begin_object().member("title", listed.title);
  if (listed.lesson != 0) {
    const auto is_lesson = [](const GalleryPage& page) { return page.listed->lesson != 0; };
    json.member("place",
                fmt::format("{} of {}", listed.lesson, std::ranges::count_if(pages, is_lesson)));
  }
  json.member("index", kIndexFile);
  if (has_playground && listed.store.empty()) {
    json.member("playground", kPlaygroundFile).member("scenario", listed.loaded.text);
  }
  if (at > 0) json.member("previous", file_url(pages[at - 1].file));
  if (at + 1 < pages.size()) {
    const GalleryPage& next = pages[at + 1];
    json.key("next").begin_object();
    json.member("title", next.listed->title).member("page", file_url(next.file)).end_object();
  }
  json.end_object();
  return text;
}

Exit write_gallery_page(const LoadedScenario& loaded, const std::filesystem::path& directory,
                        std::string lesson, GalleryPage& page) {
  RunFiles files;
  files.push_back(page_file((directory / page.file).string(), nullptr, std::move(lesson)));
  std::optional<Thumbnail> thumbnail;
  if (page.listed->lesson != 0) thumbnail.emplace(loaded.scenario, page.listed->thumbnail_spec);
  CompletedRun completed;
  if (!run_and_write_files(loaded, loaded.scenario.seed, files, thumbnail ? &*thumbnail : nullptr,
                           completed)) {
    return Exit::environment;
  }
  if (thumbnail) page.thumbnail = thumbnail->svg();
  return Exit::pass;
}

/// Inserts a link to the gallery's index into the playground's HTML.
void link_to_index(std::string& playground) {
  playground.insert(std::min(playground.find("<title>"), playground.size()),
                    fmt::format(R"(<link rel="index" href="{}">)", kIndexFile));
}

Exit run(const Target& target, const GalleryArguments& arguments) {
  if (const std::string hint = unexpected_argument_hint(arguments.directory); !hint.empty()) {
    return fail_with("expected a directory to write the gallery into" + hint);
  }
  OrExit<Catalogue> catalogue = arguments.scenarios.empty()
                                    ? bundled_catalogue(target)
                                    : catalogue_of(target, arguments.scenarios);
  if (!catalogue) return catalogue.error();
  std::string omitted = omitted_scenarios_note(target, *catalogue);
  StoreLessons stores;
  if (arguments.scenarios.empty() && target.user_type() == nullptr && !stores.add_to(*catalogue)) {
    omitted = "The lessons on other protocols are left out, because they need python3.";
  }
  const std::filesystem::path directory{arguments.directory};
  std::error_code ignored;  // Writing the first file reports any error.
  std::filesystem::create_directories(directory, ignored);
  auto playground = read_playground(target);
  if (playground) link_to_index(*playground);
  auto problem = playground ? write_file(directory / kPlaygroundFile, *playground) : std::nullopt;
  if (problem) return fail_with(*problem);
  std::vector<GalleryPage> pages = pages_of(*catalogue);
  for (std::size_t at = 0; at < pages.size(); ++at) {
    const CatalogueEntry& listed = *pages[at].listed;
    const auto write = [&](const LoadedScenario& loaded) {
      return write_gallery_page(loaded, directory, lesson_json(pages, at, playground.has_value()),
                                pages[at]);
    };
    const Exit written =
        listed.store.empty() ? write(listed.loaded) : stores.with_lesson_program(listed, write);
    if (written != Exit::pass) return written;
  }
  const std::string index = (directory / kIndexFile).string();
  problem = write_file(index, gallery_index(pages, omitted, playground.has_value()));
  if (problem) return fail_with(*problem);
  Output out;
  if (!omitted.empty()) out.write(sim::story::wrap_to_columns(omitted));
  out.line(fmt::format("{} {}; begin with {}", pages.size(), pages.size() == 1 ? "page" : "pages",
                       index));
  return out.finish(Exit::pass);
}

}  // namespace

void add_sim_gallery(CLI::App& sim, Action& action) {
  auto* command = sim.add_subcommand("gallery", "Write HTML reports that show how Raft works");
  const auto arguments = std::make_shared<GalleryArguments>();
  command->add_option("DIR", arguments->directory, "The output directory")->required();
  command->add_option("SCENARIO", arguments->scenarios,
                      "Show only these scenario files, or bundled scenarios");
  set_action(*command, action, arguments, run);
}

}  // namespace snowflk::host::cli
