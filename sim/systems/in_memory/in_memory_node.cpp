#include "sim/systems/in_memory/in_memory_node.hpp"

#include <algorithm>

#include "sim/engine/world/world.hpp"

namespace snowflk::sim {

void InMemoryNode::crash(const Host& host, Unsynced unsynced, CrashTriggers& /*triggers*/) {
  storage_.crash(unsynced, host.disk.in_flight_at_crash() != 0);
}

void InMemoryNode::step(const node::Now& now, const node::Input& input, node::Effects& effects) {
  effects.sends.clear();
  effects.replies.clear();
  effects.disk.clear();
  effects.arena.clear();
  effects.events.clear();
  const InMemoryStep step{now.monotonic, options_, storage_, commands_, writer_, effects};
  if (const auto* frame = std::get_if<node::FrameReceived>(&input)) {
    if (frame->from.value <= kNodesMax) last_frame_times_[frame->from.value - 1] = step.now;
    on_frame(step, *frame);
  } else if (std::holds_alternative<node::DeadlinePassed>(input)) {
    on_deadline(step);
  } else if (const auto* request = std::get_if<node::ClientRequest>(&input)) {
    on_request(step, *request);
  } else if (std::holds_alternative<node::Campaign>(input)) {
    on_campaign(step);
  } else if (const auto* booted = std::get_if<node::Booted>(&input)) {
    incarnation_.value += 1;
    commands_.clear();
    registers_ = {};
    start(step, incarnation_, booted->entropy);
  }
  const Instant deadline = finish_step(step);
  if (const auto state = view()) registers_.advance(step, *state);
  effects.deadline = std::min(deadline, registers_.deadline());
  storage_.sync(effects);
  writer_.finish(effects);
}

// Followers do not forward writes: clients send them to a node that claims to be the leader.
void InMemoryNode::propose(const InMemoryStep& step, const node::ClientRequest& request,
                           const std::function<void()>& append) {
  const RegisterStateMachine::Requester requester{.client = request.client,
                                                  .request = request.request};
  const RaftView view_before = view().value();
  if (view_before.role != raft::Role::leader) {
    return RegisterStateMachine::refuse(step, requester, "NOTLEADER this node does not lead");
  }
  const LogIndex last_index_before = view_before.log->last_index();
  const std::string_view command = as_text(request.command);
  append();
  const bool in_log = commands_.size() > last_index_before.value && commands_.back() == command;
  registers_.wait(RegisterStateMachine::Proposal{requester, std::string{command}, view_before.term,
                                                 last_index_before, in_log});
}

void InMemoryNode::on_events(World& world, Host& host, std::span<const node::Event> events) {
  for (const node::Event& event : events) {
    if (get_event_if<raft::BecameLeader>(event) != nullptr) {
      world.clients().wake_writers(world.schedule());
    } else if (get_event_if<node::Started>(event) != nullptr) {
      host.on_started();
    }
  }
}

NodeStatus InMemoryNode::status() const {
  const auto state = view();
  return {.applied = applied_index(),
          .durable = state ? std::min(state->log->last_index(), durable_index()) : LogIndex{},
          .keys = registers_.values().size()};
}

std::vector<PrintableKey> InMemoryNode::keys(const Disk& /*disk*/, u32 max_keys) const {
  std::vector<PrintableKey> printable_keys;
  if (registers_.values().size() > max_keys) return printable_keys;
  for (const auto& [name, value] : registers_.values()) {
    printable_keys.push_back({quote_if_needed(name), quote_if_needed(value)});
  }
  return printable_keys;
}

std::optional<std::optional<std::string>> InMemoryNode::value_of(const Disk& /*disk*/,
                                                                 std::string_view key) const {
  const auto found = registers_.values().find(std::string{key});
  return found == registers_.values().end() ? std::nullopt : std::optional{found->second};
}

std::string InMemoryNode::describe_command(const Disk& /*disk*/, LogIndex index) const {
  return format_payload(options_.type, as_bytes(commands_[index.value - 1]));
}

}  // namespace snowflk::sim
