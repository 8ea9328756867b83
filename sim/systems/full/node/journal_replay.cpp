#include "sim/systems/full/node/journal_replay.hpp"

#include <set>
#include <utility>

#include <fmt/format.h>

#include "sim/base/text/command_text.hpp"
#include "sim/engine/world/driver.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/journal/journal.hpp"
#include "sim/systems/full/journal/node_state.hpp"
#include "sim/systems/full/node/full_node.hpp"

namespace snowflk::sim {
namespace {

/// All nodes that appear in the journal, including those that joined later, in ascending order.
std::vector<NodeId> nodes_in(const journal::ParsedJournal& journal) {
  const node::Options& options = journal.head().options;
  std::set<NodeId> nodes{options.voters.begin(), options.voters.end()};
  nodes.insert(options.self);
  std::vector<bitcask::FoundFile> files;
  for (u64 number = 0; number < journal.steps(); ++number) {
    std::visit(
        Overloaded{[&](const node::FrameReceived& it) { nodes.insert(it.from); },
                   [&](const node::PeerUp& it) { nodes.insert(it.peer); },
                   [&](const node::PeerDown& it) { nodes.insert(it.peer); }, [](const auto&) {}},
        journal.step(number, files).input);
  }
  return {nodes.begin(), nodes.end()};
}

/// World options that match the recorded node's options.
WorldOptions world_options_for(const node::Options& node, u32 hosts) {
  WorldOptions options;
  options.type = node.type;
  options.nodes = hosts;
  options.chaos = Duration{0};
  options.workload.clients = options.workload.operations = 0;
  options.node.election_timeout_min = node.election_timeout_min;
  options.node.election_timeout_max = node.election_timeout_max;
  options.node.heartbeat_interval = node.heartbeat_interval;
  options.node.park_timeout = node.park_timeout;
  options.node.request_timeout = node.request_timeout;
  options.node.segment_bytes = node.segment_bytes;
  options.node.batch_bytes_max = node.batch_bytes_max;
  options.node.value_cache_bytes = node.value_cache_bytes;
  options.node.scrub_interval = node.scrub_interval;
  return options;
}

/// Converts a node input to a simulator event. The caller fills in details of boots and requests.
EventPayload event_payload_of(const node::Input& input) {
  return std::visit(
      Overloaded{
          [](const node::Booted&) -> EventPayload { return NodeBooted{}; },
          [](const node::DeadlinePassed&) -> EventPayload { return DeadlineReached{}; },
          [](const node::FrameReceived& frame) -> EventPayload {
            const auto size = static_cast<u32>(frame.frame.size());
            return FrameDelivered{
                .from = frame.from, .channel = node::Channel::stream, .size = size};
          },
          [](const node::PeerUp& up) -> EventPayload {
            return StreamUp{.peer = up.peer, .epoch = up.epoch};
          },
          [](const node::PeerDown& down) -> EventPayload {
            return StreamDown{.peer = down.peer, .epoch = down.epoch};
          },
          [](const node::ClientRequest&) -> EventPayload { return RequestArrived{}; },
          [](const node::ClientGone& gone) -> EventPayload {
            return ClientDisconnected{.client = static_cast<u32>(gone.client.value)};
          },
          [](const node::DiskDone& done) -> EventPayload {
            return DiskOpFinished{.lane = done.lane, .sequence = done.up_to, .file = {}};
          },
          [](const node::DiskOpFailed& refused) -> EventPayload {
            return DiskOpFinished{.lane = refused.lane,
                                  .sequence = refused.sequence,
                                  .file = {},
                                  .refused = true,
                                  .error = refused.error};
          },
          [](const node::ReadDone& read) -> EventPayload {
            return ReadFinished{.file = {}, .failed = !read.bytes.has_value()};
          },
          [](const node::Stop&) -> EventPayload {
            return ScriptedInputInjected{.input = ScriptedInput::stop};
          },
          [](const node::Compact&) -> EventPayload {
            return ScriptedInputInjected{.input = ScriptedInput::compact};
          },
          [](const node::Campaign&) -> EventPayload {
            return ScriptedInputInjected{.input = ScriptedInput::campaign};
          },
      },
      input);
}

/// Records the delivery of a reply to a client.
bool on_recorded_reply(const World& world, const ScheduledEvent& scheduled_event,
                       StepRecord& record) {
  const OperationId operation{static_cast<u32>(scheduled_event.argument)};
  const Operation& completed_op = world.clients().history().operation(operation);
  record.node = {};
  record.what = Returned{.client = static_cast<u32>(completed_op.process),
                         .operation = operation,
                         .outcome = completed_op.outcome};
  return true;
}

class JournalReplay {
 public:
  /// Installs the recorded node in `world` and replaces all scheduled events. Returns false if the
  /// recorded state is corrupt.
  bool begin(World& world, std::shared_ptr<const journal::ParsedJournal> journal);
  /// Implements Replay::step.
  bool operator()(World& world, const ScheduledEvent& scheduled_event, StepRecord& record);

 private:
  void schedule_step(World& world, u64 number) const;

  std::shared_ptr<const journal::ParsedJournal> journal_;
  Digest effects_digest_;                  // digest of all effects replayed so far
  std::vector<bitcask::FoundFile> files_;  // directory listing of the current step
};

}  // namespace

std::expected<World, std::string> replay_world(
    std::shared_ptr<const journal::ParsedJournal> journal) {
  const node::Options& options = journal->head().options;
  if (auto why = node::invalid(options)) {
    return std::unexpected{"the recorded node options are invalid: " + *why};
  }
  std::vector<NodeId> nodes = nodes_in(*journal);
  const bool all_ids_fit = nodes.back().value <= kNodesMax;
  const WorldOptions world_options =
      world_options_for(options, all_ids_fit ? nodes.back().value : 1);
  if (auto why = invalid(world_options)) {
    return std::unexpected{"the recorded node options are invalid: " + *why};
  }
  World world{world_options};
  if (!all_ids_fit) {
    world.host(NodeId{1}).id = options.self;
    world.replay().numbers = std::move(nodes);
  }
  JournalReplay replay;
  if (!replay.begin(world, std::move(journal))) {
    return std::unexpected{"the recorded node state is damaged"};
  }
  world.replay().step = std::move(replay);
  return world;
}

bool JournalReplay::begin(World& world, std::shared_ptr<const journal::ParsedJournal> journal) {
  const node::Options& options = journal->head().options;
  world.schedule() = Schedule{world.options().seed};
  journal_ = std::move(journal);
  Host& node_host = world.host(options.self);
  full_node(node_host) = node::Node{options};
  if (const Bytes state = journal_->state(); !state.empty()) {
    if (!journal::load(state, full_node(node_host))) return false;
    node_host.running = node_host.has_started = true;
    node_host.starts = 1;
  }
  if (journal_->steps() == 0) return true;
  const journal::JournalInput first = journal_->step(0, files_);
  node_host.clock = Clock{first.now.monotonic, 0, Duration{0}};
  schedule_step(world, 0);
  return true;
}

/// Schedules journal step `number` at its recorded time.
void JournalReplay::schedule_step(World& world, u64 number) const {
  if (number >= journal_->steps()) return;
  const NodeId node = journal_->head().options.self;
  std::vector<bitcask::FoundFile> files;
  const Instant at = journal_->step(number, files).now.monotonic;
  const VirtualTime when = world.host(node).clock.when(at, world.now());
  world.schedule().push(ScheduledEvent{.at = when,
                                       .cause = {},
                                       .argument = number,
                                       .node = node.value,
                                       .kind = EventKind::recorded});
}

bool JournalReplay::operator()(World& world, const ScheduledEvent& scheduled_event,
                               StepRecord& record) {
  node::Effects& effects = world.buffers().effects;
  if (scheduled_event.node == 0) return on_recorded_reply(world, scheduled_event, record);
  const journal::JournalInput step = journal_->step(scheduled_event.argument, files_);
  Host& node_host = world.host(record.node);
  if (node_host.node->phase() == node::Phase::stopped) return false;
  if (step.before != journal::short_digest(effects_digest_)) {
    world.report(violation_of(
        "journal",
        fmt::format("at or before input {}, the effects of node {} differ from the recorded ones",
                    scheduled_event.argument, node_host.id.value)));
  }
  record.what = event_payload_of(step.input);
  if (std::holds_alternative<node::Booted>(step.input)) {
    node_host.starts += 1;
    node_host.running = node_host.has_started = record.booted = true;
    record.what = NodeBooted{.start = node_host.starts};
  } else if (const auto* frame = std::get_if<node::FrameReceived>(&step.input)) {
    record.bytes = frame->frame;
    std::get<FrameDelivered>(record.what).sender_accepted =
        node_host.node->phase() == node::Phase::running &&
        node_host.replica().accepts_frame(frame->from);
  } else if (const auto* read = std::get_if<node::ReadDone>(&step.input)) {
    if (read->bytes) record.bytes_returned = read->bytes->size();
  } else if (const auto* request = std::get_if<node::ClientRequest>(&step.input)) {
    const u64 client = request->client.value;
    const OperationId operation = world.clients().record_real_request(
        client, request->request.value, format_payload(world.options().type, request->command),
        world.now());
    record.what = RequestArrived{
        .client = static_cast<u32>(client), .operation = operation, .connection = client};
  }
  record.stepped = true;
  node_host.node->step(step.now, step.input, effects);
  add_effects(effects_digest_, effects);
  node_host.deadline = effects.deadline;
  if (!effects.halt.empty()) {
    node_host.running = false;
    record.stopped = true;
  }
  for (const node::Reply& reply : effects.replies) {
    const auto returned = world.clients().record_real_reply(reply.client.value, reply.request.value,
                                                            reply.reply, world.now());
    if (!returned) continue;
    world.schedule().push_immediate(ScheduledEvent{.at = world.now(),
                                                   .cause = world.current(),
                                                   .argument = returned->operation.value,
                                                   .kind = EventKind::recorded});
  }
  schedule_step(world, scheduled_event.argument + 1);
  return true;
}

}  // namespace snowflk::sim
