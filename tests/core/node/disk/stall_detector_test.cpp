// Disk stall detection: how long pending operations have gone without a completion.
#include "core/node/disk/stall_detector.hpp"
#include "tests/catch.hpp"

namespace snowflk::node {

TEST_CASE("a disk without unfinished work is never overdue") {
  StallDetector watch;
  CHECK_FALSE(watch.is_stalled_for(Instant{100}, Duration{10}));
  watch.observe(Instant{0}, false, 0);
  CHECK_FALSE(watch.is_stalled_for(Instant{100}, Duration{10}));
}

TEST_CASE("stall time runs from when pending I/O is first seen until none is left") {
  StallDetector watch;
  watch.observe(Instant{5}, true, 0);
  watch.observe(Instant{9}, true, 0);
  CHECK_FALSE(watch.is_stalled_for(Instant{14}, Duration{10}));
  CHECK(watch.is_stalled_for(Instant{15}, Duration{10}));
  watch.observe(Instant{15}, false, 1);
  CHECK_FALSE(watch.is_stalled_for(Instant{99}, Duration{10}));
  watch.observe(Instant{99}, true, 1);
  CHECK_FALSE(watch.is_stalled_for(Instant{108}, Duration{10}));
}

TEST_CASE("the stall timer restarts whenever an operation completes") {
  StallDetector watch;
  watch.observe(Instant{5}, true, 0);
  watch.observe(Instant{12}, true, 1);
  CHECK_FALSE(watch.is_stalled_for(Instant{21}, Duration{10}));
  CHECK(watch.is_stalled_for(Instant{22}, Duration{10}));
}

}  // namespace snowflk::node
