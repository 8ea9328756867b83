// Anonymous and named pipes.
#pragma once

#include <climits>
#include <memory>
#include <string>

#include "sim/host/supervisor/base/file.hpp"

namespace snowflk::supervisor {

struct Pipe {
  std::string bytes;
  std::size_t capacity = 64 << 10;
  u32 readers = 0;
  u32 writers = 0;
  // How often it has been opened. An open() of a named pipe waits for the other count to change.
  u64 reader_opens = 0;
  u64 writer_opens = 0;
  WaitQueue waiters;
};

class PipeEnd final : public File {
 public:
  PipeEnd(std::shared_ptr<Pipe> pipe, int open_flags)
      : File(S_IFIFO, open_flags),
        pipe_(std::move(pipe)),
        earlier_writers_(pipe_->writer_opens - pipe_->writers) {
    if (is_readable()) {
      pipe_->readers += 1;
      pipe_->reader_opens += 1;
    }
    if (is_writable()) {
      pipe_->writers += 1;
      pipe_->writer_opens += 1;
    }
    pipe_->waiters.notify(0);
  }
  PipeEnd(const PipeEnd&) = delete;
  PipeEnd& operator=(const PipeEnd&) = delete;
  ~PipeEnd() override {
    if (is_readable()) pipe_->readers -= 1;
    if (is_writable()) pipe_->writers -= 1;
    if (pipe_->readers + pipe_->writers == 0) pipe_->bytes.clear();
    if (pipe_->readers == 0 || pipe_->writers == 0) pipe_->waiters.notify();
  }

  Result read(Transfer& into, std::size_t size_max) override {
    if (pipe_->bytes.empty()) return pipe_->writers == 0 || size_max == 0 ? 0 : -EAGAIN;
    const bool was_full = free_bytes() < PIPE_BUF;
    into.bytes = pipe_->bytes.substr(0, size_max);
    pipe_->bytes.erase(0, size_max);
    if (was_full) pipe_->waiters.notify(kWritable);
    return std::ssize(into.bytes);
  }

  Result write(const Transfer& from) override {
    if (from.bytes.empty()) return 0;
    if (pipe_->readers == 0) return -EPIPE;
    if (free_bytes() < std::min<std::size_t>(from.bytes.size(), PIPE_BUF)) return -EAGAIN;
    const std::size_t size = std::min(from.bytes.size(), free_bytes());
    pipe_->bytes.append(from.bytes, 0, size);
    pipe_->waiters.notify(kReadable);
    return static_cast<Result>(size);
  }

  u32 events() override {
    u32 events = 0;
    if (is_readable() && !pipe_->bytes.empty()) events |= kReadable;
    if (is_readable() && pipe_->writers == 0 && pipe_->writer_opens != earlier_writers_) {
      events |= POLLHUP;
    }
    if (is_writable() && free_bytes() >= PIPE_BUF) events |= kWritable;
    if (is_writable() && pipe_->readers == 0) events |= POLLERR;
    return events;
  }

  WaitQueue& waiters() override { return pipe_->waiters; }
  Result readable_bytes() override { return std::ssize(pipe_->bytes); }
  [[nodiscard]] std::string describe() const override { return "a pipe"; }
  Pipe& pipe() { return *pipe_; }

 private:
  [[nodiscard]] std::size_t free_bytes() const {
    return pipe_->capacity - std::min(pipe_->capacity, pipe_->bytes.size());
  }

  std::shared_ptr<Pipe> pipe_;
  u64 earlier_writers_;  // those that had gone before this end was opened
};

}  // namespace snowflk::supervisor
