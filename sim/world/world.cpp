#include "sim/world/world.hpp"

#include <algorithm>

#include "core/node/membership/member_directories.hpp"
#include "core/trace/digest.hpp"
#include "sim/protocol/protocol_node.hpp"
#include "sim/world/events/effects_digest.hpp"
#include "sim/world/faults/fault_injector.hpp"
#include "sim/world/faults/lost_vote.hpp"

namespace snowflk::sim {
namespace {

/// From minor 5 on, a sender first has to name its directory.
bool takes_frames(const node::Node& node, NodeId from, Bytes frame) {
  const u16 minor = std::min(wire::frame_minor(frame).value_or(0), node.options().version);
  const bool must_introduce = node.options().introduces && minor >= wire::Directories::kSince;
  if (must_introduce && node.directories().shown_by(from) == 0) return false;
  return !node.directories().refuses(from);
}

/// Whether both are requests of one connection, in this order.
bool is_sent_before(const Clients& clients, const Pending& a, const Pending& b) {
  if (a.kind != EventKind::client_request || b.kind != a.kind) return false;
  const Clients::Parcel& first = clients.parcel(a.argument);
  const Clients::Parcel& second = clients.parcel(b.argument);
  return first.connection == second.connection && first.request < second.request;
}

}  // namespace

World::World(const WorldOptions& options)
    : options_(options),
      schedule_(options.seed),
      network_(options.seed, options.nodes, options.network),
      streams_(options.seed, options.nodes, options.network),
      clients_(options),
      faults_(options.seed, options.nodes, options.faults, options.protocol),
      aim_(options.seed) {
  SNOWFLK_ASSERT(!invalid(options));
  hosts_.reserve(options.nodes);
  for (u32 id = 1; id <= options.nodes; ++id) {
    Prng random = stream_of(options.seed, id, Stream::clock);
    const i64 drift_max = options.clock.drift_ppm_max;
    const i64 drift = random.between(Duration{-drift_max}, Duration{drift_max}).value;
    const Instant origin{static_cast<i64>(random.below(1'000'000'000'000))};
    const Duration wall = random.between(Duration{-options.clock.wall_offset_max.value},
                                         options.clock.wall_offset_max);
    hosts_.push_back(Host{.id = NodeId{id},
                          .node = HostedNode{options, NodeId{id}},
                          .clock = Clock{origin, drift, wall},
                          .disk = Disk{options.seed, NodeId{id}, disk_options(options, NodeId{id})},
                          .entropy = stream_of(options.seed, id, Stream::entropy),
                          .awake_since = {},
                          .deadline_cause = {},
                          .backlog = {},
                          .client_backlog = {}});
    const i64 version = id <= options.versions.size() ? options.versions[id - 1] : 0;
    hosts_.back().next_version = hosts_.back().newest_version = version;
    if (!options.protocol && id <= options.start.size() && id <= founders_of(options)) {
      put_starting_log(hosts_.back(), options.start[id - 1]);
    }
    schedule_.push(Pending{
        .at = schedule_.now(), .cause = {}, .node = id, .incarnation = 0, .kind = EventKind::boot});
  }
  members_.configuration = raft::Configuration{hosts_.front().node.options().voters};
  clients_.avoid(outsiders());
  clients_.begin(schedule_);
  faults_.begin(schedule_);
}

std::vector<NodeId> World::nodes() const {
  std::vector<NodeId> ids;
  for (const Host& host : hosts_) ids.push_back(host.id);
  return ids;
}

NodeId World::leader() const {
  NodeId found;
  Term latest;
  for (const Host& host : hosts_) {
    const auto raft = host.running ? host.node.view() : std::nullopt;
    if (!raft || raft->role != raft::Role::leader) continue;
    if (raft->term <= latest) continue;
    latest = raft->term;
    found = host.id;
  }
  return found;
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
      case EventKind::scripted_input: return true;
      case EventKind::wake:
      case EventKind::stream_connect:
      case EventKind::stream_cut:
      case EventKind::client_think:
      case EventKind::client_gone:
      case EventKind::client_broken:
      case EventKind::client_patience:
      case EventKind::fault:
      case EventKind::fault_goes_on:
      case EventKind::resume:
      case EventKind::leave_out: return false;
    }
    return false;
  });
}

bool World::is_due(NodeId id) const {
  const Host& at = host(id);
  SNOWFLK_ASSERT(at.running);
  return at.deadline != kNever && at.clock.monotonic(schedule_.now()) >= at.deadline;
}

// ---- Events ---------------------------------------------------------------------------------

std::optional<StepRecord> World::step(VirtualTime limit) {
  std::optional<StepRecord> record;
  while (fired_ || (!schedule_.empty() && schedule_.next().at <= limit)) {
    if (take_next(limit, record.emplace())) return record;
  }
  if (limit != kEndOfTime) schedule_.advance_to(limit);
  record.reset();
  return record;
}

std::optional<StepRecord> World::step_ordered() {
  std::optional<StepRecord> record;
  while (fired_ || schedule_.first_is_due()) {
    if (take_next(schedule_.now(), record.emplace())) return record;
  }
  record.reset();
  return record;
}

void World::fork(u64 number) {
  schedule_.fork(number);
  network_.fork(number);
  streams_.fork(number);
  clients_.fork(number);
  faults_.fork(number);
  aim_.fork(number);
  for (Host& at : hosts_) {
    at.disk.fork(number);
    at.entropy.fork(number);
    if (ProtocolNode* node = at.node.protocol()) node->storage().fork(number);
  }
}

bool World::take_next(VirtualTime limit, StepRecord& record) {
  record.event = current();
  notes_.clear();
  if (fired_) {
    fire(record);
  } else {
    const Pending pending = schedule_.pop(limit);
    record.cause = pending.cause;
    record.at = schedule_.now();
    record.node = NodeId{pending.node};
    if (!happen(pending, record)) return false;
  }
  static const node::Effects kNone;
  record.effects = record.stepped ? &effects_ : &kNone;
  record.notes = notes_;
  counters_.events += 1;
  if (keeps_digest_) add_to_digest(record);
  return true;
}

// Fires a trap that waits for this effect. True: the node crashes before it.
bool World::fires(NodeId node, std::string_view effect, EventId by) {
  if (traps_.empty()) return false;
  const bool vote_at_stake = traps_.any_for_votes(node) && host(node).disk.vote_slot();
  fired_ = traps_.fire(node, effect, vote_at_stake, schedule_.now());
  sprung_by_ = by;
  return fired_ && fired_->before;
}

// The crash of a trap is an event of its own, right after the one whose effect it waited for.
void World::fire(StepRecord& record) {
  const Trap trap = *fired_;
  fired_.reset();
  record.cause = sprung_by_;
  record.at = schedule_.now();
  record.node = trap.node;
  record.what = NodeCrashed{.kind = trap.crash};
  record.stopped = true;
  Host& at = place(trap.node);
  if (trap.unsynced == Unsynced::chosen) at.disk.choose(trap.kept);
  end_incarnation(at, trap.crash, trap.unsynced);
  record.kept = kept_by(at, trap.unsynced);
  if (!trap.comes_back) return;
  if (trap.loses_vote) {
    LostVote{*this}.begin(trap.node);
  } else {
    faults_.count(FaultClass::effect_crash);
  }
  boot_later(place(trap.node));
}

StepView World::view(const StepRecord& record) const {
  SNOWFLK_ASSERT(record.stepped);
  const Host& at = host(record.node);
  const HostedNode& node = at.node;
  StepView view;
  if (node.is_whole()) view.state = &node.whole();
  view.node = record.node;
  view.at = Instant{record.at.value};
  view.event = record.event.value;
  view.events = effects_.events;
  view.sends = effects_.sends;
  view.replies = effects_.replies;
  view.halt = effects_.halt;
  view.undisturbed = counters_.crashes == counters_.halts && cuts_.empty() &&
                     lasting_cuts_.empty() && !schedule_.has_priorities();
  view.clock = at.clock.monotonic(record.at);
  view.wall = at.clock.wall(record.at);
  view.deadline = effects_.deadline;
  view.client_events = clients_.history().events();
  view.raft = node.raft();
  if (const auto raft = view.raft != nullptr ? view_of(view.raft) : node.view()) {
    view.term = raft->term;
    view.voted_for = raft->vote;
    view.role = raft->role;
    view.commit = raft->commit;
    view.log = raft->log;
  }
  view.applied = node.applied_index();
  view.began_anew = at.began_anew;
  view.rolled_back = at.rolled_back;
  view.any_diverged = !view.events.empty() && std::ranges::any_of(hosts_, &Host::diverged);
  view.disk_harmed = at.disk.was_harmed();
  view.disk_reads = at.disk.is_reading();
  view.reads = effects_.reads;
  view.woken_in_vain =
      std::holds_alternative<DeadlineReached>(record.what) && view.deadline <= view.clock;
  if (const auto* given = std::get_if<InputGiven>(&record.what)) {
    view.told_to_campaign = given->input == ScriptedInput::campaign;
    view.told_to_stop = given->input == ScriptedInput::stop;
  }
  if (const auto* frame = std::get_if<FrameDelivered>(&record.what)) {
    view.heard_from = frame->from;
    // A node ignores frames from a member whose directory it refuses or lacks, so the checks do
    // too.
    const bool counts = view.log == nullptr || view.state == nullptr ||
                        takes_frames(*view.state, frame->from, record.bytes);
    view.impossible = frame->impossible;
    if (counts && frame->impossible == Impossible::none) view.heard = record.bytes;
    view.heard_wrong = frame->damaged || frame->foreign;
  }
  if (options_.raft != nullptr) {
    const StableStorage& storage = node.protocol()->storage();
    view.writes_pending = storage.synced_ticket() < storage.ticket();
  }
  return view;
}

// False: the event had no effect, or must wait.
bool World::happen(const Pending& pending, StepRecord& record) {
  if (is_void(pending)) {
    discard(pending);
    return false;
  }
  if (pending.node != 0 && defer(pending)) return false;
  switch (pending.kind) {
    case EventKind::boot: {
      Host& at = place(record.node);
      if (at.running || pending.incarnation != at.starts) return false;
      if (at.lasting == LastingFault::down) return false;
      boot(at, record);
      return true;
    }
    case EventKind::wake: return on_wake(pending, record);
    case EventKind::datagram: return on_datagram(pending, record);
    case EventKind::stream_message: return on_stream_message(pending, record);
    case EventKind::stream_up:
    case EventKind::stream_down: return on_stream(pending, record);
    case EventKind::stream_connect: {
      const auto [first, second] = streams_.ends(pending.argument);
      const bool both = can_connect(first, second) && reach(first, second) && reach(second, first);
      streams_.connect(pending.argument, both, schedule_, pending.cause);
      return false;
    }
    case EventKind::stream_cut: {
      const auto [first, second] = streams_.ends_of(pending.argument);
      const bool still_cut = !reach(first, second) || !reach(second, first);
      streams_.cut_lasted(pending.argument, still_cut, schedule_, pending.cause);
      return false;
    }
    case EventKind::disk_done: return on_disk_done(pending, record);
    case EventKind::read_done: return on_read_done(pending, record);
    case EventKind::client_request: return on_request(pending, record);
    case EventKind::client_think:
    case EventKind::client_reply:
    case EventKind::client_gone:
    case EventKind::client_broken:
    case EventKind::client_patience: return on_client(pending, record);
    case EventKind::fault: return FaultInjector{*this}.begin(pending, record);
    case EventKind::fault_goes_on: return FaultInjector{*this}.go_on(pending, record);
    case EventKind::crash: return on_crash(pending, record);
    case EventKind::leave_out: return on_leave_out(pending, record);
    case EventKind::scripted_input: return on_scripted_input(pending, record);
    case EventKind::recorded: return on_recorded(pending, record);
    case EventKind::resume: {
      Host& at = place(record.node);
      if (!at.paused || at.lasting == LastingFault::frozen) return false;
      resume(at);
      record.what = NodeResumed{};
      return true;
    }
  }
  return false;
}

// Whether the event belongs to an incarnation that is over.
bool World::is_void(const Pending& pending) const {
  if (pending.node == 0 || pending.incarnation == 0) return false;
  const Host& at = host(NodeId{pending.node});
  if (pending.incarnation != at.starts) return true;
  return !at.running && pending.kind != EventKind::boot;
}

// A paused process takes no input, and clients that are cut off reach no node.
bool World::defer(const Pending& pending) {
  Host& at = place(NodeId{pending.node});
  switch (pending.kind) {
    case EventKind::client_request:
    case EventKind::client_gone:
      if (at.clients_cut) {
        // A request that has waited for a pause can find later ones of its connection here.
        const auto is_later = [&](const Pending& other) {
          return is_sent_before(clients_, pending, other);
        };
        at.client_backlog.insert(std::ranges::find_if(at.client_backlog, is_later), pending);
        return true;
      }
      break;
    case EventKind::client_reply:
    case EventKind::client_broken:
      if (at.clients_cut) at.client_backlog.push_back(pending);
      return at.clients_cut;
    case EventKind::wake:
    case EventKind::datagram:
    case EventKind::stream_message:
    case EventKind::stream_up:
    case EventKind::stream_down:
    case EventKind::disk_done:
    case EventKind::read_done:
    case EventKind::scripted_input: break;
    case EventKind::boot:
    case EventKind::stream_connect:
    case EventKind::stream_cut:
    case EventKind::client_think:
    case EventKind::client_patience:
    case EventKind::fault:
    case EventKind::fault_goes_on:
    case EventKind::crash:
    case EventKind::resume:
    case EventKind::recorded:
    case EventKind::leave_out: return false;
  }
  if (at.paused) at.backlog.push_back(pending);
  return at.paused;
}

// Frees what the event holds.
void World::discard(const Pending& pending) {
  if (pending.kind == EventKind::read_done) {
    place(NodeId{pending.node}).disk.drop_read(pending.argument);
  }
}

// ---- The digest -----------------------------------------------------------------------------

void World::add_to_digest(const StepRecord& record) {
  digest_.add(static_cast<u64>(record.at.value));
  digest_.add(u64{record.node.value} << 8 | record.what.index());
  std::visit([&](const auto& what) { trace::add_field(digest_, what); }, record.what);
  if (!record.bytes.empty()) digest_.add(frame_hash(record.bytes));
  if (!record.stepped) return;
  add_effects(digest_, effects_);
}

}  // namespace snowflk::sim
