// The simulator's driver: carries out the effects of a node's step in its world.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Lives for one perform(), and borrows the world and the host.
class WorldDriver {
 public:
  WorldDriver(World& world, Host& host) : world_(world), host_(host) {}

  void record(std::span<const node::Event> events);
  void perform(const bitcask::DiskOp& op);
  void perform(const bitcask::DiskRead& read);
  void perform(const node::Send& send);
  void perform(const node::Reply& reply);
  void perform(const node::Halt& halt);
  void wake_at(Instant deadline);

 private:
  /// Fires a trap that waits for this effect. Returns true if the node crashes before the effect.
  /// Either way, a node whose trap has fired does nothing more in this step.
  bool fires(std::string_view effect);
  SendNote put_on_wire(const node::Send& send);
  void send_future_frame(const node::Send& send);
  [[nodiscard]] bool dead() const { return world_.fired_.has_value(); }

  World& world_;
  Host& host_;
};

static_assert(node::Driver<WorldDriver>);

}  // namespace snowflk::sim
