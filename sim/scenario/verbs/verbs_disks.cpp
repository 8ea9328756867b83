// Verbs that hold, complete or fail individual disk operations, and that fill disks.
#include <array>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

constexpr std::array kLanes{bitcask::Lane::log, bitcask::Lane::background};

bool do_hold_disk(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) {
    for (const bitcask::Lane lane : kLanes) {
      run.controls().hold_disk(node, lane, step.verb == Verb::hold_disk);
    }
  }
  return true;
}

// ---- Finish -----------------------------------------------------------------------------------

std::optional<ParseError> validate_finish(const StepText& text) {
  const auto& wanted = text.step.args<FinishArgs>();
  if (wanted.operation == name_of(DiskActionKind::read)) {
    return text.error("operation", "reads are finished by \"finish_read\"");
  }
  if (wanted.all && text.has("error")) {
    return text.error("error", "only one operation can fail, not \"all\"");
  }
  return std::nullopt;
}

/// Completes the oldest matching operation, log lane first. Returns false if none is held.
bool finish_oldest(RunState& run, const Step& step) {
  const auto& wanted = step.args<FinishArgs>();
  const NodeId node = node_of(run, step);
  for (const bitcask::Lane lane : kLanes) {
    const DiskTask* task = run.world.host(node).disk.waiting(lane);
    if (task == nullptr) continue;
    if (!wanted.lane.empty() && wanted.lane != name_of(lane)) continue;
    if (!wanted.operation.empty() && wanted.operation != name_of(task->action)) continue;
    run.controls().finish_disk(node, lane, enum_named<bitcask::DiskError>(wanted.error));
    return true;
  }
  return false;
}

std::string operation_of(const Step& step) {
  const auto& wanted = step.args<FinishArgs>();
  return wanted.operation.empty() ? "disk operation" : wanted.operation;
}

// Completing an operation may start another, so the loop is bounded in case a buggy node never
// stops.
bool do_finish(RunState& run, const Step& step) {
  constexpr int kOperationsMax = 10'000;
  int count = 0;
  while (count < kOperationsMax && finish_oldest(run, step)) {
    count += 1;
    if (!step.args<FinishArgs>().all) return true;
    if (!run.settle()) return false;
    if (run.scenario->quiesces_after_steps() && !run_until_quiescent(run)) return false;
  }
  return count > 0 || run.mistake(step, fmt::format("no {} of {} waits", operation_of(step),
                                                    print_nodes(run, step)));
}

std::string describe_finish_step(const RunState& run, const Step& step) {
  const auto& wanted = step.args<FinishArgs>();
  if (wanted.all) {
    return fmt::format("all that waits on the disk of {} is done{}", print_nodes(run, step),
                       wanted.lane.empty() ? "" : fmt::format(", in lane {}", wanted.lane));
  }
  return fmt::format("the oldest waiting {} of {} {}", operation_of(step), print_nodes(run, step),
                     wanted.error.empty() ? "is done" : fmt::format("fails: {}", wanted.error));
}

std::optional<ParseError> validate_finish_read(const StepText& text) {
  if (text.has("file") || !text.has("byte")) return std::nullopt;
  return text.error("byte", "with \"finish_read\", \"byte\" needs \"file\"");
}

bool do_finish_read(RunState& run, const Step& step) {
  const auto& read = step.args<FinishReadArgs>();
  const auto file = bitcask::parse_file_name(read.file);
  const u64 older = read.number - 1;
  if (run.controls().finish_read(node_of(run, step), file, read.offset, older)) return true;
  return run.mistake(
      step,
      fmt::format("{} of {} {}{}", older == 0 ? "no read" : fmt::format("no {} reads", read.number),
                  print_nodes(run, step), older == 0 ? "waits" : "wait",
                  file ? fmt::format(" from byte {} of {}", read.offset, read.file) : ""));
}

std::string describe_finish_read_step(const RunState& run, const Step& step) {
  const auto& read = step.args<FinishReadArgs>();
  return fmt::format(
      "the oldest waiting read of {} is done{}{}", print_nodes(run, step),
      read.number == 1 ? "" : fmt::format(" after {} older ones", read.number - 1),
      read.file.empty() ? "" : fmt::format(", from byte {} of {}", read.offset, read.file));
}

// ---- Fail -------------------------------------------------------------------------------------

std::optional<ParseError> validate_fail(const StepText& text) {
  if (!text.has("file") && text.has("byte")) {
    return text.error("byte", "with \"fail\", \"byte\" needs \"file\"");
  }
  if (text.step.args<FailArgs>().operation == name_of(DiskActionKind::read)) return std::nullopt;
  for (const std::string_view key : {"file", "bytes"}) {
    if (text.has(key)) {
      return text.error(key,
                        fmt::format("with \"fail\", \"{}\" needs \"operation\": \"read\"", key));
    }
  }
  return std::nullopt;
}

bool do_fail(RunState& run, const Step& step) {
  const auto& failure = step.args<FailArgs>();
  const auto action = enum_named<DiskActionKind>(failure.operation);
  SNOWFLK_ASSERT(action.has_value());
  for (const NodeId node : nodes_of(run, step)) {
    if (failure.file.empty() && failure.length == 0) {
      run.controls().fail_next(node, *action);
    } else {
      run.controls().fail_read(node, bitcask::parse_file_name(failure.file), failure.offset,
                               failure.length);
    }
    run.orders.push_back({.step = &step, .node = node, .trap = {}, .fails = *action});
  }
  return true;
}

std::string describe_fail_step(const RunState& run, const Step& step) {
  const auto& failure = step.args<FailArgs>();
  return fmt::format(
      "the next {}{} of {} will {}", failure.operation,
      failure.file.empty() ? "" : fmt::format(" from byte {} of {}", failure.offset, failure.file),
      print_nodes(run, step),
      failure.length == 0 ? "fail" : fmt::format("return only {} bytes", failure.length));
}

// ---- Space and syncs --------------------------------------------------------------------------

bool do_fill(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) {
    run.controls().fill_disk(node, step.verb == Verb::fill);
  }
  return true;
}

bool do_lie(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) {
    run.controls().set_lying(node, step.verb == Verb::lie);
  }
  return true;
}

constexpr std::array kVerbsOfDisks{
    verb_row(Verb::hold_disk, "hold_disk", kNodes, do_hold_disk,
             "Holds these nodes' disk operations from now on",
             {.story = "disk operations wait", .needs_effect = true}),
    verb_row(Verb::release_disk, "release_disk", kNodes, do_hold_disk,
             "Releases these nodes' held disk operations",
             {.story = "disk operations resume", .needs_effect = true}),
    verb_row<FinishArgs>(
        Verb::finish, "finish", kNode, do_finish,
        "Completes this node's oldest held disk operation",
        {.may_have = {"operation", "lane", "all", "error"},
         .wrong = validate_finish,
         .is_fault = [](const Step& step) { return !step.args<FinishArgs>().error.empty(); },
         .tell = describe_finish_step}),
    verb_row<FinishReadArgs>(Verb::finish_read, "finish_read", kNode, do_finish_read,
                             "Completes this node's oldest held read; with \"file\", the "
                             "oldest one that starts at \"byte\"",
                             {.may_have = {"file", "byte", "number"},
                              .wrong = validate_finish_read,
                              .tell = describe_finish_read_step}),
    verb_row<FailArgs>(Verb::fail, "fail", kNode, do_fail,
                       "The next disk operation of this kind fails; of reads with \"file\", the "
                       "next one that starts at \"byte\"",
                       {.needs = {"operation"},
                        .may_have = {"file", "byte", "bytes"},
                        .wrong = validate_fail,
                        .is_fault = always,
                        .tell = describe_fail_step}),
    verb_row(Verb::fill, "fill", kNodes, do_fill, "The disks of these nodes are full from now on",
             {.is_fault = always, .story = "disk full", .needs_effect = true}),
    verb_row(Verb::free, "free", kNodes, do_fill, "The disks of these nodes have space again",
             {.story = "disk has space again", .needs_effect = true}),
    verb_row(Verb::lie, "lie", kNodes, do_lie,
             "Syncs of these nodes report success from now on, but make nothing durable",
             {.is_fault = always, .story = "syncs do nothing from now on", .needs_effect = true}),
    verb_row(Verb::honest, "honest", kNodes, do_lie, "Syncs of these nodes make data durable again",
             {.story = "syncs work again", .needs_effect = true}),
};

}  // namespace

std::span<const VerbRow> verbs_of_disks() { return kVerbsOfDisks; }

}  // namespace snowflk::sim::scenario
