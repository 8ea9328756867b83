#include "tools/cli/server/server_signals.hpp"

#include <signal.h>
#include <sys/signalfd.h>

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
    return real::log(LogLevel::info, "SIGHUP is ignored: a node is configured at its start");
  }
  if (signal.ssi_signo != SIGUSR1 && signal.ssi_signo != SIGUSR2) return server.stop();
  const bool cut = signal.ssi_signo == SIGUSR1;
  if (!may_cut) {
    return real::log(LogLevel::info, "{} is ignored: cut_signals is off",
                     cut ? "SIGUSR1" : "SIGUSR2");
  }
  real::log(LogLevel::warn, "{}",
            cut ? "cut off from all peers by SIGUSR1" : "connected to its peers again by SIGUSR2");
  server.cut_off(cut);
}

}  // namespace snowflk::tools
