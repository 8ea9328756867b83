#include "sim/host/maelstrom/node_process.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/host/maelstrom/stack_dumps.hpp"
#include "sim/host/node/line_process.hpp"
#include "sim/host/supervisor/supervisor.hpp"
#include "sim/systems/maelstrom/uncaught_error.hpp"

namespace snowflk::host::maelstrom {
namespace {

using supervisor::NodeRequest;
using supervisor::NodeResponse;
using supervisor::NodeStatus;

/// An image fixes the random numbers that its program draws while it loads, such as the seed of
/// Python's `random`. So each node has its own images, and a run picks one of these many.
constexpr u64 kImagesPerNode = 4;

std::string threads_text(const NodeResponse& response) {
  return response.text + summarize_stack_dumps(response.stack_dumps);
}

sim::Violation stuck_violation(std::string sentence, std::string_view rule,
                               const NodeResponse& response) {
  sim::Violation violation = sim::violation_of("assertion", std::move(sentence), std::string{rule});
  violation.details = fmt::format("its threads:\n  {}\n",
                                  fmt::join(sim::printable_lines(threads_text(response)), "\n  "));
  return violation;
}

/// A node that exits. Its last error message is part of the failure's identity, so that the
/// shrinker does not slip from one crash to another.
sim::Violation exit_violation(const std::string& how, std::string_view error_output) {
  constexpr auto kErrorWords = std::to_array<std::string_view>(
      {"panic", "fatal error", "Error", "Exception", "Assertion", "what():"});
  constexpr std::size_t kMessageBytesCompared = 40;  // The rest often has values of the run.
  std::string message;
  for (const std::string& line : sim::printable_lines(error_output)) {
    for (const std::string_view word : kErrorWords) {
      if (line.contains(word)) message = line.substr(line.find(word));
    }
  }
  sim::Violation violation = sim::fatal(how);
  violation.rule += sim::fatal(message).rule.substr(0, kMessageBytesCompared);
  return violation;
}

sim::Violation violation_for(const NodeResponse& response, std::string_view error_output) {
  switch (response.status) {
    case NodeStatus::exited:
      return exit_violation(
          program::describe_exit_code(program::exit_code_of_status(response.wait_status)),
          error_output);
    case NodeStatus::deadlocked: return stuck_violation("is deadlocked", "deadlock", response);
    case NodeStatus::spins:
      return stuck_violation(
          "has a thread that runs without waiting (it spins, or needs a longer --node-timeout)",
          sim::kHangRule, response);
    case NodeStatus::floods:
      return sim::interface_violation("writes more than 16 MiB without waiting");
    case NodeStatus::ignores_input:
      return sim::fatal("leaves more than 16 MiB of standard input unread");
    case NodeStatus::waits:
    case NodeStatus::limit: break;
  }
  return {.property = "simulator_limit",
          .kind = sim::ViolationKind::limit,
          .sentence = "cannot be simulated: " + sim::printable(response.text)};
}

}  // namespace

Launcher& launcher() {
  static Launcher instance;
  return instance;
}

void forget_loaded_programs() {
  const auto& link = launcher().link;
  if (link && link->is_usable()) link->exchange({.kind = NodeRequest::Kind::forget_images});
}

void NodeProcess::start(const NodeStart& start) {
  Launcher& shared = launcher();
  if (!shared.link || !shared.link->is_usable()) {
    shared.link = supervisor::start_node_supervisor(shared.program);
  }
  link_ = shared.link;
  handle_ = ++shared.last_handle;
  is_restart_ = start.is_restart;
  // After a restart, a program must not draw the same numbers again: it may use them as ids.
  const bool uses_image = !shared.loads_at_each_start && !start.is_restart;
  const u64 variant = start.node * kImagesPerNode + start.seed % kImagesPerNode;
  take_turn(
      {.kind = NodeRequest::Kind::start,
       .now = start.now,
       .seed = start.seed,
       .bytes = start.files,
       .node = start.node,
       .load_seed = mix64(uses_image ? variant : start.seed),
       .uses_image = uses_image,
       .has_plain_timing = start.has_plain_timing,
       .polling_pause = std::clamp(start.time_scale / 24, milliseconds(16), milliseconds(160))});
}

NodeProcess::~NodeProcess() { end(); }

void NodeProcess::end() {
  if (!is_lost()) link_->exchange({.kind = NodeRequest::Kind::end, .handle = handle_});
  link_.reset();
}

sim::VirtualTime NodeProcess::take_turn(NodeRequest request) {
  request.handle = handle_;
  const NodeResponse response = link_->exchange(request);
  output_ += response.output;
  error_output_ += response.error_output;
  has_synced_ = response.has_synced;
  if (response.has_written) launcher().has_written_files = true;
  if (response.has_read && is_restart_) launcher().has_read_files_after_restart = true;
  // One thread's panic often ends a process only later, such as through a poisoned mutex.
  if (first_panic_.empty()) first_panic_ = sim::find_uncaught_error(error_output_);
  if (error_output_.size() > program::kStderrBytesMax) {
    error_output_.replace(0, error_output_.size() - program::kStderrBytesMax + 3, "...");
  }
  if (response.status != NodeStatus::waits) fail(response);
  return response.deadline;
}

void NodeProcess::fail(const NodeResponse& response) {
  end();
  sim::Violation violation = violation_for(response, error_output_);
  if (!first_panic_.empty() && !sim::format_stderr_tail(error_output_).contains(first_panic_[0])) {
    violation.details += fmt::format("its first error:\n  {}\n", fmt::join(first_panic_, "\n  "));
  }
  throw sim::NodeFailure{std::move(violation), error_output_};
}

std::string NodeProcess::describe_threads() {
  const NodeResponse response =
      link_->exchange({.kind = NodeRequest::Kind::describe, .handle = handle_});
  end();
  return threads_text(response);
}

std::string NodeProcess::stop(sim::Unsynced unsynced) {
  const NodeResponse response = std::exchange(link_, {})->exchange(
      {.kind = NodeRequest::Kind::stop, .handle = handle_, .unsynced = unsynced});
  return response.status == NodeStatus::waits ? response.text : "";
}

}  // namespace snowflk::host::maelstrom
