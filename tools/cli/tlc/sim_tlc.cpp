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

Exit print_verdict(const TlcLines& lines, const TraceLineError& line_error) {
  if (line_error.description.empty()) {
    return print_line(fmt::format("verdict=accepted lines={}", lines.last_line_number));
  }
  Output out;
  out.line(fmt::format("line {}: {}", line_error.line, line_error.description));
  out.line(fmt::format("verdict=refused line={}{}{}", line_error.line,
                       line_error.variable.empty() ? "" : " variable=", line_error.variable));
  return out.finish(Exit::safety);
}

Exit run(const TlcArguments& arguments) {
  const auto trace = read_file(arguments.trace);
  if (!trace) return fail_with(trace.error());
  const auto lines = tlc_lines(*trace);
  if (!lines) {
    const TraceLineError& line_error = lines.error();
    return fail_with(
        fmt::format("{}:{}: {}", arguments.trace, line_error.line, line_error.description));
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

  const auto tlc_output = run_tlc(*lines, {.raft = *raft, .jar = arguments.jar});
  if (!tlc_output) return tlc_output.error();
  const auto report = tlc_report(*tlc_output);
  if (!report) return report_error(Exit::environment, "TLC failed: " + tlc_error(*tlc_output));
  return print_verdict(*lines, report->variable.empty() ? lines->violation : *report);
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
