#include "sim/host/shrink/explained_report.hpp"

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

std::string step_annotation(const LoadedScenario& loaded, const Failure& failure,
                            const Explanation& explanation,
                            const sim::search::StepRemovalResult& without) {
  std::string_view label = "needed";
  if (is_script_error(without.failure)) {
    label = "later steps depend on it";
  } else if (without.failure.is_same_failure(failure)) {
    label = "not needed";
  }
  const bool makes_failure_inevitable = without.step == explanation.failure_inevitable_from;
  const std::string& existing_note = loaded.scenario.script[without.step].note;
  return fmt::format("{}{}: {}{}{}", label,
                     makes_failure_inevitable ? ", makes the failure inevitable" : "",
                     truncate_step_text(step_text(loaded, without.step)),
                     existing_note.empty() ? "" : "  ", existing_note);
}

/// Executes `run` in a child process, since it may crash, and returns its HTML report. Temporary
/// files are created beside `path`.
std::optional<std::string> html_of_run(const LoadedRun& run, const std::string& path) {
  auto completed_run = run_in_worker(run.loaded, run.seed);
  auto page = completed_run ? render_html_report(run.loaded, *std::move(completed_run), path)
                            : std::nullopt;
  if (!page) print_error(path + ": cannot create the HTML report");
  return page;
}

}  // namespace

std::optional<std::string> render_html_report(const LoadedScenario& loaded, CompletedRun run,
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

bool write_explained_report(const std::string& path, LoadedRun run, const Failure& failure,
                            const Explanation& explanation, const LoadedRun* original) {
  for (const auto& without : explanation.without) {
    run.loaded.scenario.script[without.step].note =
        step_annotation(run.loaded, failure, explanation, without);
  }
  const auto page = html_of_run(run, path);
  if (!page) return false;
  if (original == nullptr) return save_file(path, *page);
  const auto other = html_of_run(*original, path);
  return other && save_file(path, with_second_run(*page, *other));
}

}  // namespace snowflk::host
