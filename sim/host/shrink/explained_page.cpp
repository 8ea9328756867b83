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

namespace snowflk::tools {
namespace {

using sim::search::Explanation;
using sim::search::Failure;

std::string note_of(const Loaded& loaded, const Failure& failure, const Explanation& explanation,
                    const sim::search::Without& without) {
  std::string_view mark = "needed";
  if (cannot_go_on(without.failure)) {
    mark = "later steps depend on it";
  } else if (without.failure.is_like(failure)) {
    mark = "not needed";
  }
  const bool decides = without.step == explanation.decided_at;
  const std::string& own = loaded.scenario.script[without.step].note;
  return fmt::format("{}{}: {}{}{}", mark, decides ? ", decides the run" : "",
                     beginning_of(step_text(loaded, without.step)), own.empty() ? "" : "  ", own);
}

/// The text of the run's page. The run may end in a failed assertion, so it happens in a process of
/// its own. `path`: names of other files are made from it.
std::optional<std::string> page_of(const RunOfPage& run, const std::string& path) {
  auto finished = run_in_worker(run.loaded, run.seed);
  if (!finished) return std::nullopt;
  return page_of_finished(run.loaded, *std::move(finished), path);
}

bool save_page(const std::string& path, const std::string& page) {
  const auto problem = write_file(path, page);
  if (problem) complain(problem->sentence);
  return !problem;
}

bool no_page(const std::string& path) {
  complain(path + ": the page of the run could not be made");
  return false;
}

}  // namespace

std::optional<std::string> page_of_finished(const Loaded& loaded, Finished run,
                                            const std::string& path) {
  const std::string name = temporary_name(path);
  if (run.crash.empty()) {
    if (leave_page(loaded, run.result.seed, name + ".html", run)) run.page = name + ".html";
  } else if (leave_trace(loaded, name + ".trace", run)) {  // It tells where the run ends.
    std::remove(run.failure_file.c_str());
  }
  if (run.page.empty()) return std::nullopt;
  auto text = read_file(run.page);
  std::remove(run.page.c_str());
  if (!text) return std::nullopt;
  return std::move(*text);
}

std::optional<std::string> misplaced_page(const std::string& path) {
  if (path != "-") return std::nullopt;
  return "--page: expected a file, found -: standard output has the result";
}

bool leave_explained_page(const std::string& path, const RunOfPage& run, const Failure& failure,
                          const Explanation& explanation, const RunOfPage* original) {
  Loaded told = run.loaded;
  for (const auto& without : explanation.without) {
    told.scenario.script[without.step].note = note_of(run.loaded, failure, explanation, without);
  }
  auto page = page_of({.loaded = told, .seed = run.seed}, path);
  if (!page) return no_page(path);
  if (original != nullptr) {
    const auto other = page_of(*original, path);
    if (!other) return no_page(path);
    page = with_second_run(std::move(*page), *other);
  }
  return save_page(path, *page);
}

bool leave_page_with(const std::string& path, const RunOfPage& run, const std::string& added) {
  Loaded told = run.loaded;
  told.scenario.story += "\n" + added;
  const auto page = page_of({.loaded = told, .seed = run.seed}, path);
  return page ? save_page(path, *page) : no_page(path);
}

}  // namespace snowflk::tools
