// Signal handling and systemd notification for `snowflk serve`.
#pragma once

#include <atomic>
#include <thread>

#include "core/base/types.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {
class Server;
}

namespace snowflk::host::cli {

/// Receives signals on a dedicated thread and forwards them to the server's event loop. If a
/// graceful shutdown takes too long, that thread exits the process, even if the loop hangs.
class ServerSignals {
 public:
  ServerSignals() = default;
  ServerSignals(const ServerSignals&) = delete;
  ServerSignals& operator=(const ServerSignals&) = delete;
  ~ServerSignals();

  /// Starts the signal thread, and blocks the signals in this thread and all that it creates later.
  real::Result<void> start();
  /// Sets the shutdown timeout. Until this is called, SIGTERM and SIGINT exit immediately.
  void set_shutdown_timeout(Duration timeout) { shutdown_timeout_ns_ = timeout.value; }

  /// An eventfd that is readable while signals are pending.
  [[nodiscard]] int descriptor() const { return event_fd_.get(); }
  /// Handles the pending signals. `allows_partition` (the cut_signals setting) lets SIGUSR1
  /// partition the node from its peers, and SIGUSR2 heal the partition.
  void dispatch_pending(real::Server& server, bool allows_partition);

 private:
  void signal_loop();

  real::Fd event_fd_;
  std::atomic<i64> shutdown_timeout_ns_ = 0;
  std::atomic<bool> is_shutting_down_ = false;
  // Pending signals.
  std::atomic<u32> pending_stops_ = 0;
  std::atomic<bool> reload_pending_ = false;
  std::atomic<int> partition_signal_ = 0;  // SIGUSR1 or SIGUSR2, whichever came last
  std::thread thread_;
};

/// Sends `state` to the socket in NOTIFY_SOCKET, if that is set.
void notify_systemd(std::string_view state);

}  // namespace snowflk::host::cli
