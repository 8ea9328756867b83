// Runs a user's callbacks one after the other, so that none can hold up the node.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

#include "snowflk/node.hpp"

namespace snowflk::real {

/// Any thread may call it.
class CallbackThread {
 public:
  using Task = std::move_only_function<void()>;

  explicit CallbackThread(const NodeConfig& config);
  CallbackThread(const CallbackThread&) = delete;
  CallbackThread& operator=(const CallbackThread&) = delete;
  /// If a callback calls this, those that still wait are dropped.
  ~CallbackThread();

  /// Tasks wait until then.
  void start();
  /// `bytes`: about what the task holds.
  void post(std::size_t bytes, Task task);
  /// Posts a line for the user's log, unless the backlog is full.
  void log(std::string_view level, std::string_view line);
  /// Whether the backlog is full. It stays so until half of it is gone.
  [[nodiscard]] bool is_full() const;
  /// Whether a callback is calling.
  [[nodiscard]] bool is_current() const;
  [[nodiscard]] std::string last_error() const;
  /// Waits until all tasks have run, unless a callback is calling. REQUIRES: none is posted later.
  void finish();

 private:
  /// The thread keeps this alive, because a callback may destroy its node.
  struct Shared {
    std::size_t bytes_max = 0;
    decltype(NodeConfig::log) log;
    std::mutex mutex;
    std::condition_variable changed;
    std::deque<std::pair<std::size_t, Task>> tasks;
    std::size_t bytes = 0;
    bool is_full = false;
    bool ends = false;
    std::thread::id thread;
    std::string last_error;

    void run();
    Task next();
    void note_error(const std::string& what);
  };

  std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
  std::mutex joining_;
  std::thread thread_;
};

}  // namespace snowflk::real
