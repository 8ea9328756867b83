#include "sim/base/step_view.hpp"

#include "sim/base/frame_inspection.hpp"

namespace snowflk::sim {

u64 estimate_step_cost(const node::Effects& effects) {
  constexpr u64 kBytesPerWorkUnit = 4096;
  u64 bytes = effects.arena.size() * 2;
  for (const bitcask::DiskRead& read : effects.reads) bytes += read.length / 4;
  for (const bitcask::DiskOp& op : effects.disk) {
    if (const auto* write = std::get_if<bitcask::Write>(&op.action)) bytes += write->bytes.size();
  }
  return 1 + effects.events.size() / 2 + bytes / kBytesPerWorkUnit;
}

bool received_leader_append(const StepView& view) {
  if (view.received_frame.empty() || view.log == nullptr || view.role != raft::Role::follower) {
    return false;
  }
  if (peek_kind(view.received_frame) != wire::kFrameKindOf<raft::AppendEntries>) return false;
  const auto message = peek_fields<raft::AppendEntries>(view.received_frame);
  return message && !view.frame_is_invalid && message->term == view.term &&
         !frame_rejection(view.events);
}

Violation make_step_violation(const StepView& view, ViolatedProperty property,
                              const std::string& what, std::string_view rule) {
  return violation_of(
      property, "node " + text_of(view.node) + " " + what + " (at " + text_of(view.at) + ")", rule);
}

std::string text_of(Instant at) {
  std::string digits = std::to_string(at.value % 1'000'000'000 / 1'000);
  digits.insert(0, 6 - digits.size(), '0');
  return std::to_string(at.value / 1'000'000'000) + "." + digits + " s";
}

std::optional<wire::FrameFault> frame_rejection(const StepEvents& events) {
  if (!events.has<node::FrameRejected>()) return std::nullopt;
  for (const node::Event& event : events) {
    if (const auto* rejected = get_event_if<node::FrameRejected>(event)) return rejected->fault;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
