// The ring buffer: order, growth, removal, reuse.
#include "core/base/ring.hpp"

#include "tests/catch.hpp"

namespace snowflk {

TEST_CASE("a ring returns the oldest value first, across growth and wrap-around") {
  Ring<int> ring;
  int next_in = 0;
  int next_out = 0;
  for (int round = 0; round < 100; ++round) {
    for (int i = 0; i < 7; ++i) ring.push_back(next_in++);
    for (int i = 0; i < 5; ++i) {
      CHECK(ring.front() == next_out++);
      ring.pop_front();
    }
  }
  CHECK(ring.size() == 200);
  CHECK(ring[0] == next_out);
  CHECK(ring.back() == next_in - 1);
}

TEST_CASE("removal keeps the order of the rest, even when they wrap around") {
  Ring<int> ring;
  for (int i = 0; i < 8; ++i) ring.push_back(i);
  for (int i = 0; i < 6; ++i) ring.pop_front();
  for (int i = 8; i < 14; ++i) ring.push_back(i);  // 6 … 13 in eight slots
  ring.remove_if([](int value) { return value % 2 == 0; });
  REQUIRE(ring.size() == 4);
  for (std::size_t at = 0; at < 4; ++at) CHECK(ring[at] == 7 + 2 * static_cast<int>(at));
  ring.remove_if([](int) { return true; });
  CHECK(ring.empty());
}

TEST_CASE("a copy of a ring is independent of it") {
  Ring<int> ring;
  ring.push_back(1);
  Ring<int> copy = ring;
  copy.push_back(2);
  copy.front() = 9;
  CHECK(ring.size() == 1);
  CHECK(ring.front() == 1);
}

TEST_CASE("a ring keeps the order of the others when one element is erased") {
  Ring<std::size_t> ring;
  for (std::size_t value = 0; value < 10; ++value) {
    ring.push_back(value);
    if (value < 6) ring.pop_front();  // The last four wrap around.
  }
  const std::size_t erased = GENERATE(0U, 1U, 2U, 3U);
  ring.erase(erased);
  REQUIRE(ring.size() == 3);
  for (std::size_t at = 0; at < 3; ++at) CHECK(ring[at] == (at < erased ? 6 : 7) + at);
}

TEST_CASE("a ring frees the large buffers of elements that leave it, and keeps the small ones") {
  struct Element {
    std::vector<std::byte> buffer;
    void release() { release_if_large(buffer, 100); }
  };
  Ring<Element> ring;
  for (const std::size_t size : {101U, 102U, 100U, 103U, 104U}) ring.extend().buffer.resize(size);
  const auto kept = [&] {
    std::size_t sum = 0;
    for (const Element& slot : ring.slots()) sum += slot.buffer.capacity();
    return sum;
  };
  ring.pop_front();
  CHECK(kept() == 102 + 100 + 103 + 104);
  ring.remove_if([](const Element& one) { return one.buffer.size() < 103; });
  CHECK(kept() == 100 + 103 + 104);
  ring.clear();
  CHECK(kept() == 100);
}

}  // namespace snowflk
