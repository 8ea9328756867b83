// The file behind eventfd().
#pragma once

#include "sim/host/supervisor/base/file.hpp"
#include "sim/host/supervisor/base/real_file.hpp"

namespace snowflk::supervisor {

class EventCounter final : public File {
 public:
  EventCounter(u64 count, bool is_semaphore)
      : File(0), count_(count), is_semaphore_(is_semaphore) {}

  [[nodiscard]] FilePtr copy() const {
    return std::make_shared<EventCounter>(count_, is_semaphore_);
  }

  Result read(Transfer& into, std::size_t size_max) override {
    if (size_max < sizeof count_) return -EINVAL;
    if (count_ == 0) return -EAGAIN;
    const u64 taken = is_semaphore_ ? 1 : count_;
    count_ -= taken;
    into.bytes = bytes_of(taken);
    waiters().notify(kWritable);
    return sizeof taken;
  }

  Result write(const Transfer& from) override {
    const auto added = value_from<u64>(from.bytes);
    if (from.bytes.size() < sizeof added || added > kCountMax) return -EINVAL;
    if (added > kCountMax - count_) return -EAGAIN;
    count_ += added;
    waiters().notify(kReadable);
    return sizeof added;
  }

  u32 events() override {
    return (count_ != 0 ? POLLIN : 0U) | (count_ != kCountMax ? POLLOUT : 0U);
  }
  [[nodiscard]] std::string describe() const override { return "an eventfd"; }

 private:
  static constexpr u64 kCountMax = UINT64_MAX - 1;
  u64 count_;
  bool is_semaphore_;
};

}  // namespace snowflk::supervisor
