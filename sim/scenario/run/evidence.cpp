#include "sim/scenario/run/evidence.hpp"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "core/kv/service.hpp"
#include "sim/base/text/printable.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/workload/commands/answer_counts.hpp"
#include "snowflk/any_machine.hpp"
#include "snowflk/protocol.hpp"

namespace snowflk::sim::scenario {
namespace {

template <class Counts>
void add_fields(const Counts& addend, Counts& sum) {
  apply_to_fields<Counts>(
      [&](const auto&... field) { ((sum.*field.member += addend.*field.member), ...); });
}

/// Returns the command's name for statistics. The name is safe to print in `key=value` output.
std::string operation_kind(std::span<const Bytes> words) {
  constexpr std::size_t kNameBytesMax = 40;
  std::string name{words.empty() ? "" : as_text(words[0])};
  for (char& c : name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  if (name == "SET" && words.size() == 5 && as_text(words[3]) == "IFEQ") return "CAS";
  const auto is_name_char = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '.';
  };
  return !name.empty() && name.size() <= kNameBytesMax && std::ranges::all_of(name, is_name_char)
             ? name
             : "other";
}

void warn_if_unreplicated(const World& world, Evidence& evidence) {
  constexpr u64 kAnswersMin = 20;
  const AnyProtocol* const code = world.options().user_code;
  const bool may_use_services = code != nullptr && code->maelstrom_faults != nullptr;
  if (world.size() == 1 || may_use_services || world.links().network().counters().sent != 0 ||
      evidence.all_operations().answered < kAnswersMin) {
    return;
  }
  evidence.warnings["no_messages"] =
      "the nodes served clients without sending each other a message, so replication was not "
      "tested; use --nodes 1 for a single server";
}

void count_user_errors(const World& world, Evidence& evidence) {
  const kv::Service& service = kv::service_of(world.options().type);
  std::size_t command = 0;
  for (const auto& [answered, successful] : count_command_replies(world.history(), service)) {
    const Bytes name = as_bytes(service.type()->commands()[command++].name);
    if (answered == 0) continue;
    evidence.operations[operation_kind({&name, 1})].user_errors += answered - successful;
  }
}

/// The steps that found nothing to act on, other than optional ones.
std::vector<const Step*> skipped_steps_of(const RunState& run) {
  const std::vector<Step>& script = run.scenario->script;
  std::vector<const Step*> skipped;
  for (const std::size_t at : run.skipped_step_indexes) {
    if (at < script.size() && !script[at].optional) skipped.push_back(&script[at]);
  }
  return skipped;
}

/// A recorded schedule skips the steps that do not apply, so it can pass without reaching its bug.
void warn_if_steps_skipped(const RunState& run, Warnings& warnings) {
  const Scenario& scenario = *run.scenario;
  if (!scenario.recorded || scenario.lenient || scenario.verdict || run.violation) return;
  const std::vector<const Step*> skipped = skipped_steps_of(run);
  if (skipped.empty()) return;
  warnings["stale_schedule"] = fmt::format(
      "{} of the {} recorded steps no longer apply and were skipped, the first in line {}, so this "
      "schedule may have tested nothing. Search for the failure again. If your fix explains the "
      "skipped steps, mark them \"optional\": true, or add \"lenient\": true to the file",
      skipped.size(), scenario.script.size(), skipped[0]->line);
}

void warn_if_file_is_stale(const RunState& run, const std::string& unreached_deviation,
                           Warnings& warnings) {
  const Scenario& scenario = *run.scenario;
  // A saved file is only expected to apply to the seed that it names.
  if (scenario.file.find("seed") != nullptr && scenario.seed != run.world.options().seed) return;
  if (!unreached_deviation.empty()) {
    warnings["missed"] = "the scenario no longer applies: " + unreached_deviation;
  }
  warn_if_steps_skipped(run, warnings);
  if (const Value* reason = scenario.file.find("inconclusive");
      reason != nullptr && !run.violation) {
    warnings[kInconclusiveWarning] = printable(reason->text);
  }
}

/// A file that names no format is read as release 0.1 wrote it, but it may be new.
void warn_if_format_matters(const RunState& run, Warnings& warnings) {
  const Scenario& scenario = *run.scenario;
  if (!scenario.lacks_format || scenario.recorded || scenario.swarm || scenario.verdict) return;
  const bool depends_on_timeouts =
      scenario.user_code == nullptr && !(scenario.script.empty() && scenario.expect.empty());
  if (!depends_on_timeouts && skipped_steps_of(run).empty()) return;
  warnings["no_format"] = fmt::format(
      "this file has no \"format\", so it ran with the rules of release 0.1: shorter timeouts than "
      "a server has, and no error for a step without effect. Add \"format\": {} to a new file, or "
      "convert an old one with sim migrate",
      kScenarioFormat);
}

/// Finds a partition or a pause that the script ends before any event can happen.
void warn_if_fault_takes_no_time(const Scenario& scenario, Warnings& warnings) {
  using enum Verb;
  if (scenario.quiesces_after_steps() || scenario.lenient) return;
  const Step* fault = nullptr;
  for (const Step& step : scenario.script) {
    if (step.after != Duration{0}) fault = nullptr;
    if (step.verb == propose || step.verb == expect || step.verb == none) continue;
    const bool ends_fault =
        fault != nullptr &&
        (fault->verb == pause ? step.verb == resume && step.nodes == fault->nodes
                              : step.verb == heal && step.all_nodes);
    if (ends_fault) {
      warnings["instant_fault"] = fmt::format(
          "no time passes between the {} in line {} and its end in line {}, so it has no effect; "
          "add a \"run\" or \"until\" step",
          name_of(fault->verb), fault->line, step.line);
    }
    constexpr std::array kLastingFaults{isolate, cut, split, bridge, ring, jam, pause};
    fault = std::ranges::count(kLastingFaults, step.verb) != 0 ? &step : nullptr;
  }
}

/// Finds a fault that the file enables, but that its other options rule out. A saved world, which
/// has a seed, may list such faults.
void warn_if_fault_is_impossible(const RunState& run, Warnings& warnings) {
  const WorldOptions& options = run.world.options();
  if (run.scenario->swarm || run.scenario->file.find("seed") != nullptr) return;
  for (const FaultClassSpec& spec : kFaultClassSpecs) {
    if (options.faults.*spec.every == Duration{0} || run.world.faults().counted(spec.kind) != 0) {
      continue;
    }
    std::string_view need;
    if (spec.target_kind == FaultTarget::damaged_node &&
        options.faults.corruptible_nodes_max == 0) {
      need = "\"corruptible_nodes_max\"";
    } else if (spec.kind == FaultClass::upgrade &&
               lowest_initial_version(options) == wire::kProtocolVersion) {
      need = "nodes of the previous release in \"versions\"";
    } else {
      continue;
    }
    warnings["impossible_fault"] =
        fmt::format("{}_every injects nothing without {}", name_of(spec.kind), need);
  }
}

}  // namespace

void Evidence::add(const Evidence& other) {
  add_fields(other, *this);
  for (const auto& [kind, counts] : other.operations) add_fields(counts, operations[kind]);
  for (const auto& [kind, count] : other.faults) faults[kind] += count;
  for (const auto& [name, count] : other.states) states[name] += count;
  warnings.insert(other.warnings.begin(), other.warnings.end());
}

OperationCounts Evidence::all_operations() const {
  OperationCounts sum;
  for (const auto& [kind, counts] : operations) add_fields(counts, sum);
  return sum;
}

u64 Evidence::all_faults() const {
  u64 sum = 0;
  for (const auto& [kind, count] : faults) sum += count;
  return sum;
}

u64 Evidence::crashes() const {
  u64 sum = 0;
  for (const auto& [kind, count] : faults) {
    if (kind == "process_crash" || kind == "machine_crash") sum += count;
  }
  return sum;
}

std::map<std::string, OperationCounts> count_operations(const History& history,
                                                        u64 events_before_heal) {
  std::map<std::string, OperationCounts> kinds;
  std::vector<std::string_view> texts;
  std::vector<Bytes> words;
  for (const Operation& operation : history.operations()) {
    history.words(operation, texts);

    words.clear();
    for (const std::string_view text : texts) words.push_back(as_bytes(text));
    const std::string kind = operation_kind(kv::without_session(words));
    if (kind.starts_with("RAFT.")) continue;  // Admin commands are not client operations.
    OperationCounts& counts = kinds[kind];
    if (operation.invoked_event < events_before_heal) counts.sent_in_faults += 1;
    if (operation.outcome != Outcome::ok) continue;
    counts.answered += 1;
    if (history.reply(operation) == "$-1\r\n") counts.null_replies += 1;
    if (operation.returned_event < events_before_heal) counts.answered_in_faults += 1;
  }
  return kinds;
}

Evidence evidence_of(RunState& run, const std::string& unreached_deviation) {
  const Scenario& scenario = *run.scenario;
  const WorldOptions& options = run.world.options();
  const auto count = [](bool condition) -> u64 { return condition ? 1 : 0; };
  const bool plans_crashes =
      options.faults.process_crash_every + options.faults.machine_crash_every != Duration{0};
  const u64 crashes = run.fault_counts[fault_counter_index(FaultClass::process_crash)] +
                      run.fault_counts[fault_counter_index(FaultClass::machine_crash)];
  const bool has_clients = options.workload.clients != 0 && options.workload.operations != 0;
  const auto skip_reason = run.checks->checked().skip_reason_at(Property{"linearizability"}.index);
  const bool is_random = scenario.swarm && scenario.script.empty();
  const bool has_all_faults = is_random && options.scope.stage == Stage::everything;
  const bool is_excused = !run.violation && !run.convergence_skip_reason.empty();
  // A few generated worlds destroy the majority at once, which says nothing about the system.
  const bool expects_answers = !scenario.verdict && !(is_random && is_excused) &&
                               !bool_member(scenario.file, "expects_unavailability", false);
  Evidence evidence{.runs = 1,
                    .random_runs = count(is_random || (scenario.script.empty() &&
                                                       scenario.file.find("faults") != nullptr)),
                    .all_fault_runs = count(has_all_faults),
                    .client_runs = count(has_clients && expects_answers),
                    .crash_planned_runs = count(plans_crashes),
                    .crash_runs = count(plans_crashes && crashes != 0),
                    .waived_runs = count(!run.checks->waived().empty()),
                    .excused_runs = count(is_excused),
                    .undecided_runs = count(!run.violation && run.checks->search_hit_limit()),
                    .unchecked_runs = count(skip_reason == SkipReason::search_limit),
                    .elections_won = run.event_counts.count(raft::BecameLeader::kName),
                    .skipped_steps = run.skipped_step_indexes.size(),
                    .operations = count_operations(run.world.history(), run.history_events_at_heal),
                    .warnings = run.checks->warnings()};
  for (std::size_t at = 0; at < kFaultCounterCount; ++at) {
    if (run.fault_counts[at] != 0) {
      evidence.faults.emplace(fault_counter_name(at), run.fault_counts[at]);
    }
  }
  if (has_clients) count_user_errors(run.world, evidence);
  if (run.scripted_faults != 0) evidence.faults["scripted"] = run.scripted_faults;
  if (const auto* states = declared_states(options.user_code)) {
    StateCounts reached = run.checks->reached();
    for (const std::string& name : *states) evidence.states[printable(name)] = reached[name];
    if (is_random) warn_if_unreplicated(run.world, evidence);
  }
  for (auto& [kind, message] : evidence.warnings) {
    message += fmt::format(" (seed {})", options.seed);
  }
  if (has_all_faults && options.system->faults->misses_crashes(options)) {
    evidence.warnings["no_crashes"] =
        "no node may crash, so failover and recovery were not tested; raise \"down\" in "
        "\"survives\", or use more nodes";
  }
  warn_if_format_matters(run, evidence.warnings);
  warn_if_fault_is_impossible(run, evidence.warnings);
  warn_if_fault_takes_no_time(scenario, evidence.warnings);
  warn_if_file_is_stale(run, unreached_deviation, evidence.warnings);
  return evidence;
}

}  // namespace snowflk::sim::scenario
