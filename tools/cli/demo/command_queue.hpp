// A thread-safe queue of commands for the demo's main loop, as a user would type them: "kill 2".
#pragma once

#include <sys/eventfd.h>

#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "real/os/fd.hpp"

namespace snowflk::host::cli {

class CommandQueue {
 public:
  /// An eventfd that is readable while commands are queued. Negative if it could not be created.
  [[nodiscard]] int event_fd() const { return event_fd_.get(); }

  void put(std::string command) {
    const std::lock_guard lock{mutex_};
    commands_.push_back(std::move(command));
    ::eventfd_write(event_fd_.get(), 1);
  }
  std::vector<std::string> take() {
    const std::lock_guard lock{mutex_};
    eventfd_t count = 0;
    ::eventfd_read(event_fd_.get(), &count);
    return std::exchange(commands_, {});
  }

 private:
  real::Fd event_fd_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
  std::mutex mutex_;
  std::vector<std::string> commands_;
};

}  // namespace snowflk::host::cli
