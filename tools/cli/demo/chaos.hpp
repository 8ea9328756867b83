// `snowflk demo --chaos`: a Jepsen-style test. It kills, pauses and partitions real nodes at random
// under client load, then checks the history for linearizability. It injects no disk or clock
// faults, and does not check availability.
//
// The seed determines the fault schedule, but not how the OS schedules the nodes, so a failure may
// not reproduce with the same seed.
#pragma once

#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "core/base/prng.hpp"
#include "sim/base/history.hpp"
#include "sim/host/base/exit_codes.hpp"
#include "tools/cli/demo/order_queue.hpp"
#include "tools/cli/demo/recording.hpp"

namespace snowflk::host::cli {

class Chaos {
 public:
  /// Targets the nodes currently in `recording`. Both references must outlive this object.
  Chaos(u64 seed, Duration lasts, Recording& recording, OrderQueue& orders);

  /// Starts the clients and the nemesis, which queues demo commands and finally "quit".
  void begin();
  /// Checks the history, even of an interrupted run, and prints the verdict. Writes the HTML report
  /// and, on a violation, the history.
  Exit finish();

 private:
  enum class Harm : u8 { none, killed, paused, cut_off };

  void break_and_mend(const std::stop_token& stop);
  void break_one();
  void mend_one();
  void ask(const std::stop_token& stop, unsigned client);
  [[nodiscard]] Instant now() const;

  u64 seed_;
  Duration lasts_;
  Recording& recording_;
  OrderQueue& orders_;
  std::vector<NodeView> nodes_;
  Prng random_;
  std::vector<Harm> harms_;  // the active fault of each node in `nodes_`
  std::vector<u64> counts_;  // faults injected, by kind
  std::string keys_;         // random key prefix, to avoid keys left by earlier runs
  Instant begun_;
  std::mutex mutex_;  // guards `history_`
  sim::History history_;
  std::vector<std::jthread> clients_;
  std::jthread breaker_;  // declared last, so it is joined before the clients that it stops
};

}  // namespace snowflk::host::cli
