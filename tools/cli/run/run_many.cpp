#include "tools/cli/run/run_many.hpp"

#include <cerrno>
#include <fstream>
#include <system_error>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "sim/base/user/store_claims.hpp"
#include "sim/scenario/syntax/quantity.hpp"
#include "sim/story/phrases.hpp"
#include "snowflk/any_machine.hpp"
#include "snowflk/protocol.hpp"
#include "tools/cli/base/jobs_option.hpp"
#include "tools/cli/base/output.hpp"
#include "tools/cli/base/progress.hpp"
#include "tools/cli/base/stop_signals.hpp"
#include "tools/cli/base/user_code.hpp"
#include "tools/cli/run/failure_file.hpp"
#include "tools/cli/run/scope_options.hpp"

namespace snowflk::tools {
namespace {

constexpr u64 kFailureFilesMax = 10;  // the traces of more failures would only fill the disk

u64 count_of(const sim::SeedRange& seeds) { return seeds.last - seeds.first + 1; }

std::string summary_line(const sim::SeedRange& seeds, const sim::Scope& scope,
                         const JudgeSummary& summary) {
  std::string line = fmt::format("seeds={} passed={} failed={} events={} events_per_s={}",
                                 summary.passed + summary.failed, summary.passed, summary.failed,
                                 summary.events, per_second(summary.events, summary.wall_ns));
  if (summary.excused > 0) line += fmt::format(" excused={}", summary.excused);
  if (summary.undecided > 0) line += fmt::format(" undecided={}", summary.undecided);
  if (summary.twice > 0) line += fmt::format(" twice={}", summary.twice);
  line += scope_summary(scope);
  if (!scope.waived.empty()) line += fmt::format(" waived_runs={}", summary.waived);
  if (summary.cut_short) {
    line += fmt::format(" not_run={}", count_of(seeds) - summary.passed - summary.failed);
  }
  return line;
}

/// Shows what the worlds that passed have tested of a user's type.
void say_answers(const std::vector<sim::AnswerCount>& answers, Output& out) {
  if (answers.empty()) return;
  const AnyType& type = *served().type();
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

/// Prints what is wrong with the value of an option.
std::unexpected<Exit> refuse_value(std::string_view option, std::string_view wanted,
                                   std::string_view found) {
  return std::unexpected(
      refuse(fmt::format("{}: expected {}, found \"{}\"", option, wanted, found)));
}

sim::Mode mode_of(std::string_view word) {
  for (const sim::Mode mode : sim::kModes) {
    if (word == name_of(mode)) return mode;
  }
  return sim::Mode::swarm;
}

OrExit<JudgeOptions> options_of(const SeedsArguments& arguments, const sim::SeedRange& seeds) {
  JudgeOptions options{.seeds = seeds, .jobs = arguments.jobs, .budget = {}, .stop_asked = {}};
  const auto twice = twice_ppm_of(arguments.twice);
  if (!twice) return std::unexpected(twice.error());
  options.twice_ppm = *twice;
  const auto budget = budget_of(arguments.budget);
  if (!budget) return std::unexpected(budget.error());
  options.budget = *budget;
  return options;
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
      .add_option(
          "--mode", arguments.mode,
          tested_raft() != nullptr
              ? "This program has only the mode protocol"
              : "lite: small worlds, mild faults; swarm: all faults that a cluster must survive; "
                "beyond: more faults, checks safety only; protocol: Raft alone, without files "
                "[swarm]")
      ->check(CLI::IsMember({"lite", "swarm", "beyond", "protocol"}));
  command
      .add_option("--generator", arguments.generator, "The version of the random worlds [newest]")
      ->check(CLI::Range(1U, sim::kGeneratorVersion));
}

OrExit<Loaded> swarm_of(const SwarmArguments& arguments) {
  sim::Mode mode = mode_of(arguments.mode);
  if (const AnyProtocol* raft = tested_raft()) {
    if (mode == sim::Mode::swarm) mode = sim::Mode::protocol;
    if (mode != sim::Mode::protocol) {
      return std::unexpected(refuse("--mode: " + raft->name + " runs only in the mode protocol"));
    }
  }
  if (mode == sim::Mode::protocol && served().type() != nullptr) {
    return std::unexpected(
        refuse(fmt::format("--mode: protocol nodes cannot replicate {}", served().name())));
  }
  if (sim::draws(arguments.generator, mode)) return swarm_scenario(mode, arguments.generator);
  return std::unexpected(refuse(fmt::format("--generator: version {} has no mode \"{}\"",
                                            arguments.generator, name_of(mode))));
}

OrExit<u32> twice_ppm_of(const std::string& text) {
  const auto ratio = sim::scenario::parse_ratio(text);
  if (!ratio || 1'000'000 % ratio->denominator != 0) {
    return refuse_value("--twice", "a share such as 5%, 1/8 or 0, in whole millionths", text);
  }
  return static_cast<u32>(ratio->numerator * (1'000'000 / ratio->denominator));
}

OrExit<std::optional<std::chrono::nanoseconds>> budget_of(const std::string& text) {
  if (text.empty()) return std::nullopt;
  const auto budget = sim::scenario::parse_duration(text);
  if (!budget) return refuse_value("--budget", "a duration such as 10m", text);
  return std::chrono::nanoseconds{budget->value};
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
  Reporter(const Loaded& loaded, const sim::SeedRange& seeds, const SeedsArguments& arguments,
           Output& out)
      : loaded_(loaded), arguments_(arguments), out_(out), progress_(count_of(seeds), 0, 0) {}

  /// Returns false if printing is of no use any more.
  bool take(Finished& run) {
    done_ += 1;
    for (const auto& [name, count] : run.result.reached) reached_[name] += count;
    add_fired(run.result.faults, fired_);
    outcomes_.add(outcomes_of(loaded_, run));
    if (run.ledger) ledger_.add(*run.ledger);
    if (exit_of(run) != Exit::pass) note_failure(run);
    if (stdout_is_terminal()) progress_.clear();
    say(run);
    progress_.show(done_, failed_);
    return !out_.reader_left() && !out_.failed();
  }
  void refresh_progress() { progress_.refresh(); }
  void end() { progress_.clear(); }

  [[nodiscard]] u64 done() const { return done_; }
  void say_coverage() {
    out_.write(reached_lines(reached_));
    if (arguments_.report) {
      out_.write(sim::story::wrapped("came: " + phrase_fired(fired_)));
      out_.write(outcomes_.table());
    } else if (!arguments_.quiet) {
      out_.line(outcomes_.summary() + " (see sim swarm --report)");
    }
  }
  [[nodiscard]] const sim::scenario::LedgerCounts& ledger() const { return ledger_; }

 private:
  void note_failure(Finished& run) {
    failed_ += 1;
    const bool judged = exit_of(run) != Exit::usage;
    if (arguments_.failures != "none" && judged && failed_ <= kFailureFilesMax) {
      leave_failure_file(loaded_, arguments_.failures, run);
    }
  }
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
  Progress progress_;
  u64 done_ = 0;
  u64 failed_ = 0;
  sim::scenario::FiredFaults fired_;
  sim::StateCounts reached_;
  sim::OutcomeCounts outcomes_;
  sim::scenario::LedgerCounts ledger_;
};

}  // namespace

Exit run_many(const Loaded& loaded, const sim::SeedRange& seeds, const SeedsArguments& arguments) {
  auto options = options_of(arguments, seeds);
  if (!options) return options.error();
  const bool keeps_ledger = !arguments.ledger.empty();
  if (keeps_ledger && sim::store_of(tested_raft()) != nullptr) {
    return refuse("--ledger: the simulator sees no phases in a store; use --report");
  }
  if (keeps_ledger && !is_writable(arguments.ledger)) return Exit::environment;
  const StopSignals signals;
  Output out;
  Reporter reporter{loaded, seeds, arguments, out};
  options->stop_asked = [&] {
    reporter.refresh_progress();
    return StopSignals::asked();
  };
  const auto report = [&](Finished& run) { return reporter.take(run); };
  const auto run_seed = [&](u64 seed, const sim::scenario::RunManner& manner) {
    return keeps_ledger ? run_with_ledger(loaded, seed, manner)
                        : run_timed(loaded, seed, nullptr, manner);
  };
  const JudgeSummary summary = judge_seeds(run_seed, *options, report);
  reporter.end();
  if (!summary.could_start) {
    complain("no process could be started for the seeds");
    return out.finish(Exit::environment);
  }
  if (keeps_ledger && !report_ledger(arguments.ledger, reporter.ledger(), reporter.done(), out)) {
    return out.finish(Exit::environment);
  }
  if (!arguments.json) {
    if (loaded.scenario.swarm) say_answers(summary.answers, out);
    if (loaded.scenario.swarm) reporter.say_coverage();
    out.line(summary_line(seeds, loaded.scenario.scope, summary));
  }
  if (summary.failed > 0) return out.finish(summary.first_failure);
  return out.finish(summary.cut_short ? Exit::unfinished : Exit::pass);
}

}  // namespace snowflk::tools
