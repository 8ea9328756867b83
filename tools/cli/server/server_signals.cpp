#include "tools/cli/server/server_signals.hpp"

#include <signal.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <cstddef>
#include <cstdlib>

#include "real/os/log.hpp"
#include "real/server/server.hpp"

namespace snowflk::tools {

real::Result<real::Fd> take_server_signals() {
  sigset_t set;
  ::sigemptyset(&set);
  for (const int signal : {SIGTERM, SIGINT, SIGHUP, SIGUSR1, SIGUSR2}) ::sigaddset(&set, signal);
  if (const int error = ::pthread_sigmask(SIG_BLOCK, &set, nullptr); error != 0) {
    return std::unexpected{real::system_failure("block signals", error)};
  }
  ::signal(SIGXFSZ, SIG_IGN);  // A file beyond `ulimit -f` is then a failed call like any other.
  real::Fd fd{::signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK)};
  if (!fd.open()) return std::unexpected{real::system_failure("make a signalfd")};
  return fd;
}

void on_server_signal(int signals, bool may_cut, real::Server& server) {
  using real::LogLevel;
  signalfd_siginfo signal{};
  if (::read(signals, &signal, sizeof signal) != static_cast<ssize_t>(sizeof signal)) return;
  if (signal.ssi_signo == SIGHUP) {
    [[maybe_unused]] const auto logged = server.reload();
    return;
  }
  if (signal.ssi_signo != SIGUSR1 && signal.ssi_signo != SIGUSR2) {
    notify_systemd("STOPPING=1");
    return server.stop();
  }
  const bool cut = signal.ssi_signo == SIGUSR1;
  if (!may_cut) {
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
  if (address.sun_path[0] == '@') address.sun_path[0] = '\0';  // the abstract namespace
  const real::Fd fd{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  if (!fd.open() ||
      ::sendto(fd.get(), state.data(), state.size(), 0, reinterpret_cast<const sockaddr*>(&address),
               static_cast<socklen_t>(size)) < 0) {
    real::log(real::LogLevel::warn, "{}", real::system_failure("notify systemd").text);
  }
}

}  // namespace snowflk::tools
