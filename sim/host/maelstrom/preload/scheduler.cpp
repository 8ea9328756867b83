#include "sim/host/maelstrom/preload/scheduler.hpp"

#include <linux/futex.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "sim/host/maelstrom/preload/kernel.hpp"
#include "sim/host/maelstrom/preload/simulator_link.hpp"
#include "sim/host/maelstrom/preload/system_calls.hpp"
#include "sim/host/maelstrom/preload/thread_report.hpp"

namespace snowflk::maelstrom::preload {
namespace {

constexpr std::size_t kThreadsMax = 4096;
/// Virtual ids lie above all real ones, so that they never name another process.
constexpr int kFirstVirtualId = 1 << 23;
constexpr int kPollingScoreMax = 1024;
constexpr Time kDelayMax = 50 * kMillisecond;
constexpr Time kOversleepMax = 16 * kMillisecond;

/// SplitMix64.
struct Random {
  std::uint64_t state = 0;
  std::uint64_t next() {
    std::uint64_t value = state += 0x9e3779b97f4a7c15;
    value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9;
    value = (value ^ (value >> 27)) * 0x94d049bb133111eb;
    return value ^ (value >> 31);
  }
  std::uint64_t below(std::uint64_t bound) { return next() % bound; }
};

/// The switch points of one kind that the handling of an input passes.
struct SwitchPoints {
  std::uint64_t passed = 0;
  std::uint64_t usual_count = 0;  // a decaying maximum of `passed`
  std::uint64_t delayed = 0;      // counts from 1; 0: none
};

struct Scheduler {
  Thread* current = nullptr;
  std::size_t slots_used = 0;
  std::size_t live_count = 0;
  int process_id = 0;
  int last_thread_id = 0;
  long real_process_id = 0;       // The C library knows the main thread by this id.
  int* exiting_thread = nullptr;  // its exit futex
  std::uint64_t waits_begun = 0;
  bool files_changed = false;

  Time now = 0;
  Time clock_offset = 0;       // Differs between nodes, for programs that seed with the time.
  Time polling_pause_max = 0;  // from the last step
  Random program_random;
  // Reseeded at each step, so that a library that takes one more lock changes only that step.
  Random choices;
  bool allows_delays = false;     // true for half of all nodes
  std::uint64_t switch_odds = 0;  // One in so many switch points switches; 0: none does.
  std::array<SwitchPoints, 3> switch_points{};  // by SwitchPoint
  Time next_delay_allowed = 0;
  // For the rest of the step, this thread runs only if no other can.
  const Thread* delayed_thread = nullptr;
  // Raw storage, because an array of initialized threads would be part of the library's file.
  alignas(Thread) std::array<std::byte, kThreadsMax * sizeof(Thread)> slots{};
};

Scheduler& scheduler() {
  static constinit Scheduler instance;
  return instance;
}

/// Picks a kind of switch point, and then one of that kind. Otherwise the many mutex operations of
/// an interpreter would hide the few locks of its program.
void plan_delay() {
  Scheduler& state = scheduler();
  SwitchPoints* chosen = nullptr;
  for (std::uint64_t kinds_in_use = 0; SwitchPoints & points : state.switch_points) {
    const std::uint64_t count =
        std::min(std::exchange(points.passed, 0), 2 * points.usual_count + 8);
    points.usual_count = std::max(count, (points.usual_count * 7 + 4) / 8);
    if (points.usual_count != 0 && state.choices.below(++kinds_in_use) == 0) chosen = &points;
  }
  if (chosen == nullptr || state.now < state.next_delay_allowed) return;
  chosen->delayed = 1 + state.choices.below(chosen->usual_count);
}

void begin_step(const StepHeader& step) {
  Scheduler& state = scheduler();
  state.now = std::max(state.now, step.now_ns + state.clock_offset);
  state.polling_pause_max = step.polling_pause_ns;
  state.choices = {step.seed};
  state.switch_odds = 4U << state.choices.below(7);
  for (SwitchPoints& points : state.switch_points) points.delayed = 0;
  state.delayed_thread = nullptr;
  if (step.size == 0) return;
  note_file_activity();
  if (step.kind == StepKind::run && state.allows_delays) plan_delay();
}

void wake_ready_threads() {
  Scheduler& state = scheduler();
  fire_timer_files();
  const bool files_changed = std::exchange(state.files_changed, false);
  if (files_changed) feed_standard_input();
  for (Thread& thread : threads()) {
    const Wait& wait = thread.wait;
    if (files_changed && thread.earliest_wakeup != 0) thread.wait.deadline = thread.earliest_wakeup;
    if (files_changed && wait.kind == Wait::Kind::files &&
        call_kernel(SYS_poll, wait.files.data(), wait.files.size(), 0) != 0) {
      wake(thread, WaitResult::woken);
    } else if (wait.deadline <= state.now) {
      wake(thread, WaitResult::timed_out);
    }
  }
}

/// Ends the step, and waits for the next one.
void idle() {
  Time deadline = next_timer_file_deadline();
  bool awaits_files = false;
  for (const Thread& thread : threads()) {
    deadline = std::min(deadline, thread.wait.deadline);
    awaits_files = awaits_files || thread.wait.kind == Wait::Kind::files;
  }
  if (deadline == kNoDeadline && !awaits_files) end_node(RecordKind::deadlock, {thread_report()});
  if (deadline != kNoDeadline) deadline -= scheduler().clock_offset;
  const auto bytes = std::bit_cast<std::array<char, sizeof deadline>>(deadline);
  const StepHeader step = finish_step(RecordKind::idle, {bytes.data(), bytes.size()});
  if (step.kind == StepKind::describe_threads) end_node(RecordKind::threads, {thread_report()});
  begin_step(step);
}

Thread& choose_thread() {
  for (;; idle()) {
    wake_ready_threads();
    Thread* chosen = nullptr;
    std::uint64_t runnable_count = 0;
    for (Thread& thread : threads()) {
      if (!thread.is_live || thread.wait.kind != Wait::Kind::none) continue;
      if (&thread == scheduler().delayed_thread) {
        if (chosen == nullptr) chosen = &thread;
        continue;
      }
      runnable_count += 1;
      if (runnable_count == 1 || scheduler().choices.below(runnable_count) == 0) chosen = &thread;
    }
    if (chosen != nullptr) return *chosen;
  }
}

void hand_over_to(Thread& thread) {
  scheduler().current = &thread;
  thread.may_run = 1;
  call_kernel(SYS_futex, &thread.may_run, FUTEX_WAKE_PRIVATE, 1);
}

WaitResult block(const Wait& wait) {
  Thread& self = current_thread();
  self.wait = wait;
  self.waits_since = scheduler().now;
  self.wait_number = ++scheduler().waits_begun;
  if (Thread& next = choose_thread(); &next != &self) {
    hand_over_to(next);
    wait_for_turn(self);
  }
  self.earliest_wakeup = 0;
  const WaitResult result = self.result;
  deliver_pending_signals();
  return result;
}

/// Adds to the polling score. Returns the length of the pause that is due, or 0.
Time polling_pause_after(Polling call) {
  Thread& self = current_thread();
  self.has_short_sleeps = self.has_short_sleeps || call == Polling::sleep;
  self.polling_score += static_cast<int>(call);
  if (self.polling_score < kPollingScoreMax) return 0;
  self.polling_score = kPollingScoreMax * 3 / 4;
  self.polling_pause = std::clamp(self.polling_pause * 2, kMillisecond,
                                  std::max(kOversleepMax, scheduler().polling_pause_max));
  // A thread that writes may be working, and a program may measure time by counting its sleeps. So
  // only a silent loop that polls files gets the longest pause.
  const bool has_written = std::exchange(self.has_written, false);
  if (has_written && call < Polling::files) return kMillisecond;
  if (has_written || call != Polling::files || self.has_short_sleeps) {
    return std::min(self.polling_pause, kOversleepMax);
  }
  return self.polling_pause;
}

}  // namespace

void start_scheduler(std::uint64_t seed, Time time) {
  Scheduler& state = scheduler();
  state.program_random = {seed};
  state.clock_offset = 1 + static_cast<Time>(state.program_random.below(kMillisecond));
  state.now = time + state.clock_offset;
  state.process_id = kFirstVirtualId + static_cast<int>(state.program_random.below(1 << 20));
  state.last_thread_id = state.process_id - 1;
  state.real_process_id = call_kernel(SYS_getpid);
  state.current = &add_thread();
}

bool is_controlled() { return scheduler().current != nullptr; }

void enter_run() {
  if (is_node()) return;
  fork_nodes();
  const StepHeader step = receive_step();
  Random seeds{step.seed};
  scheduler().program_random = {seeds.next()};
  scheduler().allows_delays = seeds.below(2) == 0;
  begin_step(step);
  feed_standard_input();
}

// NOLINTNEXTLINE(clang-analyzer-core.uninitialized.UndefReturn): it assumes a new scheduler().
Thread& current_thread() { return *scheduler().current; }
std::span<Thread> threads() {
  return {reinterpret_cast<Thread*>(scheduler().slots.data()), scheduler().slots_used};
}
int process_id() { return scheduler().process_id; }

Thread* find_thread(long id) {
  if (id == scheduler().real_process_id) id = process_id();
  const auto found = std::ranges::find_if(
      threads(), [&](const Thread& thread) { return thread.is_live && thread.id == id; });
  return found == threads().end() ? nullptr : &*found;
}

Thread& add_thread() {
  Scheduler& state = scheduler();
  if (++state.live_count > kThreadsMax) refuse({"has more than 4096 threads"});
  Thread* const slot = std::to_address(std::ranges::find(threads(), false, &Thread::is_live));
  state.slots_used = std::max(state.slots_used, state.live_count);
  Thread& thread = *std::construct_at(slot);
  thread.is_live = true;
  thread.id = ++state.last_thread_id;
  return thread;
}

void wait_for_turn(Thread& thread) {
  while (thread.may_run.exchange(0) == 0) {
    call_kernel(SYS_futex, &thread.may_run, FUTEX_WAIT_PRIVATE, 0);
  }
  // The program must not be able to see whether a thread that has exited is gone yet.
  if (int* const exit_futex = std::exchange(scheduler().exiting_thread, nullptr)) {
    while (const int id = std::atomic_ref{*exit_futex}.load()) {
      call_kernel(SYS_futex, exit_futex, FUTEX_WAIT, id);
    }
  }
}

void remove_current_thread() {
  Thread& self = current_thread();
  self.is_live = false;
  if (--scheduler().live_count == 0) end_node(RecordKind::failed, {"has ended all its threads"});
  if (self.exit_futex != nullptr) wake_futex(self.exit_futex, INT32_MAX);
  Thread& next = choose_thread();
  scheduler().exiting_thread = self.exit_futex;
  hand_over_to(next);
}

Time read_clock() {
  note_polling(Polling::clock);
  return scheduler().now += 100;
}

Time current_time() { return scheduler().now; }

void fill_with_random_bytes(std::span<std::byte> bytes) {
  for (std::byte& byte : bytes) byte = static_cast<std::byte>(scheduler().program_random.next());
}

WaitResult wait_for(Wait wait) {
  enter_run();
  Thread& self = current_thread();
  if (wait.kind == Wait::Kind::none) return block(wait);
  if (wait.deadline > current_time() + kMillisecond) {
    self.polling_score = 0;
    self.polling_pause = 0;
    return block(wait);
  }
  // A loop of very short sleeps polls too. Oversleeping is allowed, and saves most of its steps.
  const bool has_time_left = wait.deadline > current_time();
  if (const Time pause = polling_pause_after(has_time_left ? Polling::sleep : Polling::files)) {
    self.earliest_wakeup = std::max(wait.deadline, current_time());
    wait.deadline = current_time() + pause;
  }
  const WaitResult result = block(wait);
  if (result == WaitResult::woken) self.polling_score = 0;
  return result;
}

void wake(Thread& thread, WaitResult result) {
  if (thread.wait.kind == Wait::Kind::none) return;
  thread.wait = {};
  thread.earliest_wakeup = 0;
  thread.result = result;
}

int wake_futex(const void* futex, int count) {
  int woken = 0;
  for (; woken < count; ++woken) {
    Thread* first = nullptr;
    for (Thread& thread : threads()) {
      if (thread.wait.futex != futex) continue;
      if (first == nullptr || thread.wait_number < first->wait_number) first = &thread;
    }
    if (first == nullptr) break;
    wake(*first, WaitResult::woken);
  }
  return woken;
}

void note_file_activity() { scheduler().files_changed = true; }

// Without delays, the handlers of two messages would never overlap, because a step runs until all
// threads wait. Delays take at most a third of the time, so that the node keeps up with its load.
void maybe_switch(SwitchPoint kind) {
  Scheduler& state = scheduler();
  if (state.live_count == 1) return;
  SwitchPoints& points = state.switch_points[static_cast<std::size_t>(kind)];
  if (++points.passed == points.delayed) {
    const Time delay = kDelayMax >> state.choices.below(4);
    state.next_delay_allowed = state.now + 3 * delay;
    block({.kind = Wait::Kind::sleep, .deadline = state.now + delay});
    // Others may have waited for a lock that this thread has held, such as Python's global one.
    state.delayed_thread = state.current;
  } else if (state.current == state.delayed_thread || state.choices.below(state.switch_odds) == 0) {
    block({});
  }
}

void note_polling(Polling call) {
  // Loading a program takes many locks, and would otherwise end the shared part of its start-up.
  if (!is_node() && call == Polling::lock) return;
  if (const Time pause = polling_pause_after(call)) {
    enter_run();
    current_thread().earliest_wakeup = current_time();
    block({.kind = Wait::Kind::sleep, .deadline = current_time() + pause});
  }
}

}  // namespace snowflk::maelstrom::preload
