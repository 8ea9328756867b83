#include "sim/page/columns.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/base/frames_seen.hpp"
#include "sim/page/event_text.hpp"
#include "sim/protocol/protocol_node.hpp"
#include "sim/story/actor.hpp"
#include "sim/story/entries.hpp"
#include "sim/story/phrases.hpp"

namespace snowflk::sim::page {
namespace {

/// Only the cells of a short log have room for their commands.
constexpr u64 kCommandsShown = 12;

static_assert(std::variant_size_v<Happening> < kFault);

/// The names of a variant's alternatives, in order.
template <class... T>
constexpr std::array<std::string_view, sizeof...(T)> names_of(
    std::type_identity<std::variant<T...>>) {
  return {T::kName...};
}

/// The messages of a user's Raft come after all of ours.
u8 place_of(Bytes frame) {
  if (const auto message = user_message_in(frame)) {
    return static_cast<u8>(1 + wire::kFrameKinds.size() + message->place);
  }
  const wire::FrameKind kind = peek_kind(frame).value_or(wire::FrameKind{});
  const auto found = std::ranges::find(wire::kFrameKinds, kind);
  return found == wire::kFrameKinds.end() ? u8{0}
                                          : static_cast<u8>(found - wire::kFrameKinds.begin() + 1);
}

u8 kind_of(const Happening& what) {
  const bool is_fault = !std::holds_alternative<NodeResumed>(what) && !story::phrase(what).empty();
  return static_cast<u8>(what.index() | (is_fault ? kFault : 0U));
}

u32 number(u64 value) { return static_cast<u32>(value); }

Answer answer_of(bool granted) { return granted ? Answer::granted : Answer::refused; }

Weight weight_of(const StepRecord& record, const Event& event) {
  if ((event.kind & kFault) != 0 || event.text.contains("prints: ")) return Weight::notable;
  if (event.peer == 0) {
    const bool begins = record.booted || std::holds_alternative<Healed>(record.what);
    return event.text.empty() && !begins ? Weight::routine : Weight::notable;
  }
  if (!record.effects->events.empty() || event.answer == Answer::refused) return Weight::notable;
  return is_housekeeping(record.bytes) ? Weight::routine : Weight::quiet;
}

u8 work_of(const node::Node& node) {
  const auto bit = [](bool does, Work work) { return does ? 1U << static_cast<u8>(work) : 0U; };
  return static_cast<u8>(bit(node.is_snapshotting(), Work::snapshot) |
                         bit(node.is_merging(), Work::merge) |
                         bit(node.is_installing(), Work::install) |
                         bit(node.is_repairing(), Work::repair) | bit(node.is_full(), Work::full));
}

NodeRow row_of_raft(const std::optional<RaftView>& raft, story::Standing standing) {
  NodeRow row;
  row.standing = static_cast<u8>(standing);
  if (!raft) return row;
  row.term = number(raft->term.value);
  row.vote = static_cast<u8>(raft->vote.value);
  row.leader = static_cast<u8>(raft->leader.value);
  row.commit = number(raft->commit.value);
  row.first = number(raft->log->first_index().value);
  row.last = number(raft->log->last_index().value);
  return row;
}

NodeRow row_of_protocol(const ProtocolNode& node, story::Standing standing) {
  NodeRow row = row_of_raft(node.view(), standing);
  row.applied = number(node.registers().applied().value);
  row.durable = std::min(row.last, number(node.storage().durable_index().value));
  row.keys = number(node.registers().values().size());
  return row;
}

}  // namespace

void read_message(Bytes bytes, Event& event) {
  const wire::FrameKind kind = peek_kind(bytes).value_or(wire::FrameKind{});
  event.message = place_of(bytes);
  if (event.message > wire::kFrameKinds.size()) event.answer = Answer::opaque;
  wire::visit_kind(kind, [&]<class T>(std::type_identity<T>) {
    if constexpr (std::is_same_v<T, wire::AppendEntriesView>) {
      const auto message = fields_in<raft::AppendEntries>(bytes);
      if (message) event.entries = static_cast<u8>(std::min<u64>(message->entry_count, UINT8_MAX));
    } else if constexpr (std::is_same_v<T, raft::AppendEntriesReply>) {
      if (const auto message = fields_in<T>(bytes)) event.answer = answer_of(message->success);
    } else if constexpr (requires(T message) { message.vote_granted; }) {
      if (const auto message = fields_in<T>(bytes)) event.answer = answer_of(message->vote_granted);
    }
  });
}

bool is_housekeeping(Bytes frame) {
  constexpr std::array<std::string_view, 9> kNames{"introduction", "directories",  "ping",
                                                   "room",         "compare",      "compare_reply",
                                                   "compared",     "acknowledged", "replicates"};
  return std::ranges::find(kNames, name_of(peek_kind(frame).value_or(wire::FrameKind{}))) !=
         kNames.end();
}

std::vector<std::string_view> message_names() {
  std::vector<std::string_view> names{""};
  for (const wire::FrameKind kind : wire::kFrameKinds) names.push_back(name_of(kind));
  return names;
}

NodeRow row_of(const node::Node& state, story::Standing standing) {
  NodeRow row = row_of_raft(view_of(state.raft()), standing);
  row.work = work_of(state);
  if (state.raft() == nullptr) return row;
  row.snapshot = number(state.store().snapshot().value);
  row.applied = number(state.applied_index().value);
  row.durable = number(state.durable_index().value);
  row.keys = number(state.replica().records().size());
  return row;
}

void Columns::event(const World& world, const StepRecord& record) {
  if (const auto& numbers = world.replay().numbers(); !numbers.empty() && data_.events() == 0) {
    data_ = PageData{numbers};
    seen_.resize(numbers.size() + 1);
  }
  Event event{.microseconds = static_cast<u64>(record.at.value) / 1000,
              .node = data_.lane(record.node),
              .kind = kind_of(record.what),
              .text = event_text(world, record)};
  if (record.cause.value != 0) event.before = number(record.event.value - record.cause.value);
  if (const auto* frame = std::get_if<FrameDelivered>(&record.what)) {
    event.peer = data_.lane(frame->from);
    read_message(record.bytes, event);
  }
  event.weight = weight_of(record, event);
  data_.add(event);
  note_messages(record, event);
  note_call(record);
  if (!record.node.nobody()) {
    note_log(world, record);
    note_node(world, record.node);
    DirectoryView& directory = seen_[data_.lane(record.node)].directory;
    if (directory.observe(world.host(record.node), record)) note_files(world, record.node);
  }
  const bool heals = std::holds_alternative<Healed>(record.what);
  if ((event.kind & kFault) != 0 || heals || record.booted || record.stopped) note_world(world);
}

void Columns::say(const World& world, std::string_view text) {
  touched(world);
  const auto& script = scenario_.script;
  while (next_step_ < script.size() && script[next_step_].note.empty()) next_step_ += 1;
  NoteKind kind = NoteKind::remark;
  if (next_step_ < script.size() && script[next_step_].note == text) {
    kind = script[next_step_].verb == scenario::Verb::expect ? NoteKind::claim : NoteKind::passage;
    next_step_ += 1;
  }
  data_.add_note(text, kind, static_cast<u64>(world.now().value) / 1000);
}

void Columns::touched(const World& world) {
  data_.end_event();
  note_world(world);
}

void Columns::note_world(const World& world) {
  if (world.healed()) data_.set_healing();
  note_links(world);
  for (const NodeId node : world.nodes()) {
    if (world.host(node).starts == 0) continue;
    note_node(world, node);
    note_files(world, node);
  }
}

void Columns::note_timer(const World& world, NodeId node) {
  const Host& host = world.host(node);
  const auto raft = host.node.view();
  const bool waits = host.running && raft && raft->role != raft::Role::leader;
  const Instant timer = host.node.raft() != nullptr ? host.node.raft()->deadline() : host.deadline;
  const Instant election = waits ? timer : kNever;
  if (std::exchange(seen_[data_.lane(node)].election, election) == election) return;
  const Duration left = host.clock.when(election, world.now()) - world.now();
  data_.set_timer(data_.lane(node), election == kNever ? 0 : static_cast<u64>(left.value) / 1000);
}

void Columns::note_files(const World& world, NodeId node) {
  data_.set_files(data_.lane(node), seen_[data_.lane(node)].directory.files(world.host(node)));
}

void Columns::note_node(const World& world, NodeId node) {
  const story::Actor actor = story::actor_of(world, node);
  SNOWFLK_ASSERT(actor.state != nullptr || actor.protocol != nullptr);
  NodeRow row = actor.state != nullptr ? row_of(*actor.state, actor.standing)
                                       : row_of_protocol(*actor.protocol, actor.standing);
  if (!world.is_up(node)) row.work = 0;
  if (actor.raft) {
    row.vote = data_.lane(actor.raft->vote);
    row.leader = data_.lane(actor.raft->leader);
  }
  data_.set_node(data_.lane(node), row);
  note_timer(world, node);
}

void Columns::note_log(const World& world, const StepRecord& record) {
  const auto raft = world.raft(record.node);
  if (!raft) return;
  const raft::Log& log = *raft->log;
  const auto note = [&](LogIndex first, LogIndex last) {
    for (LogIndex index = first; index <= last && index <= log.last_index(); index = index.next()) {
      const u32 term = number(log.term_at(index).value);
      if (index.value > kCommandsShown) {
        data_.set_entry(data_.lane(record.node), number(index.value), term);
      } else {
        const story::Actor actor = story::actor_of(world, record.node);
        data_.set_command(data_.lane(record.node), number(index.value), term,
                          story::phrase_entry(actor, index));
      }
    }
  };
  if (!std::exchange(seen_[data_.lane(record.node)].has_log, true)) {
    return note(log.first_index(), log.last_index());
  }
  for (const node::Event& event : record.effects->events) {
    if (const auto* own = std::get_if<node::NodeEvent>(&event)) {
      if (std::holds_alternative<node::Started>(*own)) note(log.first_index(), log.last_index());
    }
    const auto* of_raft = std::get_if<raft::Event>(&event);
    const auto* appended =
        of_raft == nullptr ? nullptr : std::get_if<raft::EntriesAppended>(of_raft);
    if (appended != nullptr) note(appended->first, appended->first + (appended->count - 1));
  }
}

/// Only at the end it is known which messages never arrived.
void Columns::note_messages(const StepRecord& record, const Event& event) {
  first_sent_.push_back(sent_.size());
  for (std::size_t at = 0; at < record.notes.size(); ++at) {
    const node::Send& send = record.effects->sends[at];
    Sent sent;
    sent.event = data_.events();
    sent.to = static_cast<u8>(send.to.value);
    sent.message = place_of(send.frame);
    sent.fate = static_cast<u8>(record.notes[at].fate);
    sent_.push_back(sent);
  }
  if (event.peer == 0 || event.before == 0 || event.before >= data_.events()) return;
  const std::size_t cause = data_.events() - event.before;
  for (std::size_t at = first_sent_[cause]; at < first_sent_[cause + 1]; ++at) {
    Sent& sent = sent_[at];
    if (sent.arrived || sent.to != event.node || sent.message != event.message) continue;
    sent.arrived = true;
    return;
  }
}

void Columns::note_links(const World& world) {
  for (u32 from = 1; from <= world.size(); ++from) {
    u16 to = 0;
    for (u32 other = 1; other <= world.size(); ++other) {
      if (other == from) continue;
      const bool open =
          world.links().network().link(NodeId{from}, NodeId{other}) == LinkState::open;
      if (!open) to = static_cast<u16>(to | 1U << (other - 1));
    }
    data_.set_cut(from, to);
  }
}

/// An operation of a script begins with its request.
void Columns::note_call(const StepRecord& record) {
  const auto begun = [&](OperationId id, u32 client) -> CallRow& {
    if (calls_.size() <= id.value) calls_.resize(id.value + 1);
    CallRow& call = calls_[id.value];
    if (call.invoked == 0) call = {.invoked = data_.events(), .client = client};
    return call;
  };
  if (const auto* invoked = std::get_if<Invoked>(&record.what)) {
    begun(invoked->operation, invoked->client);
  } else if (const auto* request = std::get_if<RequestArrived>(&record.what)) {
    begun(request->operation, request->client);
  } else if (const auto* returned = std::get_if<Returned>(&record.what)) {
    CallRow& call = begun(returned->operation, returned->client);
    call.returned = data_.events();
    call.outcome = static_cast<u8>(returned->outcome);
  }
}

std::string Columns::finish(std::string_view about) {
  for (const Sent& sent : sent_) {
    if (!sent.arrived) data_.add_lost(sent);
  }
  data_.set_calls(std::move(calls_));
  static constexpr auto kKinds = names_of(std::type_identity<Happening>{});
  std::vector<std::string_view> messages = message_names();
  if (const AnyProtocol* raft = scenario_.raft) {
    messages.insert(messages.end(), raft->messages.begin(), raft->messages.end());
  }
  return data_.pack(about, {.kinds = kKinds, .messages = messages});
}

}  // namespace snowflk::sim::page
