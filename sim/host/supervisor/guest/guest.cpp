// The code that the supervisor adds to every process. It replaces the kernel's vDSO, which glibc,
// musl and Go find through the auxiliary vector, and glibc also preloads it. It must work without
// relocations and without the C library.
#include <sys/syscall.h>
#include <sys/time.h>

#include <ctime>

#include "sim/host/supervisor/tracing/shared_page.hpp"

namespace {

constexpr long kBillion = 1'000'000'000;

long system_call(long number, long first, long second) {
  asm volatile("syscall" : "+a"(number) : "D"(first), "S"(second), "d"(0) : "rcx", "r11", "memory");
  return number;
}

long read_clock(clockid_t clock, timespec* time) {
  namespace shared = snowflk::supervisor;
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the address is fixed.
  auto* const page = reinterpret_cast<shared::SharedPage*>(shared::kSharedAddress);
  const bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  const bool is_monotonic = clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE ||
                            clock == CLOCK_MONOTONIC_RAW || clock == CLOCK_BOOTTIME;
  // NOLINTNEXTLINE(clang-analyzer-core.FixedAddressDereference): the supervisor maps the page.
  if (page->clock_reads_left == 0 || !(is_wall || is_monotonic)) {
    return system_call(SYS_clock_gettime, clock, reinterpret_cast<long>(time));
  }
  page->clock_reads_left -= 1;
  page->monotonic += shared::kClockReadNanoseconds;
  const long now = page->monotonic + (is_wall ? page->wall_offset : 0);
  *time = {now / kBillion, now % kBillion};
  return 0;
}

}  // namespace

// NOLINTBEGIN(misc-use-internal-linkage): the library exports these under their assembler names.
namespace snowflk::guest {

long get_time(clockid_t clock, timespec* time) asm("__vdso_clock_gettime");
long get_time(clockid_t clock, timespec* time) { return read_clock(clock, time); }

long get_time_of_day(timeval* time, struct timezone* zone) asm("__vdso_gettimeofday");
long get_time_of_day(timeval* time, struct timezone* zone) {
  timespec now{};
  read_clock(CLOCK_REALTIME, &now);
  if (time != nullptr) *time = {now.tv_sec, now.tv_nsec / 1000};
  if (zone != nullptr) *zone = {};
  return 0;
}

long get_seconds(long* seconds) asm("__vdso_time");
long get_seconds(long* seconds) {
  timespec now{};
  read_clock(CLOCK_REALTIME, &now);
  if (seconds != nullptr) *seconds = now.tv_sec;
  return now.tv_sec;
}

/// Replaces the part of std::random_device that would read the processor's random numbers.
unsigned get_random_value() asm("_ZNSt13random_device9_M_getvalEv");
unsigned get_random_value() {
  unsigned value = 0;
  system_call(SYS_getrandom, reinterpret_cast<long>(&value), sizeof value);
  return value;
}

}  // namespace snowflk::guest
// NOLINTEND(misc-use-internal-linkage)
