// A node that runs a Maelstrom program. It watches the program's traffic, which is all that the
// simulator knows about its protocol.
#pragma once

#include "sim/systems/user_store/store_node.hpp"

namespace snowflk::sim {

class MaelstromNode final : public StoreNode {
 public:
  using StoreNode::captured_output;
  using StoreNode::StoreNode;
  [[nodiscard]] std::unique_ptr<SimNode> clone() const override {
    return std::make_unique<MaelstromNode>(*this);
  }
  void step(const node::Now& now, const node::Input& input, node::Effects& effects) override;
  void after_step(World& world, const node::Effects& effects) override;
  [[nodiscard]] std::vector<std::string> describe_actions(const StepRecord& record,
                                                          bool include_all) const override;

  /// When the node last sent to several peers at once, as a leader or a candidate does.
  [[nodiscard]] VirtualTime last_broadcast() const { return last_broadcast_; }

 private:
  void check_send_rate(World& world, const node::Effects& effects);

  VirtualTime last_broadcast_;
  VirtualTime window_start_;
  i64 excess_sends_ = 0;  // messages sent minus messages received, since `window_start_`
};

}  // namespace snowflk::sim
