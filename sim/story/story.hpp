// The story of one run, for people: a line for each event worth reading, in the paper's words.
//
// Decides what is worth a line, and how lines look. In a run of few operations every entry, commit,
// refusal and answer has a line. In other runs most of them are counted together (gathered.hpp), so
// that other lines stand out. What a node repeats is told once and then counted.
// Lines are in the order of time.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "sim/base/options.hpp"
#include "sim/base/record.hpp"
#include "sim/story/actor.hpp"
#include "sim/story/answers.hpp"
#include "sim/story/gathered.hpp"
#include "sim/story/refusals.hpp"
#include "sim/world/nodes/sim_node.hpp"

namespace snowflk::sim::story {

struct Style {
  bool colour = false;
  bool every_operation = true;  // a line for each operation and entry; else they are counted
};

enum class Tone : u8 { plain, fault, success };

struct Sentence {
  std::string text;
  Tone tone = Tone::plain;
};
/// The sentences of one step, in order.
using Sentences = std::vector<Sentence>;

/// The last step that was printed for a node, and its repetitions since then.
struct Repeats {
  u64 times = 0;
  VirtualTime last;
  Actor actor;       // at the last repetition
  std::string text;  // all sentences of the step
};

class Story {
 public:
  /// Lines are appended to `out`, which the caller may empty at any time between two calls.
  Story(const Style& style, std::string& out) : style_(style), out_(&out) {}

  /// The titles of the columns.
  void head();
  /// REQUIRES: `actor` is record.node, as it is after the event.
  void observe(const StepRecord& record, const Actor& actor, const History& history);
  /// A line of the script: what it does now.
  void say(VirtualTime at, std::string_view text);
  /// Writes what is still gathered.
  void finish();
  /// Whether a message to a user's Raft is told even if it changes nothing.
  void set_every_message(bool told) { every_message_ = told; }

 private:
  void observe_events(const StepRecord& record, const Actor& actor, const StepNotes& notes,
                      Sentences& told);
  void observe_event(const StepRecord& record, const Actor& actor, const node::Event& event,
                     Sentences& told);
  void observe_commit(VirtualTime at, const Actor& actor, LogIndex index, Sentences& told);
  void observe_operation(const StepRecord& record, const History& history);
  bool gather(const StepRecord& record);

  /// Tells what a step did to `actor`. With `at_once` it is printed even if it repeats.
  void tell(VirtualTime at, const Actor& actor, const Sentences& told, bool at_once = false);
  /// Prints what was gathered and these repeats, in the order of time.
  void tell_kept_back(VirtualTime now, bool all, std::vector<Repeats> repeats);
  void print_repeats(const Repeats& repeats);
  void print(VirtualTime at, const Actor& actor, const Sentence& sentence);

  Style style_;
  bool every_message_ = false;
  std::string* out_;
  VirtualTime printed_;  // the time of the last line
  u64 commit_told_ = 0;
  Answers answers_;
  Gathered gathered_;
  Refusals refusals_;
  std::array<Repeats, kNodesMax + 1> repeats_;  // by node id
};

/// What each column and word means.
std::string_view legend();

}  // namespace snowflk::sim::story
