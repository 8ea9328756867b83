// Files that people or other programs write: configuration, scenarios, traces, histories, results
// of campaigns. An invalid file must give an error text, and a valid one must be usable.
#include <algorithm>
#include <limits>

#include "real/config/config.hpp"
#include "sim/checkers/history/history_text.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "sim/host/campaign/campaign_merge.hpp"
#include "sim/host/campaign/campaign_results.hpp"
#include "sim/report/trace_file/trace_file.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/scenario/scenario.hpp"
#include "tests/fuzz/targets.hpp"

namespace snowflk::fuzz {
namespace {

/// Each line of `text`, without its end.
template <class Visit>
void for_each_line(std::string_view text, Visit&& visit) {
  while (!text.empty()) {
    const auto end = text.find('\n');
    visit(text.substr(0, end));
    text = end == std::string_view::npos ? std::string_view{} : text.substr(end + 1);
  }
}

}  // namespace

void server_config(Bytes input) {
  const std::string text{as_text(input)};
  real::Config config;
  if (const auto read = real::read_yaml(config, text, "node.yml"); !read) {
    SNOWFLK_ASSERT(!read.error().text.empty());
    return;
  }
  // The text that is shown for a key must set it to the same value.
  for (const real::Key& key : real::keys()) {
    if (!config.is_set(key.name)) continue;
    real::Config again;
    SNOWFLK_ASSERT(real::set(again, key, real::show(config, key)).has_value());
    SNOWFLK_ASSERT(real::show(again, key) == real::show(config, key));
  }
  if (const auto settled = real::finalize_config(config); !settled) {
    SNOWFLK_ASSERT(!settled.error().text.empty());
  }
}

void scenario_file(Bytes input) {
  const auto scenario = sim::scenario::parse(as_text(input));
  if (!scenario) {
    SNOWFLK_ASSERT(!sim::scenario::describe("file.json", scenario.error()).empty());
    return;
  }
  for (const u64 seed : {u64{1}, scenario->seed}) {
    const sim::WorldOptions options = sim::scenario::run_options(*scenario, seed);
    SNOWFLK_ASSERT(options.nodes >= 1);
  }
}

void trace_file(Bytes input) {
  bool first = true;
  for_each_line(as_text(input), [&](std::string_view line) {
    SNOWFLK_ASSERT(!sim::trace_file::describe_event(line).empty());
    static_cast<void>(sim::trace_file::parse_footer(line));
    if (!std::exchange(first, false)) return;
    const auto identity = sim::trace_file::parse_header(line);
    if (!identity) {
      SNOWFLK_ASSERT(!identity.error().empty());
      return;
    }
    scenario_file(as_bytes(identity->scenario_text));
  });
}

void client_history(Bytes input) {
  const auto history = sim::read_history(as_text(input));
  if (!history) {
    SNOWFLK_ASSERT(history.error().line >= 1);
    SNOWFLK_ASSERT(!history.error().what.empty());
    return;
  }
  sim::LinearLimits limits;
  limits.steps_max = 2'000;
  limits.memo_slots_max = 1U << 10;
  const auto verdict = sim::check_linearizable(*history, limits);
  for (const sim::OperationId id : verdict.operations) {
    SNOWFLK_ASSERT(!sim::describe(*history, id).empty());
  }
  // A history written in any format must be readable again.
  for (const sim::HistoryFormat form :
       {sim::HistoryFormat::ndjson, sim::HistoryFormat::knossos, sim::HistoryFormat::porcupine}) {
    const auto text = sim::write_history(*history, form);
    if (!text) continue;
    const auto again = sim::read_history(*text);
    SNOWFLK_ASSERT(again.has_value());
    const auto is_written = [form](const sim::Operation& operation) {
      return form != sim::HistoryFormat::porcupine || operation.outcome != sim::Outcome::failed;
    };
    SNOWFLK_ASSERT(std::ssize(again->operations()) ==
                   std::ranges::count_if(history->operations(), is_written));
  }
}

void campaign_results(Bytes input) {
  const auto file = host::parse_results("results.ndjson", as_text(input));
  if (!file) {
    SNOWFLK_ASSERT(file.error().exit == host::Exit::usage);
  } else if (*file) {
    SNOWFLK_ASSERT((*file)->valid_bytes <= input.size());
    SNOWFLK_ASSERT((*file)->cumulative.failed == (*file)->failures.size());
    SNOWFLK_ASSERT((*file)->cumulative.convergence_exempt ==
                   (*file)->partly_checked.convergence_exempt.size());
    SNOWFLK_ASSERT((*file)->cumulative.undecided == (*file)->partly_checked.undecided.size());
    if ((*file)->cumulative.ran > 0) {
      SNOWFLK_ASSERT((*file)->cumulative.fault_coverage.size() == (*file)->counters.size());
    }
    static_cast<void>(host::seeds_of((*file)->begin.identity));
  }
}

}  // namespace snowflk::fuzz
