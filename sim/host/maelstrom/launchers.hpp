// Starts and keeps the launchers (step_protocol.hpp) of a Maelstrom program.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "sim/host/node/line_process.hpp"
#include "sim/host/node/with_program.hpp"

namespace snowflk::host {

// The build embeds these. The library is empty on machines that it does not support.
std::string_view preload_library();
std::string_view wasi_host_script();

}  // namespace snowflk::host

namespace snowflk::host::maelstrom {

struct Launcher {
  Launcher(const std::string& command, const std::function<void()>& prepare)
      : lines(command, prepare) {}
  program::LineProcess lines;
  std::string startup_output;  // what the program wrote to standard error before it became ready
};

struct NodeStart {
  u32 node = 0;
  bool is_restart = false;
  i64 now_ns = 0;
  u64 seed = 0;
};

class Launchers {
 public:
  explicit Launchers(ProgramOptions options);

  /// Throws NodeFailure if the program does not become ready.
  std::shared_ptr<Launcher> launcher_for(const NodeStart& start);
  void clear() { shared_.clear(); }
  /// Discards the native launchers of the last run, so that repeating it also repeats the loading.
  void renew();
  [[nodiscard]] Duration timeout() const { return options_.timeout; }

 private:
  [[nodiscard]] std::shared_ptr<Launcher> start_launcher(u64 seed, i64 now_ns) const;

  ProgramOptions options_;
  std::string wasi_command_;                         // empty for a native program
  std::map<u64, std::shared_ptr<Launcher>> shared_;  // by startup seed
  std::map<u32, u64> last_seeds_;                    // by node
};

/// The process-wide instance for the `--maelstrom` command.
std::optional<Launchers>& launchers_instance();

}  // namespace snowflk::host::maelstrom
