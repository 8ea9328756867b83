// Runs user callbacks in order on a dedicated thread, so that they cannot block the node.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "real/node/unique_function.hpp"
#include "snowflk/node.hpp"

namespace snowflk::real {

/// Thread-safe.
class CallbackThread {
 public:
  using Task = UniqueFunction<>;

  explicit CallbackThread(const NodeConfig& config);
  CallbackThread(const CallbackThread&) = delete;
  CallbackThread& operator=(const CallbackThread&) = delete;
  /// If called from a callback, drops the tasks that are still queued.
  ~CallbackThread();

  /// Starts the thread. Tasks posted earlier stay queued until then.
  void start();
  /// Queues `task`. `bytes` estimates its memory use, for the backlog limit.
  void post(std::size_t bytes, Task task);
  /// Posts a line for the user's log, unless the backlog is full.
  void log(std::string_view level, std::string_view line);
  /// Whether the backlog is full. Once true, it stays true until the backlog has drained to half.
  [[nodiscard]] bool is_full() const;
  /// Whether the caller is on the callback thread.
  [[nodiscard]] bool is_current_thread() const;
  [[nodiscard]] std::string last_error() const;
  /// Waits for all tasks, unless called from a callback. REQUIRES: no task is posted afterwards.
  void finish();

 private:
  /// State shared with the thread, which keeps it alive because a callback may destroy its node.
  struct SharedQueueState {
    std::size_t bytes_max = 0;
    decltype(NodeConfig::log) log;
    std::mutex mutex;
    std::condition_variable state_changed_cv;
    std::deque<std::pair<std::size_t, Task>> tasks;
    std::size_t bytes = 0;
    bool is_full = false;
    bool stopping = false;
    std::thread::id thread;
    std::string last_error;

    void run();
    Task next();
    void record_error(const std::string& what);
  };

  std::shared_ptr<SharedQueueState> shared_ = std::make_shared<SharedQueueState>();
  std::mutex join_mutex_;
  std::thread thread_;
};

}  // namespace snowflk::real
