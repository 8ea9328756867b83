// The standard input, output and error of a node. They are pipes without a limit.
#pragma once

#include "sim/host/supervisor/base/file.hpp"

namespace snowflk::supervisor {

class NodeInput final : public File {
 public:
  NodeInput() : File(S_IFIFO, O_RDONLY) {}

  void append(std::string_view bytes) {
    if (taken_ > bytes_.size() / 2) bytes_.erase(0, std::exchange(taken_, 0));
    bytes_ += bytes;
    waiters().notify(kReadable);
  }

  Result read(Transfer& into, std::size_t size_max) override {
    into.bytes = bytes_.substr(taken_, size_max);
    taken_ += into.bytes.size();
    return into.bytes.empty() && size_max != 0 ? -EAGAIN : std::ssize(into.bytes);
  }
  u32 events() override { return readable_bytes() != 0 ? kReadable : 0; }
  Result readable_bytes() override { return static_cast<Result>(bytes_.size() - taken_); }
  [[nodiscard]] std::string describe() const override { return "input"; }

 private:
  std::string bytes_;
  std::size_t taken_ = 0;
};

class NodeOutput final : public File {
 public:
  NodeOutput() : File(S_IFIFO, O_WRONLY) { takes_any_write = true; }

  Result write(const Transfer& from) override {
    bytes += from.bytes;
    return std::ssize(from.bytes);
  }
  u32 events() override { return kWritable; }
  [[nodiscard]] std::string describe() const override { return "its output"; }

  std::string bytes;
};

}  // namespace snowflk::supervisor
