// Helpers for tests of real clusters: a temporary cluster, and a counter workload.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "real/client/local_cluster.hpp"

namespace snowflk::real::test {

/// The path of a program that was built.
std::string program(const std::string& name = "snowflk");

/// The first port to try: below the ephemeral range, and away from those of concurrent test runs.
u16 first_port();

/// Waits until enough() is true, for at most `timeout`. Returns the last enough().
template <class Enough>
bool wait_until(Duration timeout, Enough&& enough);

/// A temporary directory. The destructor removes it.
class TemporaryDirectory {
 public:
  TemporaryDirectory();
  ~TemporaryDirectory();
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_;
};

/// Three running nodes with a leader. The processes are killed by PID at the end.
class TestCluster {
 public:
  explicit TestCluster(std::vector<std::string> extra_lines = {},
                       const std::string& program_name = "snowflk");
  ~TestCluster();
  TestCluster(const TestCluster&) = delete;
  TestCluster& operator=(const TestCluster&) = delete;

  std::vector<LocalNode>& nodes() { return cluster_.nodes(); }
  LocalNode& leader();
  LocalNode& follower();
  void kill(LocalNode& node);
  void start(LocalNode& node);
  void stop_all() { cluster_.stop_all(10'000); }
  /// The logs and the present state of all nodes, to be shown when a test fails.
  std::string logs();

 private:
  TemporaryDirectory directory_;
  LocalCluster cluster_;
};

/// The outcomes that the clients observed.
struct Ledger {
  u64 acknowledged = 0;                        // increments
  u64 unknown = 0;                             // increments that may or may not have happened
  u64 refused = 0;                             // increments that certainly have not happened
  std::map<std::string, std::string> written;  // acknowledged SETs
  std::vector<std::string> wrong;              // descriptions of impossible replies
  std::set<std::string> errors;                // distinct error replies
};

/// Clients, each in its own thread. They INCR one counter, SET keys of their own, and read the
/// counter through another node. Each uses all nodes in turn, and reconnects after a failure.
class Load {
 public:
  Load(const std::vector<LocalNode>& nodes, unsigned clients);
  ~Load() { stop(); }
  Load(const Load&) = delete;
  Load& operator=(const Load&) = delete;

  /// How many increments were acknowledged so far.
  [[nodiscard]] u64 progress() const { return progress_; }
  /// Stops all clients and returns their combined outcomes.
  const Ledger& stop();

 private:
  void run(unsigned number);

  std::vector<std::pair<u16, ClientAccess>> ports_;
  std::atomic<bool> ending_{false};
  std::atomic<u64> progress_{0};
  std::mutex mutex_;
  Ledger ledger_;
  std::vector<std::thread> threads_;
};

/// Checks `ledger` against the nodes' data. Returns the discrepancy, or an empty string.
std::string verify_writes(const Ledger& ledger, std::vector<LocalNode>& nodes);

template <class Enough>
bool wait_until(Duration timeout, Enough&& enough) {
  constexpr useconds_t kStep = 10'000;
  for (i64 waited = 0; waited < timeout.value; waited += i64{kStep} * 1000) {
    if (enough()) return true;
    ::usleep(kStep);
  }
  return enough();
}

}  // namespace snowflk::real::test
