#include "sim/host/supervisor/tracing/tracer.hpp"

#include <linux/seccomp.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <sys/wait.h>

#include <algorithm>
#include <atomic>
#include <csignal>

#include "sim/host/supervisor/tracing/x86_64.hpp"

namespace snowflk::supervisor {
namespace {

// The kernel's structures for notifications, which older headers lack.
struct Notification {
  u64 id;
  u32 thread;
  u32 flags;
  seccomp_data call;
};
struct NotificationResponse {
  u64 id;
  i64 value;
  i32 error;
  u32 flags;
};
constexpr unsigned long kReceiveNotification = _IOWR('!', 0, Notification);
constexpr unsigned long kSendResponse = _IOWR('!', 1, NotificationResponse);
constexpr unsigned long kSetListenerFlags = _IOW('!', 4, u64);

struct SignalState {
  Notification notification;
  volatile std::sig_atomic_t has_child_event;
  volatile std::sig_atomic_t has_tick;
  volatile std::sig_atomic_t is_orphaned;
};

SignalState& signal_state() {
  static SignalState state{};
  return state;
}

// The kernel refuses to receive into a notification that is not zeroed. So even a signal that comes
// just before the ioctl ends it, and that one call can wait for both notifications and ptrace
// stops.
void on_supervisor_signal(int signal) {
  SignalState& state = signal_state();
  state.notification.flags = 1;
  if (signal == SIGCHLD) state.has_child_event = 1;
  if (signal == SIGALRM) state.has_tick = 1;
  if (signal == SIGHUP) state.is_orphaned = 1;
}

void tick_every(timeval interval) {
  const itimerval timer{interval, interval};
  ::setitimer(ITIMER_REAL, &timer, nullptr);
}

void take_over_signals() {
  for (int signal = 1; signal < NSIG; ++signal) std::signal(signal, SIG_DFL);
  struct sigaction action = {};
  action.sa_handler = on_supervisor_signal;
  for (const int signal : {SIGCHLD, SIGALRM, SIGHUP}) ::sigaction(signal, &action, nullptr);
  ::pthread_sigmask(SIG_SETMASK, &action.sa_mask, nullptr);
  tick_every({.tv_sec = 0, .tv_usec = 20'000});
}

void set_resource_limits() {
  const auto set_soft_limit = [](auto resource, rlim_t value) {
    rlimit limit{};
    ::getrlimit(resource, &limit);
    limit.rlim_cur = std::min(value, limit.rlim_max);
    ::setrlimit(resource, &limit);
  };
  set_soft_limit(RLIMIT_NOFILE, RLIM_INFINITY);  // Each simulated file needs a descriptor.
  set_soft_limit(RLIMIT_AS, RLIM_INFINITY);
  set_soft_limit(RLIMIT_STACK, 8 << 20);  // Without a limit, the kernel lays out memory upwards.
  set_soft_limit(RLIMIT_CORE, 0);
}

SharedPage* create_shared_page(std::string_view guest_library) {
  const RealFile file{checked(::memfd_create("snowflk", MFD_CLOEXEC), "create a memory file")};
  SNOWFLK_ASSERT(kVdsoAddress + guest_library.size() <= kSharedAddress + kSharedBytes);
  checked(::ftruncate(file.descriptor(), kSharedBytes), "create the shared page");
  file.write(kInjectorAddress - kSharedAddress, cpu::injector_code());
  file.write(kVdsoAddress - kSharedAddress, guest_library);
  checked(::dup2(file.descriptor(), kSharedFile), "create the shared page");
  void* const page =
      ::mmap(nullptr, sizeof(SharedPage), PROT_READ | PROT_WRITE, MAP_SHARED, kSharedFile, 0);
  if (page == MAP_FAILED) checked(-1, "map the shared page");
  return static_cast<SharedPage*>(page);
}

}  // namespace

Tracer::Tracer(std::string_view guest_library, Duration cpu_time_max)
    : page_(create_shared_page(guest_library)), cpu_time_max_(cpu_time_max) {
  take_over_signals();
  set_resource_limits();
  ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  checked(counter_trap_.emplace().is_set() ? 0 : -1, "trap the time stamp counter");
}

Wakeup Tracer::wait(pid_t thread, const RealFile* listener) {
  SignalState& state = signal_state();
  for (;;) {
    state.notification = {};
    std::atomic_signal_fence(std::memory_order_seq_cst);
    if (state.is_orphaned != 0) throw Orphaned{};
    if (listener == nullptr || state.has_child_event != 0) {
      state.has_child_event = 0;
      int status = 0;
      const pid_t child = ::waitpid(-1, &status, __WALL | (listener == nullptr ? 0 : WNOHANG));
      if (child == thread && WIFSTOPPED(status)) return {Wakeup::Kind::ptrace_stop, status};
      if (child > 0) throw Limit{"a simulated process was killed from outside, or lacked memory"};
    }
    if (state.has_tick != 0) {
      state.has_tick = 0;
      return {};
    }
    if (listener != nullptr &&
        ::ioctl(listener->descriptor(), kReceiveNotification, &state.notification) == 0) {
      Wakeup wakeup{Wakeup::Kind::notification, 0, state.notification.id};
      wakeup.call.number = state.notification.call.nr;
      std::ranges::copy(state.notification.call.args, wakeup.call.args.begin());
      return wakeup;
    }
  }
}

void Tracer::answer(const RealFile& listener, u64 notification, Result result) {
  constexpr u32 kContinue = 1;
  auto response = result == kRunInKernel ? NotificationResponse{notification, 0, 0, kContinue}
                                         : NotificationResponse{notification, result, 0, 0};
  checked(TEMP_FAILURE_RETRY(::ioctl(listener.descriptor(), kSendResponse, &response)),
          "answer a system call");
}

void Tracer::prefer_one_core(const RealFile& listener) {
  ::ioctl(listener.descriptor(), kSetListenerFlags, 1);
}

void Tracer::tick_faster() { tick_every({.tv_sec = 0, .tv_usec = 1'000}); }

bool Tracer::is_orphaned() { return signal_state().is_orphaned != 0; }

}  // namespace snowflk::supervisor
