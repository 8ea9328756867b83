// `snowflk sim replay --at` and `--walk`: the world at any event of a run.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/host/base/output.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/report/timeline/timeline.hpp"
#include "sim/report/trace_file/trace_file.hpp"

namespace snowflk::host::cli {

/// The command line of `sim replay`. An empty string is an option that was not given.
struct ReplayArguments {
  std::string file;
  std::string seed;
  std::string find;
  std::string chain;
  std::string window;
  std::string page;
  std::string files_directory;
  std::string cores_directory;
  std::vector<std::string> at;  // "4711", "1.203s"
  bool walk = false;            // read the events to show from standard input
  bool state = false;           // print every part of the state instead of a summary
  bool json = false;
};

Exit replay_at(const LoadedRun& run, const ReplayArguments& replay_options);

/// Prints the world at the events selected by --at and --walk. Sets `exit` to Exit::usage for an
/// invalid --at. Prints an error and returns false if re-execution diverged.
bool show_selected_events(const sim::timeline::Timeline& timeline,
                          const ReplayArguments& replay_options, Output& out, Exit& exit);

}  // namespace snowflk::host::cli
