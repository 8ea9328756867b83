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

std::optional<ParseError> validate_finish(const StepParseContext& parse_context) {
  const auto& finish_args = parse_context.step.args<FinishDiskOpArgs>();
  if (finish_args.operation == name_of(DiskActionKind::read)) {
    return parse_context.error("operation", "use \"finish_read\" to complete a read");
  }
  if (finish_args.all && parse_context.has("error")) {
    return parse_context.error(
        "error", "\"error\" fails one operation, so it cannot be combined with \"all\"");
  }
  return std::nullopt;
}

/// Completes the oldest matching operation, log lane first. Returns false if none is held.
bool complete_oldest_disk_op(RunState& run, const Step& step) {
  const auto& finish_args = step.args<FinishDiskOpArgs>();
  const NodeId node = node_of(run, step);
  for (const bitcask::Lane lane : kLanes) {
    const DiskTask* task = run.world.host(node).disk.next_held_operation(lane);
    if (task == nullptr) continue;
    if (!finish_args.lane.empty() && finish_args.lane != name_of(lane)) continue;
    if (!finish_args.operation.empty() && finish_args.operation != name_of(task->action)) continue;
    run.controls().finish_disk(node, lane, enum_named<bitcask::DiskError>(finish_args.error));
    return true;
  }
  return false;
}

std::string disk_operation_label(const Step& step) {
  const auto& finish_args = step.args<FinishDiskOpArgs>();
  return finish_args.operation.empty() ? "disk operation" : finish_args.operation;
}

// Completing an operation may start another, so the loop is bounded in case a buggy node never
// stops.
bool do_finish_disk_op(RunState& run, const Step& step) {
  constexpr int kOperationsMax = 10'000;
  int count = 0;
  while (count < kOperationsMax && complete_oldest_disk_op(run, step)) {
    count += 1;
    if (!step.args<FinishDiskOpArgs>().all) return true;
    if (!run.run_scripted_events()) return false;
    if (run.scenario->quiesces_after_steps() && !run_until_quiescent(run)) return false;
  }
  return count > 0 ||
         run.mistake(step, fmt::format("no {} of {} is pending", disk_operation_label(step),
                                       format_step_nodes(run, step)));
}

std::string describe_finish_step(const RunState& run, const Step& step) {
  const auto& finish_args = step.args<FinishDiskOpArgs>();
  if (finish_args.all) {
    return fmt::format(
        "all held disk operations of {} complete{}", format_step_nodes(run, step),
        finish_args.lane.empty() ? "" : fmt::format(", in lane {}", finish_args.lane));
  }
  return fmt::format(
      "the oldest waiting {} of {} {}", disk_operation_label(step), format_step_nodes(run, step),
      finish_args.error.empty() ? "is done" : fmt::format("fails: {}", finish_args.error));
}

std::optional<ParseError> validate_finish_read(const StepParseContext& parse_context) {
  if (parse_context.has("file") || !parse_context.has("byte")) return std::nullopt;
  return parse_context.error("byte", "with \"finish_read\", \"byte\" needs \"file\"");
}

bool do_finish_read(RunState& run, const Step& step) {
  const auto& read = step.args<FinishReadArgs>();
  const auto file = bitcask::parse_file_name(read.file);
  const u64 older_reads = read.number - 1;
  if (run.controls().finish_read(node_of(run, step), file, read.offset, older_reads)) return true;
  return run.mistake(
      step,
      fmt::format("{} of {} {}{}",
                  older_reads == 0 ? "no read" : fmt::format("fewer than {} reads", read.number),
                  format_step_nodes(run, step), older_reads == 0 ? "is pending" : "are pending",
                  file ? fmt::format(" from byte {} of {}", read.offset, read.file) : ""));
}

std::string describe_finish_read_step(const RunState& run, const Step& step) {
  const auto& read = step.args<FinishReadArgs>();
  return fmt::format(
      "a held disk read of {} completes{}{}", format_step_nodes(run, step),
      read.number == 1 ? "" : fmt::format(", overtaking {} older reads", read.number - 1),
      read.file.empty() ? "" : fmt::format(", from byte {} of {}", read.offset, read.file));
}

// ---- Fail -------------------------------------------------------------------------------------

std::optional<ParseError> validate_fail(const StepParseContext& parse_context) {
  if (!parse_context.has("file") && parse_context.has("byte")) {
    return parse_context.error("byte", "with \"fail\", \"byte\" needs \"file\"");
  }
  if (parse_context.step.args<FailDiskOpArgs>().operation == name_of(DiskActionKind::read)) {
    return std::nullopt;
  }
  for (const std::string_view key : {"file", "bytes"}) {
    if (parse_context.has(key)) {
      return parse_context.error(
          key, fmt::format("with \"fail\", \"{}\" needs \"operation\": \"read\"", key));
    }
  }
  return std::nullopt;
}

bool do_fail_disk_op(RunState& run, const Step& step) {
  const auto& failure = step.args<FailDiskOpArgs>();
  const auto action = enum_named<DiskActionKind>(failure.operation);
  SNOWFLK_ASSERT(action.has_value());
  for (const NodeId node : nodes_of(run, step)) {
    if (failure.file.empty() && failure.length == 0) {
      run.controls().fail_next(node, *action);
    } else {
      run.controls().fail_read(node, bitcask::parse_file_name(failure.file), failure.offset,
                               failure.length);
    }
    run.deferred_faults.push_back(
        {.step = &step, .node = node, .crash_trigger = {}, .failing_action = *action});
  }
  return true;
}

std::string describe_fail_step(const RunState& run, const Step& step) {
  const auto& failure = step.args<FailDiskOpArgs>();
  return fmt::format(
      "the next {}{} of {} will {}", failure.operation,
      failure.file.empty() ? "" : fmt::format(" from byte {} of {}", failure.offset, failure.file),
      format_step_nodes(run, step),
      failure.length == 0 ? "fail" : fmt::format("return only {} bytes", failure.length));
}

// ---- Space and syncs --------------------------------------------------------------------------

bool do_set_disk_full(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) {
    run.controls().fill_disk(node, step.verb == Verb::fill);
  }
  return true;
}

bool do_set_lying_sync(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) {
    run.controls().set_ignores_syncs(node, step.verb == Verb::lie);
  }
  return true;
}

constexpr std::array kDiskVerbs{
    verb_spec(
        Verb::hold_disk, "hold_disk", kNodesShape, do_hold_disk,
        "Suspends these nodes' disk operations until \"finish\" or \"release_disk\" completes them",
        {.story = "disk operations wait", .must_change_world = true}),
    verb_spec(Verb::release_disk, "release_disk", kNodesShape, do_hold_disk,
              "Releases these nodes' held disk operations",
              {.story = "disk operations resume", .must_change_world = true}),
    verb_spec<FinishDiskOpArgs>(
        Verb::finish, "finish", kNodeShape, do_finish_disk_op,
        "Completes this node's oldest held disk operation",
        {.optional_keys = {"operation", "lane", "all", "error"},
         .validate = validate_finish,
         .is_fault = [](const Step& step) { return !step.args<FinishDiskOpArgs>().error.empty(); },
         .describe_step = describe_finish_step}),
    verb_spec<FinishReadArgs>(Verb::finish_read, "finish_read", kNodeShape, do_finish_read,
                              "Completes this node's oldest held read; with \"file\", the "
                              "oldest one that starts at \"byte\"",
                              {.optional_keys = {"file", "byte", "number"},
                               .validate = validate_finish_read,
                               .describe_step = describe_finish_read_step}),
    verb_spec<FailDiskOpArgs>(Verb::fail, "fail", kNodeShape, do_fail_disk_op,
                              "Makes this node's next disk operation of the kind \"operation\" "
                              "fail; with \"file\", the next read that starts at \"byte\"",
                              {.needs = {"operation"},
                               .optional_keys = {"file", "byte", "bytes"},
                               .validate = validate_fail,
                               .is_fault = always,
                               .describe_step = describe_fail_step}),
    verb_spec(Verb::fill, "fill", kNodesShape, do_set_disk_full,
              "The disks of these nodes are full from now on",
              {.is_fault = always, .story = "disk full", .must_change_world = true}),
    verb_spec(Verb::free, "free", kNodesShape, do_set_disk_full,
              "The disks of these nodes have space again",
              {.story = "disk has space again", .must_change_world = true}),
    verb_spec(
        Verb::lie, "ignore_syncs", kNodesShape, do_set_lying_sync,
        "From now on, fsync on these nodes reports success but makes nothing durable",
        {.is_fault = always, .story = "syncs do nothing from now on", .must_change_world = true}),
    verb_spec(Verb::honest, "resume_syncs", kNodesShape, do_set_lying_sync,
              "Undoes \"ignore_syncs\": fsync on these nodes makes data durable again",
              {.story = "syncs work again", .must_change_world = true}),
};

}  // namespace

std::span<const VerbSpec> disk_verb_specs() { return kDiskVerbs; }

}  // namespace snowflk::sim::scenario
