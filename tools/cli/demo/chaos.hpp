// `snowflk demo --chaos`: breaks a real cluster by itself while clients use it, and checks what
// they were told.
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
#include "tools/cli/base/exit_codes.hpp"
#include "tools/cli/demo/live_page.hpp"

namespace snowflk::tools {

class Chaos {
 public:
  /// `ports`: where clients reach the nodes, by id - 1.
  Chaos(u64 seed, Duration lasts, std::vector<u16> ports);
  Chaos(const Chaos&) = delete;
  Chaos& operator=(const Chaos&) = delete;
  ~Chaos() = default;

  /// Starts the clients. From now on, `page` gets commands for the demo, the last one "quit". It
  /// must outlive this object.
  void begin(LivePage& page);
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
  std::vector<u16> ports_;
  Prng random_;
  std::vector<Harm> harms_;  // by id - 1
  std::vector<u64> counts_;  // of each kind of harm
  std::string keys_;         // the beginning of all keys: another run may have left its own
  Instant begun_;
  LivePage* page_ = nullptr;
  std::mutex mutex_;  // of history_
  sim::History history_;
  std::vector<std::jthread> clients_;
  std::jthread breaker_;  // the last member: it stops the others
};

}  // namespace snowflk::tools
