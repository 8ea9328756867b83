// The transitions of the model checker. Each one is a single atomic action.
#pragma once

#include <string_view>
#include <vector>

#include "sim/search/exhaustive/model_state.hpp"

namespace snowflk::sim::exhaustive {

enum class ActionKind : u8 {
  campaign,                // `node` times out; the nodes in the mask `asked` answer its pre-vote
  heartbeat,               // the leader `node` sends heartbeats
  propose,                 // the leader `node` receives a client command
  crash_losing_unsynced,   // `node` crashes and loses what it has not synced
  crash_keeping_unsynced,  // `node` crashes, but its unsynced writes survive
  lose_at_down_node,       // `node` is down: the oldest message from `other` is lost
  deliver,                 // `node` receives the oldest message from `other`
  drop,                    // the network drops the oldest message from `other` to `node`
  duplicate,               // like deliver, but a copy stays on the link
  deliver_out_of_order,    // like deliver, but takes the message at `position`
  // The leader `node` changes the membership of the nodes in the mask `asked`; see
  // `advance_membership()`.
  change,
};

struct Action {
  ActionKind kind = ActionKind::campaign;
  u8 node = 0;
  u8 other = 0;
  u8 asked = 0;
  u8 position = 0;
  bool stays_unsynced = false;  // this action's writes stay unsynced until `node` crashes
  bool steps_down = false;      // `node` first steps down, having lost its quorum

  /// Encodes the action in 21 bits.
  [[nodiscard]] constexpr u32 packed() const {
    return static_cast<u32>(kind) | u32{node} << 4U | u32{other} << 7U | u32{asked} << 10U |
           u32{position} << 15U | u32{stays_unsynced} << 19U | u32{steps_down} << 20U;
  }
  static constexpr Action unpacked(u32 bits) {
    return Action{.kind = static_cast<ActionKind>(bits & 15U),
                  .node = static_cast<u8>(bits >> 4U & 7U),
                  .other = static_cast<u8>(bits >> 7U & 7U),
                  .asked = static_cast<u8>(bits >> 10U & 31U),
                  .position = static_cast<u8>(bits >> 15U & 15U),
                  .stays_unsynced = (bits >> 19U & 1U) != 0,
                  .steps_down = (bits >> 20U & 1U) != 0};
  }
  friend bool operator==(const Action&, const Action&) = default;
};
static_assert(kNodesMax <= 5);
static_assert(kMessagesPerLinkMax <= 15);

/// Sets `out` to all actions that are possible in `model_state`, in a fixed order.
void enabled_actions(const ModelState& model_state, const Bounds& bounds, std::vector<Action>& out);

}  // namespace snowflk::sim::exhaustive
