#include "sim/host/shrink/explained_page.hpp"

#include <cstdio>
#include <optional>

#include <fmt/format.h>

#include "sim/host/base/files.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/base/viewer_page.hpp"
#include "sim/host/run/failure_file.hpp"
#include "sim/host/search/driver.hpp"
#include "sim/host/shrink/explained_step.hpp"

namespace snowflk::host {
namespace {

using sim::search::Explanation;
using sim::search::Failure;

std::string note_of(const Loaded& loaded, const Failure& failure, const Explanation& explanation,
                    const sim::search::Without& without) {
  std::string_view label = "needed";
  if (is_script_error(without.failure)) {
    label = "later steps depend on it";
  } else if (without.failure.is_like(failure)) {
    label = "not needed";
  }
  const bool decides = without.step == explanation.decided_at;
  const std::string& own = loaded.scenario.script[without.step].note;
  return fmt::format("{}{}: {}{}{}", label, decides ? ", decides the run" : "",
                     beginning_of(step_text(loaded, without.step)), own.empty() ? "" : "  ", own);
}

/// Executes `run` in a child process, since it may crash, and returns its HTML report. Temporary
/// files are created beside `path`.
std::optional<std::string> html_of_run(const FailedRun& run, const std::string& path) {
  auto finished = run_in_worker(run.loaded, run.seed);
  auto page = finished ? html_of_finished(run.loaded, *std::move(finished), path) : std::nullopt;
  if (!page) complain(path + ": cannot create the HTML report");
  return page;
}

}  // namespace

std::optional<std::string> html_of_finished(const Loaded& loaded, Finished run,
                                            const std::string& path) {
  const std::string name = temporary_name(path);
  if (run.crash.empty()) {
    if (write_html_report(loaded, run.result.seed, name + ".html", run)) run.page = name + ".html";
  } else if (write_failure_trace(loaded, name + ".trace", run)) {  // Locates the crash.
    std::remove(run.failure_file.c_str());
  }
  if (run.page.empty()) return std::nullopt;
  auto text = read_file(run.page);
  std::remove(run.page.c_str());
  if (!text) return std::nullopt;
  return std::move(*text);
}

bool write_explained_report(const std::string& path, FailedRun run, const Failure& failure,
                            const Explanation& explanation, const FailedRun* original) {
  for (const auto& without : explanation.without) {
    run.loaded.scenario.script[without.step].note =
        note_of(run.loaded, failure, explanation, without);
  }
  const auto page = html_of_run(run, path);
  if (!page) return false;
  if (original == nullptr) return save_file(path, *page);
  const auto other = html_of_run(*original, path);
  return other && save_file(path, with_second_run(*page, *other));
}

}  // namespace snowflk::host
