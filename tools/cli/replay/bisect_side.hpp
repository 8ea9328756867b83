// One of the two runs that `sim bisect` compares: the file that names it, and the build that can
// run it again in a process of its own.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/chain/read/compare.hpp"
#include "sim/host/run/load_scenario.hpp"

namespace snowflk::host::cli {

/// A chain file or a trace, and the text that its recording borrows from.
struct Read {
  std::string text;
  sim::chain::Recording recording;
};
/// Prints what is wrong with the file.
OrExit<Read> read_side(const std::string& file);

/// Its functions run the recorded run again, and print what went wrong.
struct Side {
  static constexpr const char* kThisBuild = "/proc/self/exe";

  std::string binary;                // a build of snowflk
  std::string file;                  // a trace, a chain file or a scenario
  std::vector<std::string> options;  // --node and --seed
  std::string prefix;                // of the paths of its temporary files
  bool perturbs_memory = false;      // so that a read of uninitialized memory shows
  /// Polled a few times a second. If it returns false, the run ends with Exit::unfinished.
  std::function<bool()> keep_waiting;

  /// The chain file of the run, with each event of `window` in it ("": no window).
  [[nodiscard]] OrExit<Read> chain(const std::string& window) const;
  /// The state after `event`, with one line for each part.
  [[nodiscard]] OrExit<std::string> state(u64 event) const;
};

}  // namespace snowflk::host::cli
