#include "real/os/log_writer.hpp"

#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <string>

#include "real/os/threads.hpp"

namespace snowflk::real {

struct LogWriter::Backlog {
  int descriptor = -1;
  std::mutex mutex;
  std::condition_variable state_changed_cv;
  std::deque<std::string> lines;  // the front line stays queued while it is written
  std::size_t bytes = 0;
  bool is_closed = false;

  // One write() per line, so that lines from several processes do not interleave in a pipe.
  void write_line(std::string_view line) const {
    while (!line.empty()) {
      const ssize_t count = ::write(descriptor, line.data(), line.size());
      if (count >= 0) {
        line.remove_prefix(static_cast<std::size_t>(count));
        continue;
      }
      if (errno != EAGAIN && errno != EINTR) return;
      pollfd writable{.fd = descriptor, .events = POLLOUT, .revents = 0};
      ::poll(&writable, 1, -1);
    }
  }

  void write_until_closed() {
    std::unique_lock lock{mutex};
    for (;;) {
      state_changed_cv.wait(lock, [this] { return is_closed || !lines.empty(); });
      if (is_closed) return;
      const std::string_view line = lines.front();
      lock.unlock();
      write_line(line);
      lock.lock();
      bytes -= line.size();
      lines.pop_front();
      state_changed_cv.notify_all();
    }
  }
};

LogWriter::LogWriter(int descriptor) : backlog_(std::make_shared<Backlog>()) {
  backlog_->descriptor = descriptor;
  struct stat status{};
  is_file_ = ::fstat(descriptor, &status) == 0 && S_ISREG(status.st_mode);
}

Result<void> LogWriter::start() {
  return start_thread(thread_, [backlog = backlog_] { backlog->write_until_closed(); });
}

LogWriter::~LogWriter() {
  if (!thread_.joinable()) return;
  const bool is_idle = flush(Duration{});
  {
    const std::scoped_lock lock{backlog_->mutex};
    backlog_->is_closed = true;
  }
  backlog_->state_changed_cv.notify_all();
  is_idle ? thread_.join() : thread_.detach();
}

bool LogWriter::write(std::string_view line) {
  std::unique_lock lock{backlog_->mutex};
  if (backlog_->bytes >= kBacklogBytesMax) return false;
  const bool was_idle = backlog_->lines.empty();
  backlog_->lines.emplace_back(line);
  backlog_->bytes += line.size();
  lock.unlock();
  backlog_->state_changed_cv.notify_all();
  // Writes to a regular file rarely block, so wait briefly: a crash then does not lose the last
  // line.
  if (is_file_ && was_idle) flush(milliseconds(20));
  return true;
}

bool LogWriter::flush(Duration timeout) {
  std::unique_lock lock{backlog_->mutex};
  return backlog_->state_changed_cv.wait_for(lock, std::chrono::nanoseconds{timeout.value},
                                             [this] { return backlog_->lines.empty(); });
}

}  // namespace snowflk::real
