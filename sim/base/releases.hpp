// Maps wire protocol versions to the release names that users see.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "sim/base/options.hpp"

namespace snowflk::sim {

/// The first release with each protocol version, from kOldestProtocolVersion on.
inline constexpr std::array<std::string_view, 4> kReleases{"0.1", "0.2", "0.3", "0.5"};
static_assert(kOldestProtocolVersion + kReleases.size() - 1 == wire::kProtocolVersion,
              "add the release with the new protocol version to kReleases");

/// Returns, for example, "snowflk 0.2". Simulated nodes may also run unreleased protocol versions.
inline std::string release_text(u32 minor) {
  if (minor < kOldestProtocolVersion) return "an early snowflk";
  if (minor > wire::kProtocolVersion) return "a future snowflk";
  return std::string{"snowflk "}.append(kReleases[minor - kOldestProtocolVersion]);
}

/// The values of a scenario's top-level key "release". 0.4 has the protocol version of 0.3.
inline constexpr auto kReleaseChoices =
    std::to_array<std::string_view>({"current", "0.2", "0.3", "0.4", "0.5"});
inline constexpr std::string_view kCurrentRelease = kReleaseChoices.back();

/// Enables the features that a server of `release` uses. Timeouts and sizes are unchanged.
/// REQUIRES: `release` is one of kReleaseChoices, but not "current".
inline void enable_release_features(std::string_view release, NodeSettings& node) {
  node.minor = release == "0.2" ? 5 : release == kCurrentRelease ? wire::kProtocolVersion : 6;
  node.compacts = node.repairs = node.reserves = node.copies_hints = node.agrees_on_time = true;
  node.scrub_interval = seconds(3600);
  node.records_log_end = release >= "0.4";
}

/// The release that nodes with these options run.
inline std::string_view release_of(const NodeSettings& node) {
  return node.minor == 6 && node.records_log_end ? "0.4"
                                                 : kReleases[node.minor - kOldestProtocolVersion];
}

}  // namespace snowflk::sim
