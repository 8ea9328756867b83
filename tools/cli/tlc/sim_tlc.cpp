// `snowflk sim tlc`: has TLC check a trace of `sim run --tla` against Raft's published
// specification.
#include <memory>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/tlc/tlc_run.hpp"

namespace snowflk::host::cli {
namespace {

struct TlcArguments {
  std::string trace;
  std::string raft;
  std::string jar;
};

Exit print_verdict(const TlcLines& lines, const TraceLineError& wrong) {
  if (wrong.sentence.empty()) {
    return print_line(fmt::format("verdict=accepted lines={}", lines.last));
  }
  Output out;
  out.line(fmt::format("line {}: {}", wrong.line, wrong.sentence));
  out.line(fmt::format("verdict=refused line={}{}{}", wrong.line,
                       wrong.variable.empty() ? "" : " variable=", wrong.variable));
  return out.finish(Exit::safety);
}

Exit run(const TlcArguments& arguments) {
  const auto trace = read_file(arguments.trace);
  if (!trace) return fail_with(trace.error());
  const auto lines = tlc_lines(*trace);
  if (!lines) {
    const TraceLineError& wrong = lines.error();
    return fail_with(fmt::format("{}:{}: {}", arguments.trace, wrong.line, wrong.sentence));
  }
  const auto raft = read_file(arguments.raft);
  if (!raft) return fail_with(raft.error());
  if (raft->find("MODULE raft ") == std::string::npos) {
    return fail_with(fmt::format("{}: it does not hold the TLA+ module raft", arguments.raft));
  }
  const auto jar = read_file(arguments.jar);
  if (!jar) return fail_with(jar.error());
  if (!jar->starts_with("PK")) {
    return fail_with(fmt::format("{}: it is not a jar file", arguments.jar));
  }

  const auto printed = run_tlc(*lines, {.raft = *raft, .jar = arguments.jar});
  if (!printed) return printed.error();
  const auto report = tlc_report(*printed);
  if (!report) return report_error(Exit::environment, "TLC failed: " + tlc_error(*printed));
  return print_verdict(*lines, report->variable.empty() ? lines->after : *report);
}

}  // namespace

void add_sim_tlc(CLI::App& sim, Action& action) {
  const auto arguments = std::make_shared<TlcArguments>();
  auto& tlc = *sim.add_subcommand("tlc", "Check a run against Raft's TLA+ specification with TLC");
  tlc.add_option("TRACE", arguments->trace,
                 "A file that `sim run --tla` has written; see docs/test/TRACES.md")
      ->required();
  tlc.add_option("--raft", arguments->raft, "The specification: Diego Ongaro's raft.tla")
      ->required();
  tlc.add_option("--tlc", arguments->jar, "The model checker: tla2tools.jar")->required();
  set_action(tlc, action, arguments, run);
}

}  // namespace snowflk::host::cli
