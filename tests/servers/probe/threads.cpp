// Threads, and the futexes beneath their locks.
#include <linux/futex.h>
#include <sys/mman.h>

#include <atomic>
#include <cfenv>
#include <condition_variable>
#include <mutex>

#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

int futex(int* word, int operation, int value, const timespec* timeout = nullptr, int bits = -1) {
  return call(SYS_futex, word, operation, value, timeout, nullptr, bits);
}

int requeue(int* from, int* to, int expected) {
  return call(SYS_futex, from, FUTEX_CMP_REQUEUE, 0, 9L, to, expected);
}

/// Repeats `attempt` until it has found a waiter.
int once_waiting(const std::function<int()>& attempt) {
  for (;; sleep_ms(1)) {
    if (const int count = attempt(); count != 0) return count;
  }
}

int wake_waiter(int* word, int operation = FUTEX_WAKE) {
  return once_waiting([&] { return futex(word, operation, 1); });
}

timespec in_ten_ms(clockid_t clock) {
  timespec now{};
  clock_gettime(clock, &now);
  const long ns = now.tv_nsec + kTenMs.tv_nsec;
  return {now.tv_sec + ns / (1000 * kMillisecond), ns % (1000 * kMillisecond)};
}

int wait_until_soon(int* word, clockid_t clock) {
  const timespec end = in_ten_ms(clock);
  return futex(word, FUTEX_WAIT_BITSET | (clock == CLOCK_REALTIME ? FUTEX_CLOCK_REALTIME : 0), 0,
               &end);
}

void futex_waits() {
  int word = 0;
  SNOWFLK_SHOW(futex(&word, FUTEX_WAIT, 1));
  SNOWFLK_SHOW(futex(&word, FUTEX_WAKE, 1));
  SNOWFLK_SHOW(futex(nullptr, FUTEX_WAIT, 0));
  SNOWFLK_SHOW(futex(&word, FUTEX_WAIT, 0, &kInvalidTime));
  SNOWFLK_SHOW(futex(&word, FUTEX_WAIT_BITSET, 0, nullptr, 0));
  SNOWFLK_SHOW(call(SYS_futex, 1L, FUTEX_WAKE, 1));
  SNOWFLK_TIME(10, futex(&word, FUTEX_WAIT, 0, &kTenMs));
  SNOWFLK_TIME(10, wait_until_soon(&word, CLOCK_MONOTONIC));
  SNOWFLK_TIME(9, wait_until_soon(&word, CLOCK_REALTIME));
  SNOWFLK_INTERRUPT(0, futex(&word, FUTEX_WAIT, 0));
  SNOWFLK_INTERRUPT(SA_RESTART, futex(&word, FUTEX_WAIT, 0, &kMinute));
  SNOWFLK_RESTART(futex(&word, FUTEX_WAIT_PRIVATE, 0), wake_waiter(&word, FUTEX_WAKE_PRIVATE));
}

void futex_requeue() {
  int from = 0;
  int to = 0;
  const std::jthread waiter{[&] { futex(&from, FUTEX_WAIT_BITSET, 0, nullptr, 1); }};
  SNOWFLK_SHOW(requeue(&from, &to, 1));
  SNOWFLK_SHOW(once_waiting([&] { return requeue(&from, &to, 0); }));
  SNOWFLK_SHOW(futex(&from, FUTEX_WAKE, 1));
  SNOWFLK_SHOW(call(SYS_futex, &to, FUTEX_REQUEUE, 0, 1L, &from));
  SNOWFLK_SHOW(futex(&from, FUTEX_WAKE_BITSET, 1, nullptr, 2));
  SNOWFLK_SHOW(futex(&from, FUTEX_WAKE_BITSET, 1, nullptr, 3));
}

void futex_between_processes() {
  const auto map_word = [](int fd, int flags) {
    return static_cast<int*>(
        mmap(nullptr, kPage, PROT_READ | PROT_WRITE, MAP_SHARED | flags, fd, 0));
  };
  int* const anonymous = map_word(-1, MAP_ANONYMOUS);
  const int fd = make_file("a", std::string(4, '\0'));
  const pid_t child = start_child(
      [&] { _exit(futex(anonymous, FUTEX_WAIT, 0) + futex(map_word(fd, 0), FUTEX_WAIT, 0)); });
  SNOWFLK_SHOW(wake_waiter(anonymous));
  SNOWFLK_SHOW(wake_waiter(map_word(fd, 0)));
  SNOWFLK_SHOW(reap(child));
}

void thread_conditions() {
  std::mutex mutex;
  std::condition_variable changed;
  int turn = 0;
  std::vector<std::jthread> threads;
  for (int index = 0; index < 4; ++index) {
    threads.emplace_back([&, index] {
      for (int round = 0; round < 10; ++round) {
        std::unique_lock lock{mutex};
        changed.wait(lock, [&] { return turn % 4 == index; });
        turn += 1;
        changed.notify_all();
      }
    });
  }
  threads.clear();
  std::unique_lock lock{mutex};
  SNOWFLK_SHOW(turn);
  SNOWFLK_TIME(10, changed.wait_for(lock, std::chrono::milliseconds{10}, [] { return false; }));
}

void thread_cancellation() {
  pthread_t thread{};
  void* result = nullptr;
  SNOWFLK_SHOW(pthread_create(&thread, nullptr, [](void*) -> void* { idle(); }, nullptr));
  SNOWFLK_SHOW(error_name(pthread_tryjoin_np(thread, nullptr)));
  sleep_ms(2);
  SNOWFLK_SHOW(pthread_cancel(thread));
  SNOWFLK_SHOW(pthread_join(thread, &result));
  SNOWFLK_SHOW(result == PTHREAD_CANCELED);
}

void thread_signals() {
  const sigset_t set = block({SIGUSR1, SIGUSR2});
  catch_signal(SIGUSR2);
  int awaited = 0;
  std::atomic<pid_t> id = 0;
  std::jthread waiter{[&] {
    id = gettid();
    sigwait(&set, &awaited);
  }};
  SNOWFLK_SHOW(once_waiting([&] { return id.load(); }) != getpid());
  SNOWFLK_SHOW(kill(id, 0));
  SNOWFLK_SHOW(pthread_kill(waiter.native_handle(), SIGUSR1));
  waiter.join();
  SNOWFLK_SHOW(awaited);
  SNOWFLK_SHOW(kill(getpid(), SIGUSR2));
  SNOWFLK_SHOW(caught());
  std::jthread{[] { block({SIGUSR2}, SIG_UNBLOCK); }}.join();
  SNOWFLK_SHOW(caught());
}

void thread_exits() {
  in_child([] { std::jthread{[] { _exit(3); }}.join(); });
  in_child([] {
    const auto word = new std::atomic<int>{1};
    SNOWFLK_SHOW(call(SYS_set_tid_address, word) == gettid());
    std::thread{[word] {
      while (*word != 0) call(SYS_futex, word, FUTEX_WAIT, 1, nullptr);
      _exit(4);
    }}.detach();
    call(SYS_exit, 0);
  });
  std::jthread{[] { in_child([] { SNOWFLK_SHOW(gettid() == getpid()); }); }}.join();
}

// The supervisor reuses real threads, so each round changes what the next one must not inherit.
void thread_start_state() {
  block({SIGUSR1});
  std::vector<char> signal_stack(1 << 16);
  for (const int rounding : {FE_UPWARD, FE_DOWNWARD, FE_TONEAREST}) {
    std::fesetround(rounding);
    std::jthread{[&] {
      stack_t old_stack{};
      const stack_t stack{signal_stack.data(), 0, signal_stack.size()};
      SNOWFLK_SHOW(sigaltstack(&stack, &old_stack) == 0 && old_stack.ss_flags == SS_DISABLE);
      sigset_t set;
      SNOWFLK_SHOW(pthread_sigmask(SIG_BLOCK, nullptr, &set) == 0 && sigismember(&set, SIGUSR1));
      SNOWFLK_SHOW(sigismember(&set, SIGUSR2));
      SNOWFLK_SHOW(sigpending(&set) == 0 && sigisemptyset(&set));
      SNOWFLK_SHOW(std::fegetround() == rounding);
      std::fesetround(FE_TOWARDZERO);
      block({SIGUSR2});
      SNOWFLK_SHOW(raise(SIGUSR2));
    }}.join();
  }
}

void thread_robust_mutex() {
  auto* const mutex = static_cast<pthread_mutex_t*>(
      mmap(nullptr, kPage, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
  pthread_mutexattr_t attributes;
  pthread_mutexattr_init(&attributes);
  pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
  SNOWFLK_SHOW(pthread_mutex_init(mutex, &attributes));
  in_child([&] { pthread_mutex_lock(mutex); });
  SNOWFLK_SHOW(error_name(pthread_mutex_trylock(mutex)));
}

}  // namespace

Cases thread_cases() {
  return {SNOWFLK_CASE(futex_waits),
          SNOWFLK_CASE(futex_requeue),
          SNOWFLK_CASE(futex_between_processes),
          SNOWFLK_CASE(thread_conditions),
          SNOWFLK_CASE(thread_cancellation),
          SNOWFLK_CASE(thread_signals),
          SNOWFLK_CASE(thread_exits),
          SNOWFLK_CASE(thread_start_state),
          SNOWFLK_CASE(thread_robust_mutex)};
}

}  // namespace probe
