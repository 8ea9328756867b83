// Node and clock defaults for each scenario format version (the key "form"). A version's defaults
// never change, so that existing files keep their meaning.
#pragma once

#include <optional>
#include <string>

#include "sim/scenario/scenario.hpp"

namespace snowflk::sim::scenario {

inline constexpr u32 kNewestScenarioFormat = 2;

/// REQUIRES: 1 <= format_version <= kNewestScenarioFormat.
NodeSettings node_defaults(u32 format_version);
ClockOptions clock_defaults(u32 format_version);

/// The top-level "release", with "current" resolved; empty if the file has none.
std::string_view declared_release(const Scenario& scenario);
/// The server defaults of the named release, or else those of the file's format version.
NodeSettings node_defaults(const Scenario& scenario);
/// Replaces the release "current" in the text of `scenario` by its number, so that the files that a
/// run saves mean the same to later builds.
std::string with_pinned_release(std::string_view text, const Scenario& scenario);

/// Whether the nodes default to an old release because the file sets neither "form" nor "release".
bool defaults_to_old_release(const Scenario& scenario);
/// The hint to print if defaults_to_old_release() returns true.
std::string release_key_hint();

/// Finds the first feature that a file uses but its default, old release lacks. The file is still
/// valid: the nodes reject or ignore the feature.
std::optional<ParseError> find_feature_needing_newer_release(const Scenario& scenario);

}  // namespace snowflk::sim::scenario
