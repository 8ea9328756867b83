// What signals mean to `snowflk serve`, and what it tells systemd.
#pragma once

#include <atomic>
#include <thread>

#include "core/base/types.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {
class Server;
}

namespace snowflk::host::cli {

/// Takes the signals on a thread of its own, and passes them to the server's loop. If the process
/// does not end in time after a request to stop, that thread ends it, whatever hangs.
class ServerSignals {
 public:
  ServerSignals() = default;
  ServerSignals(const ServerSignals&) = delete;
  ServerSignals& operator=(const ServerSignals&) = delete;
  ~ServerSignals();

  /// Blocks the signals for good. Threads that begin later inherit that.
  real::Result<void> start();
  /// From now on a stop may take so long. Before this call, it ends the process at once.
  void allow_for_stop(Duration span) { stop_ns_ = span.value; }

  /// It can be read while signals wait.
  [[nodiscard]] int descriptor() const { return ready_.get(); }
  /// Acts on the signals that wait. `may_cut`: the setting cut_signals.
  void pass_on(real::Server& server, bool may_cut);

 private:
  void watch();

  real::Fd ready_;
  std::atomic<i64> stop_ns_ = 0;
  std::atomic<bool> is_over_ = false;
  // The signals that wait.
  std::atomic<u32> stops_ = 0;
  std::atomic<bool> reloads_ = false;
  std::atomic<int> cut_ = 0;  // SIGUSR1 or SIGUSR2, whichever came last
  std::thread thread_;
};

/// Sends `state` to the socket in NOTIFY_SOCKET, if that is set.
void notify_systemd(std::string_view state);

}  // namespace snowflk::host::cli
