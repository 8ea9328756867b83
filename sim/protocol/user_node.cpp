#include "sim/protocol/user_node.hpp"

#include "sim/base/user/user_frame.hpp"
#include "sim/protocol/store_front.hpp"

namespace snowflk::sim {

UserNode::UserNode(const ProtocolStep& step, Incarnation incarnation, u64 entropy,
                   const AnyProtocol& raft)
    : raft_(&raft), instance_(step, entropy, raft) {
  call(step, {.kind = UserCall::Kind::start});
  if (finding_ || raft.store != nullptr) return;
  finding_ = instance_.look(
      [&](const AnyServer& server) { return mirror_.start(step, server, incarnation); });
  look(step);
}

void UserNode::begin_step() {
  calls_.clear();
  printed_.clear();
}

void UserNode::call(const ProtocolStep& step, UserCall call) {
  if (finding_) return;
  std::string printed;
  finding_ = instance_.call(step, calls_.emplace_back(std::move(call)), printed);
  printed_ += printed;
}

void UserNode::look(const ProtocolStep& step, NodeId from) {
  const auto update = [&](const AnyServer& server) {
    return mirror_.update(step, server, from, instance_.host().take_first_written());
  };
  if (!finding_ && raft_->store == nullptr) finding_ = instance_.look(std::cref(update));
}

void UserNode::on_frame(const ProtocolStep& step, const node::FrameReceived& input) {
  const auto message = user_message_in(input.frame);
  if (!message) {
    return step.emit(node::FrameRejected{.from = input.from, .fault = wire::FrameFault::checksum});
  }
  call(step, {.kind = UserCall::Kind::message,
              .number = input.from.value,
              .name = raft_->messages.at(message->place),
              .bytes = std::string{message->bytes}});
  look(step, input.from);
}

void UserNode::on_deadline(const ProtocolStep& step) {
  if (step.now < deadline()) return;
  call(step, {.kind = UserCall::Kind::timeout});
  look(step);
}

void UserNode::propose(const ProtocolStep& step, Bytes command) {
  call(step, {.kind = UserCall::Kind::proposal, .bytes = std::string{as_text(command)}});
  look(step);
}

void UserNode::on_request(const ProtocolStep& step, const node::ClientRequest& request) {
  call(step,
       {.kind = UserCall::Kind::request,
        .number = step.front.add_request(step.options.self, {request.client, request.request}),
        .bytes = std::string{as_text(request.command)}});
}

// The events of a step describe the log at its end, so the mirror looks only once.
void UserNode::settle(const ProtocolStep& step, Registers& /*unused*/) {
  if (reported_ == step.storage.synced_ticket()) return;
  while (reported_ < step.storage.synced_ticket()) {
    call(step, {.kind = UserCall::Kind::written, .number = ++reported_});
  }
  look(step);
}

}  // namespace snowflk::sim
