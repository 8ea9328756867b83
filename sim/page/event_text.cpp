#include "sim/page/event_text.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/base/frames_seen.hpp"
#include "sim/story/phrases.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim::page {
namespace {

void add(std::string& text, std::string_view more) {
  if (more.empty()) return;
  if (!text.empty()) text += "; ";
  text += more;
}

std::string text_of(const raft::AppendEntries& m) {
  std::string text =
      fmt::format("term {}, after {} ({}), commit {}", m.term.value, m.prev_log_index.value,
                  m.prev_log_term.value, m.leader_commit.value);
  if (m.entry_count > 0) {
    text += fmt::format(", {} {}", m.entry_count, m.entry_count == 1 ? "entry" : "entries");
  }
  return text;
}
std::string text_of(const raft::AppendEntriesReply& m) {
  if (m.success) return fmt::format("term {}, equal up to {}", m.term.value, m.match_index.value);
  return fmt::format("term {}, refused", m.term.value);
}
/// "term 3, last_log_index 17"
template <class Message>
std::string text_of(const Message& message) {
  std::string text;
  for_each_field(message, [&](std::string_view name, const auto& field) {
    if constexpr (requires { field.value; }) {
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", name, field.value);
    } else if constexpr (std::is_integral_v<std::remove_cvref_t<decltype(field)>>) {
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", name, u64{field});
    }
  });
  return text;
}

std::string text_of_frame(const FrameDelivered& frame, Bytes bytes) {
  if (frame.damaged) return "a bit of it was flipped on the way";
  if (frame.impossible != Impossible::none) {
    return fmt::format("replaced: {}", name_of(frame.impossible));
  }
  std::string text;
  const auto kind = peek_kind(bytes);
  if (!kind) return text;
  wire::visit_kind(*kind, [&]<class T>(std::type_identity<T>) {
    if constexpr (std::is_same_v<T, wire::AppendEntriesView>) {
      if (const auto message = fields_in<raft::AppendEntries>(bytes)) text = text_of(*message);
    } else if constexpr (requires(T message) { message.term; }) {
      if (const auto message = fields_in<T>(bytes)) text = text_of(*message);
    }
  });
  return text;
}

std::string text_of_call(const World& world, const StepRecord& record) {
  const auto* invoked = std::get_if<Invoked>(&record.what);
  const auto* returned = std::get_if<Returned>(&record.what);
  const auto* request = std::get_if<RequestArrived>(&record.what);
  if (invoked == nullptr && returned == nullptr && request == nullptr) return {};
  const OperationId id = invoked != nullptr    ? invoked->operation
                         : returned != nullptr ? returned->operation
                                               : request->operation;
  const History& history = world.history();
  const Operation& operation = history.operation(id);
  std::string command = story::phrase_command(history, operation);
  if (returned == nullptr) return command;
  const std::string reply = story::phrase_reply(history.reply(operation));
  return fmt::format("{}: {}{}{}", command, name_of(returned->outcome), reply.empty() ? "" : ", ",
                     reply);
}

}  // namespace

std::string frame_text(NodeId from, Bytes bytes) {
  FrameDelivered frame;
  frame.from = from;
  return text_of_frame(frame, bytes);
}

std::string event_title(const StepRecord& record) {
  if (const auto* frame = std::get_if<FrameDelivered>(&record.what)) {
    const auto kind = peek_kind(record.bytes);
    const std::string_view name = kind ? name_of(*kind) : "?";
    return fmt::format("{} from n{}", name == "?" ? "message" : name, frame->from.value);
  }
  std::string title{std::visit([](const auto& what) { return what.kName; }, record.what)};
  std::ranges::replace(title, '_', ' ');
  return title;
}

std::string event_text(const World& world, const StepRecord& record) {
  std::string text = text_of_call(world, record);
  if (const auto* frame = std::get_if<FrameDelivered>(&record.what)) {
    text = text_of_frame(*frame, record.bytes);
  }
  add(text, story::phrase(record.what));
  if (record.node.nobody()) return text;
  const story::Actor actor = story::actor_of(world, record.node);
  for (const node::Event& event : record.effects->events) {
    if (const auto* of_raft = std::get_if<raft::Event>(&event)) {
      // Its log is gone if the node halted in this step.
      if (actor.state == nullptr || actor.state->raft() == nullptr) continue;
      if (const auto* commit = std::get_if<raft::CommitAdvanced>(of_raft)) {
        add(text, fmt::format("its commit index is {}", commit->commit_index.value));
        continue;
      }
    }
    add(text, story::phrase(event, actor, record.effects->events));
  }
  for (const node::Halt& halt : record.effects->halt) add(text, "halts: " + halt.reason);
  return text;
}

}  // namespace snowflk::sim::page
