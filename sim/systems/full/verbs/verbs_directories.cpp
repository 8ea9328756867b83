// Scenario verbs that wipe, copy, restore or replace a node's data directory, or corrupt its state.
#include <array>

#include <fmt/format.h>

#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"
#include "sim/systems/full/faults/replacement.hpp"
#include "sim/systems/full/faults/tampering.hpp"

namespace snowflk::sim::scenario {
namespace {

bool do_wipe(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) {
    run.controls().crash(node, CrashKind::process);
    if (!run.run_scripted_events()) return false;
    run.controls().wipe(node);
  }
  return true;
}

bool do_copy(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) copy_directory(run.controls().host(node));
  return true;
}

bool do_roll_back(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) {
    if (!run.world.host(node).copy) {
      return run.mistake(
          step, fmt::format("{} was never copied: \"roll_back\" needs an earlier \"copy\" step",
                            run.bindings.print(node)));
    }
    if (!would_detect_rollback(run.world, run.world.host(node))) {
      run.leave_fault_model("a data directory was rolled back, and no leader can detect that");
    }
    run.controls().crash(node, CrashKind::process);
    if (!run.run_scripted_events()) return false;
    roll_back(run.controls().host(node));
  }
  return true;
}

bool do_diverge(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) {
    if (diverge(run.controls().host(node))) continue;
    return run.mistake(step, fmt::format("{} must be running, not be merging, and have applied the "
                                         "command \"MSET planted wrong planted right\"",
                                         run.bindings.print(node)));
  }
  return true;
}

bool do_replace(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) {
    if (!waits_for_replacement(run.world, node)) {
      return run.mistake(step, fmt::format("{} is not waiting for a new directory to be admitted",
                                           run.bindings.print(node)));
    }
    if (!request_member_replace(run.world, run.controls(), node, directory_of(run.world, node))) {
      return run.mistake(step, "no other node is available to admit the new directory");
    }
  }
  return true;
}

constexpr std::array kDirectoryVerbRows{
    verb_spec(Verb::wipe, "wipe", kNodesShape, do_wipe,
              "Kills these processes and empties their data directories",
              {.is_fault = always, .story = "wipe"}),
    verb_spec(Verb::copy, "copy", kNodesShape, do_copy,
              "Saves a copy of these nodes' data directories, like a VM snapshot, for a later "
              "\"roll_back\"",
              {.story = "directory is copied"}),
    verb_spec(Verb::roll_back, "roll_back", kNodesShape, do_roll_back,
              "Kills these processes and rolls their data directories back to the last copy",
              {.is_fault = always, .story = "set back to an older copy"}),
    verb_spec(Verb::diverge, "diverge", kNodesShape, do_diverge,
              "Silently corrupts one key on these nodes. An earlier step must write that key with "
              "the exact command \"MSET planted wrong planted right\"",
              {.is_fault = always, .story = "state is silently corrupted"}),
    verb_spec(Verb::replace, "replace", kNodesShape, do_replace,
              "Asks another node to admit the new directories of these nodes, as with snowflk "
              "member replace",
              {.story = "replace"}),
};

}  // namespace

std::span<const VerbSpec> directory_verb_specs() { return kDirectoryVerbRows; }

}  // namespace snowflk::sim::scenario
