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
  /// The first call of `tick` comes after `every`, the last one before the destructor returns.
  Ticker(std::chrono::milliseconds every, std::function<void()> tick)
      : thread_{[every, tick = std::move(tick)](const std::stop_token& stop) {
          std::mutex mutex;
          std::condition_variable_any stopped;
          std::unique_lock lock{mutex};
          for (;;) {
            stopped.wait_for(lock, stop, every, [] { return false; });
            if (stop.stop_requested()) return;
            tick();
          }
        }} {}

 private:
  std::jthread thread_;
};

}  // namespace snowflk::host::cli
