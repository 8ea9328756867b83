// Verbs of clients, of single messages and of streams.
#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "core/kv/service.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/message_traits.hpp"
#include "sim/scenario/verbs/verbs.hpp"
#include "sim/story/phrases.hpp"
#include "sim/world/script/replacement.hpp"

namespace snowflk::sim::scenario {
namespace {

// ---- Clients ----------------------------------------------------------------------------------

constexpr Duration kScriptTimeout = seconds(10);

std::optional<ParseError> wrong_proposal(const StepText& text) {
  const Step& step = text.step;
  if (step.words.empty()) {
    return text.error("propose", "expected a command such as [\"SET\", \"x\", 1], found nothing");
  }
  std::vector<Bytes> words;
  for (const std::string& word : step.words) words.push_back(as_bytes(word));
  std::vector<std::byte> payload;
  const auto encoded = kv::service_of(text.names.type).encode(words, payload);
  if (encoded) return std::nullopt;
  return text.error("propose",
                    fmt::format("the store refuses this command: {}", encoded.error().text));
}

bool do_propose(RunState& run, const Step& step) {
  const NodeId leader = run.world.leader();
  const NodeId to = !step.nodes.empty() ? node_of(run, step) : leader.nobody() ? NodeId{1} : leader;
  const std::vector<std::string_view> words{step.words.begin(), step.words.end()};
  // Without some of its steps, a schedule may give a node another directory than it had.
  if (run.scenario->recorded && adds_wrong_directory(run.world, words)) {
    return run.mistake(step, "the node that is to be added has another directory");
  }
  std::optional<OperationId>& last = run.last_of_client[step.client];
  const OperationId operation = run.controls().propose(to, words, kScriptTimeout, last);
  if (step.client != 0) last = operation;
  run.proposals.push_back(operation);
  if (!step.as.empty()) run.bindings.name_reply(step.as, operation);
  const History& history = run.world.history();
  const Operation& asked = history.operation(operation);
  const std::string command = story::phrase_command(history, asked);
  SNOWFLK_ASSERT(asked.outcome == Outcome::pending);  // The parser has checked the words.
  run.say(fmt::format("client {} asks {}: {}", asked.process % kProcessStep, run.bindings.print(to),
                      command));
  return true;
}

std::optional<ParseError> wrong_give_up(const StepText& text) {
  if (is_proposal(text.names, text.step.word)) return std::nullopt;
  return text.error("give_up", fmt::format("no earlier proposal is named \"{}\"", text.step.word));
}

bool do_give_up(RunState& run, const Step& step) {
  const auto& replies = run.bindings.replies();
  const auto named = std::ranges::find(replies, step.word, [](const auto& of) { return of.first; });
  const bool waits = named != replies.end() && run.controls().give_up(named->second);
  return waits || run.mistake(step, fmt::format("no client waits for \"{}\"", step.word));
}

// ---- Messages ---------------------------------------------------------------------------------

std::vector<MessageFilter> filters_of(const RunState& run, const Step& step) {
  const std::string kind = step.word == "any" ? std::string{} : step.word;
  std::vector<MessageFilter> filters;
  for (const auto& [from, to] : links_of(run, step)) {
    filters.push_back(MessageFilter{.from = from, .to = to, .kind = kind});
  }
  if (step.links.empty()) filters.push_back(MessageFilter{.from = {}, .to = {}, .kind = kind});
  return filters;
}

/// Which of `numbers` was recorded: the oldest with the same bytes; else the one with the same
/// number among those of its type on its link; else the newest, because most messages arrive soon
/// after they were sent.
u64 the_recorded(const RunState& run, const Step& step, std::span<const u64> numbers) {
  const HeldMessage* equal = nullptr;
  std::optional<u64> counted;
  for (const HeldMessage& message : run.world.links().holds().messages()) {
    if (!std::ranges::binary_search(numbers, message.number)) continue;
    if (!counted && message.ordinal == step.ordinal) counted = message.number;
    // A message of an earlier stream can no longer arrive.
    if (equal != nullptr && message.epoch <= equal->epoch) continue;
    if (frame_hash(message.bytes) == step.frame) equal = &message;
  }
  return equal != nullptr ? equal->number : counted.value_or(numbers.back());
}

template <class AnyMessage>
bool fits_step(const AnyMessage& message, std::string_view kind, const Step& step,
               std::span<const MessageFilter> filters) {
  const auto matches = [&](const MessageFilter& filter) {
    return filter.matches(message.from, message.to, kind);
  };
  return (step.sent_in == 0 || step.sent_in == message.cause.value) &&
         std::ranges::any_of(filters, matches) && has_traits(message.bytes, step);
}

/// The numbers of all held messages that fit, oldest first.
std::vector<u64> all_fitting(const RunState& run, const Step& step) {
  const std::vector<MessageFilter> filters = filters_of(run, step);
  std::vector<u64> numbers;
  for (const HeldMessage& message : run.world.links().holds().messages()) {
    if (fits_step(message, message.kind, step, filters)) numbers.push_back(message.number);
  }
  return numbers;
}

/// Those of them that the step acts on.
std::vector<u64> fitting(const RunState& run, const Step& step) {
  std::vector<u64> numbers = all_fitting(run, step);
  if (step.all || numbers.empty()) return numbers;
  if (step.frame != 0) return {the_recorded(run, step, numbers)};
  if (step.newest) return {numbers.back()};
  if (step.number > numbers.size()) return {};
  return {numbers[step.number - 1]};
}

void note_picked(RunState& run, const Step& step, u64 number) {
  if (!run.scenario->recorded || step.all) return;
  const std::vector<u64> numbers = all_fitting(run, step);
  const auto place = std::ranges::find(numbers, number) - numbers.begin();
  const auto held = run.world.links().holds().messages();
  const auto picked = std::ranges::find(held, number, &HeldMessage::number);
  run.picked.push_back(PickedMessage{.step = run.steps_done - 1,
                                     .place = static_cast<u64>(place) + 1,
                                     .of = numbers.size(),
                                     .frame = frame_hash(picked->bytes),
                                     .ordinal = picked->ordinal});
}

std::optional<ParseError> wrong_pick(const StepText& text) {
  if (auto wrong = wrong_traits(text)) return wrong;
  if (!text.has("number") || !(text.step.all || text.step.newest)) return std::nullopt;
  return text.error("number",
                    "only one of \"number\", \"newest\" and \"all\" can say which message");
}

std::string tell_message(const RunState&, const Step& step) {
  return fmt::format("{} {}{}{}{}{}", name_of(step.verb), step.word, phrase_traits(step),
                     step.links.empty() ? "" : " on ", print_links(step),
                     step.flip ? fmt::format(", bit {} flipped", *step.flip) : "") +
         (step.impossible.empty() ? "" : fmt::format(", replaced: {}", step.impossible));
}

Spoiling spoiling_of(const Step& step) {
  const auto word = std::ranges::find(kImpossibleWords, step.impossible);
  const auto kind = static_cast<Impossible>(word - kImpossibleWords.begin() + 1);
  return {.flipped = step.flip,
          .impossible = word == kImpossibleWords.end() ? Impossible::none : kind};
}

/// A stream keeps its order, and the order of a client's commands relies on that. So if commands
/// share a client, the forwards that this one would overtake are lost, and likewise their replies.
void lose_overtaken(RunState& run, u64 number) {
  if (run.last_of_client.upper_bound(0) == run.last_of_client.end()) return;
  const auto held = run.world.links().holds().messages();
  const auto taken = std::ranges::find(held, number, &HeldMessage::number);
  if (taken->kind != wire::Forward::kName && taken->kind != wire::ForwardReply::kName) return;
  std::vector<u64> lost;
  for (const HeldMessage& older : std::span{held.begin(), taken}) {
    if (older.from != taken->from || older.to != taken->to || older.kind != taken->kind) continue;
    lost.push_back(older.number);
  }
  for (const u64 each : lost) run.controls().drop(each);
}

bool do_with_messages(RunState& run, const Step& step) {
  const std::vector<u64> numbers = fitting(run, step);
  if (numbers.empty()) {
    return run.mistake(step, fmt::format("no such message waits: {}", telling(run, step)));
  }
  note_picked(run, step, numbers.front());
  for (const u64 number : numbers) {
    if (step.verb == Verb::drop) {
      run.controls().drop(number);
    } else {
      lose_overtaken(run, number);
      run.controls().deliver(number, step.verb == Verb::duplicate, spoiling_of(step));
    }
  }
  return true;
}

// Each message that arrives may cause another. The bound ends the loop if a broken core never
// stops.
bool do_exchange(RunState& run, const Step& step) {
  constexpr int kMessagesMax = 1000;
  const std::vector<NodeId> nodes = nodes_of(run, step);
  const auto is_among = [&](NodeId node) { return std::ranges::find(nodes, node) != nodes.end(); };
  for (int count = 0; count < kMessagesMax; ++count) {
    const auto held = run.world.links().holds().messages();
    const auto next = std::ranges::find_if(held, [&](const HeldMessage& message) {
      return is_among(message.from) && is_among(message.to);
    });
    if (next == held.end()) {
      return count > 0 || run.mistake(step, "no message waits between these nodes");
    }
    run.controls().deliver(next->number);
    if (!run.settle()) return false;
    if (run.scenario->comes_to_rest() && !come_to_rest(run)) return false;
  }
  return true;
}

bool do_hold(RunState& run, const Step& step) {
  for (const MessageFilter& filter : filters_of(run, step)) run.controls().hold_messages(filter);
  return true;
}

/// A held message does not remember that it is spoiled, so only intact ones count.
bool do_intercept(RunState& run, const Step& step) {
  const std::vector<MessageFilter> filters = filters_of(run, step);
  u64 count = 0;
  for (const Pending& pending : run.world.schedule().in_order()) {
    if (pending.kind != EventKind::datagram) continue;
    const Message& message = run.world.links().network().message(pending.argument);
    if (message.lost || message.damaged || message.impossible != Impossible::none) continue;
    if (!fits_step(message, frame_name(message.bytes), step, filters)) continue;
    if (++count < step.number) continue;
    run.change().links().intercept(pending.argument);
    return true;
  }
  return run.mistake(step, fmt::format("no such datagram is under way: {}", telling(run, step)));
}

bool do_release(RunState& run, const Step& step) {
  if (step.word == "any" && step.links.empty()) {
    run.controls().stop_holding_all();
  } else {
    for (const MessageFilter& filter : filters_of(run, step)) run.controls().stop_holding(filter);
  }
  for (const u64 number : all_fitting(run, step)) run.controls().deliver(number);
  return true;
}

// ---- Streams ----------------------------------------------------------------------------------

bool do_hear_stream(RunState& run, const Step& step) {
  const bool up = step.verb == Verb::stream_up;
  for (const auto& [peer, node] : links_of(run, step)) {
    if (!run.world.is_up(node)) {
      return run.mistake(step, fmt::format("{} is down", run.bindings.print(node)));
    }
    if (run.controls().hear_stream(node, peer, up)) continue;
    return run.mistake(
        step, fmt::format("{} cannot hear that its stream with {} is {}", run.bindings.print(node),
                          run.bindings.print(peer), up ? "up" : "down"));
  }
  return true;
}

constexpr std::array kVerbsOfMessages{
    VerbRow{.verb = Verb::propose,
            .key = {"propose", kScalars, &Step::words,
                    "A client sends this command: [\"SET\", \"x\", 1]"},
            .may_have = {"to", "as", "client"},
            .wrong = wrong_proposal,
            .act = do_propose},
    VerbRow{
        .verb = Verb::give_up,
        .key = {"give_up", kText, &Step::word,
                "The client that sent the proposal of this name waits no longer and disconnects"},
        .wrong = wrong_give_up,
        .tell =
            [](const RunState&, const Step& step) {
              return fmt::format("the client of {} gives up", step.word);
            },
        .act = do_give_up},
    VerbRow{.verb = Verb::deliver,
            .key = {"deliver", kMessage, &Step::word,
                    "The oldest waiting message of this type arrives now"},
            .may_have = {"link", "newest", "all", "number", "flip", "impossible", "term",
                         "last_entry", "entries", "granted", "sent_in"},
            .wrong = wrong_pick,
            .is_fault = [](const Step& step) { return step.flip || !step.impossible.empty(); },
            .tell = tell_message,
            .act = do_with_messages},
    VerbRow{
        .verb = Verb::drop,
        .key = {"drop", kMessage, &Step::word, "The oldest waiting message of this type is lost"},
        .may_have = {"link", "newest", "all", "number", "term", "last_entry", "entries", "granted",
                     "sent_in"},
        .wrong = wrong_pick,
        .is_fault = always,
        .tell = tell_message,
        .act = do_with_messages},
    VerbRow{.verb = Verb::duplicate,
            .key = {"duplicate", kMessage, &Step::word,
                    "The oldest waiting message of this type arrives now, and a copy of it waits"},
            .may_have = {"link", "newest", "all", "number", "flip", "impossible", "term",
                         "last_entry", "entries", "granted", "sent_in"},
            .wrong = wrong_pick,
            .is_fault = always,
            .tell = tell_message,
            .act = do_with_messages},
    VerbRow{
        .verb = Verb::exchange,
        .key = {"exchange", kNodes, &Step::nodes,
                "All waiting messages between these nodes arrive, and so do those that they send "
                "each other then, until none waits"},
        .story = "exchange of messages",
        .act = do_exchange},
    VerbRow{.verb = Verb::hold,
            .key = {"hold", kMessage, &Step::word, "Messages of this type wait from now on"},
            .may_have = {"link"},
            .tell = tell_message,
            .act = do_hold},
    VerbRow{.verb = Verb::intercept,
            .key = {"intercept", kMessage, &Step::word,
                    "Of the datagrams of this type that are under way, the next to arrive waits"},
            .may_have = {"link", "number", "term", "last_entry", "entries", "granted", "sent_in"},
            .wrong = wrong_pick,
            .tell = tell_message,
            .act = do_intercept},
    VerbRow{.verb = Verb::release,
            .key = {"release", kMessage, &Step::word,
                    "Messages of this type wait no longer, and those that waited arrive"},
            .may_have = {"link"},
            .tell = tell_message,
            .act = do_release},
    VerbRow{
        .verb = Verb::stream_up,
        .key =
            {"stream_up", kLinks, &Step::links,
             "The second node hears that its stream with the first is up; if there is no stream, "
             "it is opened"},
        .story = "stream up",
        .act = do_hear_stream},
    VerbRow{
        .verb = Verb::stream_down,
        .key =
            {"stream_down", kLinks, &Step::links,
             "The second node hears that its stream with the first is down; if the stream is up, "
             "it breaks"},
        .story = "stream down",
        .act = do_hear_stream},
};

}  // namespace

std::span<const VerbRow> verbs_of_messages() { return kVerbsOfMessages; }

}  // namespace snowflk::sim::scenario
