// The files in tools/tlc, which the build embeds in the executable.
#pragma once

#include <string_view>

namespace snowflk::host {

/// The contents of snowflk_trace.tla.
std::string_view tlc_module();
/// The contents of snowflk_trace.cfg.
std::string_view tlc_settings();

}  // namespace snowflk::host
