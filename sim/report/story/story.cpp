#include "sim/report/story/story.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "sim/base/step_view.hpp"
#include "sim/base/text/node_names.hpp"
#include "sim/base/text/raft_text.hpp"
#include "sim/base/user/user_frame.hpp"
#include "sim/report/story/actor.hpp"
#include "sim/report/story/phrases.hpp"

namespace snowflk::sim::story {
namespace {

constexpr std::string_view kRed = "\x1b[31m";
constexpr std::string_view kGreen = "\x1b[32m";
constexpr std::string_view kReset = "\x1b[0m";

std::string seconds_of(VirtualTime at) { return seconds_text(at.value); }

bool is_election_win(const node::Event& event) {
  return get_event_if<raft::BecameLeader>(event) != nullptr;
}

/// Storage events are printed first because they can cause the others: a node finds corruption, and
/// then stops serving.
bool is_storage_event(const node::Event& event) {
  return std::holds_alternative<bitcask::Event>(event);
}

/// Returns true for faults that explain later events. They are printed immediately, even when
/// repeated.
bool is_process_fault(const EventPayload& what) {
  return std::holds_alternative<NodeCrashed>(what) || std::holds_alternative<NodePaused>(what) ||
         std::holds_alternative<NodeResumed>(what);
}

/// Describes a received message of a user's system, such as "gets request_vote from n2: term 3".
/// Returns "" for other steps.
std::string describe_received_message(const StepRecord& record, const Actor& actor) {
  const auto* frame = std::get_if<FrameDelivered>(&record.what);
  if (frame == nullptr || !record.stepped) return {};
  const auto fields = actor.source->describe_message(record.bytes);
  if (!fields) return {};
  return fmt::format("gets {} from n{}{}{}", frame_name(record.bytes), shown_number(frame->from),
                     fields->empty() ? "" : ": ", *fields);
}

void add(StoryLines& lines, std::string text, LineColour line_colour = LineColour::plain) {
  if (!text.empty()) lines.push_back({.text = std::move(text), .line_colour = line_colour});
}

}  // namespace

void Story::head() {
  line_folder_.add(fmt::format("{:>11}  {:<4}  {:<13}  {:>4}  {}\n", "seconds", "node", "role",
                               "term", "what happens"),
                   "");
}

void Story::observe(const StepRecord& record, const Actor& actor, const History& history) {
  StoryLines lines;
  if (!add_to_summary(record)) {
    if (style_.prints_every_operation) observe_operation(record, history);
    const auto* program = std::get_if<ProgramEvent>(&record.what);
    const bool is_ordinary =
        std::holds_alternative<NodeResumed>(record.what) ||
        (program != nullptr && program->activity <= ProgramActivity::connection);
    const auto custom_text =
        actor.node.nobody() ? std::nullopt : actor.source->describe_fault(record.what);
    std::string text = custom_text ? *custom_text : phrase(record.what);
    if (record.targeted && !text.empty()) text += " (targeted)";
    add(lines, std::move(text), is_ordinary ? LineColour::plain : LineColour::fault);
  }
  if (actor.node.nobody()) return print_step(record.at, actor, lines);
  StepNotes notes = actor.source->notes(record);
  if (!style_.prints_output) notes.printed.clear();
  observe_events(record, actor, notes, lines);
  // In a system that emits no events, different steps can have the same text. So repeats are not
  // collapsed when every message is requested.
  print_step(
      record.at, actor, lines,
      is_process_fault(record.what) || (notes.is_notable.has_value() && prints_all_messages_));
}

void Story::observe_events(const StepRecord& record, const Actor& actor, const StepNotes& notes,
                           StoryLines& lines) {
  const bool has_activity = !record.effects->events.empty() || notes.is_notable.value_or(false);
  const bool is_printed = prints_all_messages_ || (style_.prints_every_operation && has_activity);
  const auto* frame = std::get_if<FrameDelivered>(&record.what);
  const bool is_late =
      frame != nullptr && late_messages_.is_late(frame->from, record.node, record.cause);
  if (is_printed || !notes.printed.empty() || !notes.failure.empty()) {
    const std::string message = describe_received_message(record, actor);
    add(lines, is_late && !message.empty() ? message + " (late)" : message);
  }
  for (const std::string& line : notes.printed) add(lines, "prints: " + line);
  for (const std::string& line : actor.source->describe_actions(record, is_printed)) {
    add(lines, line);
  }
  bool prints_log = false;
  for (const bool first : {true, false}) {
    for (const node::Event& event : record.effects->events) {
      if (is_storage_event(event) != first) continue;
      observe_event(record, actor, event, lines);
      prints_log = prints_log || is_election_win(event) ||
                   get_event_if<raft::LogTruncated>(event) != nullptr;
    }
  }
  const RejectionFilter filter =
      style_.prints_every_operation ? RejectionFilter::all : RejectionFilter::log_mismatches_only;
  for (const std::string& line : rejections_.phrases(record, actor, filter)) add(lines, line);
  if (prints_log && actor.raft) add(lines, log_line(*actor.raft->log, actor.raft->commit));
  add(lines, notes.failure, LineColour::fault);
  for (const node::Halt& halt : record.effects->halt) {
    add(lines, fmt::format("halts: {}", halt.reason), LineColour::fault);
  }
}

void Story::observe_event(const StepRecord& record, const Actor& actor, const node::Event& event,
                          StoryLines& lines) {
  if (const auto* commit = get_event_if<raft::CommitAdvanced>(event)) {
    observe_commit(record.at, actor, commit->commit_index, lines);
  }
  if (is_election_win(event)) {
    last_printed_commit_index_ = std::max(last_printed_commit_index_, actor.raft->commit.value);
  }
  const auto* appended = get_event_if<raft::EntriesAppended>(event);
  if (appended != nullptr && !style_.prints_every_operation) {
    // Only a leader's entries are reported: its commits show that followers have them too.
    if (actor.standing != DisplayRole::leader) return;
    // Only the first entries of a term get their own line.
    if (std::ranges::none_of(record.effects->events, is_election_win)) {
      if (!summary_.matches_leader(actor)) flush_summaries(record.at, false, {});
      summary_.append(record.at, actor, appended->first, appended->first + (appended->count - 1));
      return;
    }
  }
  const LineColour line_colour = is_election_win(event) ? LineColour::success : LineColour::plain;
  add(lines, phrase(event, actor, record.effects->events), line_colour);
}

/// Adds the event to a summary if the style calls for that. Returns true if it did.
bool Story::add_to_summary(const StepRecord& record) {
  if (style_.prints_every_operation) return false;
  const auto* read = std::get_if<ReadFinished>(&record.what);
  if (std::holds_alternative<Invoked>(record.what)) {
    summary_.outcome(record.at, Outcome::pending);
  } else if (const auto* returned = std::get_if<Returned>(&record.what)) {
    summary_.outcome(record.at, returned->outcome);
  } else if (std::holds_alternative<ClockJumped>(record.what)) {
    summary_.clock_jump(record.at, record.node);
  } else if (read != nullptr && read->failed) {
    summary_.failed_read(record.at, record.node);
  } else {
    return false;
  }
  return true;
}

void Story::observe_operation(const StepRecord& record, const History& history) {
  replies_.observe(record);
  if (const auto* invoked = std::get_if<Invoked>(&record.what)) {
    const std::string command =
        format_operation_command(history, history.operation(invoked->operation));
    print_step(record.at, Actor{},
               {{.text = fmt::format("client {} sends {}", invoked->client, command)}});
  } else if (const auto* returned = std::get_if<Returned>(&record.what)) {
    print_step(record.at, Actor{}, {{.text = replies_.phrase(*returned, history)}});
  }
}

// "A log entry is committed once the leader that created the entry has replicated it on a majority
// of the servers": so the leader's commit index says what is committed. A follower's only says what
// it has heard of.
void Story::observe_commit(VirtualTime at, const Actor& actor, LogIndex index, StoryLines& lines) {
  if (actor.standing != DisplayRole::leader) {
    if (style_.prints_every_operation) {
      add(lines, fmt::format("its commit index is {} now", index.value));
    }
    return;
  }
  if (index.value <= last_printed_commit_index_) return;
  const LogIndex first{last_printed_commit_index_ + 1};
  last_printed_commit_index_ = index.value;
  if (style_.prints_every_operation) {
    add(lines, "commits " + describe_log_entries(actor, first, index));
    return;
  }
  if (!summary_.matches_leader(actor)) flush_summaries(at, false, {});
  summary_.commit(at, actor, first, index);
}

void Story::narrate(VirtualTime at, std::string_view text) {
  flush_counts();
  SNOWFLK_ASSERT(at >= last_printed_at_);
  last_printed_at_ = at;
  const std::string line = printable(text);
  line_folder_.add(fmt::format("{:>11}  -- {}\n", seconds_of(at), line), style_.folds ? line : "");
}

void Story::finish() {
  flush_counts();
  line_folder_.flush();
}

void Story::flush_counts() {
  flush_summaries(last_printed_at_, true, {repeats_.begin(), repeats_.end()});
  repeats_.fill({});
}

void Story::print_step(VirtualTime at, const Actor& actor, const StoryLines& lines,
                       bool always_print) {
  if (lines.empty()) return;
  std::list<RepeatedStep> repeats;
  if (!actor.node.nobody()) {
    std::string text;
    for (const StoryLine& story_line : lines) text += (text.empty() ? "" : "; ") + story_line.text;
    RepeatedStep& previous = repeats_[actor.node.value];
    if (style_.folds && !always_print && text == previous.text) {
      previous = {.times = previous.times + 1, .last = at, .actor = actor, .text = text};
      return;
    }
    repeats.push_back(std::exchange(previous, {}));
    if (!always_print) previous.text = text;
  }
  flush_summaries(at, false, std::move(repeats));
  for (const StoryLine& story_line : lines) print(at, actor, story_line);
}

void Story::flush_summaries(VirtualTime now, bool all, std::list<RepeatedStep> repeats) {
  std::erase_if(repeats,
                [](const RepeatedStep& repeated_step) { return repeated_step.times == 0; });
  repeats.sort([](const RepeatedStep& a, const RepeatedStep& b) { return a.last < b.last; });
  auto next = repeats.begin();
  for (const SummaryLine& line : summary_.take(now, all)) {
    for (; next != repeats.end() && next->last < line.at; ++next) print_repeats(*next);
    print(std::max(last_printed_at_, line.at), line.actor, {.text = line.text});
  }
  for (; next != repeats.end(); ++next) print_repeats(*next);
}

/// Prints a repeat count, with the time of the last repeat if later lines were already printed.
void Story::print_repeats(const RepeatedStep& repeats) {
  const bool is_single_repeat = repeats.times == 1;
  std::string count = is_single_repeat ? "once" : fmt::format("{} times", repeats.times);
  count += " more";
  if (repeats.last < last_printed_at_) {
    count += fmt::format(", {} {}", is_single_repeat ? "at" : "until", seconds_of(repeats.last));
  }
  print(std::max(last_printed_at_, repeats.last), repeats.actor,
        {.text = fmt::format("({}: {})", count, repeats.text)});
}

void Story::print(VirtualTime at, const Actor& actor, const StoryLine& story_line) {
  SNOWFLK_ASSERT(at >= last_printed_at_);  // Lines must be in time order.
  last_printed_at_ = at;
  std::string node;
  std::string role;
  std::string term;
  if (!actor.node.nobody()) {
    node = n(actor.node);
    role = actor.label.empty() ? name_of(actor.standing) : actor.label;
    if (actor.standing >= DisplayRole::follower) term = fmt::format("{}", actor.term.value);
  }
  const bool coloured = style_.colour && story_line.line_colour != LineColour::plain;
  const bool may_fold = style_.folds && story_line.line_colour == LineColour::plain;
  const std::string subject = node.empty() ? "" : node + ' ';
  line_folder_.add(
      fmt::format("{:>11}  {:<4}  {:<13}  {:>4}  {}{}{}\n", seconds_of(at), node, role, term,
                  coloured ? (story_line.line_colour == LineColour::fault ? kRed : kGreen) : "",
                  story_line.text, coloured ? kReset : ""),
      may_fold ? without_numbers(subject + story_line.text) : "");
}

std::string_view legend() {
  return R"(The columns of a story:
  seconds       virtual time since the run began; no real clock is read
  node          where the event happened; empty for clients, the network or the whole cluster
  role          the node's role after the event
  term          its current term after the event (Raft, section 5.1)
Roles:
  follower      responds to leaders and candidates
  pre-candidate runs a pre-vote before it increments its term (thesis, section 9.6)
  candidate     has voted for itself and requests votes (section 5.2)
  leader        accepts commands and replicates them (section 5.3)
  learner       replicates the log, but does not vote
  booting       is recovering from its data directory
  waiting       has a new data directory, which the cluster has not admitted yet
  refusing      found corrupt data or a diverged state: neither votes nor serves
  removed       is no longer a member
  paused, down  is not running
  up            a running node of a user's store that sets no label
Lines:
  --            a script step, or a note from the scenario
  log 1 1 4 | commit 2
                the term of each log entry, and the commit index; 1x200: 200 entries of term 1
  is up: start 2
                the node has started for the second time on this disk
  appends       adds entries to its log; they are not yet durable or committed
  no-op         the empty entry with which a leader begins its term (section 8)
  commits       the leader has replicated the entries on a majority (section 5.4.2)
  its commit index
                a follower learns from the leader how far the log is committed
  client 1 sends, asks, gets
                a client's command and its reply; a command that failed had no effect
  hold, deliver, drop, duplicate, release
                the script controls the delivery of individual messages
  cut, jammed   a cut link drops messages; a jammed link delays them until it is restored
  (late)        at least four messages that the same node sent later have arrived before it
  (targeted)    the fault was triggered by an event in the cluster, not at a random time
  refuses its vote, rejects the pre-vote
                denies a RequestVote or a PreVote (sections 5.2, 5.4.1)
  lacks entry 4, its entry 4 has term 2, not 3
                AppendEntries fails its consistency check: the logs differ there (section 5.3)
  lowers nextIndex to 5 for n3
                the leader retries from an earlier entry after a failed consistency check
  clients: 9 sent, 8 answered, 1 refused
                in a run with many operations: client requests since the previous summary
  (3 times more: ...)
                the step was repeated 3 times; the last repeat was at the line's time, or at
                the time given as "until 1.2"
  ... (40 similar lines
                a repetitive stretch is folded; # stands for any number
)";
}

}  // namespace snowflk::sim::story
