#include "sim/world/plan/aim.hpp"

#include <algorithm>
#include <utility>

#include "sim/base/frames_seen.hpp"

namespace snowflk::sim {
namespace {

/// A cue that no node has shown for this long is as rare as can be.
constexpr Duration kRareAfter = seconds(2);

/// Events have a group for each module, and disk operations one for each action.
enum class CueGroup : u8 { phase, change, frame, read, event, operation = event + 8 };
constexpr std::size_t cue_of(CueGroup group, std::size_t within, std::size_t part = 0) {
  constexpr std::size_t kGroups = 24;
  return within * kGroups + static_cast<std::size_t>(group) + part;
}
static_assert(std::variant_size_v<node::Event> <= 8);
static_assert(cue_of(CueGroup::operation, 0, std::variant_size_v<bitcask::DiskAction>) <
              cue_of(CueGroup::phase, 1));

std::size_t kind_of_file(const bitcask::DiskAction& action) {
  return std::visit(
      [](const auto& one) -> std::size_t {
        if constexpr (requires { one.file; }) return static_cast<std::size_t>(one.file.kind);
        if constexpr (requires { one.to; }) return static_cast<std::size_t>(one.to.kind);
        return 0;
      },
      action);
}

/// Whether the node leads, whether it votes, and which half of the change it is in.
std::size_t part_in_change(NodeId node, const raft::Raft& raft) {
  const raft::Configuration& members = raft.configuration();
  return (raft.role() == raft::Role::leader ? 1U : 0U) + (members.votes(node) ? 2U : 0U) +
         (members.is_joint() ? 4U : 0U);
}

}  // namespace

bool Aim::observe(NodeId node, node::Phase phase, const raft::Raft* raft,
                  const node::Effects& effects, VirtualTime now) {
  const auto shows = [&](std::size_t cue) { see(cue, node, now); };
  shows(cue_of(CueGroup::phase, static_cast<std::size_t>(phase)));
  if (raft != nullptr && raft->is_changing()) {
    shows(cue_of(CueGroup::change, part_in_change(node, *raft)));
  }
  for (const node::Event& event : effects.events) {
    const std::size_t kind = std::visit([](const auto& module) { return module.index(); }, event);
    shows(cue_of(CueGroup::event, kind, event.index()));
  }
  for (const node::Send& send : effects.sends) {
    if (const auto kind = peek_kind(send.frame)) {
      shows(cue_of(CueGroup::frame, static_cast<std::size_t>(*kind)));
    }
  }
  for (const bitcask::DiskOp& op : effects.disk) {
    shows(cue_of(CueGroup::operation, kind_of_file(op.action), op.action.index()));
  }
  for (const bitcask::DiskRead& read : effects.reads) {
    shows(cue_of(CueGroup::read, static_cast<std::size_t>(read.file.kind)));
  }
  if (node != target_ || steps_left_-- > 0) return false;
  target_ = {};
  return true;
}

// The chance grows with the square of the pause, so a cue that comes all the time gets hardly any.
void Aim::see(std::size_t cue, NodeId node, VirtualTime now) {
  if (seen_.size() <= cue) seen_.resize(cue + 1);
  const Duration pause = std::min(now - std::exchange(seen_[cue], now), kRareAfter);
  if (loaded_ == 0 || !target_.nobody()) return;
  const auto hundredths = static_cast<u32>(pause.value * 100 / kRareAfter.value);
  if (hundredths == 0) return;
  if (!happens(random_, hundredths * hundredths * 25)) return;  // at most one in four
  loaded_ -= 1;
  target_ = node;
  const u64 most = u64{1} << random_.below(4);
  steps_left_ = random_.below(most);
}

}  // namespace snowflk::sim
