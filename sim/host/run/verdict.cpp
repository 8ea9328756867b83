#include "sim/host/run/verdict.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/host/base/command_log.hpp"

namespace snowflk::host {
namespace {

// Minimum sample sizes for warnings. A warning makes a result inconclusive, so a correct system
// must not get one by chance. What follows from a declaration needs no sample: see evidence_of().
constexpr u64 kMinRunsForRatios = 20;
constexpr u64 kMinRunsForStates = 500;
constexpr u64 kMinOperationsForRatios = 100;
constexpr u64 kMinOperationsForNoReplyWarning = 10;
constexpr u64 kMinOperationsForNoSuccessWarning = 500;

/// Below 10 %. Correct systems are far above that in every ratio checked here.
bool is_small_share(u64 part, u64 whole) { return part * 10 < whole; }

void assess_reply_rates(const Evidence& evidence, std::vector<std::string>& warnings) {
  const auto add = [&](std::string_view kind, const sim::scenario::OperationCounts& counts) {
    warnings.push_back(
        fmt::format("only {} of {} {} were answered before the faults stopped, so they were hardly "
                    "tested under faults. Check why the nodes refuse or drop them; if they need "
                    "more time, raise the scenario's duration, or --time-scale for your own nodes",
                    counts.answered_in_faults, counts.sent_in_faults, kind));
  };
  const auto all = evidence.all_operations();
  if (all.sent_in_faults >= kMinOperationsForNoReplyWarning && all.answered_in_faults == 0) {
    return add("operations", all);
  }
  for (const auto& [kind, counts] : evidence.operations) {
    // The harshest worlds leave a correct system with a small share too, but with many answers.
    const bool is_rarely_answered =
        evidence.runs >= kMinRunsForRatios && counts.answered_in_faults * 2 < evidence.runs &&
        is_small_share(counts.answered_in_faults, counts.sent_in_faults);
    // A client repeats its attempts to open a session, which inflates their number.
    const bool is_common_operation =
        kind != "SNOWFLK.SESSION" && !is_small_share(counts.sent_in_faults, all.sent_in_faults);
    if (counts.sent_in_faults >= kMinOperationsForRatios && is_common_operation &&
        (is_rarely_answered || counts.answered_in_faults == 0)) {
      add(kind + " operations", counts);
    }
  }
}

void assess_user_commands(const Evidence& evidence, std::vector<std::string>& warnings) {
  for (const auto& [kind, counts] : evidence.operations) {
    if (counts.user_errors < std::max(counts.answered, kMinOperationsForNoSuccessWarning)) continue;
    warnings.push_back(
        fmt::format("all {} {} commands were rejected, so their effect was not tested; define "
                    "draw() to give them valid arguments",
                    counts.answered, kind));
  }
}

void assess_faults(const Evidence& evidence, std::vector<std::string>& warnings) {
  if (evidence.crash_planned_runs >= kMinRunsForRatios &&
      is_small_share(evidence.crash_runs, evidence.crash_planned_runs)) {
    warnings.push_back(fmt::format(
        "a node crashed in only {} of the {} runs with random crashes. Make crashes more frequent, "
        "or check for nodes that stay \"recovering\": they count as down",
        evidence.crash_runs, evidence.crash_planned_runs));
  }
  if (evidence.all_fault_runs >= kMinRunsForRatios && evidence.elections_won != 0 &&
      evidence.elections_won <= evidence.runs) {
    warnings.push_back(
        fmt::format("{} runs elected only {} leaders, so leader changes were hardly tested; check "
                    "the election timeout, or raise --time-scale",
                    evidence.runs, evidence.elections_won));
  }
}

void assess_coverage(const Evidence& evidence, std::vector<std::string>& warnings) {
  if (evidence.random_runs < kMinRunsForRatios) return;
  for (const auto& [kind, counts] : evidence.operations) {
    if ((kind != "GET" && kind != "CAS") || counts.answered < kMinOperationsForRatios) continue;
    const auto require_outcome = [&](u64 count, std::string_view outcome) {
      if (count * 100 >= counts.answered) return;
      warnings.push_back(fmt::format(
          "only {} of {} answered {} operations {}; check whether the nodes refuse or drop "
          "such operations",
          count, counts.answered, kind, outcome));
    };
    require_outcome(counts.answered - counts.null_replies,
                    kind == "GET" ? "found a value" : "changed the value");
    if (kind == "CAS") require_outcome(counts.null_replies, "found a mismatch");
  }
  std::vector<std::string_view> unreached;
  for (const auto& [name, count] : evidence.states) {
    if (count == 0) unreached.push_back(name);
  }
  if (evidence.all_fault_runs >= kMinRunsForStates && !unreached.empty()) {
    warnings.push_back(
        fmt::format("no run reached these declared states, so their code was not tested: {}. Run "
                    "more seeds, or lower the thresholds that trigger those states",
                    fmt::join(unreached, ", ")));
  }
}

void assess_checks(const Evidence& evidence, std::vector<std::string>& warnings) {
  if (!is_small_share(evidence.unchecked_runs, evidence.runs)) {
    warnings.push_back(
        fmt::format("the linearizability checker reached its limit in {} of {} runs; leave fewer "
                    "requests unanswered (reply \"not done\" if necessary), or use fewer clients",
                    evidence.unchecked_runs, evidence.runs));
  }
  if (evidence.runs < kMinRunsForRatios) return;
  if (evidence.waived_runs * 2 > evidence.runs) {
    warnings.push_back(
        fmt::format("{} of {} runs passed only because a property is waived; remove the waiver to "
                    "see the violations",
                    evidence.waived_runs, evidence.runs));
  }
  if (evidence.all_fault_runs != 0 && evidence.excused_runs * 2 > evidence.runs) {
    warnings.push_back(
        fmt::format("disk faults left no majority in {} of {} runs, so recovery was hardly tested; "
                    "inject fewer disk faults",
                    evidence.excused_runs, evidence.runs));
  }
}

}  // namespace

Assessment assess(const Evidence& evidence) {
  Assessment result;
  for (const auto& [kind, message] : evidence.warnings) {
    if (kind == sim::scenario::kInconclusiveWarning) {
      return {.inconclusive = message, .warnings = {}};
    }
    (kind == sim::scenario::kStatisticsNote ? result.statistics : result.warnings.emplace_back()) =
        message;
  }
  if (evidence.runs == 0) return result;  // Results saved by older releases have no evidence.
  if (evidence.client_runs != 0 && evidence.all_operations().answered == 0) {
    result.inconclusive = "no client operation was answered, so there was no history to check";
  } else if (evidence.unchecked_runs == evidence.runs) {
    result.inconclusive = "the linearizability checker reached its limit in every run";
  } else {
    const bool is_small_sample = evidence.random_runs != 0 && evidence.runs < kMinRunsForRatios;
    if (evidence.client_runs != 0 && !is_small_sample) {
      assess_reply_rates(evidence, result.warnings);
    }
    assess_user_commands(evidence, result.warnings);
    assess_faults(evidence, result.warnings);
    assess_coverage(evidence, result.warnings);
    assess_checks(evidence, result.warnings);
    if (is_strict() && !result.warnings.empty()) result.inconclusive = kUnacceptedWarning;
  }
  return result;
}

Exit report_assessment(const Assessment& assessment) {
  if (!assessment.statistics.empty()) print_error("the whole test: " + assessment.statistics);
  for (const std::string& warning : assessment.warnings) warn(warning);
  if (assessment.inconclusive.empty() && !has_unaccepted_warning()) return Exit::pass;
  report_inconclusive(assessment.inconclusive.empty() ? kUnacceptedWarning
                                                      : assessment.inconclusive);
  return Exit::unfinished;
}

void write_assessment(const Assessment& assessment, trace::JsonWriter& json) {
  json.member("inconclusive", assessment.inconclusive).key("warnings").begin_array();
  for (const std::string& warning : assessment.warnings) json.value(warning);
  json.end_array();
}

void write_evidence(const Evidence& evidence, trace::JsonWriter& json) {
  json.key("evidence").begin_object().members(evidence).key("operations").begin_object();
  for (const auto& [kind, counts] : evidence.operations) {
    json.key(kind).begin_object().members(counts).end_object();
  }
  json.end_object().key("faults").begin_object();
  for (const auto& [kind, count] : evidence.faults) json.member(kind, count);
  json.end_object().key("states").begin_object();
  for (const auto& [name, count] : evidence.states) json.member(name, count);
  json.end_object().key("warnings").begin_object();
  for (const auto& [kind, message] : evidence.warnings) json.member(kind, message);
  json.end_object().end_object();
}

std::string answers_by_kind(const Evidence& evidence) {
  constexpr std::size_t kKindsShown = 4;
  std::multimap<u64, std::string_view, std::greater<>> by_count;
  for (const auto& [kind, counts] : evidence.operations) by_count.emplace(counts.answered, kind);
  std::vector<std::string> listed_counts;
  u64 other_reply_count = 0;
  for (const auto& [count, kind] : by_count) {
    if (listed_counts.size() < kKindsShown && kind != "other") {
      listed_counts.push_back(fmt::format("{}:{}", kind, count));
    } else {
      other_reply_count += count;
    }
  }
  if (other_reply_count != 0) listed_counts.push_back(fmt::format("other:{}", other_reply_count));
  return fmt::format("{}", fmt::join(listed_counts, ","));
}

void add_evidence(const Evidence& evidence, Summary& line) {
  write_evidence(evidence, line.json());
  const auto all = evidence.all_operations();
  if (evidence.runs != 0) {
    line.text("answered", all.answered);
    if (all.answered != 0) {
      line.text("by_kind", answers_by_kind(evidence)).text("in_faults", all.answered_in_faults);
    }
    line.text("faults", evidence.all_faults()).text("crashes", evidence.crashes());
  }
  line.add_text_count_once("waived_runs", evidence.waived_runs)
      .add_text_count_once("excused", evidence.excused_runs);
  line.add_text_count_once("undecided", evidence.undecided_runs);
  line.add_text_count_once("skipped_steps", evidence.skipped_steps);
  add_caveats(line);
}

void add_caveats(Summary& line) {
  const CommandLog* log = CurrentCommandLog::value();
  if (log == nullptr) return;
  write_assessment({log->inconclusive, log->warnings}, line.json());
  line.add_text_count_once("warnings", log->warnings.size());
  if (!log->inconclusive.empty()) line.text("inconclusive", true);
}

}  // namespace snowflk::host
