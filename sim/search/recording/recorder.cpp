#include "sim/search/recording/recorder.hpp"

#include <algorithm>
#include <array>
#include <bit>

#include <fmt/format.h>

#include "core/base/describe.hpp"
#include "sim/scenario/syntax/words.hpp"
#include "sim/search/recording/step_helpers.hpp"

namespace snowflk::sim::search {

using scenario::ClockArgs;
using scenario::DamageArgs;
using scenario::MessageArgs;
using scenario::NodeRef;
using scenario::Step;
using scenario::Verb;

namespace {

std::string name_of(OperationId operation) { return fmt::format("op{}", operation.value + 1); }

NodeRef to_node_ref(NodeId node) { return NodeRef{.number = node.value, .name = {}}; }

/// Disables random faults, delays and workload, since the script now contains their effects.
WorldOptions without_randomness(WorldOptions options) {
  scenario::Scenario recorded;
  recorded.recorded = true;
  options.disk.queued_counts_as_in_flight = true;
  const WorldOptions defaults = scenario::fault_free_options(recorded);
  options.network = defaults.network;
  options.disk.read_mean = defaults.disk.read_mean;
  options.disk.write_mean = defaults.disk.write_mean;
  options.disk.sync_mean = defaults.disk.sync_mean;
  options.disk.write_error_ppm = options.disk.sync_error_ppm = options.disk.read_error_ppm = 0;
  options.disk.short_ppm = options.disk.slow_read_ppm = 0;
  options.disk.slow_read_delay_max = defaults.disk.slow_read_delay_max;
  // The script has a step for each operation that failed on a full disk, so no real limit is
  // needed. An unreachable capacity keeps the `little_room` checker enabled.
  if (options.disk.capacity_bytes != 0 || options.disk.weak_capacity_bytes != 0) {
    options.disk.capacity_bytes = 1'000'000'000;
  }
  options.disk.weak_nodes = 0;
  options.disk.weak_capacity_bytes = 0;
  options.disk.weak_delay = Duration{0};
  options.faults = FaultOptions{};
  options.clock.tick = options.clock.wake_delay_max = options.disk.background_delay = Duration{0};
  options.workload = defaults.workload;
  options.safety_only = false;  // A schedule file cannot express this option.
  options.chaos = Duration{0};
  return options;
}

/// Returns a step that reseeds the random generators, as a fork did in the original run.
Step redraw(u64 seed, VirtualTime at) {
  Step step{Verb::redraw};
  step.args<scenario::ReseedArgs>().seed = seed;
  step.not_before = at;
  return step;
}

}  // namespace

void Recorder::narrate(const World& world, std::string_view) { record_healing(world); }

// Adds steps for the effects of healing that emit no event: it frees space and clears faults on all
// disks.
void Recorder::record_healing(const World& world) {
  if (!world.healed() || steps_before_healing_ != SIZE_MAX) return;
  steps_before_healing_ = steps_.size();
  if (!world.system().faults->supports(FaultClass::disk_full)) return;
  const EventId last = steps_.empty() ? EventId{} : steps_.back().event;
  for (const Verb verb : {Verb::free, Verb::heal_disk}) {
    Step step{verb};
    step.all_nodes = true;
    step.not_before = world.now();
    steps_.push_back(RecordedStep{.step = std::move(step), .event = last});
  }
}

void Recorder::event(const World& world, const StepRecord& record) {
  record_healing(world);
  count_sends(record);
  if (std::exchange(is_next_crash_recorded_, false)) return;
  if (const auto& trigger = world.supervisor().fired_trigger();
      trigger && trigger->effect == kCallEffect) {  // The crash must be armed before this step.
    add(record, trigger->crash == CrashKind::process ? Verb::crash : Verb::power_cut,
        scenario::CrashArgs{.trigger = "before call", .nth = trigger->nth});
    is_next_crash_recorded_ = true;
  }
  if (const auto& trigger = world.supervisor().fired_trigger();
      trigger && world.cosimulation() != nullptr) {
    // A trigger still hits its effect when other steps move. It is armed in the instant of the
    // effect, which is reported a nanosecond later.
    add(record, trigger->crash == CrashKind::process ? Verb::crash : Verb::power_cut,
        scenario::CrashArgs{.trigger = (trigger->before ? "before " : "after ") + trigger->effect});
    steps_.back().step.not_before = record.at - nanoseconds(1);
    is_next_crash_recorded_ = true;
  }
  const auto* boot = std::get_if<NodeBooted>(&record.what);
  if (boot != nullptr && boot->start > 1) {
    const Host& host = world.host(record.node);
    add(record, Verb::restart,
        scenario::RestartArgs{.bootstrap = host.starts_with_bootstrap,
                              .uses_wrong_member_list = host.has_wrong_member_list});
  }
  const Overloaded add_step{
      [&](const DeadlineReached&) { add(record, Verb::wake); },
      [&](const FrameDelivered& e) { add_message(record, e); },
      [&](const StreamUp& e) { add_link_step(record, Verb::stream_up, e.peer); },
      [&](const StreamDown& e) { add_link_step(record, Verb::stream_down, e.peer); },
      [&](const DiskOpFinished& e) { add_disk_op(record, e); },
      [&](const ReadFinished& e) { add_read(world, record, e); },
      [&](const DiskFilled& e) { add(record, e.over ? Verb::free : Verb::fill); },
      [&](const SectorFaultInjected& e) { add_sector_fault(record, e); },
      [&](const RequestArrived& e) { add_request(world, record, e); },
      [&](const ClientDisconnected& e) { add_disconnect(world, record, e.connection); },
      [&](const DriftChanged& e) { add(record, Verb::drift, ClockArgs{.drift_ppm = e.ppm}); },
      [&](const ClockJumped& e) {
        add(record, Verb::jump,
            ClockArgs{.jump_ms = e.by.value / scenario::kNanosecondsPerMs,
                      .jump_ns = e.by.value % scenario::kNanosecondsPerMs});
      },
      [](const auto&) {}};
  std::visit(add_step, record.what);
  add_node_event(world, record);
  add_disk_damage(world, record);
  if (read_scheduling_ == ReadScheduling::manual_scheduling) track_issued_reads(record);
}

/// Records node-level events: crashes, upgrades, wipes, tampering and scripted inputs.
void Recorder::add_node_event(const World& world, const StepRecord& record) {
  if (const auto* crash = std::get_if<NodeCrashed>(&record.what)) {
    add_crash(world, record, crash->kind == CrashKind::process ? Verb::crash : Verb::power_cut);
  }
  if (const auto* upgraded = std::get_if<NodeUpgraded>(&record.what)) {
    add_crash(world, record, Verb::upgrade);
    steps_.back().step.args<scenario::CrashArgs>().version = upgraded->version;
  }
  if (const auto* scripted = std::get_if<ScriptedInputInjected>(&record.what)) {
    if (scripted->input == ScriptedInput::campaign) {
      add(record, Verb::campaign, scenario::CampaignArgs{.pre_vote = false});
    } else if (scripted->input == ScriptedInput::compact) {
      add(record, Verb::compact, scenario::CompactArgs{.up_to = scripted->up_to.value});
    } else {
      add(record, Verb::stop);
    }
  }
  if (const auto* permanent = std::get_if<NodeFailedPermanently>(&record.what)) {
    add(record, Verb::fail_permanently).args<scenario::PermanentFaultArgs>().fault =
        name_of(permanent->fault);
  }
  if (std::holds_alternative<NodeWiped>(record.what)) add(record, Verb::wipe);
  if (const auto* tampered = std::get_if<NodeTampered>(&record.what)) {
    constexpr std::array kVerbs{Verb::copy, Verb::roll_back, Verb::diverge};
    add(record, kVerbs.at(static_cast<std::size_t>(tampered->how)));
  }
}

void Recorder::add_disk_damage(const World& world, const StepRecord& record) {
  if (const auto* rot = std::get_if<DiskBitFlipped>(&record.what)) {
    add(record, Verb::rot,
        DamageArgs{.file = bitcask::file_name(rot->file), .offset = rot->offset});
  }
  if (const auto* range = std::get_if<RangeDamaged>(&record.what)) {
    constexpr std::array kVerbs{Verb::zero_range, Verb::stale_range, Verb::truncate_file};
    add_crash(world, record, Verb::power_cut);
    add(record, kVerbs.at(static_cast<std::size_t>(range->fault)),
        DamageArgs{.file = bitcask::file_name(range->file),
                   .offset = range->offset,
                   .length = range->bytes});
  }
  if (const auto* lost = std::get_if<FileLost>(&record.what)) {
    add(record, Verb::lose_file, DamageArgs{.file = bitcask::file_name(lost->file)});
  }
}

void Recorder::count_sends(const StepRecord& record) {
  for (const node::Send& send : record.effects->sends) {
    std::vector<std::byte> frame{send.frame.begin(), send.frame.end()};
    const u64 count = send_counts_[{record.node, send.to, std::string{frame_name(send.frame)}}] +=
        1;
    const MessageKey sent{
        .by = record.event, .from = record.node, .to = send.to, .frame = frame_hash(frame)};
    sequence_numbers_.try_emplace(sent, count);
    if (send.channel == node::Channel::datagram) datagram_kinds_.emplace(frame_name(send.frame));
    sent_frames_by_event_[record.event].emplace_back(send.to, std::move(frame));
  }
}

Step& Recorder::add(const StepRecord& record, Verb verb) {
  steps_.push_back({.step = step_of(verb, record.node.value, record.at), .event = record.event});
  return steps_.back().step;
}

Step& Recorder::add_link_step(const StepRecord& record, Verb verb, NodeId peer) {
  Step& step = add(record, verb);
  step.nodes.clear();
  step.links.push_back({.from = to_node_ref(peer), .to = to_node_ref(record.node)});
  return step;
}

// Finds the original frame and the bit that flipped in transit. The result points into
// `sent_frames_by_event_`.
std::optional<Recorder::FlippedFrame> Recorder::undo_frame_bit_flip(NodeId to, EventId cause,
                                                                    Bytes received_bytes) const {
  const auto sent = sent_frames_by_event_.find(cause);
  if (sent == sent_frames_by_event_.end()) return std::nullopt;
  for (const auto& [receiver, bytes] : sent->second) {
    if (receiver != to || bytes.size() != received_bytes.size()) continue;
    int flipped = 0;
    u64 bit = 0;
    for (std::size_t at = 0; at < bytes.size(); ++at) {
      const auto difference = std::to_integer<unsigned>(bytes[at] ^ received_bytes[at]);
      if (difference == 0) continue;
      flipped += std::popcount(difference);
      bit = at * 8 + static_cast<u64>(std::countr_zero(difference));
    }
    if (flipped == 1) return FlippedFrame{.sent = bytes, .bit = bit};
  }
  return std::nullopt;
}

// If this message was delivered before, the earlier step becomes a `duplicate`, which leaves a copy
// on the link.
void Recorder::add_message(const StepRecord& record, const FrameDelivered& frame) {
  const auto flipped =
      frame.damaged ? undo_frame_bit_flip(record.node, record.cause, record.bytes) : std::nullopt;
  if (frame.damaged && !flipped) return;
  const Bytes sent_bytes = flipped ? flipped->sent : record.bytes;
  auto& message = add_link_step(record, Verb::deliver, frame.from).args<MessageArgs>();
  message.type = frame_name(sent_bytes);
  message.frame = frame_hash(sent_bytes);
  if (flipped) message.flipped_bit = flipped->bit;
  if (frame.impossible != ForgedMessage::none) message.impossible = name_of(frame.impossible);
  const MessageKey sent{
      .by = record.cause, .from = frame.from, .to = record.node, .frame = message.frame};
  if (const auto ordinal_entry = sequence_numbers_.find(sent);
      ordinal_entry != sequence_numbers_.end()) {
    message.ordinal = ordinal_entry->second;
  }
  const auto [previous_delivery, first] =
      delivery_step_by_message_.try_emplace(sent, steps_.size() - 1);
  if (first) return;
  steps_[previous_delivery->second].step.verb = Verb::duplicate;
  previous_delivery->second = steps_.size() - 1;
}

void Recorder::add_disk_op(const StepRecord& record, const DiskOpFinished& done) {
  auto& finish = add(record, Verb::finish).args<scenario::FinishDiskOpArgs>();
  // Identify only the disk queue, not the operation: a shrunk run issues different operations.
  finish.lane = name_of(done.lane);
  if (done.refused) finish.error = name_of(done.error);
}

void Recorder::add_sector_fault(const StepRecord& record, const SectorFaultInjected& sector_fault) {
  constexpr std::array kVerbs{Verb::bad_sector, Verb::stale_read, Verb::misdirected_read,
                              Verb::misdirected_write};
  const Verb verb = kVerbs.at(static_cast<std::size_t>(sector_fault.kind));
  auto& damage = add(record, verb).args<DamageArgs>();
  damage.file = bitcask::file_name(sector_fault.file);
  damage.offset = sector_fault.offset;
  damage.once = sector_fault.once;
  if (sector_fault.kind == SectorFaultKind::bad_sector) {
    damage.offset += static_cast<u64>(std::countr_zero(sector_fault.sectors)) * kSectorBytes;
  }
  if (verb != Verb::misdirected_read && verb != Verb::misdirected_write) return;
  damage.other_file = bitcask::file_name(sector_fault.other);
  damage.other_offset = sector_fault.other_offset;
}

// Reads may be instant on replay, so the node may have issued disk operations that it had not in
// the original run. The step therefore records which disk queues had an operation in flight.
void Recorder::add_crash(const World& world, const StepRecord& record, Verb verb) {
  auto& crash = add(record, verb).args<scenario::CrashArgs>();
  crash.keep = record.kept;
  const u8 lanes = world.host(record.node).disk.in_flight_at_crash();
  if (lanes != kAllLanes) crash.in_flight_lane = scenario::kInFlightLaneWords[lanes];
}

void Recorder::add_request(const World& world, const StepRecord& record,
                           const RequestArrived& request) {
  std::vector<std::string_view> words;
  world.history().words(world.history().operation(request.operation), words);
  auto& proposal = add(record, Verb::propose).args<scenario::RequestArgs>();
  proposal.command.assign(words.begin(), words.end());
  proposal.name = name_of(request.operation);
  proposal.client = request.connection;
  last_operation_[request.connection] = request.operation;
}

// Records a client disconnect, unless the client already has its reply.
void Recorder::add_disconnect(const World& world, const StepRecord& record, u64 connection) {
  const auto pending = last_operation_.find(connection);
  if (pending == last_operation_.end()) return;
  if (world.history().operation(pending->second).outcome == Outcome::ok) return;
  add(record, Verb::give_up, scenario::RequestArgs{.name = name_of(pending->second)});
  steps_.back().step.nodes.clear();
}

std::vector<Step> Recorder::drop_undelivered_steps() const {
  std::vector<Step> drops;
  for (const std::string& kind : datagram_kinds_) {
    drops.emplace_back(Verb::drop).args<MessageArgs>() = {.type = kind, .all = true};
  }
  return drops;
}

RecordedRun Recorder::recording(const scenario::Scenario& original, const WorldOptions& options,
                                bool until_healing) const {
  RecordedRun result;
  result.options = without_randomness(options);
  scenario::Scenario& scenario = result.scenario;
  scenario.story = original.story;
  scenario.nodes = options.nodes;
  scenario.seed = options.seed;
  scenario.start = options.start;
  scenario.versions = options.versions;
  scenario.recorded = true;
  scenario.held_disk_op_is_in_flight = true;
  scenario.heal = until_healing;
  scenario.manual_scheduling = {"timers", "messages", "disks"};
  if (options.system->traits.uses_peer_connections) {
    scenario.manual_scheduling.emplace_back("streams");
  }
  if (read_scheduling_ == ReadScheduling::manual_scheduling) {
    scenario.manual_scheduling.emplace_back("reads");
  }
  const std::size_t end =
      until_healing ? std::min(steps_before_healing_, steps_.size()) : steps_.size();
  auto fork = original.deviations.forks.begin();
  for (std::size_t at = 0; at < end; ++at) {
    for (; fork != original.deviations.forks.end() && steps_[at].event.value > fork->event;
         ++fork) {
      scenario.script.push_back(redraw(fork->seed, steps_[at].step.not_before));
    }
    scenario.script.push_back(steps_[at].step);
  }
  return result;
}

}  // namespace snowflk::sim::search
