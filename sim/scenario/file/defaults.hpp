// The key "form" of a scenario, which chooses the defaults of its nodes and their clocks.
//
// The defaults of a form never change, so a file keeps its meaning. Other defaults need a new form.
#pragma once

#include <optional>
#include <string>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

inline constexpr u32 kNewestForm = 2;

/// REQUIRES: 1 <= form <= kNewestForm.
NodeTimes node_defaults(u32 form);
ClockOptions clock_defaults(u32 form);

/// The top-level "release", with "current" resolved; empty if the file has none.
std::string_view named_release(const Scenario& scenario);
/// The server's defaults in that release, or else those of the file's form.
NodeTimes node_defaults(const Scenario& scenario);
/// Replaces the release "current" in the text of `scenario` by its number, so that the files that a
/// run saves mean the same to later builds.
std::string with_pinned_release(std::string_view text, const Scenario& scenario);

/// Whether the nodes run an older release only because the file names neither a form nor a release.
bool is_old_by_default(const Scenario& scenario);
/// Tells the author of such a file what to write.
std::string advice_on_form();

/// The first place where such a file asks for something that its nodes lack. The file is valid: the
/// nodes refuse or ignore that.
std::optional<ParseError> needs_newer_form(const Scenario& scenario);

}  // namespace snowflk::sim::scenario
