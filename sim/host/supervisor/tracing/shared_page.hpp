// Memory that the supervisor shares with every process, at one fixed address. Only one thread runs
// at a time, so it needs no lock. The guest library includes this file too.
#pragma once

#include <array>
#include <cstdint>

namespace snowflk::supervisor {

/// Above programs that are not position-independent, and below AddressSanitizer's shadow memory.
inline constexpr std::uint64_t kSharedAddress = 0x7000'0000;
/// The data is followed by the code that runs injected calls, and by the guest library as the vDSO.
inline constexpr std::uint64_t kInjectorAddress = kSharedAddress + 0x4000;
inline constexpr std::uint64_t kVdsoAddress = kSharedAddress + 0x5000;
inline constexpr std::uint64_t kSharedBytes = 0x9000;

/// Reading a clock takes this long, so that a loop on the clock ends.
inline constexpr std::int64_t kClockReadNanoseconds = 100;

/// Where a thread may be overtaken, apart from system calls.
enum class LockKind : std::uint8_t { mutex, semaphore };
/// As the first argument of sched_yield(), marks such a place. The second one is its kind.
inline constexpr std::uint64_t kLockMarker = 0x736e'6f77'666c'6b21;

struct SystemCall {
  std::int64_t number = 0;  // An injected call's result replaces it.
  std::array<std::uint64_t, 6> args{};
};

/// Calls that the lock library has answered itself; see ../processes/buffered_calls.hpp.
struct BufferedCalls {
  struct Call {
    std::uint64_t futex = 0;  // 0 for a write
    int descriptor = 0;
    int count = 0;  // of woken threads, or of bytes
  };

  std::int64_t calls_left = 0;         // Without any, the library makes the system call.
  std::array<bool, 3> takes_writes{};  // by descriptor
  std::size_t call_count = 0;
  std::size_t byte_count = 0;
  std::size_t waiter_count = 0;
  std::array<std::uint64_t, 32> waiters{};  // the futex of each thread that waits
  std::array<Call, 64> calls;
  std::array<char, 6 << 10> bytes{};  // of all writes
};

struct SharedPage {
  std::int64_t monotonic = 0;         // the running machine's clock, in nanoseconds
  std::int64_t wall_offset = 0;       // added to that for Unix time
  std::int64_t clock_reads_left = 0;  // At zero, the vDSO makes a system call, so others can run.
  std::array<std::int64_t, 2> locks_left{};  // the same for the lock library, by LockKind
  std::int64_t thread_id = 0;                // of the running thread
  BufferedCalls buffered;
  // The arguments of injected calls:
  std::array<SystemCall, 128> calls;
  std::array<char, 64> path{};
  std::uint64_t signal_mask = 0;
};
static_assert(sizeof(SharedPage) <= kInjectorAddress - kSharedAddress);

}  // namespace snowflk::supervisor
