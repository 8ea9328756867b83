// Runs one of the program's threads at a time, on a virtual clock. When all threads wait, the step
// ends. No state needs a lock, because only the running thread touches it.
#pragma once

#include <poll.h>
#include <pthread.h>

#include <array>
#include <atomic>
#include <cstdint>
#include <span>

#include "sim/host/maelstrom/step_protocol.hpp"

namespace snowflk::maelstrom::preload {

/// Nanoseconds since the run began.
using Time = std::int64_t;
inline constexpr Time kMillisecond = 1'000'000;
inline constexpr Time kSecond = 1'000 * kMillisecond;

struct Wait {
  enum class Kind : std::uint8_t { none, futex, files, sleep };
  Kind kind = Kind::none;
  Time deadline = kNoDeadline;
  const void* futex = nullptr;
  std::span<pollfd> files{};
};

enum class WaitResult : std::uint8_t { woken, timed_out, interrupted };

struct Thread {
  bool is_live = false;
  int id = 0;  // its virtual thread id
  std::array<char, 16> name{};
  std::atomic<int> may_run = 0;  // a real futex
  int* exit_futex = nullptr;     // The kernel clears it once the thread is gone.
  std::uint64_t pending_signals = 0;
  const pthread_mutex_t* wanted_mutex = nullptr;  // set inside pthread_mutex_lock()

  Wait wait{};
  WaitResult result = WaitResult::woken;
  Time waits_since = 0;
  std::uint64_t wait_number = 0;  // orders the waiters of a futex

  // See note_polling().
  int polling_score = 0;
  bool has_short_sleeps = false;
  bool has_written = false;  // output, since its last pause
  Time polling_pause = 0;
  Time earliest_wakeup = 0;  // If not 0, new input moves the deadline back to this time.
};

/// Takes control of the calling thread. `seed` and `time` apply until the first step.
void start_scheduler(std::uint64_t seed, Time time);
bool is_controlled();
/// Makes this process a node, unless it is one. Call it before anything that depends on the run,
/// and before creating anything that fork() would share or lose.
void enter_run();

/// REQUIRES: is_controlled().
Thread& current_thread();
/// The slots that have been used so far; not all are live.
std::span<Thread> threads();
/// Finds a live thread by the id that the program knows. Returns null if there is none.
Thread* find_thread(long id);
int process_id();
/// Allocates a runnable thread. Its real thread must call wait_for_turn() first.
Thread& add_thread();
void wait_for_turn(Thread& thread);
/// Hands over to another thread for good. The caller must exit at once.
void remove_current_thread();

/// Reads the clock, which advances a little with each reading.
Time read_clock();
Time current_time();
void fill_with_random_bytes(std::span<std::byte> bytes);

/// Runs other threads until the wait is over.
WaitResult wait_for(Wait wait);
/// Ends the wait of `thread`, if it waits.
void wake(Thread& thread, WaitResult result);
/// Wakes at most `count` waiters, the longest waiting first. Returns their number.
int wake_futex(const void* futex, int count);
/// Call after anything that may have made a file ready.
void note_file_activity();

enum class SwitchPoint : std::uint8_t { system_call, lock, semaphore };
/// A point at which the seed may switch to another thread, or delay this one.
void maybe_switch(SwitchPoint kind = SwitchPoint::system_call);

/// How strongly a call suggests a loop that polls.
enum class Polling : std::uint16_t { lock = 1, clock = 4, yield = 16, files = 128, sleep = 256 };
/// Pauses a thread that polls without blocking or making progress, so that time can pass.
void note_polling(Polling call);
inline void note_progress() { current_thread().polling_score = 0; }

}  // namespace snowflk::maelstrom::preload
