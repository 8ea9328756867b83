// The releases that a world can run. Users read their names instead of minors of the wire format.
#pragma once

#include <array>
#include <string>
#include <string_view>

#include "sim/base/options.hpp"

namespace snowflk::sim {

/// The release of each minor, from kOldestMinor on.
inline constexpr std::array<std::string_view, 3> kReleases{"0.1", "0.2", "0.3"};
static_assert(kOldestMinor + kReleases.size() - 1 == wire::kFrameMinor, "name the new release");

/// "snowflk 0.2". Simulated nodes may also run a minor that no release has.
inline std::string release_text(u32 minor) {
  if (minor < kOldestMinor) return "an early snowflk";
  if (minor > wire::kFrameMinor) return "a future snowflk";
  return std::string{"snowflk "}.append(kReleases[minor - kOldestMinor]);
}

}  // namespace snowflk::sim
