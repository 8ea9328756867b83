// Scales the number of test iterations to the build.
#pragma once

namespace snowflk::testing {

/// Returns `most` if LONG_TESTS is set, `few` in sanitizer builds, and `usual` otherwise.
unsigned iteration_count(unsigned few, unsigned usual, unsigned most);

}  // namespace snowflk::testing
