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

namespace snowflk::real {

struct LocalOptions {
  std::string program;                   // the path of `snowflk`
  std::string directory;                 // must exist; for configurations, logs and data
  unsigned nodes = 3;                    // 1 to 9
  u16 first_port = 7001;                 // uses free ports from here on
  std::vector<std::string> extra_lines;  // for every node's configuration
  bool journals = false;                 // whether each node keeps one
};

/// The status that a node reports.
struct LocalStatus {
  bool leader = false;
  u64 term = 0;
  u64 leader_id = 0;  // 0: it knows none
  u64 applied = 0;
};

struct LocalNode {
  NodeId id;
  u16 port = 0;
  u16 peer_port = 0;
  std::string config;   // path
  std::string log;      // path
  std::string data;     // path
  std::string journal;  // path
  std::optional<Process> process;

  [[nodiscard]] bool running() { return process && process->running(); }
};

class LocalCluster {
 public:
  /// Locks the directory against other clusters and writes the configurations. Starts no node.
  static Result<LocalCluster> make(const LocalOptions& options);

  /// Starts a node that is not running. Bootstraps it if it has no data directory yet.
  std::expected<void, Failure> start(LocalNode& node);
  std::expected<void, Failure> start_all();
  /// Asks all nodes to stop, and kills those that still run after `milliseconds`.
  void stop_all(int milliseconds);
  /// Removes the configurations, the logs and the data.
  void remove_files();

  /// The status of `node` from INFO; nothing if it does not answer in time.
  static std::optional<LocalStatus> status(LocalNode& node, Duration timeout);
  /// Waits until a node leads and a majority follows it. Null after `timeout`, or once `give_up`
  /// returns true.
  LocalNode* wait_for_leader(Duration timeout, const std::function<bool()>& give_up = {});

  std::vector<LocalNode>& nodes() { return nodes_; }
  LocalNode* find(u64 id);

 private:
  LocalCluster(LocalOptions options, Fd lock, std::vector<LocalNode> nodes)
      : options_(std::move(options)), lock_(std::move(lock)), nodes_(std::move(nodes)) {}
  LocalOptions options_;
  Fd lock_;  // on the directory; the kernel releases it when we exit
  std::vector<LocalNode> nodes_;
};

/// The first `count` ports from `first` on that are free now.
Result<std::vector<u16>> free_ports(u16 first, std::size_t count);

}  // namespace snowflk::real
