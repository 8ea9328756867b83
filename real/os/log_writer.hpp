// Writes log lines on a dedicated thread, so that a stalled reader cannot block the server.
#pragma once

#include <memory>
#include <string_view>
#include <thread>

#include "core/base/types.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

class LogWriter {
 public:
  static constexpr std::size_t kBacklogBytesMax = 1 << 20;

  /// Does not own `descriptor`, which must stay open as long as a write may be blocked on it.
  explicit LogWriter(int descriptor);
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;
  /// Drops any queued lines.
  ~LogWriter();

  Result<void> start();
  /// Queues `line`, or drops it and returns false if the backlog is full. Thread-safe.
  bool write(std::string_view line);
  /// Waits until all lines are written. Returns false on timeout.
  bool flush(Duration timeout);

 private:
  struct Backlog;
  std::shared_ptr<Backlog> backlog_;  // shared, because a blocked thread may outlive this object
  std::thread thread_;
  bool is_file_ = false;
};

}  // namespace snowflk::real
