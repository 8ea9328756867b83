#include "sim/host/supervisor/processes/signals.hpp"

#include <sys/wait.h>

#include <algorithm>

namespace snowflk::supervisor {
namespace {

constexpr int kFirstRealTimeSignal = 32;

void enqueue(PendingSignals& pending, const siginfo_t& signal) {
  for (siginfo_t& queued : pending.queue) {
    if (queued.si_signo != signal.si_signo) continue;
    const bool is_same_timer = signal.si_code == SI_TIMER && queued.si_code == SI_TIMER &&
                               queued.si_timerid == signal.si_timerid;
    if (is_same_timer) queued.si_overrun += 1;
    if (is_same_timer || signal.si_signo < kFirstRealTimeSignal) return;
  }
  pending.queue.push_back(signal);
}

}  // namespace

siginfo_t make_signal(int signal, int code, int sender) {
  siginfo_t information{};
  information.si_signo = signal;
  information.si_code = code;
  information.si_pid = sender;
  information.si_uid = kUserId;
  return information;
}

siginfo_t make_child_signal(int child, int wait_status) {
  const bool has_exited = WIFEXITED(wait_status);
  siginfo_t signal = make_signal(SIGCHLD, has_exited ? CLD_EXITED : CLD_KILLED, child);
  signal.si_status = has_exited ? WEXITSTATUS(wait_status) : WTERMSIG(wait_status);
  return signal;
}

void send_signal(Process& process, const siginfo_t& signal) {
  if (process.wait_status) return;
  const SignalSet bit = signal_bit(signal.si_signo);
  enqueue(process.pending_signals, signal);
  process.signal_waiters.notify();
  bool has_taker = false;
  for (const ThreadPtr& thread : process.threads) {
    thread->raised_signals &= ~bit;
    if (has_taker || thread->has_exited || (thread->tracee.signal_masks().blocked & bit) != 0) {
      continue;
    }
    has_taker = true;
    thread->on_change(0);
  }
}

void send_signal(Thread& thread, const siginfo_t& signal) {
  enqueue(thread.pending_signals, signal);
  thread.raised_signals &= ~signal_bit(signal.si_signo);
  thread.process->signal_waiters.notify();
  thread.on_change(0);
}

std::optional<siginfo_t> take_signal(Thread& thread, SignalSet wanted) {
  for (PendingSignals* pending : {&thread.pending_signals, &thread.process->pending_signals}) {
    const SignalSet candidates = pending->set() & wanted;
    if (candidates == 0) continue;
    const auto first = std::ranges::find(pending->queue, std::countr_zero(candidates) + 1,
                                         [](const siginfo_t& signal) { return signal.si_signo; });
    const siginfo_t signal = *first;
    pending->queue.erase(first);
    if (signal.si_code == SI_TIMER) thread.timer_overruns = signal.si_overrun;
    return signal;
  }
  return std::nullopt;
}

SignalSet ignored_signals(const SignalMasks& masks) {
  constexpr SignalSet kIgnoredByDefault =
      signal_bit(SIGCHLD) | signal_bit(SIGURG) | signal_bit(SIGWINCH) | signal_bit(SIGCONT);
  return masks.ignored | (kIgnoredByDefault & ~masks.caught);
}

bool is_interrupted(Thread& thread) {
  const std::optional<SignalSet> mask = thread.call.signal_mask;
  // A signal that was raised before this call, and is still pending, is blocked.
  const SignalSet candidates = pending_signals(thread) & ~mask.value_or(thread.raised_signals);
  if (candidates == 0) return false;
  const SignalMasks masks = thread.tracee.signal_masks();
  const SignalSet unblocked = candidates & ~mask.value_or(masks.blocked);
  while (take_signal(thread, unblocked & ignored_signals(masks))) {
  }
  return (unblocked & ~ignored_signals(masks)) != 0;
}

}  // namespace snowflk::supervisor
