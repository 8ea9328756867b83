// Interval timers: the file behind timerfd_create(), and what alarm() and timer_create() build on.
#pragma once

#include <functional>
#include <memory>

#include "sim/host/supervisor/base/file.hpp"
#include "sim/host/supervisor/base/hardware.hpp"
#include "sim/host/supervisor/base/real_file.hpp"

namespace snowflk::supervisor {

class Timer final : public Waiter, public std::enable_shared_from_this<Timer> {
 public:
  Timer(Hardware& hardware, bool is_wall, std::function<void()> on_expiry)
      : hardware_(hardware), is_wall_(is_wall), on_expiry_(std::move(on_expiry)) {}
  Timer(const Timer&) = delete;
  Timer& operator=(const Timer&) = delete;
  ~Timer() override { hardware_.timeline.cancel(expiry_); }

  /// A zero `value` disarms the timer.
  void set(Duration value, bool is_absolute, Duration interval) {
    deadline_ =
        is_absolute ? Deadline{Instant{value.value}, is_wall_} : hardware_.deadline_after(value);
    if (value == Duration{}) deadline_ = {};
    interval_ = interval;
    expirations = 0;
    hardware_.condition_waiters.add(shared_from_this());
    schedule();
  }

  [[nodiscard]] Duration remaining() const {
    return deadline_.reading == kNever ? Duration{} : hardware_.time_until(deadline_);
  }
  [[nodiscard]] Duration interval() const { return interval_; }

  bool on_change(u32 /*events*/) override {
    schedule();
    return true;
  }

  u64 expirations = 0;

 private:
  void schedule() {
    hardware_.timeline.cancel(expiry_);
    if (deadline_.reading == kNever) return;
    expiry_ = hardware_.timeline.at(hardware_.with_slack(hardware_.when(deadline_)),
                                    [this] { expire(); });
  }

  void expire() {
    const Duration late = hardware_.clock_reading(deadline_.is_wall) - deadline_.reading;
    const i64 count = interval_ == Duration{} ? 1 : 1 + late.value / interval_.value;
    expirations += static_cast<u64>(count);
    deadline_.reading = interval_ == Duration{} ? kNever : deadline_.reading + interval_ * count;
    schedule();
    on_expiry_();
  }

  Hardware& hardware_;
  bool is_wall_;
  std::function<void()> on_expiry_;
  Deadline deadline_;
  Duration interval_;
  EventHandle expiry_;
};

class TimerFile final : public File {
 public:
  TimerFile(Hardware& hardware, bool is_wall)
      : File(0),
        timer(std::make_shared<Timer>(hardware, is_wall, [this] { waiters().notify(kReadable); })) {
  }

  Result read(Transfer& into, std::size_t size_max) override {
    if (size_max < sizeof(u64)) return -EINVAL;
    if (timer->expirations == 0) return -EAGAIN;
    into.bytes = bytes_of(std::exchange(timer->expirations, 0));
    return sizeof(u64);
  }
  u32 events() override { return timer->expirations != 0 ? POLLIN : 0; }
  [[nodiscard]] std::string describe() const override { return "a timer"; }

  std::shared_ptr<Timer> timer;
};

}  // namespace snowflk::supervisor
