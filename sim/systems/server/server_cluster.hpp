// Connects a world to the supervisor that runs a user's servers and client. The world's events and
// faults become commands, and the supervisor's reports become events and violations.
#pragma once

#include <deque>
#include <set>
#include <string>
#include <vector>

#include "sim/engine/world/cosimulation.hpp"
#include "sim/systems/server/printed_history.hpp"
#include "sim/systems/server/resp_client.hpp"
#include "sim/systems/server/supervisor_session.hpp"

namespace snowflk::sim::server {

class ServerCluster final : public Cosimulation {
 public:
  explicit ServerCluster(const WorldOptions& options);

  [[nodiscard]] std::unique_ptr<Cosimulation> clone() const override {
    return std::make_unique<ServerCluster>(*this);
  }
  void advance(World& world, VirtualTime limit) override;
  bool handle_event(World& world, StepRecord& record) override;
  u64 observe(World& world, const StepRecord& record) override;
  void reset_connections(NodeId first, NodeId second) override;
  void fork(u64 number) override;
  std::string inspect(World& world, NodeId node, Inspection what,
                      const std::string& directory) override;
  [[nodiscard]] const std::vector<std::string>& outside_files() const override {
    return outside_files_;
  }

  void start_client(const World& world);
  /// Tells the user's client to read everything back, and then to exit.
  void close_client_input() { commands_.push_back({.kind = Command::Kind::close_input}); }
  [[nodiscard]] bool has_client_connected() const { return has_client_connected_; }
  [[nodiscard]] bool has_client_exited() const { return has_client_exited_; }
  [[nodiscard]] const ReadDiagnostics& history_diagnostics() const {
    return printed_history_.diagnostics();
  }

  /// The last lines that a machine's programs have printed, under a heading.
  [[nodiscard]] std::string describe_output(u32 machine) const;
  /// Why the client may have had no success.
  [[nodiscard]] std::string describe_client_problems(const World& world) const;
  /// What may explain a failure: lost writes, refused features, and files of the user's directory.
  [[nodiscard]] std::string describe_circumstances() const;

 private:
  struct MachineState {
    std::deque<std::string> last_lines;
    bool is_stopping = false;
    bool has_seen_disk_fault = false;  // since it started, so that it may exit
  };

  Response exchange(const World& world, VirtualTime limit);
  [[nodiscard]] Command start_command(const World& world, u32 machine) const;
  void note_borrowed_name(const std::string& path);
  bool record_activity(StepRecord& record, ProgramActivity activity, std::string text);
  bool on_connection(const Report& report, StepRecord& record);
  bool on_output(World& world, const Report& report, StepRecord& record);
  bool on_effect(World& world, const Report& report, StepRecord& record);
  bool on_process_ended(World& world, const Report& report, StepRecord& record);
  bool on_server_gone(World& world, const Report& report, StepRecord& record);
  bool end_run(World& world, Violation violation, u32 machine, StepRecord& record);
  /// Like end_run(), but before the first successful operation it blames the set-up.
  bool fail(World& world, Violation violation, u32 machine, StepRecord& record);

  const ServerProgram* program_;
  SupervisorSession session_;
  std::vector<Command> commands_;
  std::deque<Report> reports_;  // Each has an event in the world's schedule.
  std::vector<MachineState> machines_;
  RespClient resp_client_;
  PrintedHistory printed_history_;
  bool has_client_connected_ = false;
  bool has_client_exited_ = false;
  std::string event_text_;  // of the latest record
  std::vector<std::string> losses_;
  std::set<std::string> refusals_;
  std::set<std::string> borrowed_names_;  // apart from those in the server's command
  std::string last_connection_failure_;   // of a client
  std::vector<std::string> outside_files_;
};

inline ServerCluster& cluster_of(World& world) {
  return static_cast<ServerCluster&>(*world.cosimulation());
}
inline const ServerCluster& cluster_of(const World& world) {
  return static_cast<const ServerCluster&>(*world.cosimulation());
}

/// The run has reached something that the simulator cannot control, so it has no verdict.
inline Violation limit_violation(std::string sentence) {
  return {
      .property = "simulator_limit", .kind = ViolationKind::limit, .sentence = std::move(sentence)};
}

}  // namespace snowflk::sim::server
