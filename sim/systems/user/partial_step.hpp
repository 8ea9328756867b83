// Crashes in the middle of a step. The calls of a user's node take effect in order, so a crash may
// fall between any two. The node's code still runs to the end of its callback, but its remaining
// calls have no effect, and the crash is the next event.
//
// A step that has both output and an asynchronous write may also be followed by a crash at once,
// before the write is durable.
#pragma once

#include <optional>

#include "sim/engine/plan/crash_triggers.hpp"

namespace snowflk::sim {

class World;

enum class HostCall : u8 {
  local,  // Neither another machine nor a later start of this node can observe it.
  send,
  reply,
  store,  // a synchronous write
  write
};

/// Describes the current or latest step of one node.
class PartialStep {
 public:
  PartialStep() = default;
  /// `world` must stay valid until finish().
  PartialStep(World& world, NodeId node, bool may_be_cut_short)
      : world_(&world), node_(node), may_be_cut_short_(may_be_cut_short) {}

  /// Returns false if the node has crashed before this call.
  bool admit(HostCall call);
  /// Triggers the crash, if there was one. Call it after the step's effects have been executed.
  void finish();

  /// The number of calls that a crash could precede.
  [[nodiscard]] u32 calls() const { return calls_; }
  [[nodiscard]] bool has_sent() const { return has_sent_; }
  /// Whether the node's memory is ahead of its disk, although its code cannot know that.
  [[nodiscard]] bool has_lost_write() const { return has_lost_write_; }

 private:
  std::optional<CrashTrigger> draw_crash(std::string_view effect, bool is_risky);

  World* world_ = nullptr;  // null between steps
  NodeId node_;
  bool may_be_cut_short_ = false;
  u32 calls_ = 0;
  bool has_sent_ = false;
  bool has_replied_ = false;
  bool has_begun_write_ = false;
  bool has_lost_write_ = false;
  std::optional<CrashTrigger> crash_;
};

}  // namespace snowflk::sim
