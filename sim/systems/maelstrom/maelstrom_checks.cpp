#include "sim/systems/maelstrom/maelstrom_checks.hpp"

#include <fmt/format.h>

#include "sim/base/text/node_names.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/systems/maelstrom/maelstrom_node.hpp"
#include "sim/systems/maelstrom/test_options.hpp"
#include "sim/systems/maelstrom/uncaught_error.hpp"

namespace snowflk::sim {
namespace {

// Nodes that use the disk restart by default, so only an explicit --no-faults can prevent that.
constexpr DiskWarnings kMaelstromDiskWarnings{
    .no_restarts = nullptr,
    .no_disk =
        "the nodes restart, but acknowledge writes without ever syncing a file or using the disk "
        "service, so they lose their state; do either, or remove `restarts` from --faults"};

}  // namespace

MaelstromChecks::MaelstromChecks(const WorldOptions& options)
    : StoreChecks(options, kMaelstromDiskWarnings) {}

void MaelstromChecks::check_step(const World& world, const StepView& view) {
  StoreChecks::check_step(world, view);
  const std::string& output = world.host(view.node).node->as<MaelstromNode>().captured_output();
  const auto error = find_uncaught_error(output);
  if (error.empty()) return;
  Violation violation = violation_of(
      "no_exception", fmt::format("an uncaught error ended a thread or task of node {}: {} (at {})",
                                  shown_number(view.node), error[0], text_of(view.at)));
  violation.details = format_stderr_tail(output);
  record_finding(std::move(violation));
}

void add_thread_states(const World& world, Violation& violation) {
  std::string text;
  for (const Host& host : world.supervisor().hosts()) {
    for (const std::string& line : printable_lines(host.node->as<StoreNode>().describe_threads())) {
      text += fmt::format("  {}: {}\n", node_name(host.id), line);
      // The refusals that the sentence counts were then the simulator's own.
      if (line.starts_with(kNoSetUpReply)) {
        violation.sentence = fmt::format("node {} {}", shown_number(host.id), line);
      }
    }
  }
  if (!text.empty()) violation.details += "the threads at the end:\n" + text;
}

bool MaelstromChecking::converges(scenario::RunState& run, VirtualTime limit) const {
  if (StoreChecking::converges(run, limit)) return true;
  if (run.violation && run.violation->property == "convergence") {
    add_thread_states(run.world, *run.violation);
  }
  return false;
}

std::string MaelstromChecking::violation_notes(const Violation& violation) const {
  if (violation.property == "determinism") {
    return violation.details +
           "note: With --maelstrom, clocks and random numbers are under control. The simulator "
           "does not control real files that change between runs, the processor's random "
           "numbers, or loops that count while they wait.\n";
  }
  if (violation.property == "interface") {
    return violation.details +
           "the rule: A node follows Maelstrom's protocol for the workload of -w "
           "(docs/test/MAELSTROM.md).\n";
  }
  if (violation.property == "message_storm" || violation.property == "spinning_node") {
    return violation.details + "note: Maelstrom does not check this: it only runs slowly.\n";
  }
  if (violation.property == "no_exception") {
    return StoreChecking::violation_notes(violation) +
           "note: Maelstrom does not check this: it does not read standard error.\n";
  }
  if (violation.property != "convergence") return StoreChecking::violation_notes(violation);
  return violation.details +
         "the rule: The nodes answer their clients at the start, and after the faults stop.\n" +
         (maelstrom::current_test() ? "" : fmt::format("note: {}.\n", kWorkloadHint));
}

}  // namespace snowflk::sim
