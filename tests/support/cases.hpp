// How many cases a test tries in this build.
#pragma once

namespace snowflk::testing {

/// How many cases a test with a loop of its own tries: `usual`, or `most` if LONG_TESTS is set, or
/// `few` in builds with sanitizers.
unsigned cases_of(unsigned few, unsigned usual, unsigned most);

}  // namespace snowflk::testing
