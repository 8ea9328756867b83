// One running node of a Maelstrom program: the engine's side of node_protocol.hpp.
#pragma once

#include <memory>
#include <optional>

#include "sim/base/violation.hpp"
#include "sim/host/supervisor/nodes/node_protocol.hpp"

namespace snowflk::host::maelstrom {

/// The program of the `--maelstrom` command, and this process's supervisor for it.
struct Launcher {
  supervisor::NodeProgram program;
  bool loads_at_each_start = false;
  std::shared_ptr<supervisor::NodeLink> link{};
  u64 last_handle = 0;
  // In any run of this process:
  bool has_written_files = false;
  bool has_read_files_after_restart = false;
};
Launcher& launcher();

/// Makes the next run load the program again, so that repeating a run also repeats that.
void forget_loaded_programs();

struct NodeStart {
  u32 node = 0;
  bool is_restart = false;
  sim::VirtualTime now{};
  u64 seed = 0;
  Duration time_scale{};
  std::string files{};  // from stop()
  bool has_plain_timing = false;
};

/// All functions throw NodeFailure if the node exits, hangs or reaches a limit of the supervisor.
class NodeProcess {
 public:
  NodeProcess() = default;
  ~NodeProcess();
  NodeProcess(const NodeProcess&) = delete;
  NodeProcess& operator=(const NodeProcess&) = delete;

  /// Runs the program until it waits for the first time.
  void start(const NodeStart& start);
  /// Whether the process is unusable: it has ended, or was inherited by fork().
  [[nodiscard]] bool is_lost() const { return !link_ || !link_->is_usable(); }
  /// Runs the node until all its threads wait. Returns the time of its next turn.
  sim::VirtualTime take_turn(supervisor::NodeRequest request);
  // These also end the process.
  std::string describe_threads();
  /// Returns the node's files.
  std::string stop(sim::Unsynced unsynced);

  // Turns append to these, and the caller removes what it has used.
  std::string& output() { return output_; }
  std::string& error_output() { return error_output_; }
  [[nodiscard]] const std::string& error_output() const { return error_output_; }
  [[nodiscard]] bool has_synced_a_file() const { return has_synced_; }

 private:
  void end();
  [[noreturn]] void fail(const supervisor::NodeResponse& response);

  std::shared_ptr<supervisor::NodeLink> link_;  // null once it has ended
  u64 handle_ = 0;
  std::string output_;
  std::string error_output_;
  std::vector<std::string> first_panic_;
  bool is_restart_ = false;
  bool has_synced_ = false;
};

}  // namespace snowflk::host::maelstrom
