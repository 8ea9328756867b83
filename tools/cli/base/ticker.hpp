// Calls a function periodically on a background thread, for example to show progress.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <utility>

namespace snowflk::host::cli {

class Ticker {
 public:
  /// The first call of `tick` comes after `interval`, the last one before the destructor returns.
  Ticker(std::chrono::milliseconds interval, std::function<void()> tick)
      : thread_{[interval, tick = std::move(tick)](const std::stop_token& stop) {
          std::mutex mutex;
          std::condition_variable_any stopped;
          std::unique_lock lock{mutex};
          for (;;) {
            stopped.wait_for(lock, stop, interval, [] { return false; });
            if (stop.stop_requested()) return;
            tick();
          }
        }} {}

 private:
  std::jthread thread_;
};

}  // namespace snowflk::host::cli
