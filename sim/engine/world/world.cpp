#include "sim/engine/world/world.hpp"

#include <algorithm>

#include "core/trace/digest.hpp"
#include "sim/engine/world/dispatch.hpp"
#include "sim/engine/world/driver.hpp"

namespace snowflk::sim {
namespace {

std::vector<Host> new_hosts(const WorldOptions& options) {
  SNOWFLK_ASSERT(!invalid(options));
  std::vector<Host> hosts;
  hosts.reserve(options.nodes);
  for (u32 id = 1; id <= options.nodes; ++id) {
    Prng random = stream_of(options.seed, id, Stream::clock);
    const bool may_be_inaccurate = options.clock.may_be_inaccurate(NodeId{id});
    const i64 drift_max = may_be_inaccurate ? options.clock.drift_ppm_max : 0;
    const Duration offset_max = may_be_inaccurate ? options.clock.wall_offset_max : Duration{0};
    const i64 drift = random.between(Duration{-drift_max}, Duration{drift_max}).value;
    const u64 origin_max = options.system->traits.starts_clocks_at_zero ? 1 : 1'000'000'000'000;
    const Instant origin{static_cast<i64>(random.below(origin_max))};
    const Duration wall = random.between(Duration{-offset_max.value}, offset_max);
    hosts.push_back(Host{.id = NodeId{id},
                         .node = Cloned{options.system->nodes->make_node(options, NodeId{id})},
                         .clock = Clock{origin, drift, wall, options.clock.synchronized},
                         .disk = Disk{options.seed, NodeId{id}, disk_options(options, NodeId{id})},
                         .entropy = stream_of(options.seed, id, Stream::entropy),
                         .awake_since = {},
                         .deadline_cause = {},
                         .backlog = {},
                         .client_backlog = {}});
    Host& host = hosts.back();
    host.version = host.next_version = host.newest_version = initial_version(options, host.id);
    options.system->nodes->prepare_disk(options, host.id, host.disk);
  }
  return hosts;
}

/// A cluster that is too large for Raft has no members, and its clients avoid no node.
raft::Configuration initial_configuration(const WorldOptions& options) {
  return raft::Configuration{options.nodes <= kNodesMax ? initial_members(options)
                                                        : std::vector<NodeId>{}};
}

}  // namespace

World::World(const WorldOptions& options)
    : options_(options),
      schedule_(options.seed),
      supervisor_(new_hosts(options)),
      membership_(initial_configuration(options)),
      links_(options),
      clients_(options),
      faults_(options.seed, options.nodes, options.faults, *options.system),
      fault_targeter_(options.seed),
      cosimulation_(options.system->nodes->make_cosimulation(options)) {
  schedule_.set_delays(options.clock.tick, options.clock.wake_delay_max);
  for (u32 id = 1; id <= options.nodes; ++id) {
    schedule_.push(ScheduledEvent{.at = now(), .node = id, .kind = EventKind::boot});
  }
  clients_.set_avoided_nodes(membership_.non_member_mask(supervisor_.hosts()));
  if (!system().traits.has_set_up_phase) begin();
}

void World::begin() {
  began_at_ = now();
  clients_.begin(schedule_);
  faults_.begin(schedule_);
}

std::vector<NodeId> World::nodes() const {
  std::vector<NodeId> ids;
  for (const Host& host : supervisor_.hosts()) ids.push_back(host.id);
  return ids;
}

const Host& World::recorded_host(NodeId id) const {
  SNOWFLK_ASSERT(supervisor_.hosts().front().id == id);
  return supervisor_.hosts().front();
}

NodeId World::leader() const {
  NodeId leader_id;
  Term highest_term;
  for (const Host& host : supervisor_.hosts()) {
    const auto raft = host.running ? host.replica().view() : std::nullopt;
    if (!raft || raft->role != raft::Role::leader) continue;
    if (raft->term <= highest_term) continue;
    highest_term = raft->term;
    leader_id = host.id;
  }
  return leader_id;
}

bool World::idle() const {
  return !schedule_.any([](EventKind kind) {
    switch (kind) {
      case EventKind::boot:
      case EventKind::datagram:
      case EventKind::stream_message:
      case EventKind::stream_up:
      case EventKind::stream_down:
      case EventKind::disk_done:
      case EventKind::read_done:
      case EventKind::client_request:
      case EventKind::client_reply:
      case EventKind::crash:
      case EventKind::recorded:
      case EventKind::cosimulated:
      case EventKind::scripted_input: return true;
      case EventKind::wake:
      case EventKind::stream_connect:
      case EventKind::stream_partition_timeout:
      case EventKind::client_think:
      case EventKind::disconnect_at_node:
      case EventKind::disconnect_at_client:
      case EventKind::client_timeout:
      case EventKind::fault:
      case EventKind::fault_continues:
      case EventKind::resume:
      case EventKind::fail_permanently: return false;
    }
    return false;
  });
}

bool World::has_due_event(VirtualTime limit) {
  if (supervisor_.crash_is_triggered()) return true;
  if (cosimulation() != nullptr) cosimulation()->advance(*this, std::min(limit, next_event()));
  return !schedule_.empty() && schedule_.next().at <= limit;
}

std::optional<StepRecord> World::step(VirtualTime limit) {
  std::optional<StepRecord> record;
  while (has_due_event(limit)) {
    if (run_next_event(limit, record.emplace())) return record;
  }
  if (limit != kEndOfTime) schedule_.advance_to(limit);
  record.reset();
  return record;
}

std::optional<StepRecord> World::step_scripted() {
  std::optional<StepRecord> record;
  while (supervisor_.crash_is_triggered() || schedule_.has_immediate_event()) {
    if (run_next_event(schedule_.now(), record.emplace())) return record;
  }
  record.reset();
  return record;
}

bool World::run_next_event(VirtualTime limit, StepRecord& record) {
  record.event = current();
  buffers_.notes.clear();
  if (supervisor_.crash_is_triggered()) {
    dispatch_triggered_crash(*this, record);
  } else {
    const ScheduledEvent scheduled_event = schedule_.pop(limit);
    record.cause = scheduled_event.cause;
    record.at = schedule_.now();
    record.node = NodeId{scheduled_event.node};
    if (!dispatch(*this, scheduled_event, record)) return false;
  }
  static const node::Effects kNone;
  record.effects = record.stepped ? &buffers_.effects : &kNone;
  record.notes = buffers_.notes;
  counters_.events += 1;
  if (record.stepped) counters_.inputs += 1;
  if (cosimulation() != nullptr) digest_.add(cosimulation()->observe(*this, record));
  if (keeps_digest_) add_to_digest(record);
  return true;
}

void World::add_to_digest(const StepRecord& record) {
  digest_.add(static_cast<u64>(record.at.value));
  digest_.add(u64{record.node.value} << 8 | record.what.index());
  std::visit([&](const auto& what) { trace::add_field(digest_, what); }, record.what);
  if (!record.bytes.empty()) digest_.add(frame_hash(record.bytes));
  if (!record.stepped) return;
  add_effects(digest_, buffers_.effects);
  host(record.node).node->add_to_digest(digest_);
}

void World::fork(u64 number) {
  schedule_.fork(number);
  supervisor_.fork(number);
  links_.fork(number);
  clients_.fork(number);
  faults_.fork(number);
  fault_targeter_.fork(number);
  if (cosimulation() != nullptr) cosimulation()->fork(number);
}

void World::report(const Violation& violation) {
  if (!violation_) violation_ = violation;
}

StepView World::view(const StepRecord& record) const {
  SNOWFLK_ASSERT(record.stepped);
  const Host& node_host = host(record.node);
  const ReplicaState& node = node_host.replica();
  StepView view;
  view.node = record.node;
  view.at = Instant{record.at.value};
  view.event = record.event.value;
  view.booted = record.booted;
  view.events = buffers_.effects.events;
  view.sends = buffers_.effects.sends;
  view.replies = buffers_.effects.replies;
  view.halt = buffers_.effects.halt;
  view.undisturbed =
      counters_.crashes == counters_.halts && !links_.any_cut() && !schedule_.has_priorities();
  view.clock = node_host.clock.monotonic(record.at);
  view.wall = node_host.clock.wall(record.at);
  view.deadline = buffers_.effects.deadline;
  view.client_events = clients_.history().events();
  view.replica = &node;
  view.raft = node.raft();
  if (const auto raft = view.raft != nullptr ? view_of(view.raft) : node.view()) {
    view.term = raft->term;
    view.voted_for = raft->vote;
    view.role = raft->role;
    view.commit = raft->commit;
    view.log = raft->log;
  }
  view.applied = node.applied_index();
  view.started_on_new_directory = node_host.started_on_new_directory;
  view.disk_read_in_flight = node_host.disk.is_reading();
  view.reads = buffers_.effects.reads;
  view.deadline_still_due =
      std::holds_alternative<DeadlineReached>(record.what) && view.deadline <= view.clock;
  if (const auto* scripted = std::get_if<ScriptedInputInjected>(&record.what)) {
    view.campaign_forced = scripted->input == ScriptedInput::campaign;
    view.stop_requested = scripted->input == ScriptedInput::stop;
  }
  if (const auto* frame = std::get_if<FrameDelivered>(&record.what)) {
    view.received_from = frame->from;
    // Hide frames that the node ignored, except a handshake that made it accept the sender.
    const bool is_visible_to_checkers =
        frame->sender_accepted || view.log == nullptr || node.accepts_frame(frame->from);
    view.impossible = frame->impossible;
    if (is_visible_to_checkers && frame->impossible == ForgedMessage::none) {
      view.received_frame = record.bytes;
    }
    view.frame_is_invalid = frame->damaged || frame->is_incompatible;
  }
  node.complete_view(view);
  return view;
}

}  // namespace snowflk::sim
