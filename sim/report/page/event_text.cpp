#include "sim/report/page/event_text.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/frame_inspection.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/report/story/phrases.hpp"

namespace snowflk::sim::page {
namespace {

void append_clause(std::string& text, std::string_view clause) {
  if (clause.empty()) return;
  if (!text.empty()) text += "; ";
  text += clause;
}

std::string text_of(const raft::AppendEntries& m, NodeId /*from*/) {
  std::string what = fmt::format("{} {}", m.entry_count, m.entry_count == 1 ? "entry" : "entries");
  if (m.entry_count == 0) what = "heartbeat";
  if (m.prev_log_index.value > 0) {
    what +=
        fmt::format(" after entry {} of term {}", m.prev_log_index.value, m.prev_log_term.value);
  }
  return fmt::format("term {}, {}, commit index {}", m.term.value, what, m.leader_commit.value);
}
std::string text_of(const raft::AppendEntriesReply& m, NodeId /*from*/) {
  if (!m.success) return fmt::format("term {}, refused", m.term.value);
  return fmt::format("term {}, the logs match up to entry {}", m.term.value, m.match_index.value);
}

std::string describe_log_end(LogIndex index, Term term) {
  if (index.value == 0) return "its log is empty";
  return fmt::format("its log ends with entry {} of term {}", index.value, term.value);
}
std::string text_of(const raft::RequestVote& m, NodeId from) {
  return fmt::format("{} asks for a vote in term {}, and {}", story::n(from), m.term.value,
                     describe_log_end(m.last_log_index, m.last_log_term));
}
std::string text_of(const raft::TransferVote& m, NodeId from) { return text_of(m.request(), from); }
std::string text_of(const raft::RequestVoteReply& m, NodeId from) {
  return fmt::format("{} {} its vote in term {}", story::n(from),
                     m.vote_granted ? "grants" : "refuses", m.term.value);
}
std::string text_of(const raft::PreVote& m, NodeId from) {
  return fmt::format("{} asks whether it would get a vote in term {}, and {}", story::n(from),
                     m.term.value, describe_log_end(m.last_log_index, m.last_log_term));
}
std::string text_of(const raft::PreVoteReply& m, NodeId from) {
  if (!m.vote_granted) {
    return fmt::format("{}, in term {}, would refuse its vote", story::n(from), m.term.value);
  }
  return fmt::format("{} would grant its vote in term {}", story::n(from), m.term.value);
}

/// Fallback that lists the numeric fields, such as "term 3, round 17".
template <class Message>
std::string text_of(const Message& message, NodeId /*from*/) {
  std::string text;
  for_each_field(message, [&](std::string_view name, const auto& field) {
    if constexpr (requires { field.value; }) {
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", name, field.value);
    } else if constexpr (std::is_integral_v<std::remove_cvref_t<decltype(field)>>) {
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", name, u64{field});
    }
  });
  std::ranges::replace(text, '_', ' ');
  return text;
}

std::string text_of_frame(const FrameDelivered& frame, Bytes bytes) {
  if (frame.damaged) return "a bit was flipped in transit";
  if (frame.impossible == ForgedMessage::none) return frame_text(frame.from, bytes);
  return fmt::format("replaced by a forged message that violates the protocol ({})",
                     name_of(frame.impossible));
}

/// Describes a simulator event as the story does, but without repeating the event's title.
std::string describe_event_payload(const EventPayload& what) {
  if (const auto* crash = std::get_if<NodeCrashed>(&what)) {
    return crash->kind == CrashKind::process
               ? "its process is killed, but the page cache survives"
               : "its machine loses power, so unsynced data may be lost";
  }
  if (std::holds_alternative<NodePaused>(what)) return "its process is paused";
  if (std::holds_alternative<NodeResumed>(what)) return "its process resumes";
  return story::phrase(what);
}

/// Prefixes a phrase with its node: "n1 votes ...", "n1's commit index ...".
std::string prefix_with_node(NodeId node, const std::string& phrase) {
  if (phrase.empty()) return {};
  if (phrase.starts_with("its ")) return story::n(node) + "'s" + phrase.substr(3);
  return story::n(node) + " " + phrase;
}

std::string describe_first_rejection(const node::Effects& effects) {
  for (const node::Reply& reply : effects.replies) {
    const std::string error = story::rejection_message(reply);
    if (!error.empty()) return "refuses a client's command: " + error;
  }
  return {};
}

std::string describe_client_operation(const World& world, const StepRecord& record) {
  const auto* invoked = std::get_if<Invoked>(&record.what);
  const auto* returned = std::get_if<Returned>(&record.what);
  const auto* request = std::get_if<RequestArrived>(&record.what);
  if (invoked == nullptr && returned == nullptr && request == nullptr) return {};
  const OperationId id = invoked != nullptr    ? invoked->operation
                         : returned != nullptr ? returned->operation
                                               : request->operation;
  const History& history = world.history();
  const Operation& operation = history.operation(id);
  std::string command = format_operation_command(history, operation);
  if (returned == nullptr) return command;
  // The viewer's animation parses the outcome and the reply out of this text.
  const std::string reply = story::format_resp_reply(history.reply(operation));
  return fmt::format("{}: {}{}{}", command, name_of(returned->outcome), reply.empty() ? "" : ", ",
                     reply);
}

}  // namespace

std::string frame_text(NodeId from, Bytes bytes) {
  std::string text;
  const auto kind = peek_kind(bytes);
  if (!kind) return text;
  wire::visit_frame_kind(*kind, [&]<class T>(std::type_identity<T>) {
    if constexpr (std::is_same_v<T, wire::AppendEntriesView>) {
      const auto message = peek_fields<raft::AppendEntries>(bytes);
      if (message) text = text_of(*message, from);
    } else if constexpr (requires(T message) { message.term; }) {
      if (const auto message = peek_fields<T>(bytes)) text = text_of(*message, from);
    }
  });
  return text;
}

std::string event_title(const StepRecord& record) {
  if (const auto* frame = std::get_if<FrameDelivered>(&record.what)) {
    const auto kind = peek_kind(record.bytes);
    std::string_view name = kind ? name_of(*kind) : "?";
    if (const auto message = parse_user_message(record.bytes)) name = message->name;
    return fmt::format("{} from n{}", name == "?" ? "message" : name, shown_number(frame->from));
  }
  std::string title{std::visit([](const auto& what) { return what.kName; }, record.what)};
  std::ranges::replace(title, '_', ' ');
  return title;
}

std::string event_text(const World& world, const StepRecord& record) {
  std::string text = describe_client_operation(world, record);
  if (record.node.nobody()) {
    append_clause(text, describe_event_payload(record.what));
    return text;
  }
  const story::Actor actor = story::actor_of(world, record.node);
  const NodeDescription& node = *actor.source;
  bool mentions_sender = false;
  if (const auto* frame = std::get_if<FrameDelivered>(&record.what)) {
    const auto custom_text = node.describe_message(record.bytes);
    text = custom_text ? *custom_text : text_of_frame(*frame, record.bytes);
    mentions_sender = text.starts_with(story::n(frame->from));
  }
  append_clause(text,
                node.describe_fault(record.what).value_or(describe_event_payload(record.what)));
  // If the text so far is about the sender, name the receiver to avoid ambiguity.
  const auto add_phrase = [&](const std::string& phrase) {
    append_clause(text, mentions_sender ? prefix_with_node(record.node, phrase) : phrase);
  };
  for (const std::string& phrase : node.describe_actions(record, true)) add_phrase(phrase);
  for (const node::Event& event : record.effects->events) {
    if (const auto* raft_event = std::get_if<raft::Event>(&event)) {
      // The node has no log if it halted in this step.
      if (!actor.raft) continue;
      if (const auto* commit = std::get_if<raft::CommitAdvanced>(raft_event)) {
        add_phrase(fmt::format("its commit index is {}", commit->commit_index.value));
        continue;
      }
    }
    add_phrase(story::phrase(event, actor, record.effects->events));
  }
  const StepNotes notes = node.notes(record);
  add_phrase(notes.failure);
  add_phrase(describe_first_rejection(*record.effects));
  for (const node::Halt& halt : record.effects->halt) add_phrase("halts: " + halt.reason);
  // The viewer splits the text at "prints: ".
  for (const std::string& line : notes.printed) append_clause(text, "prints: " + line);
  return text;
}

namespace {

/// Lists the numbers, flags, files and sizes in `value`: "term 3, offset 512".
template <class T>
std::string field_list(const T& value) {
  std::vector<std::string> fields;
  if constexpr (Described<T>) {
    for_each_field(value, [&]<class Field>(std::string_view name, const Field& field) {
      if constexpr (std::is_same_v<Field, bitcask::FileId>) {
        fields.push_back(bitcask::file_name(field));
      } else if constexpr (std::is_same_v<Field, Bytes>) {
        fields.push_back(std::to_string(field.size()) + " bytes");
      } else if constexpr (std::is_same_v<Field, bool>) {
        fields.push_back(std::string{name} + (field ? " true" : " false"));
      } else if constexpr (std::is_integral_v<Field>) {
        fields.push_back(std::string{name} + ' ' + std::to_string(field));
      } else if constexpr (requires { std::to_string(field.value); }) {
        fields.push_back(std::string{name} + ' ' + std::to_string(field.value));
      }
    });
  } else if constexpr (requires { value.message; }) {
    return field_list(value.message);
  }
  return fmt::format("{}", fmt::join(fields, ", "));
}

std::string message_fields(const NodeDescription& node, Bytes frame) {
  if (auto text = node.describe_message(frame)) return *std::move(text);
  if (!peek_kind(frame)) return {};
  const auto decoded =
      wire::decode(peek_cluster(frame), frame, wire::frame_protocol_version(frame).value_or(0));
  if (!decoded) return {};
  return std::visit([](const auto& message) { return field_list(message); }, decoded->body);
}

std::string input_text(const NodeDescription& node, const StepRecord& record) {
  if (const auto* done = std::get_if<DiskOpFinished>(&record.what)) {
    const bool has_file = done->action != DiskActionKind::sync_directory;
    return fmt::format("{}{} returns", name_of(done->action),
                       has_file ? " of " + bitcask::file_name(done->file) : "");
  }
  if (const auto* read = std::get_if<ReadFinished>(&record.what)) {
    return fmt::format("read ({}) returns {} bytes", field_list(*read), record.bytes_returned);
  }
  const auto* frame = std::get_if<FrameDelivered>(&record.what);
  if (frame == nullptr || node.describe_message(record.bytes) ||
      !frame_text(frame->from, record.bytes).empty()) {
    return event_title(record);  // event_text() has the fields.
  }
  return fmt::format("{} ({})", event_title(record), message_fields(node, record.bytes));
}

}  // namespace

std::string step_details(const World& world, const StepRecord& record) {
  constexpr std::size_t kLineBytesMax = 500;
  const NodeDescription& node = world.host(record.node).description();
  std::string text = input_text(node, record);
  if (const std::string events = event_text(world, record); !events.empty()) text += ": " + events;
  for (const node::Event& event : record.effects->events) {
    if (const auto* applied = get_event_if<node::Applied>(event)) {
      text += fmt::format("; applies entry {}", applied->index.value);
    }
  }
  std::vector<std::string> effects;
  std::string previous;
  for (const node::Send& send : record.effects->sends) {
    const std::string message =
        fmt::format("{} ({}) to", frame_name(send.frame), message_fields(node, send.frame));
    if (std::exchange(previous, message) != message) effects.push_back(message);
    effects.back() += ' ' + story::n(send.to);
  }
  for (const bitcask::DiskOp& op : record.effects->disk) {
    const auto describe = [](const auto& action) {
      return std::string{action.kName} + " (" + field_list(action) + ')';
    };
    effects.push_back(std::visit(describe, op.action));
  }
  if (!record.effects->replies.empty()) effects.emplace_back("a reply to a client");
  if (!effects.empty()) text += fmt::format(" => {}", fmt::join(effects, "; "));
  return printable(text, kLineBytesMax);
}

}  // namespace snowflk::sim::page
