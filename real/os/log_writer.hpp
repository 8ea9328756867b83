// Writes lines to a descriptor on a thread of its own, so that a reader who stalls holds up nobody.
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

  /// Borrows `descriptor` for as long as a write to it may hang.
  explicit LogWriter(int descriptor);
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;
  /// Abandons the lines that still wait.
  ~LogWriter();

  Result<void> start();
  /// False: the backlog is full, and `line` is dropped. Any thread may call it.
  bool write(std::string_view line);
  /// Waits until all lines are written. False: that takes longer than `patience`.
  bool flush(Duration patience);

 private:
  struct Backlog;
  std::shared_ptr<Backlog> backlog_;  // A thread that hangs outlives the writer.
  std::thread thread_;
  bool is_file_ = false;
};

}  // namespace snowflk::real
