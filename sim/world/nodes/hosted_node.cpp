#include "sim/world/nodes/hosted_node.hpp"

#include <algorithm>

#include "core/node/membership/member_directories.hpp"
#include "sim/protocol/protocol_node.hpp"
#include "sim/state/walk.hpp"

namespace snowflk::sim {

HostedNode::HostedNode(const WorldOptions& world, NodeId id) {
  if (world.protocol) {
    protocol_ = std::make_unique<ProtocolNode>(world, id);
  } else {
    whole_.emplace(node_options(world, id));
  }
}

HostedNode::HostedNode(const HostedNode& other)
    : whole_(other.whole_),
      protocol_(whole_ ? nullptr : std::make_unique<ProtocolNode>(*other.protocol_)) {}
HostedNode& HostedNode::operator=(const HostedNode& other) {
  if (this != &other) *this = HostedNode{other};
  return *this;
}
HostedNode::HostedNode(HostedNode&& other) noexcept = default;
HostedNode& HostedNode::operator=(HostedNode&& other) noexcept = default;
HostedNode::~HostedNode() = default;

void HostedNode::step(const node::Now& now, const node::Input& input, node::Effects& effects) {
  whole_ ? whole_->step(now, input, effects) : protocol_->step(now.monotonic, input, effects);
}

std::optional<RaftView> HostedNode::view() const {
  return whole_ ? view_of(whole_->raft()) : protocol_->view();
}

const raft::Raft* HostedNode::raft() const { return whole_ ? whole_->raft() : protocol_->raft(); }

const StoreFront* HostedNode::store() const { return whole_ ? nullptr : protocol_->store(); }

node::Phase HostedNode::phase() const {
  if (whole_) return whole_->phase();
  return protocol_->user() != nullptr || protocol_->view() ? node::Phase::running
                                                           : node::Phase::booting;
}

const node::Options& HostedNode::options() const {
  return whole_ ? whole_->options() : protocol_->options();
}

LogIndex HostedNode::applied_index() const {
  return whole_ ? whole_->applied_index() : protocol_->registers().applied();
}

LogIndex HostedNode::durable_index() const {
  return whole_ ? whole_->durable_index() : protocol_->storage().durable_index();
}

bool HostedNode::takes_frame(NodeId from, Bytes frame) const {
  if (!whole_) return true;
  // From minor 5 on, a sender first has to name its directory.
  const u16 minor = std::min(wire::frame_minor(frame).value_or(0), options().version);
  const bool must_introduce = options().introduces && minor >= wire::Directories::kSince;
  if (must_introduce && whole_->directories().shown_by(from) == 0) return false;
  return !whole_->directories().refuses(from);
}

u64 HostedNode::state_digest() const {
  return whole_ ? whole_->state_digest() : protocol_->registers().digest();
}

void HostedNode::walk(state::Visitor& visitor) const {
  whole_ ? state::walk_node(visitor, *whole_) : protocol_->walk(visitor);
}

}  // namespace snowflk::sim
