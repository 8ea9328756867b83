// Takes the place of the supervisor on other processors than x86-64.
#include "sim/host/supervisor/supervisor.hpp"

namespace snowflk::supervisor {
namespace {

constexpr const char* kOtherProcessor = "unmodified programs run only on Linux for x86-64";

class MissingSupervisor final : public sim::server::SupervisorLink {
 public:
  sim::server::Response exchange(const sim::server::Request& request) override {
    return {request.now, {{.kind = sim::server::Report::Kind::limit, .text = kOtherProcessor}}};
  }
};

class MissingNodeSupervisor final : public NodeLink {
 public:
  [[nodiscard]] bool is_usable() const override { return true; }
  NodeResponse exchange(const NodeRequest& /*request*/) override {
    return {.status = NodeStatus::limit, .text = kOtherProcessor};
  }
};

}  // namespace

std::unique_ptr<NodeLink> start_node_supervisor(const NodeProgram& /*program*/) {
  return std::make_unique<MissingNodeSupervisor>();
}

std::unique_ptr<sim::server::SupervisorLink> start_supervisor(const sim::server::Setup& /*setup*/) {
  return std::make_unique<MissingSupervisor>();
}

}  // namespace snowflk::supervisor
