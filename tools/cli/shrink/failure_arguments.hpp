// The arguments that `sim shrink` and `sim explain` share.
#pragma once

#include <CLI/CLI.hpp>

#include "sim/host/run/load_scenario.hpp"
#include "tools/cli/base/path_conflict.hpp"

namespace snowflk::host::cli {

struct FailureArguments {
  std::string file;
  std::string seed;
  std::string page;
  unsigned jobs = 1;
  bool json = false;

  /// Adds the options that name the failed run.
  void add_input_options(CLI::App& command) {
    command.add_option("FILE", file, "The trace of a failed run, or a scenario that fails")
        ->required();
    command.add_option("--seed", seed, "The seed that fails, if FILE is a scenario");
  }

  /// Checks the paths of --page and of --out, and loads the run.
  [[nodiscard]] OrExit<LoadedRun> load(const Target& target, const std::string& out = {}) const {
    const auto conflict = find_path_conflict({{"--out", out}, {"--page", page}}, file);
    if (conflict) return std::unexpected(fail_with(*conflict));
    if (page != "-") return load_run(target, file, seed);
    return usage_error("--page: expected a file, found -: standard output is used for the result");
  }
};

}  // namespace snowflk::host::cli
