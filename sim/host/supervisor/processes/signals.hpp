// Generating and taking signals.
//
// The supervisor holds all pending signals. The real kernel holds the masks and the handlers. Just
// before a thread runs, it gets a real signal of each pending kind. That only makes it stop as soon
// as it does not block the signal, and the supervisor then decides what it receives.
#pragma once

#include <optional>

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

/// `code` is SI_USER and so on.
siginfo_t make_signal(int signal, int code, int sender);
siginfo_t make_child_signal(int child, int wait_status);

void send_signal(Process& process, const siginfo_t& signal);
void send_signal(Thread& thread, const siginfo_t& signal);

[[nodiscard]] inline SignalSet pending_signals(const Thread& thread) {
  return thread.pending_signals.set() | thread.process->pending_signals.set();
}

/// Removes the lowest pending signal of `wanted`.
std::optional<siginfo_t> take_signal(Thread& thread, SignalSet wanted);

/// Whether a signal must interrupt the thread's call. Discards those that it would ignore.
bool is_interrupted(Thread& thread);

/// The signals that have no effect under these masks.
SignalSet ignored_signals(const SignalMasks& masks);

}  // namespace snowflk::supervisor
