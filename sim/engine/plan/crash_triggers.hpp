// Pending crashes: scheduled for a time, or armed as a trigger on an effect such as a sync.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/base/state.hpp"
#include "sim/base/record.hpp"

namespace snowflk::sim {

/// A scheduled crash or upgrade. It fits into the argument of its event.
struct ScheduledCrash {
  CrashKind kind = CrashKind::process;
  Unsynced unsynced = Unsynced::drawn;
  bool auto_restart = true;
  u8 in_flight_lane_mask = kAllLanes;  // disk queues whose first operation is in flight
  // For an upgrade: the version of the next start. A stopped node can be upgraded too.
  std::optional<u16> version = std::nullopt;

  [[nodiscard]] u64 packed() const {
    return static_cast<u64>(kind) | static_cast<u64>(unsynced) << 8 | u64{!auto_restart} << 16 |
           u64{in_flight_lane_mask} << 17 | u64{version.value_or(0)} << 25;
  }
  static ScheduledCrash unpacked(u64 packed_value) {
    ScheduledCrash order{.kind = static_cast<CrashKind>(packed_value & 0xff),
                         .unsynced = static_cast<Unsynced>(packed_value >> 8 & 0xff),
                         .auto_restart = (packed_value >> 16 & 1) == 0,
                         .in_flight_lane_mask = static_cast<u8>(packed_value >> 17)};
    if (const auto next = static_cast<u16>(packed_value >> 25); next != 0) order.version = next;
    return order;
  }
};

/// The number of effects at which a random fault may crash a node: disk actions, frames and client
/// replies.
inline constexpr u32 kEffectCount = 21;
/// REQUIRES: number < kEffectCount.
std::string_view effect_name(u32 number);

/// The effect that stands for any send, reply or write of a user's node, in the order of its calls.
inline constexpr std::string_view kCallEffect = "call";

/// A crash trigger: crashes `node` at the `nth` occurrence of `effect` after it is armed.
struct CrashTrigger {
  NodeId node;
  std::string effect;  // a disk action ("sync"), a frame ("request_vote_reply"), or "reply"
  u32 nth = 1;
  bool before = false;  // crash before the effect instead of after it
  CrashKind crash = CrashKind::process;
  Unsynced unsynced = Unsynced::drawn;  // for a power failure
  std::string kept = {};           // surviving data for Unsynced::chosen (Disk::set_crash_outcome)
  bool auto_restart = false;       // Set by random faults.
  VirtualTime until = kEndOfTime;  // when the trigger expires
  bool loses_vote = false;         // fire only while there is a stored vote to destroy
  SNOWFLK_STATE(node, effect, nth, before, crash, unsynced, kept, auto_restart, until, loses_vote);

  /// Ignores `nth`, which counts down while the trigger is armed.
  friend bool operator==(const CrashTrigger& a, const CrashTrigger& b) {
    const auto identity = [](const CrashTrigger& it) {
      return std::tie(it.node, it.effect, it.before, it.crash, it.unsynced, it.kept,
                      it.auto_restart, it.until, it.loses_vote);
    };
    return identity(a) == identity(b);
  }
};

class CrashTriggers {
 public:
  void arm(const CrashTrigger& trigger) { crash_triggers_.push_back(trigger); }
  [[nodiscard]] bool empty() const { return crash_triggers_.empty(); }
  void remove_trigger(const CrashTrigger& trigger) { std::erase(crash_triggers_, trigger); }
  [[nodiscard]] bool is_armed(const CrashTrigger& trigger) const {
    return std::ranges::find(crash_triggers_, trigger) != crash_triggers_.end();
  }
  /// Whether `node` has a crash trigger armed by a `lost_vote` fault.
  [[nodiscard]] bool has_lost_vote_trigger(NodeId node) const {
    return std::ranges::any_of(crash_triggers_, [&](const CrashTrigger& trigger) {
      return trigger.loses_vote && trigger.node == node;
    });
  }
  /// Call when `node` is about to perform `effect`. Removes and returns any trigger that fires.
  /// A caller that reports both sides of each effect says with `is_before` which one this is.
  std::optional<CrashTrigger> fire(NodeId node, std::string_view effect, bool has_stored_vote,
                                   VirtualTime now, std::optional<bool> is_before = {});
  void disarm_random_triggers() {
    std::erase_if(crash_triggers_,
                  [](const CrashTrigger& trigger) { return trigger.auto_restart; });
  }
  /// Removes all crash triggers.
  void disarm() { crash_triggers_.clear(); }

 private:
  std::vector<CrashTrigger> crash_triggers_;
  SNOWFLK_STATE(crash_triggers_);
};

}  // namespace snowflk::sim
