// The node on a host: a whole node or a protocol node. This is what both kinds have in common.
#pragma once

#include <memory>
#include <optional>

#include "core/node/node.hpp"
#include "sim/base/options.hpp"
#include "sim/base/raft_view.hpp"

namespace snowflk::sim {

class ProtocolNode;
struct StoreFront;
namespace state {
class Visitor;
}

class HostedNode {
 public:
  HostedNode(const WorldOptions& world, NodeId id);
  HostedNode(const HostedNode& other);
  HostedNode(HostedNode&& other) noexcept;
  HostedNode& operator=(const HostedNode& other);
  HostedNode& operator=(HostedNode&& other) noexcept;
  ~HostedNode();

  void step(const node::Now& now, const node::Input& input, node::Effects& effects);

  /// Nothing while it takes no part in Raft.
  [[nodiscard]] std::optional<RaftView> view() const;
  /// Its core/raft. Null also if it runs a user's Raft.
  [[nodiscard]] const raft::Raft* raft() const;
  [[nodiscard]] node::Phase phase() const;
  [[nodiscard]] const node::Options& options() const;
  [[nodiscard]] LogIndex applied_index() const;
  [[nodiscard]] LogIndex durable_index() const;
  [[nodiscard]] u64 state_digest() const;
  /// A whole node ignores the frames of a member whose directory it refuses or lacks.
  [[nodiscard]] bool takes_frame(NodeId from, Bytes frame) const;
  void walk(state::Visitor& visitor) const;

  [[nodiscard]] bool is_whole() const { return whole_.has_value(); }
  /// REQUIRES: is_whole().
  [[nodiscard]] const node::Node& whole() const {
    SNOWFLK_ASSERT(is_whole());
    return *whole_;
  }
  [[nodiscard]] node::Node& whole() {
    SNOWFLK_ASSERT(is_whole());
    return *whole_;
  }
  /// Null for a whole node.
  [[nodiscard]] const ProtocolNode* protocol() const { return protocol_.get(); }
  [[nodiscard]] ProtocolNode* protocol() { return protocol_.get(); }
  /// Null unless it runs a user's store.
  [[nodiscard]] const StoreFront* store() const;

 private:
  std::optional<node::Node> whole_;
  std::unique_ptr<ProtocolNode> protocol_;
};

}  // namespace snowflk::sim
