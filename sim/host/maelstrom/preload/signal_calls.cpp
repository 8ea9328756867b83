// Signals. The program can neither block nor handle SIGSYS, and a thread runs a handler only in its
// turn.
#include <cerrno>
#include <csignal>
#include <cstring>

#include "sim/host/maelstrom/preload/system_calls.hpp"

namespace snowflk::maelstrom::preload {
namespace {

constexpr std::uint64_t signal_bit(int signal) { return std::uint64_t{1} << (signal - 1); }

long set_signal_action(SystemCall call) {
  KernelSignalAction action;
  if (call.integer(0) == SIGSYS) {
    if (auto* old_action = call.pointer<KernelSignalAction>(2)) *old_action = action;
    return 0;
  }
  if (const auto* requested = call.pointer<KernelSignalAction>(1)) {
    action = *requested;
    action.mask &= ~signal_bit(SIGSYS);
    call.arguments[1] = to_argument(&action);
  }
  return call.forward();
}

// Returning from SIGSYS restores the mask and the signal stack from the context, so the next two
// functions update that too.
long set_signal_mask(SystemCall call) {
  std::uint64_t mask = 0;
  if (const auto* requested = call.pointer<std::uint64_t>(1)) {
    mask = *requested & ~signal_bit(SIGSYS);
    call.arguments[1] = to_argument(&mask);
  }
  const long result = call.forward();
  call_kernel(SYS_rt_sigprocmask, SIG_BLOCK, 0, &call.context->uc_sigmask, sizeof mask);
  return result;
}

long set_signal_stack(const SystemCall& call) {
  const long result = call.forward();
  call_kernel(SYS_sigaltstack, 0, &call.context->uc_stack);
  return result;
}

long send_signal(Thread* thread, int signal) {
  if (thread == nullptr) return -ESRCH;
  if (signal == 0) return 0;
  if (signal < 0 || signal >= NSIG) return -EINVAL;
  thread->pending_signals |= signal_bit(signal);
  wake(*thread, WaitResult::interrupted);
  deliver_pending_signals();
  return 0;
}

}  // namespace

void deliver_pending_signals() {
  Thread& self = current_thread();
  while (self.pending_signals != 0) {
    const int signal = std::countr_zero(self.pending_signals) + 1;
    self.pending_signals &= ~signal_bit(signal);
    call_kernel(SYS_tkill, call_kernel(SYS_gettid), signal);
  }
}

CallResult emulate_signal_call(const SystemCall& call) {
  switch (call.number) {
    case SYS_rt_sigaction: return set_signal_action(call);
    case SYS_rt_sigprocmask: return set_signal_mask(call);
    case SYS_sigaltstack: return set_signal_stack(call);
    case SYS_rt_sigreturn:
      // The call depends on the stack pointer, so repeat it after this handler.
      call.context->uc_mcontext.gregs[REG_RIP] = to_argument(&snowflk_return_from_signal);
      return 0;
    case SYS_kill:
      return send_signal(call.integer(0) == process_id() ? &current_thread() : nullptr,
                         call.integer(1));
    case SYS_tkill: return send_signal(find_thread(call.integer(0)), call.integer(1));
    case SYS_tgkill: return send_signal(find_thread(call.integer(1)), call.integer(2));
    default: return std::nullopt;
  }
}

}  // namespace snowflk::maelstrom::preload
