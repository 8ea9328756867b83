// Answers the requests of node_protocol.hpp in the supervisor's process.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include "sim/host/supervisor/base/service.hpp"
#include "sim/host/supervisor/nodes/node_machine.hpp"

namespace snowflk::supervisor {

class NodeService final : public Service {
 public:
  explicit NodeService(NodeProgram program) : program_(std::move(program)) {}

  std::string answer(std::string_view bytes) override;
  void kill_everything() override;

 private:
  NodeResponse handle(const NodeRequest& request);
  void start(const NodeRequest& request);

  NodeProgram program_;
  SystemImage system_;
  std::optional<Tracer> tracer_;
  std::map<u64, std::unique_ptr<NodeMachine>> nodes_;   // by handle
  std::map<u64, std::unique_ptr<NodeMachine>> images_;  // by load seed; null if there is none
  std::map<u32, u64> last_load_seeds_;                  // by node
};

}  // namespace snowflk::supervisor
