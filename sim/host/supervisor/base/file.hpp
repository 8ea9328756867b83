// An open file description. All of them live in the supervisor; a process has no real descriptors.
#pragma once

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <memory>
#include <string>
#include <vector>

#include "sim/host/supervisor/base/errors.hpp"
#include "sim/host/supervisor/base/wait_queue.hpp"

namespace snowflk::supervisor {

class File;
using FilePtr = std::shared_ptr<File>;

/// The data of one read or write. Only sockets use more than `bytes`.
struct Transfer {
  std::string bytes{};
  int flags = 0;          // MSG_PEEK and so on
  std::string address{};  // a sockaddr
  std::vector<FilePtr> files{};
  FilePtr receiver{};  // the Unix socket that `address` names
};

inline constexpr u32 kReadable = POLLIN | POLLRDNORM;
inline constexpr u32 kWritable = POLLOUT | POLLWRNORM;

class File : public std::enable_shared_from_this<File> {
 public:
  explicit File(mode_t file_type, int open_flags = O_RDWR) : type(file_type), flags(open_flags) {}
  File(const File&) = delete;
  File& operator=(const File&) = delete;
  virtual ~File() = default;

  // These never block: they return -EAGAIN, and the caller waits in `waiters()`.
  virtual Result read(Transfer& /*into*/, std::size_t /*size_max*/) { return -EINVAL; }
  virtual Result write(const Transfer& /*from*/) { return -EINVAL; }
  /// The poll(2) events that are true now.
  virtual u32 events() { return kReadable | kWritable; }
  virtual WaitQueue& waiters() { return waiters_; }
  /// For FIONREAD.
  virtual Result readable_bytes() { return -ENOTTY; }
  /// For reports, such as "a TCP connection to n2:7000".
  [[nodiscard]] virtual std::string describe() const = 0;

  [[nodiscard]] bool is_readable() const { return (flags & O_ACCMODE) != O_WRONLY && !is_path(); }
  [[nodiscard]] bool is_writable() const { return (flags & O_ACCMODE) != O_RDONLY && !is_path(); }
  [[nodiscard]] bool is_path() const { return (flags & O_PATH) != 0; }

  mode_t type;  // S_IFSOCK and so on; 0 for an eventfd, an epoll instance and the like
  int flags;
  u64 number = 0;  // for fstat(), if the file has no inode
  dev_t device = 0;
  Duration read_timeout{};  // zero: none
  Duration write_timeout{};
  bool is_pollable = true;       // epoll rejects files that are always ready.
  bool takes_any_write = false;  // It never blocks or fails, and nobody waits for it.
  bool is_terminal = false;      // The C library flushes each line of a terminal.

 private:
  WaitQueue waiters_;
};

}  // namespace snowflk::supervisor
