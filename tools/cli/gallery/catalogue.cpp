#include "tools/cli/gallery/catalogue.hpp"

#include <algorithm>
#include <filesystem>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/host/run/bundled_scenarios.hpp"

namespace snowflk::host::cli {
namespace {

struct Lesson {
  std::string_view name;
  std::string_view title;
  ThumbnailSpec thumbnail_spec;
};
constexpr Lesson kCourse[] = {
    {"election", "An election", {.note = 5, .shows_nodes = true}},
    {"write", "A write", {.note = 4, .shows_nodes = true, .logs = true}},
    {"split_vote", "A split vote", {.note = 3, .shows_nodes = true}},
    {"partition", "A partition", {.note = 6, .shows_nodes = true, .logs = true}},
    {"figure7", "Figure 7", {.note = 1, .logs = true}},
    {"figure8", "Figure 8", {.note = 5, .shows_nodes = true, .logs = true}},
    {"pre_vote", "Pre-vote", {.note = 2, .shows_nodes = true}},
    {"read", "A read", {.note = 7, .shows_nodes = true, .logs = true}},
    {"exactly_once", "Exactly once", {.note = 5, .shows_nodes = true, .logs = true}},
    {"all_or_nothing", "A transaction", {.note = 7, .logs = true}},
    {"lock", "A lock that expires", {.note = 5, .shows_nodes = true, .logs = true}},
    {"snapshot", "Snapshots", {.note = 4, .logs = true}},
    {"change_of_members", "A membership change", {.note = 4, .shows_nodes = true, .logs = true}},
    {"torn_tail", "A torn write", {.note = 2, .shows_nodes = true, .logs = true}},
    {"repair_from_peers", "A repair", {.note = 6, .shows_nodes = true, .logs = true}}};

/// "figure8_e" becomes "Figure 8 e".
std::string as_title(std::string_view name) {
  const auto is_lowercase = [](char c) { return c >= 'a' && c <= 'z'; };
  std::string title;
  for (const char c : name) {
    if (c >= '0' && c <= '9' && !title.empty() && is_lowercase(title.back())) title += ' ';
    title += c == '_' ? ' ' : c;
  }
  if (!title.empty() && is_lowercase(title[0])) title[0] = static_cast<char>(title[0] - 'a' + 'A');
  return title;
}

}  // namespace

Catalogue bundled_catalogue(const Target& target) {
  const auto lesson_of = [](const EmbeddedFile& scenario) {
    return std::ranges::find(kCourse, scenario.stem(), &Lesson::name);
  };
  std::multimap<decltype(lesson_of({})), EmbeddedFile> scenarios_by_lesson;
  for (const EmbeddedFile& bundled_file : bundled_scenarios()) {
    scenarios_by_lesson.emplace(lesson_of(bundled_file), bundled_file);
  }

  Catalogue all;
  for (const auto& [lesson_position, bundled_file] : scenarios_by_lesson) {
    if (!can_run(target, bundled_file)) {
      all.omitted.push_back(bundled_file.stem());
      continue;
    }
    CatalogueEntry listed{.loaded = load_scenario_text(target, std::string{bundled_file.stem()},
                                                       std::string{bundled_file.text})
                                        .value(),
                          .topic = std::string{bundled_file.folder()},
                          .title = as_title(bundled_file.stem())};
    if (const Lesson* lesson = lesson_of(bundled_file); lesson != std::end(kCourse)) {
      listed.title = lesson->title;
      listed.lesson = static_cast<u32>(all.listed.size() + 1);
      listed.thumbnail_spec = lesson->thumbnail_spec;
    }
    all.listed.push_back(std::move(listed));
  }
  return all;
}

OrExit<Catalogue> catalogue_of(const Target& target, const std::vector<std::string>& files) {
  Catalogue all;
  for (const std::string& file : files) {
    auto loaded = load_scenario(target, file);
    if (!loaded) return std::unexpected(loaded.error());
    const std::filesystem::path path{file};
    all.listed.push_back({.loaded = *std::move(loaded),
                          .topic = path.parent_path().filename().string(),
                          .title = as_title(path.stem().string())});
  }
  return all;
}

std::string heading_of(const CatalogueEntry& listed) {
  if (listed.lesson != 0) return "The course";
  return listed.topic.find_first_not_of('.') == std::string::npos ? "Scenarios"
                                                                  : as_title(listed.topic);
}

std::string omitted_scenarios_note(const Target& target, const Catalogue& catalogue) {
  if (catalogue.omitted.empty()) return {};
  return fmt::format(
      "{} scenarios are left out, because they need the key-value store, and this program "
      "replicates {}: {}.",
      catalogue.omitted.size(), target.name(), fmt::join(catalogue.omitted, ", "));
}

}  // namespace snowflk::host::cli
