#include "tools/cli/base/ticker.hpp"

#include <atomic>
#include <chrono>
#include <thread>

#include "tests/catch.hpp"

namespace snowflk::host::cli {
namespace {

TEST_CASE("a ticker calls its function until it is destroyed") {
  std::atomic<int> ticks = 0;
  {
    const Ticker ticker{std::chrono::milliseconds{1}, [&] { ticks += 1; }};
    while (ticks < 3) std::this_thread::sleep_for(std::chrono::milliseconds{1});
  }
  const int then = ticks;
  std::this_thread::sleep_for(std::chrono::milliseconds{5});
  CHECK(ticks == then);
}

TEST_CASE("a ticker ends at once, however long its interval is") {
  const auto begun = std::chrono::steady_clock::now();
  {
    const Ticker ticker{std::chrono::hours{1}, [] {}};
  }
  CHECK(std::chrono::steady_clock::now() - begun < std::chrono::seconds{30});
}

}  // namespace
}  // namespace snowflk::host::cli
