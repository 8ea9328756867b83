#include "sim/host/shrink/explanation.hpp"

#include <cstdio>
#include <optional>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/base/assert.hpp"
#include "sim/host/base/files.hpp"
#include "sim/host/base/html.hpp"
#include "sim/host/base/output.hpp"
#include "sim/host/run/failure_file.hpp"
#include "sim/host/search/driver.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/syntax/json.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::host {

using sim::search::Failure;

bool is_script_error(const Failure& failure) {
  return failure.kind == sim::ViolationKind::mistake && !failure.none();
}

std::string_view describe_removal_outcome(const Failure& failure_after_removal,
                                          const Failure& failure) {
  if (failure_after_removal.none()) return "passes";
  if (is_script_error(failure_after_removal)) return "cannot go on";
  return failure_after_removal.is_same_failure(failure) ? "fails alike" : "fails otherwise";
}

std::string step_text(const LoadedScenario& loaded, std::size_t at) {
  sim::scenario::Step step = loaded.scenario.script[at];
  step.note.clear();
  if (step.expectations().empty()) return sim::scenario::write_step(step);
  const auto strict_json = sim::scenario::to_strict_json(loaded.text);
  SNOWFLK_ASSERT(strict_json.has_value());  // load_scenario_text() has already parsed this text.
  auto step_json = nlohmann::ordered_json::parse(*strict_json)["script"][at];
  step_json.erase("note");
  return step_json.dump();
}

std::string truncate_step_text(const std::string& text) {
  constexpr std::size_t kShownBytesMax = 160;
  if (text.size() <= kShownBytesMax) return text;
  std::size_t end = kShownBytesMax;
  while (end > 0 && (static_cast<u8>(text[end]) & 0xC0U) == 0x80U) end -= 1;  // UTF-8 boundary
  return fmt::format("{}... ({} bytes)", text.substr(0, end), text.size());
}

namespace {

using sim::search::Explanation;
using sim::search::Failure;

/// The report replaces U+FFFC with the line that the story has for the step.
std::string step_in_words(const LoadedScenario& loaded, std::size_t at) {
  using sim::scenario::Verb;
  const Verb verb = loaded.scenario.script[at].verb;
  const auto* const spec = verb == Verb::none ? nullptr : &sim::scenario::row_of(verb);
  const bool has_line = spec != nullptr && (spec->describe_step != nullptr || !spec->story.empty());
  return has_line || verb == Verb::propose ? "\uFFFC" : truncate_step_text(step_text(loaded, at));
}

std::string step_annotation(const LoadedScenario& loaded, const Failure& failure,
                            const Explanation& explanation,
                            const sim::search::StepRemovalResult& without) {
  std::string_view label = "This step is needed";
  if (is_script_error(without.failure)) {
    label = "Later steps depend on this one";
  } else if (without.failure.is_same_failure(failure)) {
    label = "This step is not needed";
  }
  const bool makes_failure_inevitable = without.step == explanation.failure_inevitable_from;
  const std::string& existing_note = loaded.scenario.script[without.step].note;
  return fmt::format("{}\n{}{}. {}", step_in_words(loaded, without.step), label,
                     makes_failure_inevitable ? ", and makes the failure inevitable" : "",
                     existing_note);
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
