#include "sim/host/supervisor/nodes/node_service.hpp"

#include "sim/engine/state/pack.hpp"

namespace snowflk::supervisor {

std::string NodeService::answer(std::string_view bytes) {
  const auto limit = [](const std::string& text) {
    return pack(NodeResponse{.status = NodeStatus::limit, .text = text});
  };
  try {
    return pack(handle(unpack<NodeRequest>(bytes)));
  } catch (const Orphaned&) {
    throw;
  } catch (const CallError& error) {
    return limit("the program cannot start: " + std::generic_category().message(error.code));
  } catch (const std::exception& error) {
    return limit(error.what());
  }
}

NodeResponse NodeService::handle(const NodeRequest& request) {
  NodeResponse response;
  switch (request.kind) {
    case NodeRequest::Kind::start: start(request); [[fallthrough]];
    case NodeRequest::Kind::turn: return nodes_.at(request.handle)->take_turn(request);
    case NodeRequest::Kind::describe: nodes_.at(request.handle)->describe(response); break;
    case NodeRequest::Kind::stop:
      response.text = nodes_.at(request.handle)->stop(request.unsynced);
      [[fallthrough]];
    case NodeRequest::Kind::end: nodes_.erase(request.handle); break;
    case NodeRequest::Kind::forget_images:
      for (const auto& [node, seed] : last_load_seeds_) images_.erase(seed);
  }
  return response;
}

void NodeService::start(const NodeRequest& request) {
  if (!tracer_) {
    system_ = system_image(0);
    system_.lock_library = host::lock_library();
    tracer_.emplace(system_.guest_library, program_.cpu_time_max);
  }
  if (request.uses_image && !images_.contains(request.load_seed)) {
    NodeRequest loading = request;
    loading.now = {};
    auto image = std::make_unique<NodeMachine>(*tracer_, system_, loading, request.load_seed);
    if (!image->load_image(program_)) image.reset();
    images_[request.load_seed] = std::move(image);
  }
  auto& node = nodes_[request.handle] =
      std::make_unique<NodeMachine>(*tracer_, system_, request, request.seed);
  if (request.uses_image && images_[request.load_seed]) {
    last_load_seeds_[request.node] = request.load_seed;
    node->start_as_copy_of(*images_[request.load_seed]);
  } else {
    node->start(program_, request.bytes);
  }
}

void NodeService::kill_everything() {
  nodes_.clear();
  images_.clear();
}

}  // namespace snowflk::supervisor
