// Identifies this build. Only the same build is guaranteed to reproduce a run exactly.
#pragma once

#include <string_view>

namespace snowflk::host {

/// The version, and the commit if it is known: "0.2.0+1a2b3c4d5e6f". If the sources differ from
/// that commit, "-dirty." and a hash of the difference follow.
std::string_view build_id();

}  // namespace snowflk::host
