// Triggers for targeted faults. A trigger is an observable feature of a node step: an event, the
// node's phase, its role in a membership change, the type of a sent frame, or a disk operation on a
// kind of file. Trigger ids are derived from the core's types, so new types need no change here.
#pragma once

#include "core/io/boundary.hpp"
#include "core/io/phase.hpp"
#include "core/raft/raft.hpp"
#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {

/// Categories of triggers. `event` is the first of several values, one per module that emits
/// events. `operation` is the first of several values, one per type of disk operation.
enum class TriggerGroup : u8 { phase, change, frame, read, event, operation = event + 8 };
constexpr std::size_t trigger_id(TriggerGroup group, std::size_t index_in_group,
                                 std::size_t subgroup = 0) {
  constexpr std::size_t kTriggerGroupCount = 24;
  return index_in_group * kTriggerGroupCount + static_cast<std::size_t>(group) + subgroup;
}
static_assert(std::variant_size_v<node::Event> <= 8);
static_assert(trigger_id(TriggerGroup::operation, 0, std::variant_size_v<bitcask::DiskAction>) <
              trigger_id(TriggerGroup::phase, 1));

inline std::size_t kind_of_file(const bitcask::DiskAction& action) {
  return std::visit(
      [](const auto& disk_action) -> std::size_t {
        if constexpr (requires { disk_action.file; }) {
          return static_cast<std::size_t>(disk_action.file.kind);
        }
        if constexpr (requires { disk_action.to; }) {
          return static_cast<std::size_t>(disk_action.to.kind);
        }
        return 0;
      },
      action);
}

/// Encodes three bits: the node is leader, it is a voter, and the configuration is joint.
inline std::size_t membership_role_bits(NodeId node, const raft::Raft& raft) {
  const raft::Configuration& members = raft.configuration();
  return (raft.role() == raft::Role::leader ? 1U : 0U) + (members.votes(node) ? 2U : 0U) +
         (members.is_joint() ? 4U : 0U);
}

/// Invokes the callback with the id of each trigger in a step. `raft` may be null.
template <class OnTrigger>
void for_each_trigger(NodeId node, node::Phase phase, const raft::Raft* raft,
                      const node::Effects& effects, OnTrigger on_trigger) {
  on_trigger(trigger_id(TriggerGroup::phase, static_cast<std::size_t>(phase)));
  if (raft != nullptr && raft->is_changing()) {
    on_trigger(trigger_id(TriggerGroup::change, membership_role_bits(node, *raft)));
  }
  for (const node::Event& event : effects.events) {
    const std::size_t kind = std::visit([](const auto& module) { return module.index(); }, event);
    on_trigger(trigger_id(TriggerGroup::event, kind, event.index()));
  }
  for (const node::Send& send : effects.sends) {
    if (const auto kind = peek_kind(send.frame)) {
      on_trigger(trigger_id(TriggerGroup::frame, static_cast<std::size_t>(*kind)));
    }
  }
  for (const bitcask::DiskOp& op : effects.disk) {
    on_trigger(trigger_id(TriggerGroup::operation, kind_of_file(op.action), op.action.index()));
  }
  for (const bitcask::DiskRead& read : effects.reads) {
    on_trigger(trigger_id(TriggerGroup::read, static_cast<std::size_t>(read.file.kind)));
  }
}

}  // namespace snowflk::sim
