#include "tools/cli/server/server_signals.hpp"

#include <signal.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <tuple>

#include "real/os/clock.hpp"
#include "real/os/log.hpp"
#include "real/os/threads.hpp"
#include "real/server/server.hpp"

namespace snowflk::host::cli {
namespace {

using real::LogLevel;

constexpr Duration kExitGracePeriod = milliseconds(100);

sigset_t signals_of_server() {
  sigset_t set;
  ::sigemptyset(&set);
  for (const int signal : {SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2}) ::sigaddset(&set, signal);
  return set;
}

/// Waits for a signal and returns its number, or -1 on timeout or interruption.
int next_signal(Instant deadline) {
  const sigset_t set = signals_of_server();
  if (deadline == kNever) return ::sigwaitinfo(&set, nullptr);
  const i64 left = std::max<i64>((deadline - real::monotonic_now()).value, 0);
  const timespec timeout{.tv_sec = left / seconds(1).value, .tv_nsec = left % seconds(1).value};
  return ::sigtimedwait(&set, nullptr, &timeout);
}

}  // namespace

real::Result<void> ServerSignals::start() {
  const sigset_t set = signals_of_server();
  ::pthread_sigmask(SIG_BLOCK, &set, nullptr);
  ::signal(SIGXFSZ, SIG_IGN);  // Exceeding `ulimit -f` then gives an ordinary I/O error.
  event_fd_ = real::Fd{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  if (!event_fd_.open()) return real::fail_errno("create an eventfd");
  return real::start_thread(thread_, [this] { signal_loop(); });
}

ServerSignals::~ServerSignals() {
  if (!thread_.joinable()) return;
  is_shutting_down_ = true;
  ::pthread_kill(thread_.native_handle(), SIGHUP);
  thread_.join();
}

// An abrupt exit is safe, because every acknowledged write is already durable.
void ServerSignals::signal_loop() {
  for (Instant exit_deadline = kNever; real::monotonic_now() < exit_deadline;) {
    const int signal = next_signal(exit_deadline);
    if (is_shutting_down_) return;
    if (signal == SIGTERM || signal == SIGINT) {
      const Duration timeout{shutdown_timeout_ns_};
      if (timeout == Duration{}) std::_Exit(0);
      exit_deadline =
          std::min(exit_deadline,
                   real::monotonic_now() + (exit_deadline == kNever ? timeout : kExitGracePeriod));
      pending_stops_ += 1;
    }
    if (signal == SIGHUP) reload_pending_ = true;
    if (signal == SIGUSR1 || signal == SIGUSR2) partition_signal_ = signal;
    ::eventfd_write(event_fd_.get(), 1);
  }
  real::log(LogLevel::warn, "the node has not stopped in time, so the process exits now");
  real::sleep_for(kExitGracePeriod);  // Let the log writer flush the warning.
  std::_Exit(0);
}

void ServerSignals::dispatch_pending(real::Server& server, bool allows_partition) {
  eventfd_t count = 0;
  ::eventfd_read(event_fd_.get(), &count);
  if (reload_pending_.exchange(false)) std::ignore = server.reload();  // reload() logs its result.
  for (u32 left = pending_stops_.exchange(0); left > 0; --left) {
    notify_systemd("STOPPING=1");
    server.stop();
  }
  const int signal = partition_signal_.exchange(0);
  if (signal == 0) return;
  const bool cut = signal == SIGUSR1;
  if (!allows_partition) {
    return real::log(LogLevel::info, "{} is ignored: cut_signals is off",
                     cut ? "SIGUSR1" : "SIGUSR2");
  }
  real::log(LogLevel::warn, "{}",
            cut ? "cut off from all peers by SIGUSR1" : "connected to its peers again by SIGUSR2");
  server.cut_off(cut);
}

void notify_systemd(std::string_view state) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing here sets the environment.
  const char* const name = std::getenv("NOTIFY_SOCKET");
  if (name == nullptr) return;
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  const std::size_t size = offsetof(sockaddr_un, sun_path) +
                           std::string_view{name}.copy(address.sun_path, sizeof address.sun_path);
  if (address.sun_path[0] == '@') address.sun_path[0] = '\0';  // Linux abstract socket
  const real::Fd fd{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  if (!fd.open() ||
      ::sendto(fd.get(), state.data(), state.size(), 0, reinterpret_cast<const sockaddr*>(&address),
               static_cast<socklen_t>(size)) < 0) {
    real::log(real::LogLevel::warn, "{}", real::system_failure("notify systemd").text);
  }
}

}  // namespace snowflk::host::cli
