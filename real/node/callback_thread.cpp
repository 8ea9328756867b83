#include "real/node/callback_thread.hpp"

#include <utility>

namespace snowflk::real {
namespace {

constexpr std::size_t kTaskOverheadBytes = 200;  // estimated overhead per task

}  // namespace

CallbackThread::CallbackThread(const NodeConfig& config) {
  shared_->bytes_max = config.backlog_bytes_max;
  shared_->log = config.log;
}

CallbackThread::~CallbackThread() {
  finish();
  if (!thread_.joinable()) return;
  thread_.detach();
  shared_->tasks.clear();  // No lock needed: we are on the callback thread, the only one left.
}

void CallbackThread::start() {
  const std::lock_guard lock{shared_->mutex};
  thread_ = std::thread{[shared = shared_] { shared->run(); }};
  shared_->thread = thread_.get_id();
}

void CallbackThread::post(std::size_t bytes, Task task) {
  {
    const std::lock_guard lock{shared_->mutex};
    shared_->tasks.emplace_back(bytes + kTaskOverheadBytes, std::move(task));
    shared_->bytes += bytes + kTaskOverheadBytes;
    if (shared_->bytes >= shared_->bytes_max) shared_->is_full = true;
  }
  shared_->state_changed_cv.notify_one();
}

void CallbackThread::log(std::string_view level, std::string_view line) {
  if (!shared_->log || is_full()) return;
  post(line.size(), [&log = shared_->log, level = std::string{level}, line = std::string{line}] {
    log(level, line);
  });
}

bool CallbackThread::is_full() const {
  const std::lock_guard lock{shared_->mutex};
  return shared_->is_full;
}

bool CallbackThread::is_current_thread() const {
  const std::lock_guard lock{shared_->mutex};
  return shared_->thread == std::this_thread::get_id();
}

std::string CallbackThread::last_error() const {
  const std::lock_guard lock{shared_->mutex};
  return shared_->last_error;
}

void CallbackThread::finish() {
  {
    const std::lock_guard lock{shared_->mutex};
    shared_->stopping = true;
  }
  shared_->state_changed_cv.notify_one();
  if (is_current_thread()) return;
  const std::lock_guard lock{join_mutex_};
  if (thread_.joinable()) thread_.join();
}

void CallbackThread::SharedQueueState::run() {
  while (Task task = next()) {
    try {
      task();
    } catch (const std::exception& error) {
      record_error(error.what());
    } catch (...) {
      record_error("an exception not derived from std::exception");
    }
  }
  const std::lock_guard lock{mutex};
  thread = {};  // A later thread may get the same id.
}

/// Waits for the next task. Returns null when the thread should exit.
CallbackThread::Task CallbackThread::SharedQueueState::next() {
  std::unique_lock lock{mutex};
  state_changed_cv.wait(lock, [&] { return stopping || !tasks.empty(); });
  if (tasks.empty()) return {};
  auto [size, task] = std::move(tasks.front());
  tasks.pop_front();
  bytes -= size;
  if (bytes <= bytes_max / 2) is_full = false;
  return std::move(task);
}

void CallbackThread::SharedQueueState::record_error(const std::string& what) {
  {
    const std::lock_guard lock{mutex};
    last_error = what;
  }
  try {
    if (log) log("error", "a callback has thrown: " + what);
  } catch (...) {
    return;  // The error is still available from last_error().
  }
}

}  // namespace snowflk::real
