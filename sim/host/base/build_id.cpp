// build_id() has its own file, so that a new commit recompiles nothing else. cmake/build_id.cmake
// defines SNOWFLK_BUILD_ID.
#include "sim/host/base/build_id.hpp"

namespace snowflk::host {

std::string_view build_id() { return SNOWFLK_BUILD_ID; }

}  // namespace snowflk::host
