#include "sim/host/shrink/watched_effort.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace snowflk::tools {
namespace {

/// "fewer steps: 812 steps left, 345 runs, 12s".
std::string text_of(const sim::search::Effort& effort, std::chrono::milliseconds elapsed) {
  std::string text = fmt::format("{}: ", effort.pass);
  if (effort.steps > 0) text += fmt::format("{} steps left, ", effort.steps);
  return text + fmt::format("{} runs, {}", effort.runs,
                            time_text(std::chrono::duration_cast<std::chrono::seconds>(elapsed)));
}

}  // namespace

WatchedEffort::WatchedEffort(const Target& target, u32 most_jobs) {
  jobs = std::max(1U, most_jobs);
  tests_program = !target.node_arguments.empty();
  is_quiet = !target.provides(Needs::our_raft);
  pass = "the run itself";
  may_go_on = [this](const Effort& now) {
    status_.show([&] { return text_of(now, status_.elapsed()); });
    return !StopSignals::asked();
  };
}

}  // namespace snowflk::tools
