// The state of the supervisor's process that all traced threads share.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string_view>

#include "sim/host/supervisor/base/real_file.hpp"
#include "sim/host/supervisor/tracing/counter_trap.hpp"
#include "sim/host/supervisor/tracing/filter.hpp"
#include "sim/host/supervisor/tracing/shared_page.hpp"

namespace snowflk::supervisor {

/// The descriptor of the shared page: the only real one that a supervised process has.
inline constexpr int kSharedFile = 3;

/// As the result of a call: the real kernel runs it.
inline constexpr Result kRunInKernel = INT64_MIN + 2;

/// Thrown when the supervisor's parent has exited.
struct Orphaned : std::exception {};

/// What ends the run of a thread.
struct Wakeup {
  enum class Kind : u8 { notification, ptrace_stop, tick };
  Kind kind = Kind::tick;
  int status = 0;  // of the stop
  u64 notification = 0;
  SystemCall call{};
};

/// A process has at most one, because it takes over signal handlers, timers and all children.
class Tracer {
 public:
  /// `guest_library` is the ELF file that becomes the vDSO.
  /// REQUIRES: the descriptors up to kSharedFile are open, and exec() would close them.
  Tracer(std::string_view guest_library, Duration cpu_time_max);

  /// Waits until the running thread makes a call or stops, or for a tenth of a second.
  /// `listener` is null without notifications.
  static Wakeup wait(pid_t thread, const RealFile* listener);
  /// Call when a thread spins. Its program is likely to do that again, and only a tick notices it.
  static void tick_faster();
  static void answer(const RealFile& listener, u64 notification, Result result);
  /// Makes the listener's threads and the supervisor wake each other on one core, if Linux can.
  static void prefer_one_core(const RealFile& listener);
  [[nodiscard]] static bool is_orphaned();

  SharedPage& page() { return *page_; }
  Filter& filter() { return filter_; }
  [[nodiscard]] Duration cpu_time_max() const { return cpu_time_max_; }

 private:
  SharedPage* page_;
  Filter filter_;
  Duration cpu_time_max_;
  std::optional<CounterTrap> counter_trap_;
};

}  // namespace snowflk::supervisor
