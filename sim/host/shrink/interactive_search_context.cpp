#include "sim/host/shrink/interactive_search_context.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "sim/base/system.hpp"

namespace snowflk::host {

InteractiveSearchContext::InteractiveSearchContext(const Target& target, u32 max_jobs,
                                                   Budget budget) {
  jobs = std::max(1U, max_jobs);
  // Depends on the kind of node: an external program cannot crash this process, and a user's nodes
  // may print in each of thousands of runs.
  uses_external_program = target.kind == &kUserProgramTarget;
  // Each batch of attempts gets new workers, and each worker would have to load the program again.
  if (sim::system_of(target.user_code).tuning.has_expensive_runs) jobs = 1;
  is_quiet = !target.provides(RequiredTarget::built_in_raft);
  pass = "the original run";
  should_continue = [this, budget](const SearchContext&) {
    report_progress();
    measure_run_time();
    return !StopSignals::was_requested() && (!budget || status_.elapsed() < *budget);
  };
}

void InteractiveSearchContext::report_progress() {
  constexpr std::chrono::seconds kLogInterval{30};
  const auto text = [&] {
    const std::string steps_left_text = steps > 0 ? fmt::format("{} steps left, ", steps) : "";
    return fmt::format("{}: {}{} runs, {}", pass, steps_left_text, runs,
                       time_text(status_.elapsed()));
  };
  status_.show(text);
  if (status_.elapsed() < last_logged_at_ + kLogInterval) return;
  last_logged_at_ = status_.elapsed();
  if (!stderr_is_terminal()) print_error(text());
}

void InteractiveSearchContext::measure_run_time() {
  constexpr std::chrono::milliseconds kSlowRun{40};
  const auto interval = status_.elapsed() - last_measured_at_;
  if (interval < std::chrono::seconds{1}) return;
  has_slow_runs =
      interval > kSlowRun * static_cast<i64>(runs - std::exchange(last_measured_runs_, runs));
  last_measured_at_ += interval;
}

}  // namespace snowflk::host
