#include "sim/systems/full/check/node/node_probes.hpp"

#include <fmt/format.h>

#include "sim/base/user/user_frame.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// The kind of event that delivers `input` in a world.
EventPayload payload_of_probe_input(const node::Input& input) {
  if (std::holds_alternative<node::Booted>(input)) return NodeBooted{};
  if (std::holds_alternative<node::DeadlinePassed>(input)) return DeadlineReached{};
  if (std::holds_alternative<node::ReadDone>(input)) return ReadFinished{};
  if (std::holds_alternative<node::DiskDone>(input)) return DiskOpFinished{};
  if (std::holds_alternative<node::DiskOpFailed>(input)) return DiskOpFinished{};
  if (const auto* frame = std::get_if<node::FrameReceived>(&input)) {
    return FrameDelivered{.from = frame->from};
  }
  const bool stops = std::holds_alternative<node::Stop>(input);
  return ScriptedInputInjected{.input = stops ? ScriptedInput::stop : ScriptedInput::deadline};
}

}  // namespace

std::unique_ptr<NodeProbeView> NodeProbeView::begin(ProbeTrace* trace, const World& world,
                                                    NodeId id, std::string_view action) {
  if (trace == nullptr) return nullptr;
  trace->begin_stage(world, fmt::format("takes n{} and {}", id.value, action));
  if (trace->observer() == nullptr) return nullptr;
  return std::make_unique<NodeProbeView>(*trace->observer(), world, id);
}

void NodeProbeView::narrate(std::string_view text, const Disk* disk) {
  if (disk != nullptr) world_.host(id_).disk = *disk;
  observer_->probe_action(world_, fmt::format("n{}: {}", id_.value, text));
}

void NodeProbeView::crashed(CrashKind kind, Unsynced unsynced, const Disk& disk) {
  StepRecord record;
  record.what = NodeCrashed{kind};
  record.stopped = true;
  show(record, {}, &disk);
  if (kind == CrashKind::machine && unsynced == Unsynced::chosen) {
    narrate("each file keeps all of its unsynced data, or none");
  } else if (kind == CrashKind::machine && unsynced != Unsynced::drawn) {
    narrate(fmt::format("all unsynced data is {}", name_of(unsynced)));
  }
}

void NodeProbeView::stepped(const node::Node& copy, const node::Input& input,
                            const node::Effects& effects, const Disk* disk) {
  StepRecord record;
  record.what = payload_of_probe_input(input);
  record.stepped = true;
  record.booted = std::holds_alternative<NodeBooted>(record.what);
  record.stopped = !effects.halt.empty();
  if (record.booted) narrate("the probe starts it");
  if (const auto* frame = std::get_if<node::FrameReceived>(&input)) {
    record.bytes = frame->frame;
    narrate(fmt::format("the probe delivers {} from n{}, which was already in flight",
                        frame_name(record.bytes), frame->from.value));
  }
  const bool is_routine = std::holds_alternative<DeadlineReached>(record.what) ||
                          std::holds_alternative<ReadFinished>(record.what) ||
                          std::holds_alternative<DiskOpFinished>(record.what);
  if (is_routine && effects.events.empty() && effects.replies.empty() && !record.stopped) return;
  full_node(world_.host(id_)) = copy;
  show(record, effects, disk);
}

void NodeProbeView::show(StepRecord& record, const node::Effects& effects, const Disk* disk) {
  Host& host = world_.host(id_);
  if (disk != nullptr) host.disk = *disk;
  host.running = !record.stopped;
  host.paused = false;
  record.at = world_.now();
  record.node = id_;
  record.effects = &effects;
  observer_->probe_event(world_, record);
}

}  // namespace snowflk::sim
