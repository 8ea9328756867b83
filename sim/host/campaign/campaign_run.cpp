#include "sim/host/campaign/campaign_run.hpp"

#include <ctime>
#include <filesystem>

#include <fmt/format.h>

#include "core/trace/json.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/campaign/campaign_results.hpp"
#include "sim/host/run/failure_file.hpp"

namespace snowflk::tools {
namespace {

/// Equal for failures of one kind: the same check and rule, or the same assertion.
std::string signature_of(const Finished& run) {
  std::string signature = fmt::format("{}/{}", verdict_of(run), property_of(run));
  const auto& violation = run.result.violation;
  if (violation && !violation->rule.empty()) signature += "/" + violation->rule;
  return run.crash.empty() ? signature : fmt::format("{}: {}", signature, run.crash);
}

/// Takes the results of a shard's runs, one after the other: counts, prints and stores them.
class ShardRunner {
 public:
  ShardRunner(const Loaded& loaded, const ShardOptions& options, ShardResults& results,
              const ShardIdentity& identity, SearchDriver& driver)
      : loaded_(&loaded),
        options_(&options),
        results_(&results),
        earlier_wall_ns_(results.so_far().wall_ns),
        ways_(identity.ledger),
        driver_(&driver) {}

  /// Takes the result of the next seed. Returns false if the shard is to stop.
  bool take(Finished& run) {
    ShardTotals so_far = results_->so_far();
    so_far.ran += 1;
    so_far.twice += run.twice ? 1 : 0;
    so_far.events += run.result.events;
    so_far.wall_ns = earlier_wall_ns_ + static_cast<u64>(driver_->elapsed().count());
    so_far.digests.add(run.result.digest.high);
    so_far.digests.add(run.result.digest.low);
    so_far.excused += is_excused(run) ? 1U : 0U;
    so_far.undecided += is_undecided(run) ? 1U : 0U;
    if (ways_ != 0) add_row(so_far.ledger, row_of(run));
    if (exit_of(run) == Exit::pass) {
      so_far.passed += 1;
      problem_ = results_->add_pass(so_far);
    } else {
      so_far.failed += 1;
      problem_ = add_failure(run, so_far);
    }
    return !problem_ && !enough_failures();
  }
  [[nodiscard]] bool enough_failures() const {
    return options_->failures_max && results_->so_far().failed >= *options_->failures_max;
  }
  [[nodiscard]] const std::optional<FileProblem>& problem() const { return problem_; }
  Output& out() { return out_; }

 private:
  /// What the ledger counted in this run. A run that an assertion ended has counted nothing.
  [[nodiscard]] std::vector<u64> row_of(const Finished& run) const {
    return run.ledger ? sim::scenario::ledger_row(*run.ledger) : std::vector<u64>(ways_);
  }

  std::optional<FileProblem> add_failure(Finished& run, const ShardTotals& so_far) {
    std::string file;
    if (driver_->wants_trace(run, results_->traces_of(signature_of(run)))) {
      const std::string name = fmt::format("fail-{}.trace", run.result.seed);
      if (leave_trace(*loaded_, results_->directory() + "/" + name, run)) file = name;
    }
    const CampaignFailure failure{.seed = run.result.seed,
                                  .signature = signature_of(run),
                                  .verdict = std::string{verdict_of(run)},
                                  .property = property_of(run),
                                  .sentence = sentence_of(run),
                                  .events = run.result.events,
                                  .virtual_ns = static_cast<u64>(run.result.end.value),
                                  .digest = sim::trace_file::print(run.result.digest),
                                  .repro = repeat_command(*loaded_, run),
                                  .file = file};
    driver_->clear_status();
    if (options_->json) {
      ShardTotals shown = so_far;
      shown.ledger.clear();  // it is long, and the results file has it
      out_.line(progress_line({.failure = failure, .so_far = shown}));
    } else {
      out_.write(failure_lines(*loaded_, run));
      out_.line(verdict_line(run));
    }
    out_.flush();
    return results_->add_failure(failure, so_far);
  }

  const Loaded* loaded_;
  const ShardOptions* options_;
  ShardResults* results_;
  u64 earlier_wall_ns_;
  std::size_t ways_;  // of the ledger; 0: none
  SearchDriver* driver_;
  Output out_;
  std::optional<FileProblem> problem_;
};

std::string closing_line(const ShardIdentity& identity, const ShardResults& results, bool json) {
  const ShardTotals& so_far = results.so_far();
  const u64 seeds = size_of(seeds_of(identity));
  const u64 never = so_far.ran == 0 ? identity.ledger : zeros_of(so_far.ledger);
  const u64 wall_ms = so_far.wall_ns / 1'000'000;
  const u64 rate = wall_ms == 0 ? 0 : so_far.ran * 1000 / wall_ms;
  if (!json) {
    std::string line = fmt::format(
        "campaign={} shard={} seeds={} passed={} failed={} twice={} events={} seeds_per_s={}",
        identity.campaign, print(identity.shard), so_far.ran, so_far.passed, so_far.failed,
        so_far.twice, so_far.events, rate);
    if (so_far.excused > 0) line += fmt::format(" excused={}", so_far.excused);
    if (so_far.undecided > 0) line += fmt::format(" undecided={}", so_far.undecided);
    if (identity.ledger > 0) line += fmt::format(" ways={} never={}", identity.ledger, never);
    if (so_far.ran < seeds) line += fmt::format(" not_run={}", seeds - so_far.ran);
    return line + fmt::format(" results={}/{}", results.directory(), kResultsName);
  }
  std::string line;
  trace::JsonWriter out{line};
  out.begin_object()
      .member("campaign", identity.campaign)
      .member("shard", print(identity.shard))
      .member("seeds", so_far.ran)
      .member("passed", so_far.passed)
      .member("failed", so_far.failed)
      .member("twice", so_far.twice)
      .member("events", so_far.events)
      .member("wall_ns", so_far.wall_ns)
      .member("excused", so_far.excused)
      .member("undecided", so_far.undecided)
      .member("not_run", seeds - so_far.ran);
  if (identity.ledger > 0) out.member("ways", identity.ledger).member("never", never);
  out.member("results", results.directory() + "/" + kResultsName).end_object();
  return line;
}

}  // namespace

std::string campaign_name(const ShardIdentity& identity) {
  ShardIdentity whole = identity;
  whole.campaign.clear();
  whole.shard.index = 0;
  const u64 hash = hash64(as_bytes(begin_line(whole, 0)), 0);
  std::string stem = std::filesystem::path{identity.scenario}.stem().string();
  if (identity.scenario == "swarm" && identity.mode != name_of(sim::Mode::swarm)) {
    stem += "-" + identity.mode;
  }
  return fmt::format("{}-{}-{}-{:08x}", stem, identity.seeds.first, identity.seeds.last,
                     hash >> 32);
}

std::string shard_directory(const std::string& out, const ShardIdentity& identity) {
  return (std::filesystem::path{out} / identity.campaign /
          fmt::format("shard-{:05}-of-{:05}", identity.shard.index, identity.shard.count))
      .string();
}

Exit run_shard(const Loaded& loaded, const ShardIdentity& identity, const ShardOptions& options) {
  SearchDriver driver{kCampaignPolicy, options.limits};
  const auto ways =
      identity.ledger == 0 ? std::vector<std::string>{} : sim::scenario::ledger_ways();
  auto results = ShardResults::open(shard_directory(options.out, identity), identity, ways,
                                    static_cast<u64>(std::time(nullptr)));
  if (!results) return refuse(results.error());
  const sim::SeedRange seeds = seeds_of(identity);
  ShardRunner runner{loaded, options, *results, identity, driver};
  driver.resume({.passed = results->so_far().passed, .failed = results->so_far().failed});
  if (results->so_far().ran < size_of(seeds) && !runner.enough_failures()) {
    const sim::SeedRange rest{.first = seeds.first + results->so_far().ran, .last = seeds.last};
    driver.run_seeds(rest, identity.twice_ppm, seed_runner(loaded, identity.ledger != 0),
                     [&](Finished& run) { return runner.take(run); });
    if (driver.failed_to_start()) return Exit::environment;
    if (runner.problem()) return refuse(*runner.problem());
  }
  const bool done = results->so_far().ran == size_of(seeds);
  if (!done) {
    if (const auto problem = results->save_state()) return refuse(*problem);
  }
  Output& out = runner.out();
  out.line(closing_line(identity, *results, options.json));
  return out.finish(driver.exit_code(done));
}

}  // namespace snowflk::tools
