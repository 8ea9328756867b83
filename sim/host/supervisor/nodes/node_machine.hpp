// One start of a node, on a machine of its own.
#pragma once

#include "sim/host/supervisor/nodes/node_protocol.hpp"
#include "sim/host/supervisor/nodes/node_streams.hpp"
#include "sim/host/supervisor/processes/interleaver.hpp"
#include "sim/host/supervisor/processes/system_files.hpp"

namespace snowflk::supervisor {

class NodeMachine {
 public:
  /// `seed` decides everything but the process ids and the offset of the clocks.
  NodeMachine(Tracer& tracer, const SystemImage& system, const NodeRequest& start, u64 seed);
  NodeMachine(const NodeMachine&) = delete;
  NodeMachine& operator=(const NodeMachine&) = delete;
  ~NodeMachine();

  /// `files` are those of an earlier start.
  void start(const NodeProgram& program, std::string_view files);
  /// Like start(), but stops for good once the program is loaded. Returns false if it is not worth
  /// forking.
  bool load_image(const NodeProgram& program);
  /// REQUIRES: load_image() of `image` has returned true.
  void start_as_copy_of(NodeMachine& image);

  NodeResponse take_turn(const NodeRequest& request);
  /// Ends the node's ability to run.
  void describe(NodeResponse& response);
  /// Returns its files.
  std::string stop(sim::Unsynced unsynced);

 private:
  void run_until_idle(Duration busy_time_max);
  [[nodiscard]] NodeStatus status() const;
  [[nodiscard]] NodeStatus status_of_threads() const;
  std::string collect_stack_dumps();

  std::string start_directory_;
  Timeline timeline_;
  Network network_{timeline_};
  Machine machine_;
  Interleaver interleaver_;
  std::shared_ptr<NodeInput> input_ = std::make_shared<NodeInput>();
  std::shared_ptr<NodeOutput> output_ = std::make_shared<NodeOutput>();
  std::shared_ptr<NodeOutput> error_output_ = std::make_shared<NodeOutput>();
  std::optional<Report> last_report_;  // It has exited, or reached a limit.
};

}  // namespace snowflk::supervisor
