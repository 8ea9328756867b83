// `snowflk demo --chaos`: kills, pauses and cuts off real nodes at random while clients use them,
// and checks what the clients were told.
//
// The seed decides what happens to whom, in which order and after which pauses. What the nodes do
// meanwhile is up to the machine, so the same seed need not fail again.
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
  /// It harms the nodes that `recording` has now. Both references must outlive it.
  Chaos(u64 seed, Duration lasts, Recording& recording, OrderQueue& orders);

  /// Starts the clients. From now on, the demo gets commands, the last one "quit".
  void begin();
  /// Judges the history, prints the verdict, and writes the page and, after a failure, the history.
  /// An unfinished run is judged as far as it went.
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
  std::vector<Harm> harms_;  // of each of nodes_
  std::vector<u64> counts_;  // of each kind of harm
  std::string keys_;         // the beginning of all keys: another run may have left its own
  Instant begun_;
  std::mutex mutex_;  // of history_
  sim::History history_;
  std::vector<std::jthread> clients_;
  std::jthread breaker_;  // the last member: it stops the others
};

}  // namespace snowflk::host::cli
