// The process-wide handler for coverage points. It is set before the first step.
#include "core/base/maybe.hpp"

#include <utility>

namespace snowflk {

// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables)
CoverageHandler detail::coverage_handler = nullptr;

CoverageHandler set_coverage_handler(CoverageHandler handler) {
  return std::exchange(detail::coverage_handler, handler);
}

}  // namespace snowflk
