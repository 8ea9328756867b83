#include "tools/cli/base/verdict_options.hpp"

#include <chrono>
#include <filesystem>

#include <CLI/CLI.hpp>

#include "sim/host/base/command_log.hpp"
#include "sim/host/base/files.hpp"
#include "tools/cli/base/path_conflict.hpp"

namespace snowflk::host::cli {
namespace {

struct VerdictOptions {
  bool strict = true;
  std::string junit;
};

/// The JUnit test suite name, such as "sim run figure8".
std::string suite_name(const CLI::App& command) {
  std::string name = command.get_name();
  for (const CLI::App* at = command.get_parent(); at->get_parent() != nullptr;
       at = at->get_parent()) {
    name.insert(0, at->get_name() + ' ');
  }
  for (const CLI::Option* option : command.parse_order()) {
    if (option->get_positional()) return name + ' ' + option->results().front();
  }
  return name;
}

/// An error message if another argument names the file of --junit.
std::optional<std::string> junit_conflict(const CLI::App& command, const std::string& path) {
  for (const CLI::Option* option : command.parse_order()) {
    if (option->check_name("--junit")) continue;
    for (const std::string& value : option->results()) {
      if (auto conflict = find_path_conflict({{"--junit", path}}, value)) return conflict;
    }
  }
  return std::nullopt;
}

Exit run_with_verdict_options(const CLI::App& command, const VerdictOptions& options,
                              Exit strict_exit, const std::function<Exit()>& run) {
  CommandLog log;
  log.is_strict = options.strict;
  const CurrentCommandLog current{&log};
  const auto start = std::chrono::steady_clock::now();
  const auto save = [&](Exit exit) {
    const auto ms = (std::chrono::steady_clock::now() - start) / std::chrono::milliseconds{1};
    return options.junit.empty() ||
           save_file(options.junit,
                     junit_report(log, suite_name(command), exit, static_cast<u64>(ms)));
  };
  if (const auto conflict = junit_conflict(command, options.junit)) return fail_with(*conflict);
  // Write an "unfinished" report first, so that no stale passing report remains if this process is
  // killed.
  std::error_code ignored;
  if (!std::filesystem::is_other(options.junit, ignored) && !save(Exit::unfinished)) {
    return Exit::environment;
  }
  Exit exit = run();
  if (exit == Exit::pass && has_unaccepted_warning()) {
    report_inconclusive(kUnacceptedWarning);
    exit = strict_exit;
  }
  return save(exit) || exit != Exit::pass ? exit : Exit::environment;
}

}  // namespace

ActionMiddleware add_verdict_options(CLI::App& command, Exit strict_exit) {
  const auto options = std::make_shared<VerdictOptions>();
  command.add_flag(
      "--strict,!--no-strict", options->strict,
      fmt::format("A warning makes the result inconclusive, with exit code {} [strict]",
                  static_cast<int>(strict_exit)));
  command.add_option("--junit", options->junit, "Write a JUnit XML report to this file")
      ->check([](const std::string& path) {
        return path.empty() || path == "-" ? "expected a file name" : "";
      });
  return [=, &command](const Target& target, const Action& action) {
    if (!command.parsed()) return action(target);
    return run_with_verdict_options(command, *options, strict_exit, [&] { return action(target); });
  };
}

}  // namespace snowflk::host::cli
