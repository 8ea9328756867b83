// `snowflk sim migrate`: rewrites scenario files of earlier releases in the current format.
#include <algorithm>
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/scenario/file/write.hpp"
#include "tools/cli/base/commands.hpp"

namespace snowflk::host::cli {
namespace {

/// Returns what has happened to the file.
OrExit<std::string> migrate_file(const Target& target, const std::string& path) {
  if (path == "-") return usage_error("FILE: expected a file to rewrite, found -");
  const auto text = read_file(path);
  if (!text) return std::unexpected(fail_with(text.error()));
  const auto loaded = load_scenario_text(target, path, *text);
  if (!loaded) return std::unexpected(loaded.error());
  if (sim::scenario::parse_json(*text).value().find("format") != nullptr) {
    return "already in the current format";
  }
  const auto error = write_file(path, write(migrated_file(*loaded)), Backup::always);
  if (error) return std::unexpected(fail_with(*error));
  // Only comments make to_strict_json() remove a slash.
  const bool had_comments = std::ranges::count(*text, '/') !=
                            std::ranges::count(sim::scenario::to_strict_json(*text).value(), '/');
  return had_comments ? "migrated, without its comments: copy them from the backup" : "migrated";
}

Exit migrate_files(const Target& target, const std::vector<std::string>& paths) {
  Output out;
  Exit exit = Exit::pass;
  for (const std::string& path : paths) {
    const auto outcome = migrate_file(target, path);
    if (outcome) out.line(fmt::format("{}: {}", path, *outcome));
    if (!outcome && exit == Exit::pass) exit = outcome.error();
    out.flush();
  }
  return out.finish(exit);
}

}  // namespace

void add_sim_migrate(CLI::App& sim, Action& action) {
  auto* command =
      sim.add_subcommand("migrate", "Rewrite scenarios of earlier releases in the current format");
  const auto paths = std::make_shared<std::vector<std::string>>();
  command->add_option("FILE", *paths, "The scenario files; see docs/test/SCENARIOS.md")->required();
  set_action(*command, action, paths, migrate_files);
}

}  // namespace snowflk::host::cli
