// One step of a script: a verb, its targets, and the arguments of that verb.
#pragma once

#include <any>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/assert.hpp"
#include "sim/base/virtual_time.hpp"
#include "sim/scenario/step_args.hpp"

namespace snowflk::sim::scenario {

/// The verbs of a script. verbs_*.cpp defines the handler and the allowed keys of each.
enum class Verb : u8 {
  none,  // only a note or a delay
  run,
  until,
  expect,
  propose,
  give_up,
  deliver,
  drop,
  duplicate,
  exchange,
  hold,
  intercept,
  release,
  stream_up,
  stream_down,
  manual_scheduling,
  redraw,
  chaos,
  isolate,
  cut,
  heal,
  split,
  bridge,
  ring,
  jam,
  crash,
  power_cut,
  stop,
  restart,
  pause,
  resume,
  wipe,
  copy,
  roll_back,
  diverge,
  replace,
  change,
  transfer,
  call,
  fail_permanently,
  upgrade,
  campaign,
  compact,
  wake,
  drift,
  jump,
  advance,
  hold_disk,
  release_disk,
  finish,
  finish_read,
  fail,
  rot,
  fill,
  free,
  bad_sector,
  stale_read,
  misdirected_read,
  misdirected_write,
  lose_file,
  zero_range,
  stale_range,
  truncate_file,
  heal_disk,
  lie,
  honest,  // must stay the last enumerator
};
std::string_view name_of(Verb verb);

struct Step {
  Step() = default;
  explicit Step(Verb initial) { set_verb(initial); }

  /// Changes the verb, and resets the arguments to the defaults of the new one.
  void set_verb(Verb next);

  /// Returns the step's arguments, or null if their type is not `Args`.
  template <class Args>
  [[nodiscard]] Args* args_if() {
    return std::any_cast<Args>(&args_);
  }
  template <class Args>
  [[nodiscard]] const Args* args_if() const {
    return std::any_cast<Args>(&args_);
  }

  /// Returns the step's arguments. REQUIRES: their type is `Args`.
  template <class Args>
  [[nodiscard]] Args& args() {
    return checked(args_if<Args>());
  }
  template <class Args>
  [[nodiscard]] const Args& args() const {
    return checked(args_if<Args>());
  }

  /// The expectations of an `expect` or `until` step; empty for other verbs.
  [[nodiscard]] std::span<const ScenarioExpectation> expectations() const;
  /// Whether the step arms a crash that a later effect triggers.
  [[nodiscard]] bool is_deferred_crash() const;

  Verb verb = Verb::none;  // use set_verb() unless both verbs have the same argument type
  bool optional = false;   // the step is skipped if it has nothing to act on

  // The targets. The shrinker filters and renumbers them without knowing the verb.
  bool all_nodes = false;  // `nodes` is "all"
  std::vector<NodeRef> nodes;
  std::vector<LinkRef> links;

  Duration after;          // the delay before the step
  VirtualTime not_before;  // absolute start time; not serialized (files use `after`)
  std::string note;
  std::string path;  // JSON path, such as $.script[3]
  u32 line = 0;

 private:
  template <class Args>
  static Args& checked(Args* args_of_verb) {
    SNOWFLK_ASSERT(args_of_verb != nullptr);
    return *args_of_verb;
  }

  std::any args_;  // Not a variant, which every file that copies a scenario would instantiate.
};

/// Whether the step injects a fault, such as a crash, a cut link or a duplicated message.
bool is_fault(const Step& step);

// Visits the node references of steps and expectations, whether const or not.

/// Visits the nodes that a step acts on, but not those of its expectations.
void for_each_target_ref(auto& step, auto visit) {
  for (auto& ref : step.nodes) visit(ref);
  for (auto& link : step.links) {
    visit(link.from);
    visit(link.to);
  }
  if (auto* request = step.template args_if<RequestArgs>()) {
    for (auto& ref : request->transfer_via) visit(ref);
  }
}

void for_each_expected_ref(auto& expectation, auto visit) {
  visit(expectation.node);
  visit(expectation.other);
  for (auto& ref : expectation.nodes) visit(ref);
}

}  // namespace snowflk::sim::scenario
