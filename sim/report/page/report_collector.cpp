#include "sim/report/page/report_collector.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/base/step_view.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/report/page/event_text.hpp"
#include "sim/report/page/node_facts.hpp"
#include "sim/report/story/actor.hpp"
#include "sim/report/story/phrases.hpp"

namespace snowflk::sim::page {
namespace {

/// Only this many entries show their command, or a long log would dominate the report's size.
constexpr u64 kCommandsShown = 1000;

static_assert(std::variant_size_v<EventPayload> < kFaultEventBit);

/// The names of a variant's alternatives, in order.
template <class... T>
std::vector<std::string_view> names_of(std::type_identity<std::variant<T...>>) {
  return {T::kName...};
}

u8 kind_of(const EventPayload& what) {
  const bool is_fault = !std::holds_alternative<NodeResumed>(what) && !story::phrase(what).empty();
  return static_cast<u8>(what.index() | (is_fault ? kFaultEventBit : 0U));
}

EventImportance importance_of(const StepRecord& record, const Event& event) {
  if ((event.kind & kFaultEventBit) != 0 || event.text.contains("prints: ")) {
    return EventImportance::notable;
  }
  if (event.peer == 0) {
    const bool is_boot_or_heal = record.booted || std::holds_alternative<Healed>(record.what);
    return event.text.empty() && !is_boot_or_heal ? EventImportance::routine
                                                  : EventImportance::notable;
  }
  if (!record.effects->events.empty() || event.answer == Answer::refused) {
    return EventImportance::notable;
  }
  return is_background_message(record.bytes) ? EventImportance::routine : EventImportance::quiet;
}

}  // namespace

ReportCollector::ReportCollector(const ReportCollector& other, const scenario::Scenario& scenario,
                                 std::size_t steps_done)
    : scenario_(scenario),
      data_(other.data_),
      tracked_nodes_(other.tracked_nodes_),
      next_step_(steps_done),
      messages_(other.messages_),
      client_operations_(other.client_operations_) {}

void ReportCollector::event(const World& world, const StepRecord& record) {
  if (const auto& numbers = world.replay().numbers; !numbers.empty() && data_.events() == 0) {
    data_ = PageData{numbers};
    tracked_nodes_.resize(numbers.size() + 1);
  }
  Event event{.microseconds = static_cast<u64>(record.at.value) / 1000,
              .node = data_.lane(record.node),
              .kind = kind_of(record.what),
              .text = event_text(world, record)};
  if (first_probe_event_ != 0) {
    const u32 cause = messages_.report_event_number(record.cause);
    if (cause != 0) event.before = data_.events() + 1 - cause;
  } else if (record.cause.value != 0) {
    event.before = number(record.event.value - record.cause.value);
  }
  if (const auto* frame = std::get_if<FrameDelivered>(&record.what)) {
    event.peer = data_.lane(frame->from);
    read_message(world, record.bytes, data_, event);
  }
  event.weight = importance_of(record, event);
  if (record.stepped && !event.text.contains("prints: ")) {
    if (const auto is_notable = world.host(record.node).description().notes(record).is_notable) {
      event.weight =
          *is_notable ? EventImportance::notable : std::max(event.weight, EventImportance::quiet);
    }
  }
  data_.add(event);
  messages_.observe(world, record, event, data_);
  record_client_operation(record);
  if (!record.node.nobody()) {
    record_log(world, record);
    record_node(world, record.node);
    DirectoryView& directory = tracked_nodes_[data_.lane(record.node)].directory;
    if (directory.observe(world.host(record.node), record)) record_files(world, record.node);
  }
  const bool is_heal_event = std::holds_alternative<Healed>(record.what);
  if ((event.kind & kFaultEventBit) != 0 || is_heal_event || record.booted || record.stopped) {
    record_world(world);
  }
}

void ReportCollector::narrate(const World& world, std::string_view text) {
  on_world_modified(world);
  const auto& script = scenario_.script;
  while (next_step_ < script.size() && script[next_step_].note.empty()) next_step_ += 1;
  NoteKind kind = NoteKind::remark;
  if (next_step_ < script.size() && script[next_step_].note == text) {
    kind = script[next_step_].verb == scenario::Verb::expect ? NoteKind::claim : NoteKind::passage;
    next_step_ += 1;
  }
  data_.add_note(text, kind, static_cast<u64>(std::max(world.now(), probe_time_).value) / 1000);
}

void ReportCollector::on_world_modified(const World& world) {
  data_.end_event();
  if (first_probe_event_ != 0) return;  // Keep showing the failed probe's copy of the world.
  record_world(world);
  messages_.update_held_messages(world, data_);
}

void ReportCollector::ended(const World& world) {
  on_world_modified(world);
  if (first_probe_event_ != 0) messages_.end_probe(probe_time_);
  messages_.end(world, data_);
  for (const OperationId id : world.system().checking->highlighted_operations(world)) {
    if (id.value < client_operations_.size()) client_operations_[id.value].named = 1;
  }
}

void ReportCollector::probe_action(const World& copy, std::string_view text) {
  probe_time_ = copy.now();
  data_.add({.microseconds = static_cast<u64>(copy.now().value) / 1000,
             .kind = std::variant_size_v<EventPayload>,
             .text = std::string{text}});
  record_world(copy);
  if (first_probe_event_ != 0) return;
  first_probe_event_ = data_.events();
  messages_.begin_probe(first_probe_event_);
  // Earlier stages of the probe are not shown, but may have appended log entries.
  for (const NodeId node : copy.nodes()) record_entries(copy, node, {}, LogIndex{UINT32_MAX});
}

void ReportCollector::probe_event(const World& copy, const StepRecord& record) {
  probe_time_ = record.at;
  messages_.add_probe_event(record.event, data_.events() + 1);
  ReportCollector::event(copy, record);
  // A single-node probe omits most disk events, so the file list must be reread.
  if (record.event.value == 0) record_files(copy, record.node);
}

void ReportCollector::record_world(const World& world) {
  if (world.healed()) data_.mark_end_of_faults();
  record_links(world);
  for (const NodeId node : world.nodes()) {
    if (world.host(node).starts == 0) continue;
    record_node(world, node);
    record_files(world, node);
  }
}

void ReportCollector::record_timer(const World& world, NodeId node) {
  const Host& host = world.host(node);
  const auto raft = host.replica().view();
  const bool has_election_timer = host.running && raft && raft->role != raft::Role::leader;
  const Instant timer =
      host.replica().raft() != nullptr ? host.replica().raft()->deadline() : host.deadline;
  const Instant election_deadline = has_election_timer ? timer : kNever;
  if (std::exchange(tracked_nodes_[data_.lane(node)].election_deadline, election_deadline) ==
      election_deadline) {
    return;
  }
  const Duration time_remaining = host.clock.when(election_deadline, world.now()) - world.now();
  data_.set_timer(data_.lane(node),
                  election_deadline == kNever ? 0 : static_cast<u64>(time_remaining.value) / 1000);
}

void ReportCollector::record_files(const World& world, NodeId node) {
  data_.set_files(data_.lane(node),
                  tracked_nodes_[data_.lane(node)].directory.files(world.host(node)));
}

void ReportCollector::record_node(const World& world, NodeId node) {
  const u8 lane = data_.lane(node);
  const NodeDisplayState display_state = display_state_of(world, node, data_);
  data_.set_node(lane, display_state);
  record_timer(world, node);
  const std::array<u32, 3> keys_version{display_state.applied, display_state.keys,
                                        display_state.standing};
  // A node without Raft has no applied index to signal a change, so always reread its keys.
  if (std::exchange(tracked_nodes_[lane].keys_version, keys_version) != keys_version ||
      !world.raft(node)) {
    data_.set_keys(lane, keys_of(world.host(node)));
  }
}

void ReportCollector::record_entries(const World& world, NodeId node, LogIndex first,
                                     LogIndex last) {
  const story::Actor actor = story::actor_of(world, node);
  if (!actor.raft) return;
  const raft::Log& log = *actor.raft->log;
  last = std::min(last, log.last_index());
  for (LogIndex index = std::max(first, log.first_index()); index <= last; index = index.next()) {
    const u32 term = number(log.term_at(index).value);
    if (index.value > kCommandsShown) {
      data_.set_entry(data_.lane(node), number(index.value), term);
    } else {
      data_.set_command(data_.lane(node), number(index.value), term,
                        story::describe_log_entry(actor, index));
    }
  }
}

void ReportCollector::record_log(const World& world, const StepRecord& record) {
  const auto raft = world.raft(record.node);
  if (!raft) return;
  const raft::Log& log = *raft->log;
  const auto note = [&](LogIndex first, LogIndex last) {
    record_entries(world, record.node, first, last);
  };
  if (!std::exchange(tracked_nodes_[data_.lane(record.node)].is_initial_log_recorded, true)) {
    return note(log.first_index(), log.last_index());
  }
  for (const node::Event& event : record.effects->events) {
    if (get_event_if<node::Started>(event) != nullptr) note(log.first_index(), log.last_index());
    const auto* appended = get_event_if<raft::EntriesAppended>(event);
    if (appended != nullptr) note(appended->first, appended->first + (appended->count - 1));
  }
}

void ReportCollector::record_links(const World& world) {
  for (u32 from = 1; from <= world.size(); ++from) {
    u32 to = 0;
    for (u32 other = 1; other <= world.size(); ++other) {
      if (other == from) continue;
      const bool open =
          world.links().network().link(NodeId{from}, NodeId{other}) == LinkState::open;
      if (!open) to |= 1U << (other - 1);
    }
    data_.set_unreachable_nodes(from, to);
  }
}

/// Records client operations. A scripted one has no Invoked event, so it starts when its request
/// arrives.
void ReportCollector::record_client_operation(const StepRecord& record) {
  const auto ensure_operation_row = [&](OperationId id, u32 client) -> ClientOperationRow& {
    if (client_operations_.size() <= id.value) client_operations_.resize(id.value + 1);
    ClientOperationRow& call = client_operations_[id.value];
    if (call.invoked == 0) call = {.invoked = data_.events(), .client = client};
    return call;
  };
  if (const auto* invoked = std::get_if<Invoked>(&record.what)) {
    ensure_operation_row(invoked->operation, invoked->client);
  } else if (const auto* request = std::get_if<RequestArrived>(&record.what)) {
    ensure_operation_row(request->operation, request->client);
  } else if (const auto* returned = std::get_if<Returned>(&record.what)) {
    ClientOperationRow& call = ensure_operation_row(returned->operation, returned->client);
    call.returned = data_.events();
    call.outcome = static_cast<u8>(returned->outcome);
  }
}

std::string ReportCollector::finish(std::string_view header_fields) {
  messages_.finish(data_);
  data_.set_client_operations(std::move(client_operations_));
  std::vector<std::string_view> messages = message_names();
  auto custom_names = custom_message_names(scenario_.user_code);
  if (allows_any_message(custom_names)) custom_names = data_.message_names();
  messages.insert(messages.end(), custom_names.begin(), custom_names.end());
  std::vector<std::string_view> kinds = names_of(std::type_identity<EventPayload>{});
  kinds.emplace_back("probe");
  std::string extended_header{header_fields};
  // Tells the viewer not to draw terms and logs.
  if (!scenario_.system().has_properties(PropertyFamily::raft)) {
    extended_header += R"(,"store":true)";
  }
  if (first_probe_event_ != 0) {
    extended_header += R"(,"in_trial":true,"probe_from":)" + std::to_string(first_probe_event_);
  }
  return data_.pack(extended_header, {.kinds = kinds, .messages = messages});
}

}  // namespace snowflk::sim::page
