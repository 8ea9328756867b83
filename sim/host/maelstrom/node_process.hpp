// One running node of a Maelstrom program: the simulator's side of step_protocol.hpp.
#pragma once

#include "sim/host/maelstrom/launchers.hpp"
#include "sim/host/maelstrom/step_protocol.hpp"

namespace snowflk::host::maelstrom {

using snowflk::maelstrom::RecordKind;
using snowflk::maelstrom::StepHeader;
using snowflk::maelstrom::StepKind;

/// All functions throw NodeFailure if the node exits, hangs or does something unsupported.
class NodeProcess {
 public:
  explicit NodeProcess(const NodeStart& start);
  ~NodeProcess();
  NodeProcess(const NodeProcess&) = delete;
  NodeProcess& operator=(const NodeProcess&) = delete;

  /// Whether the process is unusable: its launcher was killed, or was inherited by fork().
  [[nodiscard]] bool is_lost() const { return id_.empty() || !launcher_->lines.is_usable(); }
  /// Runs the node until all its threads wait. Returns the time of its next timer, or kNoDeadline.
  i64 step(StepHeader header, std::string_view input);
  /// Also ends the process.
  std::string describe_threads();

  // Steps append to these, and the caller removes what it has used.
  std::string& output() { return output_; }
  std::string& error_output() { return error_output_; }
  [[nodiscard]] const std::string& error_output() const { return error_output_; }

 private:
  /// Sends a step, and returns the payload of its last record.
  std::string exchange(StepHeader header, std::string_view input);
  /// Consumes the complete records in `received_`. Returns the payload of a step's last record.
  std::optional<std::string> take_records();
  /// Returns the exit code.
  int end();
  void remember_first_panic();
  [[noreturn]] void fail(sim::Violation violation);

  std::shared_ptr<Launcher> launcher_;
  std::string id_;  // the launcher's name for this node; empty once it has ended
  int step_file_ = -1;
  int record_file_ = -1;
  std::string received_;
  std::string output_;
  std::string error_output_;
  std::vector<std::string> first_panic_;
};

}  // namespace snowflk::host::maelstrom
