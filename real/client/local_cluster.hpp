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
#include "real/peers/report.hpp"

namespace snowflk::real {

struct LocalOptions {
  std::string program;                   // the path of `snowflk`
  std::string directory;                 // must exist; for configurations, logs and data
  unsigned nodes = 3;                    // 1 to 9
  u16 first_port = 7001;                 // uses free ports from here on
  std::vector<std::string> extra_lines;  // for every node's configuration
  bool journals = false;                 // whether each node keeps one
  bool exact_ports = false;              // the first nodes' ports for clients follow first_port
  std::vector<std::string> extra_words = {};  // for every node's command line
  bool tls = false;  // The cluster makes certificates, and takes nothing but TLS.
};

/// A port that was free, and that no other local cluster takes while this object lives. So a node
/// gets its ports back after a restart, and clusters can start at the same moment.
struct HeldPort {
  u16 port = 0;
  Fd claim;
};
/// The first such port from `first` on.
Result<HeldPort> hold_port(u16 first);

struct LocalNode {
  NodeId id;
  u16 port = 0;
  u16 peer_port = 0;
  std::string config;     // path
  std::string log;        // path
  std::string data;       // path
  std::string journal;    // path
  bool joins = false;     // It asks a member for its cluster, and never founds one.
  bool removed = false;   // from the members
  std::string authority;  // the path of its certificate; empty without TLS
  Access access;          // for its clients
  std::optional<Process> process;

  [[nodiscard]] bool running() { return process && process->running(); }
};

class LocalCluster {
 public:
  /// Locks the directory against other clusters and writes the configurations. Starts no node.
  /// Nodes that were added or removed in this directory before stay so.
  static Result<LocalCluster> make(const LocalOptions& options);

  /// Starts a node that is not running. Bootstraps it if it has no data directory yet.
  Result<void> start(LocalNode& node);
  Result<void> start_all();
  /// A further node, which does not run yet. Earlier references to nodes become invalid.
  Result<LocalNode*> add();
  /// Starts a node from add() as a newcomer, which asks the member with the client port `at`.
  Result<void> join(LocalNode& node, u16 at);
  /// Kills a node that is no member any more. It never starts again.
  void retire(LocalNode& node);
  /// Asks all nodes to stop, and kills those that still run after `milliseconds`.
  void stop_all(int milliseconds);
  /// Removes the configurations, the logs and the data.
  void remove_files();

  /// The replication and Raft fields of INFO. Empty if `node` does not answer in time.
  static Report status(LocalNode& node, Duration timeout);
  /// Waits until a node leads and a majority follows it. Null after `timeout`, or once `give_up`
  /// returns true.
  LocalNode* wait_for_leader(Duration timeout, const std::function<bool()>& give_up = {});

  std::vector<LocalNode>& nodes() { return nodes_; }
  LocalNode* find(u64 id);
  /// More than half of the nodes that were not removed.
  [[nodiscard]] std::size_t majority() const;

 private:
  LocalCluster(LocalOptions options, Fd lock)
      : options_(std::move(options)), lock_(std::move(lock)) {}
  Result<void> take_port(u16& port);
  Result<void> take_ports();
  [[nodiscard]] Result<void> write_config(LocalNode& node, u16 join_at) const;
  [[nodiscard]] Result<TlsFiles> certify(LocalNode& node) const;
  [[nodiscard]] std::string certificates() const { return options_.directory + "/demo-certs"; }

  LocalOptions options_;
  Fd lock_;  // on the directory; the kernel releases it when we exit
  u64 cluster_id_ = 0;
  std::vector<HeldPort> ports_;
  std::vector<LocalNode> nodes_;
};

/// The first `count` ports from `first` on that are free now.
Result<std::vector<u16>> free_ports(u16 first, std::size_t count);

}  // namespace snowflk::real
