// A cluster of real processes on this machine's loopback: for `snowflk demo` and for tests.
//
// Chooses ports, writes a configuration for each node, and starts, kills and restarts the nodes.
// Each node is an ordinary `snowflk serve`.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "real/client/resp_client.hpp"
#include "real/os/process.hpp"
#include "real/peers/status_report.hpp"

namespace snowflk::real {

struct LocalClusterOptions {
  std::string program;                       // the path of `snowflk`
  std::string directory;                     // must exist; for configurations, logs and data
  unsigned nodes = 3;                        // 1 to 9
  u16 first_port = 7001;                     // the lowest port to try
  std::vector<std::string> extra_lines;      // appended to every node's configuration
  bool records_journals = false;             // whether nodes record their inputs for replay
  bool requires_exact_ports = false;         // require consecutive client ports from first_port
  std::vector<std::string> extra_args = {};  // extra command-line arguments for every node
  bool tls = false;                          // generate certificates and require TLS
};

/// A free port, reserved against other local clusters for this object's lifetime. This lets a node
/// reuse its ports after a restart, and lets clusters start concurrently.
struct ReservedPort {
  u16 port = 0;
  Fd lock_socket;
};
/// Reserves the first free port at or above `first`.
Result<ReservedPort> reserve_port(u16 first);

struct LocalNode {
  NodeId id;
  u16 port = 0;
  u16 peer_port = 0;
  std::string config;        // path of the configuration file
  std::string log;           // path of the log output
  std::string data;          // path of the data directory
  std::string journal;       // path of the input journal
  bool joins = false;        // joins an existing cluster instead of bootstrapping
  bool removed = false;      // was removed from the cluster
  std::string ca_cert_path;  // path of the CA certificate; empty without TLS
  ClientAccess access;       // credentials for connecting to this node
  std::optional<Process> process;

  [[nodiscard]] bool running() { return process && process->running(); }
};

class LocalCluster {
 public:
  /// Locks the directory against other clusters and writes the configurations. Starts no node.
  /// Membership changes from earlier runs in this directory are preserved.
  static Result<LocalCluster> make(const LocalClusterOptions& options);

  /// Starts a node that is not running. Bootstraps it on its first start.
  Result<void> start(LocalNode& node);
  Result<void> start_all();
  /// Adds a node without starting it. Invalidates references to other nodes.
  Result<LocalNode*> add();
  /// Starts a node returned by add(). It joins through the member whose client port is
  /// `member_port`.
  Result<void> join(LocalNode& node, u16 member_port);
  /// Kills a node that was removed from the cluster, and marks it so that it is never restarted.
  void retire(LocalNode& node);
  /// Asks all nodes to stop, and kills those that still run after `milliseconds`.
  void stop_all(int milliseconds);
  /// Removes the configurations, the logs and the data.
  void remove_files();

  /// The replication and Raft fields of INFO. Empty if `node` does not answer in time.
  static StatusReport status(LocalNode& node, Duration timeout);
  /// Waits until a node leads and a majority follows it. Null after `timeout`, or once
  /// `should_stop` returns true.
  LocalNode* wait_for_leader(Duration timeout, const std::function<bool()>& should_stop = {});

  std::vector<LocalNode>& nodes() { return nodes_; }
  LocalNode* find(u64 id);
  /// More than half of the nodes that were not removed.
  [[nodiscard]] std::size_t majority() const;

 private:
  LocalCluster(LocalClusterOptions options, Fd lock)
      : options_(std::move(options)), lock_(std::move(lock)) {}
  Result<void> allocate_port(u16& port);
  Result<void> allocate_ports();
  [[nodiscard]] Result<void> write_config(LocalNode& node, u16 join_port) const;
  [[nodiscard]] Result<TlsFiles> issue_node_certificate(LocalNode& node) const;
  [[nodiscard]] std::string certificate_directory() const {
    return options_.directory + "/demo-certs";
  }

  LocalClusterOptions options_;
  Fd lock_;  // directory lock; the kernel releases it on exit
  u64 cluster_id_ = 0;
  std::vector<ReservedPort> ports_;
  std::vector<LocalNode> nodes_;
};

/// Returns the first `count` ports at or above `first` that are currently free.
Result<std::vector<u16>> free_ports(u16 first, std::size_t count);

}  // namespace snowflk::real
