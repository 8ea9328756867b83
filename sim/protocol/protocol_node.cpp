#include "sim/protocol/protocol_node.hpp"

#include <algorithm>

#include "sim/state/walk.hpp"

namespace snowflk::sim {

ProtocolNode::ProtocolNode(const WorldOptions& world, NodeId id)
    : options_(node_options(world, id)), user_class_(world.raft), storage_(world, id) {}

void ProtocolNode::start(const ProtocolStep& step, u64 entropy) {
  incarnation_.value += 1;
  commands_.clear();
  registers_ = {};
  front_ = {.starts = incarnation_.value, .requests = front_.requests};
  if (user_class_ == nullptr) {
    core_.emplace(step, incarnation_, entropy);
  } else {
    user_.emplace(step, incarnation_, entropy, *user_class_);
  }
}

void ProtocolNode::crash(Unsynced unsynced, bool under_way) {
  storage_.crash(unsynced, under_way);
  if (user_) user_->crash();
}

// Nothing is forwarded: clients send their writes to a node that says that it leads.
template <class Server>
void ProtocolNode::on_request(const ProtocolStep& step, const node::ClientRequest& request,
                              Server& server) {
  if (store() != nullptr) return user_->on_request(step, request);
  const Registers::Asker asker{.client = request.client, .request = request.request};
  const auto call = register_call_in(request.command);
  SNOWFLK_ASSERT(call && (call->value || core_));  // The parser of scenarios refuses the rest.
  if (!call->value) {
    const auto id = core_->read(step);
    if (!id) return Registers::refuse(step, asker, machine::kNoLeaderText);
    return registers_.wait(Registers::Read{.asker = asker,
                                           .key = std::string{call->key},
                                           .id = *id,
                                           .deadline = step.now + options_.request_timeout});
  }
  const RaftView raft = server.view();
  if (raft.role != raft::Role::leader) {
    return Registers::refuse(step, asker, "NOTLEADER this node does not lead");
  }
  const LogIndex after = raft.log->last_index();
  const std::string_view command = as_text(request.command);
  server.propose(step, request.command);
  const bool in_log = commands_.size() > after.value && commands_.back() == command;
  registers_.wait(Registers::Proposal{asker, std::string{command}, raft.term, after, in_log});
}

template <class Server>
void ProtocolNode::take(const ProtocolStep& step, const node::Input& input, Server& server) {
  if (const auto* frame = std::get_if<node::FrameReceived>(&input)) {
    heard_at_[frame->from.value - 1] = step.now;
    server.on_frame(step, *frame);
  } else if (std::holds_alternative<node::DeadlinePassed>(input)) {
    server.on_deadline(step);
  } else if (const auto* request = std::get_if<node::ClientRequest>(&input)) {
    on_request(step, *request, server);
  } else if (std::holds_alternative<node::Campaign>(input) && core_) {
    core_->campaign(step);
  }
  server.settle(step, registers_);
  if (store() == nullptr) registers_.go_on(step, server.view());
  step.effects.deadline = std::min(server.deadline(), registers_.deadline());
}

void ProtocolNode::step(Instant now, const node::Input& input, node::Effects& effects) {
  effects.sends.clear();
  effects.replies.clear();
  effects.disk.clear();
  effects.arena.clear();
  effects.events.clear();
  front_.deeds.clear();
  if (user_) user_->begin_step();
  const ProtocolStep step{now, options_, storage_, commands_, writer_, effects, front_};
  if (const auto* booted = std::get_if<node::Booted>(&input)) start(step, booted->entropy);
  core_ ? take(step, input, *core_) : take(step, input, *user_);
  storage_.sync(effects);
  writer_.finish(effects);
}

void ProtocolNode::walk(state::Visitor& visitor) const {
  state::walk_members(visitor, *this);
  if (!user_) return;
  if (store() != nullptr) state::walk_member<true>(visitor, "store", front_);
  state::walk_member<true>(visitor, "raft", user_->mirror());
  state::walk_member<true>(visitor, "host", user_->host_state());
}

}  // namespace snowflk::sim
