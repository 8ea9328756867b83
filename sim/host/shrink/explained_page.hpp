// The page of a schedule in which each step says whether the failure needs it.
#pragma once

#include <optional>
#include <string>

#include "sim/host/run/run_report.hpp"
#include "sim/search/explain.hpp"

namespace snowflk::tools {

/// What is wrong with the path that --page names: standard output has the result.
std::optional<std::string> misplaced_page(const std::string& path);

/// A run of a scenario: what a page shows.
struct RunOfPage {
  const Loaded& loaded;
  u64 seed = 0;
};

/// The text of the page of a run that has ended as `run` says. `path`: the names of temporary files
/// are made from it.
std::optional<std::string> page_of_finished(const Loaded& loaded, Finished run,
                                            const std::string& path);

/// Writes the page of `run` to `path`, with the steps of its script as the notes of the story.
/// `original`: the run that the schedule was made from, which the page can show too; null: none.
/// Returns false, after printing why, if there is no page.
bool leave_explained_page(const std::string& path, const RunOfPage& run,
                          const sim::search::Failure& failure,
                          const sim::search::Explanation& explanation, const RunOfPage* original);

/// Writes the page of `run` to `path`; `added` ends its story.
bool leave_page_with(const std::string& path, const RunOfPage& run, const std::string& added);

}  // namespace snowflk::tools
