// All machines of a run, as the engine drives them (sim/systems/server/supervisor_protocol.hpp).
#pragma once

#include <deque>
#include <optional>

#include "sim/host/supervisor/cluster/gateway.hpp"
#include "sim/host/supervisor/processes/system_files.hpp"

namespace snowflk::supervisor {

/// It needs a real process of its own; see Tracer.
class Cluster {
 public:
  Cluster(const sim::server::Setup& setup, const SystemImage& image);

  sim::server::Response run(const sim::server::Request& request);
  void kill_everything();

 private:
  void set_conditions(const sim::server::Request& request);
  void execute(const sim::server::Command& command, Machine& machine);
  void start(Machine& machine, const sim::server::Command& command);
  void stop(Machine& machine);

  SystemImage image_;
  Tracer tracer_;
  Timeline timeline_;
  Network network_{timeline_};
  std::deque<Machine> machines_;
  std::optional<Gateway> gateway_;
  FilePtr client_input_;  // the end of the pipe that the client does not have
};

}  // namespace snowflk::supervisor
