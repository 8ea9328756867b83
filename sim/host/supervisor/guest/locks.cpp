// A library that makes the C library's locks places at which threads can switch, even if the lock
// is free. It also spares some frequent calls a trap. It only counts down;
// ../processes/interleaver.hpp decides.
#include <dlfcn.h>
#include <linux/futex.h>
#include <sys/syscall.h>

#include <algorithm>
#include <span>

#include "sim/host/supervisor/tracing/shared_page.hpp"

namespace {

namespace shared = snowflk::supervisor;

shared::SharedPage& page() {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): the address is fixed.
  return *reinterpret_cast<shared::SharedPage*>(shared::kSharedAddress);
}

/// Calls the C library's `name`, for which `kReplacement` stands in.
template <auto kReplacement>
auto call_original(const char* name, auto... arguments) {
  static decltype(kReplacement) original = nullptr;
  if (original == nullptr) {
    original = reinterpret_cast<decltype(kReplacement)>(::dlsym(RTLD_NEXT, name));
  }
  return original(arguments...);
}

/// Returns the number of threads that will wake.
int buffer_wake_up(std::uint64_t futex, int count) {
  shared::BufferedCalls& buffer = page().buffered;
  int woken = 0;
  for (std::uint64_t& waiter : std::span{buffer.waiters}.first(buffer.waiter_count)) {
    if (waiter != futex || woken == count) continue;
    waiter = 0;
    woken += 1;
  }
  buffer.calls[buffer.call_count++] = {.futex = futex, .count = woken};
  return woken;
}

}  // namespace

// NOLINTBEGIN(misc-use-internal-linkage): the library exports these under their assembler names.
// NOLINTBEGIN(clang-analyzer-core.FixedAddressDereference): the supervisor maps the page.
namespace snowflk::guest {

// Python asks for ids three times for each thread, which would be a fifth of all its calls.
long make_call(long number, long a, long b, long c, long d, long e, long f) asm("syscall");
// NOLINTNEXTLINE(readability-function-size): the C library fixes the parameters.
long make_call(long number, long a, long b, long c, long d, long e, long f) {
  if (number == SYS_gettid) return page().thread_id;
  const bool is_wake_up = number == SYS_futex && static_cast<int>(b) == FUTEX_WAKE_PRIVATE &&
                          a != 0 && a % 4 == 0 && static_cast<int>(c) > 0;
  if (is_wake_up && --page().buffered.calls_left >= 0) {
    return buffer_wake_up(static_cast<std::uint64_t>(a), static_cast<int>(c));
  }
  return call_original<make_call>("syscall", number, a, b, c, d, e, f);
}

// The C library's own streams do not come here.
long write_bytes(int descriptor, const char* bytes, std::size_t size) asm("write");
long write_bytes(int descriptor, const char* bytes, std::size_t size) {
  shared::BufferedCalls& buffer = page().buffered;
  const auto index = static_cast<std::size_t>(descriptor);
  if (index >= buffer.takes_writes.size() || !buffer.takes_writes[index] ||
      size > buffer.bytes.size() - buffer.byte_count || --buffer.calls_left < 0) {
    return call_original<write_bytes>("write", descriptor, bytes, size);
  }
  std::copy_n(bytes, size, buffer.bytes.data() + buffer.byte_count);
  buffer.byte_count += size;
  buffer.calls[buffer.call_count++] = {.descriptor = descriptor, .count = static_cast<int>(size)};
  return static_cast<long>(size);
}

namespace {

void pass_lock(shared::LockKind kind) {
  if (--page().locks_left[static_cast<std::size_t>(kind)] != 0) return;
  make_call(SYS_sched_yield, shared::kLockMarker, static_cast<long>(kind), 0, 0, 0, 0);
}

}  // namespace

int lock_mutex(void* mutex) asm("pthread_mutex_lock");
int lock_mutex(void* mutex) {
  pass_lock(shared::LockKind::mutex);
  return call_original<lock_mutex>("pthread_mutex_lock", mutex);
}

int try_mutex(void* mutex) asm("pthread_mutex_trylock");
int try_mutex(void* mutex) {
  pass_lock(shared::LockKind::mutex);
  return call_original<try_mutex>("pthread_mutex_trylock", mutex);
}

int lock_for_reading(void* lock) asm("pthread_rwlock_rdlock");
int lock_for_reading(void* lock) {
  pass_lock(shared::LockKind::mutex);
  return call_original<lock_for_reading>("pthread_rwlock_rdlock", lock);
}

int lock_for_writing(void* lock) asm("pthread_rwlock_wrlock");
int lock_for_writing(void* lock) {
  pass_lock(shared::LockKind::mutex);
  return call_original<lock_for_writing>("pthread_rwlock_wrlock", lock);
}

// Python's locks are semaphores. It can switch threads after a release, but not before an acquire.
int post_semaphore(void* semaphore) asm("sem_post");
int post_semaphore(void* semaphore) {
  const int result = call_original<post_semaphore>("sem_post", semaphore);
  pass_lock(shared::LockKind::semaphore);
  return result;
}

}  // namespace snowflk::guest
// NOLINTEND(clang-analyzer-core.FixedAddressDereference)
// NOLINTEND(misc-use-internal-linkage)
