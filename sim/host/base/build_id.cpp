// Alone in its file, so that a new commit recompiles only this file. Each build defines the text
// with cmake/build_id.cmake.
#include "sim/host/base/build_id.hpp"

namespace snowflk::host {

std::string_view build_id() { return SNOWFLK_BUILD_ID; }

}  // namespace snowflk::host
