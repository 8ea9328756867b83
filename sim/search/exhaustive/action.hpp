// The actions that can happen in a small world, one at a time.
#pragma once

#include <string_view>
#include <vector>

#include "sim/search/exhaustive/small_world.hpp"

namespace snowflk::sim::exhaustive {

enum class ActionKind : u8 {
  campaign,       // the election timeout of `node` passes; the nodes in the mask `asked` answer it
  heartbeat,      // the leader `node` sends heartbeats
  propose,        // a client's command comes to the leader `node`
  crash_losing,   // `node` crashes and loses what it has not synced
  crash_keeping,  // `node` crashes, but keeps all that it has written
  lose,           // `node` is down: the oldest message from `other` is lost
  deliver,        // `node` receives the oldest message from `other`
  drop,           // the network drops the oldest message from `other` to `node`
  duplicate,      // like deliver, but a copy stays on the link
  overtake,       // like deliver, but takes the message at `position`
  change,         // the leader `node` moves the nodes in the mask `asked`: see changed()
};

struct Action {
  ActionKind kind = ActionKind::campaign;
  u8 node = 0;
  u8 other = 0;
  u8 asked = 0;
  u8 position = 0;
  bool dooms = false;       // what `node` changes now is not durable before it crashes
  bool steps_down = false;  // first `node` steps down: it had no majority for too long

  /// The action in 21 bits.
  [[nodiscard]] constexpr u32 packed() const {
    return static_cast<u32>(kind) | u32{node} << 4U | u32{other} << 7U | u32{asked} << 10U |
           u32{position} << 15U | u32{dooms} << 19U | u32{steps_down} << 20U;
  }
  static constexpr Action unpacked(u32 bits) {
    return Action{.kind = static_cast<ActionKind>(bits & 15U),
                  .node = static_cast<u8>(bits >> 4U & 7U),
                  .other = static_cast<u8>(bits >> 7U & 7U),
                  .asked = static_cast<u8>(bits >> 10U & 31U),
                  .position = static_cast<u8>(bits >> 15U & 15U),
                  .dooms = (bits >> 19U & 1U) != 0,
                  .steps_down = (bits >> 20U & 1U) != 0};
  }
  friend bool operator==(const Action&, const Action&) = default;
};
static_assert(kNodesMax <= 5);
static_assert(kLinkMax <= 15);

/// Sets `into` to all actions that are possible in `world`, in a fixed order.
void actions_of(const SmallWorld& world, const Bounds& bounds, std::vector<Action>& into);

}  // namespace snowflk::sim::exhaustive
