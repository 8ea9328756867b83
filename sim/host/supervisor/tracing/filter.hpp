// The seccomp filter of supervised processes. It sorts system calls into three classes:
//
// - Calls that only concern the memory and the signal handlers of their process run at once.
// - Calls whose emulation needs the thread's registers stop under ptrace.
// - All others arrive as seccomp notifications, which cost half as much, if the kernel offers them.
//   Otherwise they stop under ptrace too.
#pragma once

#include <linux/filter.h>
#include <sys/syscall.h>

#include <vector>

#include "sim/host/supervisor/base/errors.hpp"

namespace snowflk::supervisor {

/// This call ends a list of injected calls, because it traps even in the injector.
inline constexpr i64 kInjectionEnd = SYS_brk;

class Filter {
 public:
  Filter();
  /// Installs the filter in the calling process. Returns the descriptor that receives the
  /// notifications, 0 if there is none, or a negated errno. Allocates nothing.
  Result install();

 private:
  std::vector<sock_filter> with_notifications_;
  std::vector<sock_filter> without_notifications_;
};

}  // namespace snowflk::supervisor
