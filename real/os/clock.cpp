#include "real/os/clock.hpp"

#include <sys/random.h>
#include <time.h>

#include <array>
#include <chrono>
#include <cstdlib>
#include <ctime>
#include <thread>

namespace snowflk::real {
namespace {

timespec read_clock(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return time;
}

}  // namespace

Instant monotonic_now() {
  // CLOCK_BOOTTIME keeps counting during suspend, so timers that expired meanwhile fire on resume.
  const timespec time = read_clock(CLOCK_BOOTTIME);
  return Instant{static_cast<i64>(time.tv_sec) * 1'000'000'000 + time.tv_nsec};
}

WallTime wall_now() {
  const timespec time = read_clock(CLOCK_REALTIME);
  return WallTime{static_cast<i64>(time.tv_sec) * 1'000 + time.tv_nsec / 1'000'000};
}

node::Now now() { return node::Now{.monotonic = monotonic_now(), .wall = wall_now()}; }

void sleep_for(Duration duration) {
  std::this_thread::sleep_for(std::chrono::nanoseconds{duration.value});
}

std::string utc_text(i64 time) {
  std::tm parts{};
  ::gmtime_r(&time, &parts);
  std::array<char, 40> text{};
  return {text.data(), std::strftime(text.data(), text.size(), "%FT%T", &parts)};
}

u64 entropy() {
  u64 bits = 0;
  if (::getrandom(&bits, sizeof bits, 0) != static_cast<ssize_t>(sizeof bits)) std::abort();
  return bits;
}

}  // namespace snowflk::real
