// A protocol node: stable storage without files, and a Raft with a small state machine, or a user's
// store. It takes the inputs of a whole node and gives the same kinds of effects. One value serves
// all incarnations.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "sim/protocol/core_raft.hpp"
#include "sim/protocol/store_front.hpp"
#include "sim/protocol/user_node.hpp"
#include "sim/state/visitor.hpp"

namespace snowflk::sim {

class ProtocolNode {
 public:
  ProtocolNode(const WorldOptions& world, NodeId id);

  /// As node::Node::step(). Booted begins the next incarnation.
  void step(Instant now, const node::Input& input, node::Effects& effects);
  /// The arguments are those of StableStorage::crash().
  void crash(Unsynced unsynced, bool under_way);
  /// The host's disk tells it when a sync ends, even if the node never hears of that.
  [[nodiscard]] StableStorage& storage() { return storage_; }

  /// Nothing before its first start, and for a store.
  [[nodiscard]] std::optional<RaftView> view() const {
    return user_ && store() == nullptr ? user_->view() : view_of(raft());
  }
  /// Null for a Raft.
  [[nodiscard]] const StoreFront* store() const {
    return user_class_ != nullptr && user_class_->store != nullptr ? &front_ : nullptr;
  }
  /// Null for a user's node.
  [[nodiscard]] const raft::Raft* raft() const { return core_ ? &core_->raft() : nullptr; }
  /// Null for core/raft, and before the first start.
  [[nodiscard]] const UserNode* user() const { return user_ ? &*user_ : nullptr; }
  /// What a user's node has done wrong; null: nothing. Its sentence follows "node 2".
  [[nodiscard]] const Violation* finding() const {
    return user_ && user_->finding() ? &*user_->finding() : nullptr;
  }
  [[nodiscard]] const node::Options& options() const { return options_; }
  [[nodiscard]] const StableStorage& storage() const { return storage_; }
  [[nodiscard]] const Registers& registers() const { return registers_; }
  /// REQUIRES: its log has the index.
  [[nodiscard]] Bytes command(LogIndex index) const { return as_bytes(commands_[index.value - 1]); }
  /// When it last got a frame from `peer`, by its own clock.
  [[nodiscard]] Instant heard_at(NodeId peer) const { return heard_at_[peer.value - 1]; }
  void walk(state::Visitor& visitor) const;

 private:
  void start(const ProtocolStep& step, u64 entropy);
  template <class Server>
  void take(const ProtocolStep& step, const node::Input& input, Server& server);
  template <class Server>
  void on_request(const ProtocolStep& step, const node::ClientRequest& request, Server& server);

  node::Options options_;
  const AnyProtocol* user_class_;  // null: it runs core/raft
  StableStorage storage_;
  Incarnation incarnation_;
  std::optional<CoreRaft> core_;
  std::optional<UserNode> user_;
  std::vector<std::string> commands_;
  Registers registers_;
  StoreFront front_;
  std::array<Instant, kNodesMax> heard_at_{};
  node::EffectsWriter writer_;
  // walk() adds what can be seen of `user_`, and the front of a store.
  SNOWFLK_STATE(SNOWFLK_NOT_STATE(options_, user_class_), storage_, incarnation_, core_,
                SNOWFLK_NOT_STATE(user_), commands_, registers_, SNOWFLK_NOT_STATE(front_),
                heard_at_, SNOWFLK_NOT_STATE(writer_));
};

}  // namespace snowflk::sim
