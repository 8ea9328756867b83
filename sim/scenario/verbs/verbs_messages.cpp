// Verbs for client requests, individual messages and peer connections.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "core/kv/service.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

// ---- Clients ----------------------------------------------------------------------------------

constexpr Duration kScriptTimeout = seconds(10);

std::optional<ParseError> validate_proposal(const StepParseContext& text) {
  const auto& request = text.step.args<RequestArgs>();
  if (request.command.empty()) {
    return text.error("propose", "expected a command such as [\"SET\", \"x\", 1], found nothing");
  }
  if (text.names.has_own_commands) return std::nullopt;
  std::vector<std::byte> payload;
  const auto encoded = kv::service_of(text.names.type).encode(byte_views(request.command), payload);
  if (encoded) return std::nullopt;
  return text.error("propose",
                    fmt::format("the store refuses this command: {}", encoded.error().text));
}

bool do_propose(RunState& run, const Step& step) {
  const auto& request = step.args<RequestArgs>();
  const NodeId leader = run.world.leader();
  const NodeId to = !step.nodes.empty() ? node_of(run, step) : leader.nobody() ? NodeId{1} : leader;
  const std::vector<std::string_view> words = request.words();
  if (const auto reason = run.world.system().scripts->step_precondition_error(run, step, to);
      !reason.empty()) {
    return run.mistake(step, reason);
  }
  if (const auto reason = run.world.system().scripts->why_outside_fault_model(run, step);
      !reason.empty()) {
    run.leave_fault_model(reason);
  }
  std::optional<OperationId>& last = run.last_operation_by_client[request.client];
  const OperationId operation = run.controls().propose(to, words, kScriptTimeout, last);
  if (request.client != 0) last = operation;
  run.proposals.push_back(operation);
  if (!request.name.empty()) run.bindings.bind_proposal(request.name, operation);
  const History& history = run.world.history();
  const Operation& invoked = history.operation(operation);
  const std::string command = format_operation_command(history, invoked);
  SNOWFLK_ASSERT(invoked.outcome == Outcome::pending);  // The parser validated the command.
  run.narrate(fmt::format("client {} sends {}: {}", invoked.process % kProcessIdStride,
                          run.bindings.print(to), command));
  return true;
}

std::optional<ParseError> validate_give_up(const StepParseContext& text) {
  const auto& request = text.step.args<RequestArgs>();
  if (is_proposal(text.names, request.name)) return std::nullopt;
  return text.error("disconnect_client",
                    fmt::format("no earlier proposal is named \"{}\"", request.name));
}

bool do_give_up(RunState& run, const Step& step) {
  const std::string& name = step.args<RequestArgs>().name;
  if (run.bindings.has_reply(name) && run.controls().give_up(run.bindings.reply(name))) return true;
  return run.mistake(step, fmt::format("no client waits for \"{}\"", name));
}

// ---- Messages ---------------------------------------------------------------------------------

std::vector<MessageFilter> filters_of(const RunState& run, const Step& step) {
  const auto& selector = step.args<MessageArgs>();
  const std::string kind = selector.type == "any" ? std::string{} : selector.type;
  std::vector<MessageFilter> filters;
  for (const auto& [from, to] : links_of(run, step)) {
    filters.push_back(MessageFilter{.from = from, .to = to, .kind = kind});
  }
  if (step.links.empty()) filters.push_back(MessageFilter{.from = {}, .to = {}, .kind = kind});
  return filters;
}

/// Finds the recorded message among `numbers`. Prefers the oldest with the same bytes, then the one
/// with the same sequence number, and finally the newest, because most messages arrive promptly.
u64 find_recorded_message(const RunState& run, const MessageArgs& selector,
                          std::span<const u64> numbers) {
  const HeldMessage* match_by_bytes = nullptr;
  std::optional<u64> match_by_ordinal;
  for (const HeldMessage& message : run.world.links().holds().messages()) {
    if (!std::ranges::binary_search(numbers, message.number)) continue;
    if (!match_by_ordinal && message.ordinal == selector.ordinal) match_by_ordinal = message.number;
    // Prefer a later connection: a message sent on an earlier one can no longer arrive.
    if (match_by_bytes != nullptr && message.epoch <= match_by_bytes->epoch) continue;
    if (frame_hash(message.bytes) == selector.frame) match_by_bytes = &message;
  }
  return match_by_bytes != nullptr ? match_by_bytes->number
                                   : match_by_ordinal.value_or(numbers.back());
}

template <class AnyMessage>
bool matches_step(const AnyMessage& message, std::string_view kind, const MessageArgs& selector,
                  std::span<const MessageFilter> filters) {
  const auto matches = [&](const MessageFilter& filter) {
    return filter.matches(message.from, message.to, kind);
  };
  return (selector.sent_in_event == 0 || selector.sent_in_event == message.cause.value) &&
         std::ranges::any_of(filters, matches) && matches_message_filters(message.bytes, selector);
}

/// The numbers of all held messages that match the step, oldest first.
std::vector<u64> matching_messages(const RunState& run, const Step& step) {
  const auto& selector = step.args<MessageArgs>();
  const std::vector<MessageFilter> filters = filters_of(run, step);
  std::vector<u64> numbers;
  for (const HeldMessage& message : run.world.links().holds().messages()) {
    if (matches_step(message, message.kind, selector, filters)) numbers.push_back(message.number);
  }
  return numbers;
}

/// The matching messages that the step selects.
std::vector<u64> selected_messages(const RunState& run, const Step& step) {
  const auto& selector = step.args<MessageArgs>();
  std::vector<u64> numbers = matching_messages(run, step);
  if (selector.all || numbers.empty()) return numbers;
  if (selector.frame != 0) return {find_recorded_message(run, selector, numbers)};
  if (selector.newest) return {numbers.back()};
  if (selector.number > numbers.size()) return {};
  return {numbers[selector.number - 1]};
}

void record_selected_message(RunState& run, const Step& step, u64 number) {
  if (!run.scenario->recorded || step.args<MessageArgs>().all) return;
  const std::vector<u64> numbers = matching_messages(run, step);
  const auto place = std::ranges::find(numbers, number) - numbers.begin();
  const auto held_messages = run.world.links().holds().messages();
  const auto picked_messages = std::ranges::find(held_messages, number, &HeldMessage::number);
  run.picked_messages.push_back(PickedMessage{.step = run.steps_done - 1,
                                              .place = static_cast<u64>(place) + 1,
                                              .of = numbers.size(),
                                              .frame = frame_hash(picked_messages->bytes),
                                              .ordinal = picked_messages->ordinal});
}

std::optional<ParseError> validate_message_selector(const StepParseContext& text) {
  const auto& selector = text.step.args<MessageArgs>();
  if (auto failure = validate_message_filters(text)) return failure;
  if (!text.has("number") || !(selector.all || selector.newest)) return std::nullopt;
  return text.error("number",
                    "only one of \"number\", \"newest\" and \"all\" may select the message");
}

std::string describe_message_step(const RunState&, const Step& step) {
  const auto& selector = step.args<MessageArgs>();
  return fmt::format(
             "{} {}{}{}{}{}", name_of(step.verb), selector.type, describe_message_filters(selector),
             step.links.empty() ? "" : " on ", format_step_links(step),
             selector.flipped_bit ? fmt::format(", bit {} flipped", *selector.flipped_bit) : "") +
         (selector.impossible.empty() ? "" : fmt::format(", replaced: {}", selector.impossible));
}

bool corrupts_message(const Step& step) {
  const auto& selector = step.args<MessageArgs>();
  return selector.flipped_bit || !selector.impossible.empty();
}

FrameCorruption corruption_of(const MessageArgs& selector) {
  return {
      .bit_to_flip = selector.flipped_bit,
      .impossible = enum_named<ForgedMessage>(selector.impossible).value_or(ForgedMessage::none)};
}

/// Pipelined commands rely on FIFO connections. So if commands share a client, drop the older
/// forwarded requests or replies that this message would overtake.
void drop_overtaken_messages(RunState& run, u64 number) {
  if (run.last_operation_by_client.upper_bound(0) == run.last_operation_by_client.end()) return;
  const auto held_messages = run.world.links().holds().messages();
  const auto delivered = std::ranges::find(held_messages, number, &HeldMessage::number);
  if (delivered->kind != wire::Forward::kName && delivered->kind != wire::ForwardReply::kName) {
    return;
  }
  std::vector<u64> lost;
  for (const HeldMessage& older : std::span{held_messages.begin(), delivered}) {
    if (older.from != delivered->from || older.to != delivered->to ||
        older.kind != delivered->kind) {
      continue;
    }
    lost.push_back(older.number);
  }
  for (const u64 lost_number : lost) run.controls().drop(lost_number);
}

/// Peer connections never duplicate messages, and a leader relies on that to execute a forwarded
/// command only once.
bool is_forwarded_command(const RunState& run, u64 number) {
  const auto held_messages = run.world.links().holds().messages();
  const auto message = std::ranges::find(held_messages, number, &HeldMessage::number);
  return message->channel != node::Channel::datagram && message->kind == wire::Forward::kName;
}

bool do_deliver_or_drop(RunState& run, const Step& step) {
  const std::vector<u64> numbers = selected_messages(run, step);
  if (numbers.empty()) {
    return run.mistake(
        step, fmt::format("no held message matches this step: {}", step_story_line(run, step)));
  }
  record_selected_message(run, step, numbers.front());
  for (const u64 number : numbers) {
    if (step.verb == Verb::drop) {
      run.controls().drop(number);
    } else {
      if (step.verb == Verb::duplicate && is_forwarded_command(run, number)) {
        run.leave_fault_model("a peer connection delivered a forwarded command twice");
      }
      drop_overtaken_messages(run, number);
      run.controls().deliver(number, step.verb == Verb::duplicate,
                             corruption_of(step.args<MessageArgs>()));
    }
  }
  return true;
}

// Delivering a message may cause another, so the loop is bounded in case a buggy node never stops.
bool do_exchange(RunState& run, const Step& step) {
  constexpr int kMessagesMax = 1000;
  const std::vector<NodeId> nodes = nodes_of(run, step);
  const auto participates = [&](NodeId node) {
    return std::ranges::find(nodes, node) != nodes.end();
  };
  for (int count = 0; count < kMessagesMax; ++count) {
    const auto held_messages = run.world.links().holds().messages();
    const auto next = std::ranges::find_if(held_messages, [&](const HeldMessage& message) {
      return participates(message.from) && participates(message.to);
    });
    if (next == held_messages.end()) {
      return count > 0 || run.mistake(step, "no message is held between these nodes");
    }
    run.controls().deliver(next->number);
    if (!run.run_scripted_events()) return false;
    if (run.scenario->quiesces_after_steps() && !run_until_quiescent(run)) return false;
  }
  return true;
}

bool do_hold(RunState& run, const Step& step) {
  for (const MessageFilter& filter : filters_of(run, step)) run.controls().hold_messages(filter);
  return true;
}

/// The scheduled events, followed by those that wait at paused nodes.
std::vector<ScheduledEvent> undelivered_events(const World& world) {
  std::vector<ScheduledEvent> events = world.schedule().events_in_order();
  for (const Host& host : world.supervisor().hosts()) {
    events.insert(events.end(), host.backlog.begin(), host.backlog.end());
  }
  return events;
}

/// Skips corrupted messages, because holding one would undo the corruption.
bool do_intercept(RunState& run, const Step& step) {
  const auto& selector = step.args<MessageArgs>();
  const std::vector<MessageFilter> filters = filters_of(run, step);
  u64 count = 0;
  for (const ScheduledEvent& pending : undelivered_events(run.world)) {
    if (pending.kind != EventKind::datagram) continue;
    const Message& message = run.world.links().network().message(pending.argument);
    if (message.lost || message.damaged || message.impossible != ForgedMessage::none) continue;
    if (!matches_step(message, frame_name(message.bytes), selector, filters)) continue;
    if (++count < selector.number) continue;
    run.change().links().intercept(pending.argument);
    return true;
  }
  return run.mistake(
      step, fmt::format("no in-flight message matches this step: {}", step_story_line(run, step)));
}

bool do_release(RunState& run, const Step& step) {
  if (step.args<MessageArgs>().type == "any" && step.links.empty()) {
    run.controls().stop_holding_all();
  } else {
    for (const MessageFilter& filter : filters_of(run, step)) run.controls().stop_holding(filter);
  }
  for (const u64 number : matching_messages(run, step)) run.controls().deliver(number);
  return true;
}

// ---- Streams ----------------------------------------------------------------------------------

bool do_notify_stream(RunState& run, const Step& step) {
  const bool up = step.verb == Verb::stream_up;
  for (const auto& [peer, node] : links_of(run, step)) {
    if (!run.world.is_up(node)) {
      return run.mistake(step, fmt::format("{} is down", run.bindings.print(node)));
    }
    if (run.controls().notify_connection(node, peer, up)) continue;
    return run.mistake(
        step, fmt::format("{} cannot be notified that its stream to {} is {}",
                          run.bindings.print(node), run.bindings.print(peer), up ? "up" : "down"));
  }
  return true;
}

constexpr std::array kMessageVerbs{
    verb_spec<RequestArgs>(Verb::propose, "propose", kScalarsShape, do_propose,
                           "A client sends this command: [\"SET\", \"x\", 1]",
                           {.value = field<&RequestArgs::command>,
                            .optional_keys = {"to", "as", "client"},
                            .validate = validate_proposal}),
    verb_spec<RequestArgs>(Verb::give_up, "disconnect_client", kTextShape, do_give_up,
                           "Disconnects the client that is waiting for this proposal",
                           {.value = field<&RequestArgs::name>,
                            .validate = validate_give_up,
                            .describe_step =
                                [](const RunState&, const Step& step) {
                                  return fmt::format("the client of {} gives up",
                                                     step.args<RequestArgs>().name);
                                }}),
    verb_spec<MessageArgs>(
        Verb::deliver, "deliver", kMessageShape, do_deliver_or_drop,
        "Delivers the oldest held message of this type",
        {.value = field<&MessageArgs::type>,
         .optional_keys = {"link", "newest", "all", "number", "flip", "forge", "term", "last_entry",
                           "entries", "granted", "sent_in"},
         .validate = validate_message_selector,
         .is_fault = corrupts_message,
         .describe_step = describe_message_step}),
    verb_spec<MessageArgs>(Verb::drop, "drop", kMessageShape, do_deliver_or_drop,
                           "Drops the oldest held message of this type",
                           {.value = field<&MessageArgs::type>,
                            .optional_keys = {"link", "newest", "all", "number", "term",
                                              "last_entry", "entries", "granted", "sent_in"},
                            .validate = validate_message_selector,
                            .is_fault = always,
                            .describe_step = describe_message_step}),
    verb_spec<MessageArgs>(
        Verb::duplicate, "duplicate", kMessageShape, do_deliver_or_drop,
        "Delivers the oldest held message of this type, and holds a duplicate",
        {.value = field<&MessageArgs::type>,
         .optional_keys = {"link", "newest", "all", "number", "flip", "forge", "term", "last_entry",
                           "entries", "granted", "sent_in"},
         .validate = validate_message_selector,
         .is_fault = always,
         .describe_step = describe_message_step}),
    verb_spec(
        Verb::exchange, "exchange", kNodesShape, do_exchange,
        "Delivers held messages between these nodes, including newly sent ones, until none is left",
        {.story = "exchange of messages"}),
    verb_spec<MessageArgs>(
        Verb::hold, "hold", kMessageShape, do_hold,
        "Holds back messages of this type from now on, until a later step delivers or drops them",
        {.value = field<&MessageArgs::type>,
         .optional_keys = {"link"},
         .describe_step = describe_message_step,
         .must_change_world = true}),
    verb_spec<MessageArgs>(
        Verb::intercept, "intercept", kMessageShape, do_intercept,
        "Holds the in-flight datagram of this type that would arrive next, or else one that waits "
        "at a paused node",
        {.value = field<&MessageArgs::type>,
         .optional_keys = {"link", "number", "term", "last_entry", "entries", "granted", "sent_in"},
         .validate = validate_message_selector,
         .describe_step = describe_message_step}),
    verb_spec<MessageArgs>(Verb::release, "release", kMessageShape, do_release,
                           "Stops holding messages of this type, and delivers the held ones",
                           {.value = field<&MessageArgs::type>,
                            .optional_keys = {"link"},
                            .describe_step = describe_message_step,
                            .must_change_world = true}),
    verb_spec(
        Verb::stream_up, "stream_up", kLinksShape, do_notify_stream,
        "Notifies the link's second node that its connection (stream) to the first is up, and "
        "opens the connection if there is none",
        {.value = field<&Step::links>, .story = "stream up"}),
    verb_spec(Verb::stream_down, "stream_down", kLinksShape, do_notify_stream,
              "Notifies the link's second node that its connection (stream) to the first is down, "
              "and breaks the connection if it is up",
              {.value = field<&Step::links>, .story = "stream down"}),
};

}  // namespace

std::span<const VerbSpec> message_verb_specs() { return kMessageVerbs; }

}  // namespace snowflk::sim::scenario
