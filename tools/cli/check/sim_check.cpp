// `snowflk sim check HISTORY`: checks whether a recorded history is linearizable. The history may
// come from any system; docs/test/HISTORIES.md describes the supported formats.
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <iterator>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/trace/json.hpp"
#include "sim/checkers/history/history_text.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "sim/checkers/history/read/derived_history.hpp"
#include "sim/checkers/history/sessions.hpp"
#include "sim/host/base/build_id.hpp"
#include "sim/host/base/command_log.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/html.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/status_line.hpp"
#include "sim/host/run/load_scenario.hpp"
#include "sim/host/run/run_report.hpp"
#include "sim/report/page/history/history_page.hpp"
#include "sim/scenario/syntax/values.hpp"
#include "tools/cli/base/commands.hpp"
#include "tools/cli/base/path_conflict.hpp"
#include "tools/cli/base/ticker.hpp"
#include "tools/cli/check/check_workload.hpp"
#include "tools/cli/check/history_evidence.hpp"
#include "tools/cli/check/unchecked_parts.hpp"
#include "tools/cli/run/maelstrom_options.hpp"

namespace snowflk::host::cli {
namespace {

struct CheckArguments {
  std::string file;
  bool json = false;
  std::string export_format;
  std::string export_file;
  std::string page;
  std::optional<std::string> initial;
  std::optional<Duration> clock_skew;
  sim::LinearLimits limits;
  maelstrom::TestArguments test_arguments;
};

struct CheckResult {
  sim::LinearVerdict verdict;
  Exit exit = Exit::pass;

  [[nodiscard]] bool is_inconclusive() const {
    return verdict.linearizability == sim::Linearizability::linearizable && exit != Exit::pass;
  }
  [[nodiscard]] std::string_view name() const {
    return is_inconclusive() ? "inconclusive" : name_of(verdict.linearizability);
  }
};

sim::HistoryRules rules_for(const sim::History& history, const sim::ReadDiagnostics& diagnostics,
                            const CheckArguments& arguments) {
  constexpr Duration kTolerableSkew = milliseconds(400);  // `snowflk status` warns above this
  // An export of a history without times has line numbers instead.
  const bool has_times = diagnostics.has_all_times &&
                         sim::milliseconds_of(history.operations().back().invoked_at) != 0;
  const Duration skew = arguments.clock_skew.value_or(kTolerableSkew);
  return {.expiry = {.has_times = has_times && !diagnostics.has_clock_faults,
                     .clock_skew_ms = skew.value / milliseconds(1).value},
          .checks_watches = true};
}

std::optional<sim::HistoryFormat> parse_history_format(std::string_view name) {
  for (const sim::HistoryFormat history_format :
       {sim::HistoryFormat::ndjson, sim::HistoryFormat::knossos, sim::HistoryFormat::porcupine}) {
    if (name_of(history_format) == name) return history_format;
  }
  return std::nullopt;
}

Exit export_history(const sim::History& history, bool has_clock_faults,
                    const CheckArguments& arguments) {
  const auto history_format = parse_history_format(arguments.export_format);
  SNOWFLK_ASSERT(history_format);
  const auto text = sim::write_history(history, *history_format, has_clock_faults);
  if (!text) return fail_with(text.error());
  if (arguments.export_file == "-") {
    Output out;
    out.write(*text);
    return out.finish(Exit::pass);
  }
  return save_file(arguments.export_file, *text) ? Exit::pass : Exit::environment;
}

/// The HTML report of the history, with the longest partial linearization of each key.
std::string history_report_html(const sim::History& history, const CheckResult& result,
                                const sim::HistoryRules& rules, const CheckArguments& arguments) {
  const sim::LinearVerdict& verdict = result.verdict;
  std::string repro = fmt::format("{} sim check {}", program_name(), shell_quote(arguments.file));
  if (arguments.initial) repro += " --initial " + shell_quote(*arguments.initial);
  if (arguments.clock_skew) repro += fmt::format(" --clock-skew {}ms", rules.expiry.clock_skew_ms);
  std::string run;
  trace::JsonWriter{run}
      .begin_object()
      .member("seed", 0)
      .member("verdict", result.name())
      .member("sentence", verdict.sentence)
      .member("scenario", arguments.file)
      .member("build", build_id())
      .member("repro", repro)
      .end_object();
  const auto keys = sim::longest_linearizations(history, verdict, arguments.limits, rules);
  return embed_run_in_html(sim::page::history_page(history, keys, verdict.operations,
                                                   "\"run\":" + run, result.is_inconclusive()));
}

Exit exit_code_for(sim::Linearizability linearizability) {
  if (linearizability == sim::Linearizability::linearizable) return Exit::pass;
  return linearizability == sim::Linearizability::undecided ? Exit::unfinished
                                                            : Exit::linearizability;
}

std::string as_json(const sim::History& history, const CheckResult& result,
                    const Summary& evidence_line) {
  const sim::LinearVerdict& verdict = result.verdict;
  nlohmann::ordered_json json;
  json["verdict"] = result.name();
  json["operations"] = history.operations().size();
  json["partitions"] = verdict.partitions;
  json["steps"] = verdict.steps;
  json["sentence"] = verdict.sentence;
  json["violating"] = nlohmann::ordered_json::array();
  for (const sim::OperationId id : verdict.operations) {
    json["violating"].push_back({{"operation", id.value},
                                 {"process", history.operation(id).process},
                                 {"text", describe(history, id)}});
  }
  json.update(nlohmann::ordered_json::parse(evidence_line.line(true)));
  return json.dump(-1, ' ', false, nlohmann::ordered_json::error_handler_t::replace);
}

std::string report_text(const sim::History& history, const CheckResult& result) {
  const sim::LinearVerdict& verdict = result.verdict;
  std::string out;
  if (!verdict.sentence.empty()) out += verdict.sentence + "\n";
  out += fmt::format("verdict={} operations={} keys={} steps={}", result.name(),
                     history.operations().size(), verdict.partitions, verdict.steps);
  return out;
}

/// Returns work(), showing the elapsed time on a terminal meanwhile.
template <class Work>
auto with_elapsed_status(const std::string& what, Work work) {
  if (!stderr_is_terminal()) return work();
  StatusLine line;
  const Ticker ticker{std::chrono::seconds{1}, [&] {
                        line.show([&] {
                          const auto elapsed =
                              std::chrono::duration_cast<std::chrono::seconds>(line.elapsed());
                          return fmt::format("{}, {}", what, time_text(elapsed));
                        });
                      }};
  return work();
}

void print_diagnostics(const std::string& file, const sim::ReadDiagnostics& diagnostics) {
  const sim::SkippedLines& skipped = diagnostics.skipped;
  if (skipped.count != 0) {
    print_error(fmt::format("{}:{}: this line is not a client event; skipped lines: {}", file,
                            skipped.first, skipped.count));
  }
  if (diagnostics.has_clock_faults) {
    print_error("note: the history declares clock faults, so a key may expire at any time");
  }
  for (const sim::InputWarning& warning : diagnostics.warnings) {
    const std::string count_suffix =
        warning.count == 1 ? "" : fmt::format("; {} more like this", warning.count - 1);
    warn(fmt::format("{}:{}: {}{}", file, warning.line, warning.what, count_suffix));
  }
}

/// Prints the warnings about a linearizable history, and returns its exit code.
Exit assess_pass(const sim::History& history, const std::vector<std::string>& unchecked_parts) {
  Assessment assessment = assess_history(history);
  std::ranges::copy(unchecked_parts, std::back_inserter(assessment.warnings));
  return report_assessment(assessment);
}

Exit print_verdict(const sim::History& history, const CheckResult& result,
                   const CheckArguments& arguments) {
  const Exit exit = result.exit;
  if (exit == Exit::linearizability) {
    log_failure({"history", "linearizability", result.verdict.sentence});
  }
  const Evidence evidence{.operations = sim::scenario::count_operations(history, 0)};
  Summary evidence_line;
  evidence_line.add("answered", evidence.all_operations().answered)
      .json()
      .key("by_kind")
      .begin_object();
  for (const auto& [kind, counts] : evidence.operations) {
    evidence_line.json().member(kind, counts.answered);
  }
  evidence_line.json().end_object();
  if (!evidence.operations.empty()) evidence_line.text("by_kind", answers_by_kind(evidence));
  add_caveats(evidence_line);
  const std::string text = report_text(history, result) + ' ' + evidence_line.line(false);
  log_summary(text);
  const std::string report = arguments.json ? as_json(history, result, evidence_line) : text;
  if (arguments.export_format.empty() || arguments.export_file != "-") {
    return print_line(report, exit);
  }
  // Standard output holds only the exported history.
  std::fputs((report + '\n').c_str(), stderr);
  return exit;
}

Exit run_check(const CheckArguments& arguments) {
  const auto conflict = find_path_conflict(
      {{"--to", arguments.export_file}, {"--page", arguments.page}}, arguments.file);
  if (conflict) return fail_with(*conflict);
  const auto text = read_file(arguments.file);
  if (!text) return fail_with(text.error());
  std::vector<std::string> no_faults;
  const auto test = maelstrom::read_test_options(arguments.test_arguments, no_faults);
  if (!test) return test.error();
  sim::ReadDiagnostics diagnostics{.workload = test->workload};
  auto history = with_elapsed_status("reading the history",
                                     [&] { return sim::read_history(*text, diagnostics); });
  if (history && arguments.initial) {
    history = sim::with_initial_values(*history, *arguments.initial);
  }
  if (!history) {
    const auto advice = wrong_command_message(arguments.file, *text, InputFileKind::history);
    if (advice) return fail_with(*advice);
    return fail_with(
        fmt::format("{}:{}: {}", arguments.file, history.error().line, history.error().what));
  }
  print_diagnostics(arguments.file, diagnostics);
  if (test->workload != nullptr) return check_workload(*history, *test, arguments.json);
  if (!arguments.export_format.empty()) {
    const Exit export_status = export_history(*history, diagnostics.has_clock_faults, arguments);
    if (export_status != Exit::pass) return export_status;
  }
  const sim::HistoryRules rules = rules_for(*history, diagnostics, arguments);
  CheckResult result;
  auto unchecked_parts = with_elapsed_status(
      fmt::format("checking linearizability of {} operations", history->operations().size()), [&] {
        result.verdict = check_linearizable(*history, arguments.limits, rules);
        result.exit = exit_code_for(result.verdict.linearizability);
        if (result.exit != Exit::pass) return std::vector<std::string>{};
        return find_unchecked_parts(*history, diagnostics, result.verdict, arguments.limits, rules,
                                    arguments.clock_skew.value_or(Duration{0}));
      });
  if (result.exit == Exit::pass) result.exit = assess_pass(*history, unchecked_parts);
  if (!arguments.page.empty()) {
    const std::string page = with_elapsed_status("finding partial linearizations", [&] {
      const auto merged = sim::merge_calls(*history);
      return history_report_html(merged ? merged->history : *history, result, rules, arguments);
    });
    if (!save_file(arguments.page, page)) return Exit::environment;
  }
  return print_verdict(*history, result, arguments);
}

}  // namespace

void add_sim_check(CLI::App& sim, Action& action) {
  auto arguments = std::make_shared<CheckArguments>();
  auto& check = *sim.add_subcommand("check", "Check whether a recorded history is linearizable");
  check
      .add_option("HISTORY", arguments->file,
                  "A file of events: NDJSON, EDN or a Jepsen log; - is standard input. See "
                  "docs/test/HISTORIES.md")
      ->required();
  check.add_flag("--json", arguments->json, "Print one JSON object instead of text");
  auto* history_format =
      check
          .add_option("--export", arguments->export_format,
                      "Write the history in this format too: ndjson, knossos or porcupine")
          ->check(CLI::IsMember({"ndjson", "knossos", "porcupine"}));
  check.add_option("--to", arguments->export_file, "The file for --export [- for standard output]")
      ->needs(history_format);
  check.add_option("--page", arguments->page,
                   "Write an HTML report of the history to this file; see docs/try/PAGE.md");
  // With a plain add_option(), newer versions of CLI11 treat an empty value as no option.
  check.add_option_function<std::string>(
      "--initial", [arguments](const std::string& value) { arguments->initial = value; },
      "The initial value of every key [none]");
  const auto set_clock_skew = [arguments](const std::string& text) {
    arguments->clock_skew = sim::scenario::parse_duration(text);
    if (arguments->clock_skew) return;
    throw CLI::ValidationError{"--clock-skew", "expected a duration such as 500ms"};
  };
  check.add_option_function<std::string>("--clock-skew", set_clock_skew,
                                         "How far the servers' clocks may be off when keys expire");
  check.add_option("--steps", arguments->limits.steps_max,
                   "Give up after this many steps of the search, with exit code 8");
  auto* const workload = add_test_option(check, "--workload", arguments->test_arguments);
  workload->description("Check the history as one of this workload of Maelstrom");
  for (const char* other : {"--export", "--page", "--initial", "--clock-skew", "--steps"}) {
    workload->excludes(other);
  }
  add_test_option(check, "--consistency-models", arguments->test_arguments)->needs(workload);
  set_action(check, action, [arguments](const Target&) {
    if (arguments->export_file.empty()) arguments->export_file = "-";
    return run_check(*arguments);
  });
}

}  // namespace snowflk::host::cli
