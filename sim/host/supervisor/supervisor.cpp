#include "sim/host/supervisor/supervisor.hpp"

#include "sim/engine/state/pack.hpp"
#include "sim/host/supervisor/cluster/cluster.hpp"
#include "sim/host/supervisor/nodes/node_service.hpp"
#include "sim/host/supervisor/supervisor_process.hpp"

namespace snowflk::supervisor {
namespace {

using sim::server::Request;
using sim::server::Response;

Response limit_response(const Request& request, std::string text) {
  return {request.now, {{.kind = Report::Kind::limit, .text = std::move(text)}}};
}

class ClusterService final : public Service {
 public:
  explicit ClusterService(const sim::server::Setup& setup) : setup_(setup) {}

  std::string answer(std::string_view bytes) override {
    const auto request = unpack<Request>(bytes);
    try {
      if (!cluster_) cluster_.emplace(setup_, system_image(setup_.nodes));
      return pack(cluster_->run(request));
    } catch (const Orphaned&) {
      throw;
    } catch (const std::exception& error) {
      return pack(limit_response(request, error.what()));
    }
  }
  void kill_everything() override {
    if (cluster_) cluster_->kill_everything();
  }

 private:
  sim::server::Setup setup_;
  std::optional<Cluster> cluster_;
};

class ClusterProcess final : public sim::server::SupervisorLink {
 public:
  explicit ClusterProcess(const sim::server::Setup& setup) : process_(ClusterService{setup}) {}

  Response exchange(const Request& request) override {
    const auto answer = process_.exchange(pack(request));
    return answer ? unpack<Response>(*answer) : limit_response(request, kNoSupervisor);
  }

 private:
  SupervisorProcess process_;
  CounterTrap counter_trap_;
};

class NodesProcess final : public NodeLink {
 public:
  explicit NodesProcess(const NodeProgram& program) : process_(NodeService{program}) {}

  [[nodiscard]] bool is_usable() const override { return !has_failed_ && process_.is_own(); }
  NodeResponse exchange(const NodeRequest& request) override {
    count_nodes(request.kind);
    const auto answer = process_.exchange(pack(request));
    has_failed_ = !answer;
    return answer ? unpack<NodeResponse>(*answer)
                  : NodeResponse{.status = NodeStatus::limit, .text = kNoSupervisor};
  }

 private:
  void count_nodes(NodeRequest::Kind kind) {
    using enum NodeRequest::Kind;
    if (kind == start && running_nodes_++ == 0) counter_trap_.emplace();
    if ((kind == stop || kind == end) && --running_nodes_ == 0) counter_trap_.reset();
  }

  SupervisorProcess process_;
  bool has_failed_ = false;
  u64 running_nodes_ = 0;
  std::optional<CounterTrap> counter_trap_;
};

}  // namespace

std::unique_ptr<sim::server::SupervisorLink> start_supervisor(const sim::server::Setup& setup) {
  return std::make_unique<ClusterProcess>(setup);
}

std::unique_ptr<NodeLink> start_node_supervisor(const NodeProgram& program) {
  return std::make_unique<NodesProcess>(program);
}

}  // namespace snowflk::supervisor
