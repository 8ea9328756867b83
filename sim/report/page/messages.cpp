#include "sim/report/page/messages.hpp"

#include <algorithm>
#include <array>

#include "sim/base/frame_inspection.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/report/page/event_text.hpp"

namespace snowflk::sim::page {
namespace {

/// Returns the frame's index in PageNames::messages. User-defined types follow the built-in ones.
u8 message_type_index(Bytes frame) {
  if (const auto message = parse_user_message(frame)) {
    return static_cast<u8>(1 + wire::kFrameKinds.size() + message->place);
  }
  const wire::FrameKind kind = peek_kind(frame).value_or(wire::FrameKind{});
  const auto found = std::ranges::find(wire::kFrameKinds, kind);
  return found == wire::kFrameKinds.end() ? u8{0}
                                          : static_cast<u8>(found - wire::kFrameKinds.begin() + 1);
}

Answer reply_result_of(bool granted) { return granted ? Answer::granted : Answer::refused; }

u32 microseconds_between(VirtualTime from, VirtualTime to) {
  return static_cast<u32>(std::clamp<i64>(to.value / 1000 - from.value / 1000, 0, kAfterEndOfRun));
}

MessageRow row_of_frame(const World& world, NodeId from, NodeId to, Bytes frame, PageData& data) {
  Event parsed_event;
  read_message(world, frame, data, parsed_event);
  // Use the first host: in a journal replay, the sender may not be simulated.
  const auto custom_text = world.supervisor().hosts().front().description().describe_message(frame);
  return {.event = data.events(),
          .text = data.intern_text(custom_text ? *custom_text : frame_text(from, frame)),
          .to = data.lane(to),
          .message = parsed_event.message,
          .answer = parsed_event.answer,
          .entries = parsed_event.entries};
}

}  // namespace

void read_message(Bytes bytes, Event& event) {
  const wire::FrameKind kind = peek_kind(bytes).value_or(wire::FrameKind{});
  event.message = message_type_index(bytes);
  if (event.message > wire::kFrameKinds.size()) event.answer = Answer::opaque;
  wire::visit_frame_kind(kind, [&]<class T>(std::type_identity<T>) {
    if constexpr (std::is_same_v<T, wire::AppendEntriesView>) {
      const auto message = peek_fields<raft::AppendEntries>(bytes);
      if (message) event.entries = static_cast<u8>(std::min<u64>(message->entry_count, UINT8_MAX));
    } else if constexpr (std::is_same_v<T, raft::AppendEntriesReply>) {
      if (const auto message = peek_fields<T>(bytes)) {
        event.answer = reply_result_of(message->success);
      }
    } else if constexpr (requires(T message) { message.vote_granted; }) {
      if (const auto message = peek_fields<T>(bytes)) {
        event.answer = reply_result_of(message->vote_granted);
      }
    }
  });
}

void read_message(const World& world, Bytes bytes, PageData& data, Event& event) {
  read_message(bytes, event);
  const auto message = parse_user_message(bytes);
  if (message && allows_any_message(custom_message_names(world.options().user_code))) {
    event.message = static_cast<u8>(event.message + data.intern_message_name(message->name));
  }
}

bool is_background_message(Bytes frame) {
  return std::ranges::count(kBackgroundMessageNames,
                            name_of(peek_kind(frame).value_or(wire::FrameKind{}))) != 0;
}

std::vector<std::string_view> message_names() {
  std::vector<std::string_view> names{""};
  for (const wire::FrameKind kind : wire::kFrameKinds) names.push_back(name_of(kind));
  return names;
}

MessageTracker::SentIterator MessageTracker::find(const MessageRow& row, u64 frame) {
  auto same_type_message = undelivered_.end();
  auto at = std::ranges::lower_bound(undelivered_, row.event, {}, &SentMessage::event);
  for (; at != undelivered_.end() && at->event == row.event; ++at) {
    if (at->to != row.to) continue;
    if (at->frame == frame) return at;
    if (frame == 0 && (same_type_message == undelivered_.end() || at->message == row.message)) {
      same_type_message = at;
    }
  }
  return same_type_message;
}

void MessageTracker::observe(const World& world, const StepRecord& record, const Event& event,
                             PageData& data) {
  if (const auto* frame = std::get_if<FrameDelivered>(&record.what);
      frame != nullptr && event.before != 0) {
    const MessageRow row{
        .event = data.events() - event.before, .to = event.node, .message = event.message};
    const auto delivered_message = find(row, frame->damaged ? 0 : frame_hash(record.bytes));
    if (delivered_message != undelivered_.end()) undelivered_.erase(delivered_message);
  }
  for (std::size_t at = 0; at < record.notes.size(); ++at) {
    const node::Send& send = record.effects->sends[at];
    const UndeliveredMessageRow row{row_of_frame(world, record.node, send.to, send.frame, data),
                                    microseconds_between(record.at, record.notes[at].due),
                                    static_cast<u8>(record.notes[at].fate)};
    undelivered_.push_back({row, record.at, frame_hash(send.frame)});
  }
  record_newly_held_messages(world, data);
}

void MessageTracker::record_newly_held_messages(const World& world, PageData& data) {
  const auto held_messages = world.links().holds().messages();
  const auto first =
      std::ranges::upper_bound(held_messages, last_held_number_, {}, &HeldMessage::number);
  for (const HeldMessage& held : std::span{first, held_messages.end()}) {
    last_held_number_ = held.number;
    HeldMessageRow row{row_of_frame(world, held.from, held.to, held.bytes, data), data.events(),
                       data.note()};
    row.event = report_event_number(held.cause);
    currently_held_[held.number] = {held_rows_.size(), frame_hash(held.bytes)};
    held_rows_.push_back(row);
    if (const auto sent_message = find(row, frame_hash(held.bytes));
        sent_message != undelivered_.end()) {
      sent_message->fate = static_cast<u8>(SendOutcome::held);
      sent_message->remains = 1;
    }
  }
}

void MessageTracker::update_held_messages(const World& world, PageData& data) {
  const auto held_messages = world.links().holds().messages();
  std::erase_if(currently_held_, [&](const auto& held_entry) {
    if (std::ranges::binary_search(held_messages, held_entry.first, {}, &HeldMessage::number)) {
      return false;
    }
    const auto [place, frame] = held_entry.second;
    held_rows_[place].until = data.events();
    held_rows_[place].until_note = data.note();
    if (const auto sent_message = find(held_rows_[place], frame);
        sent_message != undelivered_.end()) {
      sent_message->us = microseconds_between(sent_message->at, world.now());
      sent_message->remains = 0;
    }
    return true;
  });
  record_newly_held_messages(world, data);
}

void MessageTracker::end(const World& world, PageData& data) {
  for (const auto* slots :
       {&world.links().network().messages(), &world.links().streams().messages()}) {
    for (const u64 slot : slots->slots_in_use()) {
      const Message& message = (*slots)[slot];
      Event parsed_event;
      read_message(world, message.bytes, data, parsed_event);
      const MessageRow row{.event = number(message.cause.value),
                           .to = data.lane(message.to),
                           .message = parsed_event.message};
      const auto sent_message = find(row, message.damaged ? 0 : frame_hash(message.bytes));
      if (sent_message != undelivered_.end() && !message.lost) sent_message->remains = 1;
    }
  }
}

void MessageTracker::end_probe(VirtualTime now) {
  for (SentMessage& sent : undelivered_) {
    if (sent.event < first_probe_event_ || sent.fate != static_cast<u8>(SendOutcome::sent)) {
      continue;
    }
    if (sent.us >= microseconds_between(sent.at, now)) sent.remains = 1;
  }
}

u32 MessageTracker::report_event_number(EventId id) const {
  if (id.value < first_probe_event_) return number(id.value);
  const auto found = probe_events_.find(id.value);
  return found == probe_events_.end() ? 0 : found->second;
}

void MessageTracker::finish(PageData& data) {
  data.set_messages({undelivered_.begin(), undelivered_.end()}, std::move(held_rows_));
}

}  // namespace snowflk::sim::page
