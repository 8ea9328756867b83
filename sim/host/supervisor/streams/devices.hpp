// Character devices, and the standard output that the supervisor gives to programs.
#pragma once

#include <functional>
#include <string>

#include "sim/host/supervisor/base/file.hpp"
#include "sim/host/supervisor/base/hardware.hpp"

namespace snowflk::supervisor {

/// Reads what a function generates, and discards what is written.
class Device final : public File {
 public:
  using Source = std::function<std::string(std::size_t size)>;
  Device(const char* path, Source source, int open_flags)
      : File(S_IFCHR, open_flags), path_(path), source_(std::move(source)) {
    is_pollable = false;
  }

  Result read(Transfer& into, std::size_t size_max) override {
    into.bytes = source_(size_max);
    return std::ssize(into.bytes);
  }
  Result write(const Transfer& from) override { return std::ssize(from.bytes); }
  [[nodiscard]] std::string describe() const override { return path_; }

 private:
  const char* path_;
  Source source_;
};

/// Reports each line that is written.
class Output final : public File {
 public:
  Output(Hardware& hardware, Report::Kind kind)
      : File(S_IFIFO, O_WRONLY), hardware_(hardware), kind_(kind) {
    is_terminal = kind == Report::Kind::output;
    if (is_terminal) type = S_IFCHR;
  }
  Output(const Output&) = delete;
  Output& operator=(const Output&) = delete;
  ~Output() override {
    if (!line_.empty()) finish_line();
  }

  Result write(const Transfer& from) override {
    constexpr std::size_t kLineBytesMax = 16 << 20;
    for (const char byte : from.bytes) {
      if (byte != '\n') line_ += byte;
      if (byte == '\n' || line_.size() == kLineBytesMax) finish_line();
    }
    return std::ssize(from.bytes);
  }
  u32 events() override { return kWritable; }
  [[nodiscard]] std::string describe() const override { return "its output"; }

 private:
  void finish_line() { hardware_.report(kind_, std::exchange(line_, {})); }

  Hardware& hardware_;
  Report::Kind kind_;
  std::string line_;
};

}  // namespace snowflk::supervisor
