// One of the two runs that `sim bisect` compares: its input file and the executable that replays
// it.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/host/run/load_scenario.hpp"
#include "sim/report/chain/read/compare.hpp"

namespace snowflk::host::cli {

/// A parsed chain file or trace, with the text that it points into.
struct ParsedRunFile {
  std::string text;
  sim::chain::RunFile recording;
};
/// Reads and parses `file`, or prints an error.
OrExit<ParsedRunFile> read_run_file(const std::string& file);

/// Each method replays the run in a child process, and prints any error.
struct BisectSide {
  std::string binary;                // a build of snowflk
  std::string file;                  // a trace, a chain file or a scenario
  std::vector<std::string> options;  // --node and --seed
  std::string prefix;                // the path prefix of its temporary files
  bool perturbs_memory = false;      // exposes reads of uninitialized memory
  /// Polled a few times a second. If it returns false, the run ends with Exit::unfinished.
  std::function<bool()> keep_waiting;

  /// Returns the run's chain file (periodic digests). Events in `window`, if any, are listed in
  /// full.
  [[nodiscard]] OrExit<ParsedRunFile> chain(const std::string& window) const;
  /// Dumps the state after `event`, one field per line.
  [[nodiscard]] OrExit<std::string> state(u64 event) const;
};

}  // namespace snowflk::host::cli
