#include "tools/cli/run/run_many.hpp"

#include <cerrno>
#include <fstream>
#include <system_error>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/host/base/output.hpp"
#include "sim/host/run/failure_file.hpp"
#include "sim/host/run/scope.hpp"
#include "sim/host/search/progress.hpp"
#include "sim/scenario/syntax/quantity.hpp"
#include "sim/story/phrases.hpp"
#include "snowflk/any_machine.hpp"
#include "tools/cli/base/jobs_option.hpp"

namespace snowflk::tools {
namespace {

std::string summary_line(const sim::SeedRange& seeds, const sim::Scope& scope,
                         const SearchDriver& driver) {
  const SearchSummary& summary = driver.summary();
  const auto wall_ns = static_cast<u64>(driver.elapsed().count());
  std::string line = fmt::format("seeds={} passed={} failed={} events={} events_per_s={}",
                                 summary.runs(), summary.passed, summary.failed, summary.events,
                                 per_second(summary.events, wall_ns));
  if (summary.excused > 0) line += fmt::format(" excused={}", summary.excused);
  if (summary.undecided > 0) line += fmt::format(" undecided={}", summary.undecided);
  if (summary.twice > 0) line += fmt::format(" twice={}", summary.twice);
  line += scope_summary(scope);
  if (!scope.waived.empty()) line += fmt::format(" waived_runs={}", summary.waived);
  if (summary.runs() < size_of(seeds)) {
    line += fmt::format(" not_run={}", size_of(seeds) - summary.runs());
  }
  return line;
}

/// Shows what the worlds that passed have tested of a user's type.
void say_answers(const Target& target, const std::vector<sim::AnswerCount>& answers, Output& out) {
  if (answers.empty()) return;
  const AnyType& type = *target.user_type();
  for (std::size_t at = 0; at < answers.size(); ++at) {
    const auto [answered, good] = answers[at];
    const u64 permille = answered == 0 ? 0 : good * 1000 / answered;
    out.line(fmt::format("command {}: answered={} without_error={} ({}.{}%)",
                         type.commands()[at].name, answered, good, permille / 10, permille % 10));
  }
  if (type.has_check() || type.make()->records() != nullptr) return;
  out.line(
      fmt::format("{} has no `void check() const`, so no rule of its own was tested", type.name()));
}

sim::Mode mode_of(std::string_view word) {
  for (const sim::Mode mode : sim::kModes) {
    if (word == name_of(mode)) return mode;
  }
  return sim::Mode::swarm;
}

}  // namespace

void add_seeds_options(CLI::App& command, SeedsArguments& arguments) {
  add_jobs_option(command, arguments.jobs, "How many seeds run at the same time [1]");
  command.add_option("--failures", arguments.failures,
                     "The directory for the traces of seeds that fail, or none [.]");
  command.add_option("--twice", arguments.twice,
                     "The share of seeds to run twice and compare, such as 1/8 or 0 [5%]");
  command.add_flag("--json", arguments.json, "Print one JSON object for each seed");
  command.add_flag("--quiet", arguments.quiet, "Print nothing for seeds that pass");
  add_scope_options(command, arguments.scope);
}

void add_swarm_options(CLI::App& command, SwarmArguments& arguments) {
  command
      .add_option("--mode", arguments.mode,
                  "lite: small worlds, mild faults; swarm: all faults that a cluster must survive; "
                  "beyond: more faults, checks safety only; protocol: Raft alone, without files "
                  "[swarm]")
      ->check(CLI::IsMember({"lite", "swarm", "beyond", "protocol"}));
  command
      .add_option("--generator", arguments.generator, "The version of the random worlds [newest]")
      ->check(CLI::Range(1U, sim::kGeneratorVersion));
}

OrExit<Loaded> swarm_of(const Target& target, const SwarmArguments& arguments) {
  const sim::Mode requested = mode_of(arguments.mode);
  const sim::Mode mode = target.swarm_mode(requested);
  if (requested != mode && requested != sim::Mode::swarm) {
    return std::unexpected(
        refuse(fmt::format("--mode: {} runs only in the mode {}", target.name(), name_of(mode))));
  }
  if (mode == sim::Mode::protocol && target.user_type() != nullptr) {
    return std::unexpected(
        refuse(fmt::format("--mode: protocol nodes cannot replicate {}", target.name())));
  }
  if (sim::draws(arguments.generator, mode)) {
    return swarm_scenario(target, mode, arguments.generator);
  }
  return std::unexpected(refuse(fmt::format("--generator: version {} has no mode \"{}\"",
                                            arguments.generator, name_of(mode))));
}

OrExit<u32> twice_ppm_of(const std::string& text) {
  const auto ratio = sim::scenario::parse_ratio(text);
  if (!ratio || 1'000'000 % ratio->denominator != 0) {
    return std::unexpected(refuse(fmt::format(
        R"(--twice: expected a share such as 5%, 1/8 or 0, in whole millionths, found "{}")",
        text)));
  }
  return static_cast<u32>(ratio->numerator * (1'000'000 / ratio->denominator));
}

namespace {

void complain_of_file(const std::string& file) {
  complain(fmt::format("{}: {}", file, std::generic_category().message(errno)));
}

/// Whether `file` can be written, checked before the runs begin. Its contents stay for now.
bool is_writable(const std::string& file) {
  if (std::ofstream{file, std::ios::binary | std::ios::app}) return true;
  complain_of_file(file);
  return false;
}

/// Writes the ledger to `file`, and prints which faults never met which phases.
bool report_ledger(const std::string& file, const sim::scenario::LedgerCounts& counts, u64 seeds,
                   Output& out) {
  std::ofstream written{file, std::ios::binary};
  written << ledger_json(counts, seeds);
  written.flush();
  if (!written) {
    complain_of_file(file);
    return false;
  }
  const std::vector<std::string> never = never_hit(counts);
  for (const std::string& pair : never) out.line("never hit: " + pair);
  const std::size_t pairs = sim::scenario::expected_pairs();
  const std::size_t ways = 2 * counts.marks.size();
  out.line(fmt::format("ledger: pairs={} ways_of_marks={} never={}", pairs, ways, never.size()));
  return true;
}

/// Prints the result of each seed, and adds up the counts for the summary.
class Reporter {
 public:
  Reporter(const Loaded& loaded, SearchDriver& driver, const SeedsArguments& arguments, Output& out)
      : loaded_(loaded), arguments_(arguments), out_(out), driver_(driver) {}

  /// Returns false if printing is of no use any more.
  bool take(Finished& run) {
    for (const auto& [name, count] : run.result.reached) reached_[name] += count;
    add_fired(run.result.faults, fired_);
    outcomes_.add(outcomes_of(loaded_, run));
    if (run.ledger) ledger_.add(*run.ledger);
    if (arguments_.failures != "none" && driver_.wants_trace(run, driver_.summary().failed)) {
      leave_failure_file(loaded_, arguments_.failures, run);
    }
    if (stdout_is_terminal()) driver_.clear_status();
    say(run);
    return !out_.reader_left() && !out_.failed();
  }

  void say_coverage() {
    out_.write(reached_lines(loaded_.target, reached_));
    if (arguments_.report) {
      out_.write(sim::story::wrapped("came: " + phrase_fired(fired_)));
      out_.write(outcomes_.table());
    } else if (!arguments_.quiet) {
      out_.line(outcomes_.summary() + " (see sim swarm --report)");
    }
  }
  [[nodiscard]] const sim::scenario::LedgerCounts& ledger() const { return ledger_; }

 private:
  void say(const Finished& run) {
    if (arguments_.quiet && exit_of(run) == Exit::pass) return;
    if (arguments_.json) {
      out_.line(json_object(loaded_, run));
    } else {
      if (loaded_.scenario.swarm) out_.line(faults_line(loaded_, run));
      out_.write(failure_lines(loaded_, run));
      out_.line(verdict_line(run));
    }
    if (stdout_is_terminal() || arguments_.json) out_.flush();
  }

  const Loaded& loaded_;
  const SeedsArguments& arguments_;
  Output& out_;
  SearchDriver& driver_;
  sim::scenario::FiredFaults fired_;
  sim::StateCounts reached_;
  sim::OutcomeCounts outcomes_;
  sim::scenario::LedgerCounts ledger_;
};

}  // namespace

Exit run_many(const Loaded& loaded, const sim::SeedRange& seeds, const SeedsArguments& arguments) {
  const auto twice = twice_ppm_of(arguments.twice);
  if (!twice) return twice.error();
  const auto budget = parse_budget(arguments.budget);
  if (!budget) return budget.error();
  const bool keeps_ledger = !arguments.ledger.empty();
  if (keeps_ledger && !loaded.target.exposes_raft_state()) {
    return refuse("--ledger: the simulator sees no phases in a store; use --report");
  }
  if (keeps_ledger && !is_writable(arguments.ledger)) return Exit::environment;
  SearchDriver driver{kSwarmPolicy, {.jobs = arguments.jobs, .budget = *budget}};
  Output out;
  Reporter reporter{loaded, driver, arguments, out};
  driver.run_seeds(seeds, *twice, seed_runner(loaded, keeps_ledger),
                   [&](Finished& run) { return reporter.take(run); });
  if (driver.failed_to_start()) return out.finish(Exit::environment);
  const SearchSummary& summary = driver.summary();
  if (keeps_ledger && !report_ledger(arguments.ledger, reporter.ledger(), summary.runs(), out)) {
    return out.finish(Exit::environment);
  }
  if (!arguments.json) {
    if (loaded.scenario.swarm) say_answers(loaded.target, summary.answers, out);
    if (loaded.scenario.swarm) reporter.say_coverage();
    out.line(summary_line(seeds, loaded.scenario.scope, driver));
  }
  return out.finish(driver.exit_code(summary.runs() == size_of(seeds)));
}

}  // namespace snowflk::tools
