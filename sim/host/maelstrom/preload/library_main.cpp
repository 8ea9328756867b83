// The entry points of the library: its constructor, the SIGSYS handler, and the few functions that
// it replaces, mostly because they make no system call.
#include <dlfcn.h>
#include <semaphore.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <csignal>
#include <cstdio>

#include "sim/host/maelstrom/preload/simulator_link.hpp"
#include "sim/host/maelstrom/preload/system_calls.hpp"

namespace snowflk::maelstrom::preload {
namespace {

/// The families, the most frequent first.
constexpr std::array kCallFamilies{emulate_thread_call, emulate_file_call,   emulate_time_call,
                                   emulate_open_call,   emulate_signal_call, emulate_process_call};

long emulate(const SystemCall& call) {
  for (const auto emulate_family : kCallFamilies) {
    if (const CallResult result = emulate_family(call)) return *result;
  }
  std::array<char, 24> number{};
  std::snprintf(number.data(), number.size(), "%ld", call.number);
  refuse({"makes system call ", number.data(), ", which the simulator does not emulate"});
}

void on_system_call(int /*signal*/, siginfo_t* information, void* raw_context) {
  auto* const context = static_cast<ucontext_t*>(raw_context);
  greg_t* const registers = &context->uc_mcontext.gregs[0];
  registers[REG_RAX] =
      emulate({.number = information->si_syscall,
               .arguments = {registers[REG_RDI], registers[REG_RSI], registers[REG_RDX],
                             registers[REG_R10], registers[REG_R8], registers[REG_R9]},
               .context = context});
}

/// A shell stays uncontrolled, so that a script can prepare and then start the program.
bool is_shell() {
  constexpr auto kShells = std::to_array<std::string_view>({"/bash", "/dash", "/sh", "/zsh"});
  std::array<char, 4096> path{};
  call_kernel(SYS_readlink, "/proc/self/exe", path.data(), path.size() - 1);
  return std::ranges::any_of(
      kShells, [&](auto shell) { return std::string_view{path.data()}.ends_with(shell); });
}

std::uint64_t startup_value(char** environment, std::size_t index) {
  constexpr std::size_t kDigits = 16;
  const std::string_view name = kStartupVariable;
  std::uint64_t value = 0;
  for (; *environment != nullptr; ++environment) {
    const std::string_view entry = *environment;
    if (!entry.starts_with(name) || entry.size() != name.size() + 1 + 2 * kDigits) continue;
    const char* const digits = entry.data() + name.size() + 1 + index * kDigits;
    std::from_chars(digits, digits + kDigits, value, 16);
  }
  return value;
}

// The linker option `initfirst` makes this run before the constructors of all other libraries.
[[gnu::constructor]] void take_control(int /*count*/, char** /*arguments*/, char** environment) {
  if (!has_simulator_pipes() || is_shell()) return;
  constexpr unsigned long kHasRestorer = 0x04000000;  // SA_RESTORER
  const KernelSignalAction action{.handler = std::bit_cast<std::uintptr_t>(&on_system_call),
                                  .flags = SA_SIGINFO | SA_NODEFER | kHasRestorer,
                                  .restorer = snowflk_return_from_signal};
  call_kernel(SYS_rt_sigaction, SIGSYS, &action, 0, sizeof action.mask);
  if (!intercept_system_calls()) {
    refuse({"cannot be controlled, because that needs the syscall user dispatch of Linux 5.11"});
  }
  start_scheduler(startup_value(environment, 0), static_cast<Time>(startup_value(environment, 1)));
}

/// Makes a system call as a function of the C library does, but without the cost of a signal.
template <class... Arguments>
long call_directly(long number, Arguments... arguments) {
  const SystemCall call{.number = number, .arguments = {to_argument(arguments)...}};
  const long result = is_controlled() ? emulate(call) : call.forward();
  if (result >= 0) return result;
  errno = static_cast<int>(-result);
  return -1;
}

/// Calls the C library's `name`, for which `kReplacement` stands in.
template <auto kReplacement, class Lock>
int call_original(const char* name, Lock* lock) {
  static constinit std::atomic<int (*)(Lock*)> original = nullptr;
  if (original == nullptr) original = reinterpret_cast<int (*)(Lock*)>(::dlsym(RTLD_NEXT, name));
  return original.load()(lock);
}

void note_lock_operation(SwitchPoint kind = SwitchPoint::lock) {
  if (!is_controlled()) return;
  note_polling(Polling::lock);
  maybe_switch(kind);
}

}  // namespace
}  // namespace snowflk::maelstrom::preload

using snowflk::maelstrom::preload::call_directly;
using snowflk::maelstrom::preload::call_original;
using snowflk::maelstrom::preload::note_lock_operation;

// NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): glibc's names are reserved.
#pragma GCC visibility push(default)
extern "C" {

// The kernel answers these four in user space, through the vDSO.
int clock_gettime(clockid_t clock, timespec* time) noexcept {
  return static_cast<int>(call_directly(SYS_clock_gettime, clock, time));
}
// It has another name here, because the type of `zone` depends on the version of glibc.
int snowflk_get_time_of_day(timeval* time, void* zone) asm("gettimeofday");
int snowflk_get_time_of_day(timeval* time, void* zone) {
  return static_cast<int>(call_directly(SYS_gettimeofday, time, zone));
}
time_t time(time_t* seconds) noexcept { return call_directly(SYS_time, seconds); }
ssize_t getrandom(void* bytes, std::size_t size, unsigned flags);
ssize_t getrandom(void* bytes, std::size_t size, unsigned flags) {
  return call_directly(SYS_getrandom, bytes, size, flags);
}
int timespec_get(timespec* time, int base) noexcept {
  return clock_gettime(CLOCK_REALTIME, time) == 0 ? base : 0;
}

/// Only for speed: unbuffered output makes thousands of these calls per message.
ssize_t write(int file, const void* bytes, std::size_t size) {
  return call_directly(SYS_write, file, bytes, size);
}

/// Replaces std::random_device::_M_getval(), which uses a processor instruction.
unsigned snowflk_random_device() asm("_ZNSt13random_device9_M_getvalEv");
unsigned snowflk_random_device() {
  unsigned value = 0;
  getrandom(&value, sizeof value, 0);
  return value;
}

// Taking a free lock is a switch point too.
int pthread_mutex_lock(pthread_mutex_t* mutex) noexcept {
  namespace preload = snowflk::maelstrom::preload;
  note_lock_operation();
  if (preload::is_controlled()) preload::current_thread().wanted_mutex = mutex;
  const int result = call_original<pthread_mutex_lock>("pthread_mutex_lock", mutex);
  if (preload::is_controlled()) preload::current_thread().wanted_mutex = nullptr;
  return result;
}
int pthread_mutex_trylock(pthread_mutex_t* mutex) noexcept {
  note_lock_operation();
  return call_original<pthread_mutex_trylock>("pthread_mutex_trylock", mutex);
}
int pthread_rwlock_rdlock(pthread_rwlock_t* lock) noexcept {
  note_lock_operation();
  return call_original<pthread_rwlock_rdlock>("pthread_rwlock_rdlock", lock);
}
int pthread_rwlock_wrlock(pthread_rwlock_t* lock) noexcept {
  note_lock_operation();
  return call_original<pthread_rwlock_wrlock>("pthread_rwlock_wrlock", lock);
}
// Python's locks are semaphores. It can switch threads after a release, but not before an acquire.
int sem_post(sem_t* semaphore) noexcept {
  const int result = call_original<sem_post>("sem_post", semaphore);
  note_lock_operation(snowflk::maelstrom::preload::SwitchPoint::semaphore);
  return result;
}

/// Lets a shell, which is not controlled, report a program that would ignore this library.
int execve(const char* path, char* const* arguments, char* const* environment) noexcept {
  namespace preload = snowflk::maelstrom::preload;
  if (!preload::is_controlled() && preload::has_simulator_pipes()) preload::check_program(path);
  return static_cast<int>(call_directly(SYS_execve, path, arguments, environment));
}
}
#pragma GCC visibility pop
// NOLINTEND(readability-inconsistent-declaration-parameter-name)
