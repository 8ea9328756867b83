// Raw access to the kernel, for x86-64.
//
// Syscall user dispatch (Linux 5.11) turns each system call of the program into a SIGSYS, even one
// from inside the C library. Only the instructions in kernel.cpp reach the kernel directly.
#pragma once

#include <sys/syscall.h>
#include <ucontext.h>

#include <array>
#include <bit>
#include <cstdint>
#include <type_traits>

namespace snowflk::maelstrom::preload {

using CallArguments = std::array<long, 6>;

extern "C" {
/// Returns the result, or the negated error number.
long snowflk_call_kernel(long number, const long* arguments);
/// Calls clone(2). The child calls snowflk_enter_thread(thread), and then returns 0 to the address
/// on top of `stack`.
long snowflk_clone(long flags, long stack, long parent_tid, long child_tid, long tls, void* thread);
void snowflk_enter_thread(void* thread);
/// Calls rt_sigreturn(2).
void snowflk_return_from_signal();
}

template <class T>
long to_argument(T value) {
  if constexpr (std::is_pointer_v<T>) {
    return std::bit_cast<long>(value);
  } else {
    return static_cast<long>(value);
  }
}

template <class... Arguments>
long call_kernel(long number, Arguments... arguments) {
  const CallArguments words{to_argument(arguments)...};
  return snowflk_call_kernel(number, words.data());
}

/// Makes the system calls of this thread raise SIGSYS, until it calls exec. A new thread or process
/// does not inherit this. Returns false if the kernel lacks the feature.
bool intercept_system_calls();

/// The argument of rt_sigaction(2), which differs from the C library's struct.
struct KernelSignalAction {
  std::uintptr_t handler = 0;
  unsigned long flags = 0;
  void (*restorer)() = nullptr;
  std::uint64_t mask = 0;
};

/// An intercepted system call.
struct SystemCall {
  long number = 0;
  CallArguments arguments{};
  ucontext_t* context = nullptr;  // restored when the call returns

  template <class T>
  [[nodiscard]] T* pointer(std::size_t index) const {
    return std::bit_cast<T*>(arguments[index]);
  }
  [[nodiscard]] int integer(std::size_t index) const { return static_cast<int>(arguments[index]); }
  [[nodiscard]] std::size_t size(std::size_t index) const {
    return static_cast<std::size_t>(arguments[index]);
  }
  /// Lets the kernel execute the call.
  [[nodiscard]] long forward() const { return snowflk_call_kernel(number, arguments.data()); }
};

}  // namespace snowflk::maelstrom::preload
