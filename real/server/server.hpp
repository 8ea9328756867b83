// The server: a single-threaded event loop that drives one node with real sockets and files.
//
// The core is sans-IO, so the server runs the same code as the simulator and contains no Raft
// logic. Each iteration waits on epoll, steps the core with every ready input, hands disk
// operations to `FileDisk`, and flushes `Links` (peers) and `Clients`. Flushing once per iteration
// batches writes and messages.
//
// Only the event loop thread touches the node. Syncs, DNS lookups, password hashing and HTTP run on
// other threads, so that they do not delay heartbeats.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "core/node/node.hpp"
#include "real/access/exposure.hpp"
#include "real/config/config.hpp"
#include "real/disk/type_file.hpp"
#include "real/net/poller.hpp"
#include "real/os/log_rate_limiter.hpp"
#include "real/server/backup_socket.hpp"
#include "real/server/descriptors.hpp"
#include "real/server/effects_driver.hpp"
#include "real/server/in_process_client.hpp"
#include "real/server/join_retry.hpp"
#include "real/server/member_address_book.hpp"
#include "real/server/node_warnings.hpp"
#include "real/server/protection_file.hpp"
#include "real/server/step_observer.hpp"
#include "real/watch/monitor.hpp"
#include "real/watch/read_probe.hpp"

namespace snowflk::real {

class Server;

/// What the host process provides to a server. A server never changes process-wide state such as
/// signal handlers, resource limits or the logger.
struct ServerEnvironment {
  DescriptorBudget descriptors;
  /// Whenever this descriptor can be read, the server's thread calls on_control_fd_readable().
  int control = -1;
  std::function<void(Server&)> on_control_fd_readable;
  std::unique_ptr<StepObserver> step_observer;   // may be null
  InProcessClient* in_process_client = nullptr;  // may be null; it outlives the server
  std::function<void()> on_loaded{};             // optional; called once when recovery has finished
};

class Server final : private NodeInputSink, public StatusSource {
 public:
  /// Opens the directory and the ports, undoing its changes on failure. REQUIRES: `config` has been
  /// completed and validated (config.hpp).
  static Result<std::unique_ptr<Server>> start(Config config, ServerEnvironment environment);

  /// Serves until asked to stop, or until a fatal error.
  node::Halt run();

  // Call the methods below only on the server's thread, i.e. from `on_control_fd_readable`.
  /// Graceful shutdown: run() returns once accepted requests are answered. A second call stops
  /// immediately.
  void stop();
  /// Reads the users and the certificates again, and logs the outcome. Keeps the previous users if
  /// the new ones would open a port or weaken the node.
  Result<void> reload();
  /// Isolates the node from its peers, or reconnects it.
  void cut_off(bool cut) { links_->cut_off(cut); }

  // ---- Status reporting (server_status.cpp) --------------------------------------------------
  [[nodiscard]] NodeStatus status() const override;
  [[nodiscard]] StatusReport report() const;
  std::vector<StatusReport> cluster_reports(bool reserve_node_id) override;

 private:
  Server(Config config, ServerEnvironment environment, Poller poller);
  void step(const node::Input& input) override;
  [[nodiscard]] u64 stored_bytes(Bytes key) const override;
  [[nodiscard]] StatusReport report_of(NodeId id) const;
  [[nodiscard]] MetricsSnapshot metrics_snapshot() const;

  Result<void> open_all();
  Result<void> open_ports();
  void undo_failed_start();
  void boot();
  void open_links_after_recovery();
  void pause_clients(Duration span);
  void keep_copy_if_outvoted();
  [[nodiscard]] ExposedPorts exposed_ports() const;
  void log_exposure_warnings();
  void remember_protection();
  void run_iteration();
  void dispatch(const PollEvent& ready);
  void on_disk();
  void on_read(const ReadResult& read);
  void step_after_failure(const node::Input& input, const Failure& failure, bool is_expected);
  void check_directory_exists();
  void retry_join();
  void release_free_memory();
  void halt_on_disk_failure(std::string reason);
  void refuse_to_run(std::string reason);
  void finish_iteration();
  [[nodiscard]] Instant next_wakeup() const;

  Config config_;
  Secrets secrets_;
  Poller poller_;
  node::Now now_;
  node::Node node_;
  node::Effects effects_;
  MemberAddressBook address_book_{config_};
  JoinRetry join_retry_{config_.join_query};
  std::optional<Directory> directory_;
  std::optional<BackupSocket> backup_socket_;
  BootFiles boot_files_;  // cleared once passed to the node
  ServerEnvironment environment_;
  std::unique_ptr<FileDisk> disk_;  // destroyed before node_, whose buffers its threads read
  std::unique_ptr<Links> links_;
  std::unique_ptr<Clients> clients_;
  std::unique_ptr<Monitor> monitor_;  // may be null
  ReadProbe read_probe_;
  std::optional<EffectsDriver> driver_;
  std::vector<DiskResult> disk_results_;
  bool has_pending_work_ = false;  // the last iteration left work undone
  u64 peak_keydir_entries_ = 0;    // peak keydir entries and pending changes since malloc_trim()
  /// The last input was a client request with `more_requests_follow` set.
  bool more_requests_follow_ = false;
  bool links_open_ = false;                // the directory was checked, and links are open
  Instant next_housekeeping_at_ = kNever;  // time of the next periodic housekeeping
  /// Keyed by errno, so that one cause does not hide another.
  std::map<int, LogRateLimiter> disk_error_limiters_;
  TypeFileUpdater type_file_updater_;
  ProtectionFile protection_file_;
  Instant remember_protection_at_ = kDistantPast;  // kNever while the file is up to date
  NodeId reserved_node_id_;                        // the last node id offered to a joining node
  Instant reserved_until_ = kDistantPast;
  NodeWarnings warnings_;
  /// Whether the copy (diverged_copy.hpp) has the state with which the node last ran.
  enum class DivergedCopy : u8 { unknown, outdated, current };
  DivergedCopy diverged_copy_ = DivergedCopy::unknown;
  std::set<std::string> logged_port_warnings_;  // warnings already logged about unprotected ports
  bool reload_failed_ = false;
  u64 stop_requests_ = 0;  // number of calls to stop()
};

}  // namespace snowflk::real
