#include "sim/report/timeline/world_summary.hpp"

#include <fmt/format.h>

#include "sim/base/text/node_names.hpp"
#include "sim/engine/world/state.hpp"
#include "sim/report/story/actor.hpp"

namespace snowflk::sim::timeline {
namespace {

std::string disk_faults_of(const Host& host) {
  std::vector<std::string> faults;
  const auto add = [&](bool is_present, const std::string& what) {
    if (is_present) faults.push_back(what);
  };
  const DiskCounters& counters = host.disk.counters();
  add(host.disk_full, "full");
  add(host.permanent_fault == PermanentFault::disk_stalled, "permanently stalled");
  add(counters.sector_faults_injected != 0,
      fmt::format("{} sector faults", counters.sector_faults_injected));
  add(counters.lost_files != 0, fmt::format("{} files lost", counters.lost_files));
  add(counters.damaged_ranges != 0, fmt::format("{} ranges damaged", counters.damaged_ranges));
  add(counters.bits_flipped != 0, fmt::format("{} bits flipped", counters.bits_flipped));
  add(counters.wipes != 0, fmt::format("wiped {} times", counters.wipes));
  add(counters.ignored_syncs != 0, fmt::format("{} syncs ignored", counters.ignored_syncs));
  return fmt::format("{}", fmt::join(faults, ", "));
}

std::string background_tasks_of(const NodeActivity& activity) {
  std::vector<std::string_view> chores;
  if (activity.snapshotting) chores.emplace_back("snapshot");
  if (activity.merging) chores.emplace_back("merge");
  if (activity.installing) chores.emplace_back("install");
  if (activity.repairing) chores.emplace_back("repair");
  return fmt::format("{}", fmt::join(chores, ", "));
}

NodeSummary summarize_node(const World& world, NodeId id) {
  const Host& host = world.host(id);
  NodeSummary summary;
  summary.node = id;
  summary.standing = story::name_of(story::actor_of(world, id).standing);
  summary.starts = host.starts;
  summary.version = host.version;
  if (const auto raft = host.replica().view()) {
    summary.term = raft->term;
    summary.vote = raft->vote;
    summary.leader = raft->leader;
    summary.log_first = raft->log->first_index();
    summary.log_last = raft->log->last_index();
    summary.last_term = raft->log->last_term();
    summary.commit = raft->commit;
    summary.durable = host.replica().durable_index();
  }
  summary.applied = host.replica().applied_index();
  const raft::Raft* raft = host.replica().raft();
  if (raft != nullptr && raft->configuration_index() != LogIndex{}) {
    summary.members = text_of(raft->configuration());
  }
  const NodeStatus status = host.description().status();
  summary.refuses = status.refusal;
  summary.snapshot = status.snapshot;
  if (host.running) summary.chores = background_tasks_of(status.activity);
  summary.clock = host.clock.monotonic(world.now());
  summary.deadline = host.running ? host.deadline : kNever;
  summary.drift_ppm = host.clock.drift_ppm();
  summary.wall_offset =
      milliseconds(host.clock.wall_error(world.now()).value / milliseconds(1).value);
  std::vector<bitcask::FoundFile> files;
  host.disk.list(files);
  summary.files = files.size();
  summary.disk_bytes = host.disk.used_bytes();
  summary.pending_log_ops = host.disk.tasks(bitcask::Lane::log).size();
  summary.pending_background_ops = host.disk.tasks(bitcask::Lane::background).size();
  summary.disk_faults = disk_faults_of(host);
  return summary;
}

std::string message_text(const Message& message) {
  if (message.lost) return {};
  return fmt::format("{} n{} -> n{}{}", frame_name(message.bytes), shown_number(message.from),
                     shown_number(message.to), message.damaged ? ", damaged" : "");
}

/// Describes a scheduled message, request, reply or node start. Returns "" for other events.
std::string text_of(const World& world, const ScheduledEvent& pending) {
  if (pending.kind == EventKind::boot) {
    return fmt::format("start of n{}", shown_number(NodeId{pending.node}));
  }
  if (pending.kind == EventKind::datagram) {
    return message_text(world.links().network().message(pending.argument));
  }
  if (pending.kind == EventKind::stream_message) {
    return message_text(world.links().streams().message(pending.argument));
  }
  const bool asks = pending.kind == EventKind::client_request;
  if (!asks && pending.kind != EventKind::client_reply) return {};
  const Clients::ClientMessage& client_message = world.clients().client_message(pending.argument);
  return fmt::format("{} of client {}, operation {}", asks ? "request" : "reply",
                     client_message.client, client_message.operation.value);
}

std::string truncated_command_text(const History& history, const Operation& operation) {
  constexpr std::size_t kShownMax = 60;
  std::string text;
  for (u32 at = 0; at < operation.word_count && text.size() < kShownMax; ++at) {
    if (at != 0) text += ' ';
    text += history.word(operation, at);
  }
  if (text.size() > kShownMax) text = text.substr(0, kShownMax) + "...";
  return text;
}

}  // namespace

WorldSummary summarize_world(const World& world) {
  WorldSummary summary;
  summary.event = world.counters().events;
  summary.at = world.now();
  summary.healed = world.healed();
  summary.sees_inside_nodes = world.cosimulation() == nullptr;
  for (const NodeId id : world.nodes()) {
    summary.nodes.push_back(summarize_node(world, id));
    for (const NodeId to : world.nodes()) {
      if (id == to || world.links().network().link(id, to) == LinkState::open) continue;
      summary.links.push_back(LinkSummary{.from = id,
                                          .to = to,
                                          .state = name_of(world.links().network().link(id, to)),
                                          .held = world.links().network().held(id, to)});
    }
  }
  for (const HeldMessage& held : world.links().holds().messages()) {
    summary.in_flight.push_back(InFlightItem{
        .due = kEndOfTime,
        .what =
            fmt::format("{} n{} -> n{}", held.kind, shown_number(held.from), shown_number(held.to)),
        .cause = held.cause});
  }
  for (const ScheduledEvent& pending : world.schedule().events_in_order()) {
    std::string what = text_of(world, pending);
    if (what.empty()) continue;
    summary.in_flight.push_back(
        InFlightItem{.due = pending.at, .what = std::move(what), .cause = pending.cause});
  }
  const History& history = world.history();
  for (const Operation& operation : history.operations()) {
    if (operation.outcome != Outcome::pending) continue;
    summary.clients.push_back(ClientSummary{.client = operation.process % kProcessIdStride,
                                            .asks = truncated_command_text(history, operation),
                                            .since = operation.invoked_at});
  }
  summary.answered = summary.sees_inside_nodes
                         ? world.clients().answered()
                         : static_cast<u64>(std::ranges::count(history.operations(), Outcome::ok,
                                                               &Operation::outcome));
  summary.digest = world.digest();
  summary.state = state::digest_of(world);
  return summary;
}

}  // namespace snowflk::sim::timeline
