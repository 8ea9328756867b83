// A story is a human-readable log of one run: one line per significant event, in the Raft paper's
// terms. This class selects the events and formats the lines.
//
// In a run with few operations, every entry, commit, rejection and reply gets a line. In other runs
// most of these are aggregated (event_summary.hpp), so that faults and elections stand out. A step
// that a node repeats is printed once and then counted.
//
// Invariant: lines are printed in time order, including deferred summaries.
#pragma once

#include <array>
#include <list>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/engine/nodes/sim_node.hpp"
#include "sim/report/story/actor.hpp"
#include "sim/report/story/event_summary.hpp"
#include "sim/report/story/late_messages.hpp"
#include "sim/report/story/line_folder.hpp"
#include "sim/report/story/refusals.hpp"
#include "sim/report/story/reply_tracker.hpp"

namespace snowflk::sim::story {

struct Style {
  bool colour = false;
  bool prints_every_operation = true;  // print each operation and entry, instead of summaries
  bool folds = true;                   // fold repeated steps and repetitive stretches
  bool prints_output = true;           // print what a program writes to standard error
};

enum class LineColour : u8 { plain, fault, success };

struct StoryLine {
  std::string text;
  LineColour line_colour = LineColour::plain;
};
/// The lines that describe one step, in order.
using StoryLines = std::vector<StoryLine>;

/// The last step that was printed for a node, and its repetitions since then.
struct RepeatedStep {
  u64 times = 0;
  VirtualTime last;
  Actor actor;       // the node's state at the last repetition
  std::string text;  // all lines of the step, joined
};

class Story {
 public:
  /// Lines are appended to `out`, which the caller may empty at any time between two calls.
  Story(const Style& style, std::string& out) : style_(style), line_folder_(out) {}

  /// Prints the column headings.
  void head();
  /// REQUIRES: `actor` is record.node, as it is after the event.
  void observe(const StepRecord& record, const Actor& actor, const History& history);
  /// Prints a line that describes the current script step.
  void narrate(VirtualTime at, std::string_view text);
  /// Prints all that is held back: summaries, repeat counts and repetitive lines.
  void finish();
  /// Suppresses commit lines up to `index`, for a story that starts in the middle of a run.
  void skip_commits(LogIndex index) {
    last_printed_commit_index_ = std::max(last_printed_commit_index_, index.value);
  }
  /// Sets whether to print messages to a user's Raft even when they change nothing.
  void set_prints_all_messages(bool lines) { prints_all_messages_ = lines; }

 private:
  void observe_events(const StepRecord& record, const Actor& actor, const StepNotes& notes,
                      StoryLines& lines);
  void observe_event(const StepRecord& record, const Actor& actor, const node::Event& event,
                     StoryLines& lines);
  void observe_commit(VirtualTime at, const Actor& actor, LogIndex index, StoryLines& lines);
  void observe_operation(const StepRecord& record, const History& history);
  bool add_to_summary(const StepRecord& record);

  /// Prints the lines of one step. A repeat of the node's previous step is only counted, unless
  /// `always_print` is set.
  void print_step(VirtualTime at, const Actor& actor, const StoryLines& lines,
                  bool always_print = false);
  /// Prints the summaries that are due, merged with `repeats` in time order.
  void flush_summaries(VirtualTime now, bool all, std::list<RepeatedStep> repeats);
  void flush_counts();
  void print_repeats(const RepeatedStep& repeats);
  void print(VirtualTime at, const Actor& actor, const StoryLine& story_line);

  Style style_;
  bool prints_all_messages_ = false;
  LineFolder line_folder_;
  VirtualTime last_printed_at_;  // the time of the last line
  u64 last_printed_commit_index_ = 0;
  LateMessages late_messages_;
  ReplyTracker replies_;
  EventSummary summary_;
  RejectionTracker rejections_;
  std::array<RepeatedStep, kHostsMax + 1> repeats_;  // by node id
};

/// Returns help text that explains the story's columns and phrases.
std::string_view legend();

}  // namespace snowflk::sim::story
