#include "sim/host/maelstrom/preload/kernel.hpp"

asm(R"(
  .pushsection .text
  .macro snowflk_function name
    .globl \name
    .hidden \name
    \name:
  .endm

snowflk_function snowflk_exempt_begin
snowflk_function snowflk_call_kernel
  mov %rdi, %rax
  mov 40(%rsi), %r9
  mov 32(%rsi), %r8
  mov 24(%rsi), %r10
  mov 16(%rsi), %rdx
  mov (%rsi), %rdi
  mov 8(%rsi), %rsi
  syscall
  ret

snowflk_function snowflk_clone
  mov %rcx, %r10
  mov $56, %eax
  syscall
  test %rax, %rax
  jnz 1f
  mov %r9, %rdi
  push %rax
  call snowflk_enter_thread
  pop %rax
1:
  ret

snowflk_function snowflk_return_from_signal
  mov $15, %rax
  syscall
  ud2
snowflk_function snowflk_exempt_end
  .popsection
)");

extern "C" {
void snowflk_exempt_begin();
void snowflk_exempt_end();
}

namespace snowflk::maelstrom::preload {

static_assert(SYS_clone == 56 && SYS_rt_sigreturn == 15);

bool intercept_system_calls() {
  // Older headers lack PR_SET_SYSCALL_USER_DISPATCH and PR_SYS_DISPATCH_ON.
  constexpr int kSetUserDispatch = 59;
  constexpr int kDispatchOn = 1;
  const long begin = to_argument(&snowflk_exempt_begin);
  const long size = to_argument(&snowflk_exempt_end) - begin;
  return call_kernel(SYS_prctl, kSetUserDispatch, kDispatchOn, begin, size) == 0;
}

}  // namespace snowflk::maelstrom::preload
