// Probes for stale reads without depending on a client reading at the right moment.
//
// A copy of a lagging node receives a read, followed by the messages in flight to it. Those were
// sent before the read, so none can confirm it, and the copy must not serve the read while it lags.
// Runs only on sampled steps, and only for the key-value store.
#include <fmt/format.h>

#include "core/kv/command.hpp"
#include "core/kv/service.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/core_raft/bookkeeping.hpp"
#include "sim/systems/full/check/node/node_probes.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

constexpr node::ClientId kProbeClient{UINT32_MAX};

void append_in_flight_frames(NodeId to, const World& world, std::vector<node::Input>& inputs) {
  for (const ScheduledEvent& pending_event : world.schedule().events_in_order()) {
    if (pending_event.kind != EventKind::datagram || pending_event.node != to.value) continue;
    const Message& message = world.links().network().message(pending_event.argument);
    inputs.emplace_back(node::FrameReceived{message.from, message.bytes});
  }
  for (const HeldMessage& held_message : world.links().holds().messages()) {
    if (held_message.to != to || held_message.channel != node::Channel::datagram) continue;
    inputs.emplace_back(node::FrameReceived{held_message.from, held_message.bytes});
  }
}

bool is_probe_read_success(const node::Reply& reply) {
  return reply.client == kProbeClient &&
         reply.reply.front() != static_cast<std::byte>(machine::ReplyKind::error);
}

}  // namespace

bool should_probe_read(const World& world, const StepView& view, LogIndex applied) {
  if (view.raft == nullptr || view.applied >= applied || !view.halt.empty()) return false;
  if (view.raft->leader().nobody() || world.options().type != &kv::key_value_type()) return false;
  const bool is_likely_stale =
      view.role == raft::Role::leader || view.state->pending_request_count() != 0;
  const u64 steps_per_probe = is_likely_stale ? 32 : 256;
  return is_sampled_for_probe(view, steps_per_probe);
}

Finding probe_stale_read(const World& world, NodeId id, node::Now now, LogIndex applied,
                         ProbeTrace* trace) {
  const auto view = NodeProbeView::begin(trace, world, id, "sends it a read (DBSIZE)");
  std::vector<std::byte> read;
  const bool is_valid =
      kv::encode_command(std::vector<std::string_view>{"DBSIZE"}, read).has_value();
  SNOWFLK_ASSERT(is_valid);
  std::vector<node::Input> inputs{node::ClientRequest{kProbeClient, {1}, read},
                                  node::DeadlinePassed{}};
  append_in_flight_frames(id, world, inputs);
  node::Node copy = full_node(world, id);
  const Instant start = now.monotonic;
  node::Effects effects;
  for (const node::Input& input : inputs) {
    copy.step(now, input, effects);
    if (view) view->stepped(copy, input, effects);
    if (!effects.halt.empty() || copy.applied_index() >= applied) break;
    if (std::ranges::any_of(effects.replies, is_probe_read_success)) {
      if (view) view->narrate("it answers the read");
      return violation_of(
          "fresh_reads",
          fmt::format("node {} would answer a read at {} from entry {}, but entry {} was applied "
                      "before the read was sent, so the read is stale",
                      id.value, text_of(Instant{world.now().value}), copy.applied_index().value,
                      applied.value));
    }
    // Delay the messages long enough for the node to retry its ReadIndex request.
    now.monotonic = start + copy.options().heartbeat_interval * 2;
  }
  return std::nullopt;
}

}  // namespace snowflk::sim
