// Calls that send and await signals. Only processes of the same machine can receive one.
#include <sys/signalfd.h>

#include "sim/host/supervisor/calls/call_table.hpp"
#include "sim/host/supervisor/processes/lifecycle.hpp"
#include "sim/host/supervisor/processes/signals.hpp"

namespace snowflk::supervisor {
namespace {

SignalSet load_signal_set(const Thread& thread, Address address, u64 size) {
  require(size == sizeof(SignalSet), EINVAL);
  return thread.load<SignalSet>(address);
}

Result signal_processes(Thread& thread, int target, const siginfo_t& signal) {
  require(signal.si_signo >= 0 && signal.si_signo < NSIG, EINVAL);
  const int group = target == 0 ? thread.process->group : -target;
  std::vector<ProcessPtr> receivers;
  for (const auto& [id, process] : thread.machine().processes) {
    const bool matches =
        target > 0 ? id == target || std::ranges::count(process->threads, target, &Thread::id) != 0
        : target == -1 ? id != thread.process->id
                       : process->group == group;
    if (matches) receivers.push_back(process);
  }
  for (const ProcessPtr& process : receivers) {
    if (signal.si_signo != 0) signal_process(*process, signal);
  }
  return receivers.empty() ? -ESRCH : 0;
}

/// A `process` of 0 matches any.
Result signal_thread(Thread& sender, int process, int target, const siginfo_t& signal) {
  require(signal.si_signo >= 0 && signal.si_signo < NSIG && target > 0, EINVAL);
  for (const auto& [id, candidate] : sender.machine().processes) {
    const auto found = std::ranges::find(candidate->threads, target, &Thread::id);
    if ((process != 0 && id != process) || found == candidate->threads.end()) continue;
    if (signal.si_signo == SIGKILL || signal.si_signo == SIGSTOP) {
      return signal_processes(sender, id, signal);
    }
    if (signal.si_signo != 0) send_signal(**found, signal);
    return 0;
  }
  return -ESRCH;
}

Result sys_kill(Thread& thread, int target, int signal) {
  return signal_processes(thread, target, make_signal(signal, SI_USER, thread.process->id));
}

Result sys_tgkill(Thread& thread, int process, int target, int signal) {
  return signal_thread(thread, process, target, make_signal(signal, SI_TKILL, thread.process->id));
}

Result sys_tkill(Thread& thread, int target, int signal) {
  return sys_tgkill(thread, 0, target, signal);
}

siginfo_t load_signal(const Thread& thread, int number, Address address) {
  auto signal = thread.load<siginfo_t>(address);
  signal.si_signo = number;
  return signal;
}

Result sys_rt_sigqueueinfo(Thread& thread, int target, int signal, Address information) {
  return target <= 0 ? -ESRCH
                     : signal_processes(thread, target, load_signal(thread, signal, information));
}

Result sys_rt_tgsigqueueinfo(Thread& thread, int process, int target, int signal,
                             Address information) {
  return signal_thread(thread, process, target, load_signal(thread, signal, information));
}

Result sys_rt_sigpending(Thread& thread, Address set) {
  thread.store(set, pending_signals(thread) & thread.tracee.signal_masks().blocked);
  return 0;
}

/// The real kernel keeps the handlers. The supervisor only notes what concerns its own state.
Result sys_rt_sigaction(Thread& thread, int signal, Address action) {
  const auto [handler, flags] =
      action == 0 ? std::array<u64, 2>{} : thread.load<std::array<u64, 2>>(action);
  Process& process = *thread.process;
  const bool is_ignored = handler == std::bit_cast<u64>(SIG_IGN);
  if (action != 0 && signal == SIGCHLD) {
    process.discards_children = is_ignored || (flags & SA_NOCLDWAIT) != 0;
  }
  for (const ThreadPtr& other : process.threads) {
    while (is_ignored && signal > 0 && signal < NSIG && take_signal(*other, signal_bit(signal))) {
    }
  }
  return kRunInKernel;
}

Result sys_sigaltstack(Thread& thread) {
  thread.has_set_signal_stack = true;
  return kRunInKernel;
}

Result sys_pause(Thread& thread) { return wait_until(thread, {}, -EINTR); }

Result sys_rt_sigsuspend(Thread& thread, Address mask, u64 size) {
  thread.call.signal_mask = load_signal_set(thread, mask, size);
  return sys_pause(thread);
}

Result sys_rt_sigtimedwait(Thread& thread, Address set, Address information, Address timeout,
                           u64 size) {
  const Deadline deadline = deadline_after(thread, load_timeout(thread, timeout));
  if (const auto signal = take_signal(thread, load_signal_set(thread, set, size))) {
    thread.store_unless_null(information, *signal);
    return signal->si_signo;
  }
  thread.process->signal_waiters.add(thread.shared_from_this());
  const Result result = wait_until(thread, deadline, -EINTR);
  return result == -ETIMEDOUT ? -EAGAIN : result;
}

/// Reads the signals of whichever thread uses it.
class SignalFile final : public File {
 public:
  explicit SignalFile(Machine& machine) : File(0), machine_(machine) {}

  Result read(Transfer& into, std::size_t size_max) override {
    if (size_max < sizeof(signalfd_siginfo)) return -EINVAL;
    while (into.bytes.size() + sizeof(signalfd_siginfo) <= size_max) {
      const auto signal = take_signal(*machine_.current, wanted);
      if (!signal) break;
      signalfd_siginfo record{};
      record.ssi_signo = static_cast<u32>(signal->si_signo);
      record.ssi_code = signal->si_code;
      record.ssi_pid = static_cast<u32>(signal->si_pid);
      record.ssi_uid = signal->si_uid;
      record.ssi_status = record.ssi_int = signal->si_status;
      record.ssi_ptr = std::bit_cast<u64>(signal->si_value);
      into.bytes += bytes_of(record);
    }
    return into.bytes.empty() ? -EAGAIN : std::ssize(into.bytes);
  }
  u32 events() override { return (pending_signals(*machine_.current) & wanted) != 0 ? POLLIN : 0; }
  WaitQueue& waiters() override { return machine_.current->process->signal_waiters; }
  [[nodiscard]] std::string describe() const override { return "a signalfd"; }

  SignalSet wanted = 0;

 private:
  Machine& machine_;
};

Result sys_signalfd4(Thread& thread, int descriptor, Address set, u64 size, int flags) {
  require((flags & ~(SFD_CLOEXEC | SFD_NONBLOCK)) == 0, EINVAL);
  const SignalSet wanted = load_signal_set(thread, set, size);
  if (descriptor == -1) {
    descriptor =
        add_descriptor(*thread.process, std::make_shared<SignalFile>(thread.machine()), flags);
  }
  held_file<SignalFile>(thread, descriptor, EINVAL).wanted = wanted;
  thread.process->signal_waiters.notify();
  return descriptor;
}

}  // namespace

std::span<const CallSpec> signal_calls() {
  static constexpr std::array kCalls{
      handled_by<sys_kill>(SYS_kill, "kill"),
      handled_by<sys_tgkill>(SYS_tgkill, "tgkill"),
      handled_by<sys_tkill>(SYS_tkill, "tkill"),
      handled_by<sys_rt_sigqueueinfo>(SYS_rt_sigqueueinfo, "sigqueue"),
      handled_by<sys_rt_tgsigqueueinfo>(SYS_rt_tgsigqueueinfo, "sigqueue"),
      handled_by<sys_rt_sigpending>(SYS_rt_sigpending, "sigpending"),
      handled_by<sys_pause>(SYS_pause, "pause"),
      handled_by<sys_rt_sigsuspend>(SYS_rt_sigsuspend, "sigsuspend"),
      handled_by<sys_rt_sigtimedwait>(SYS_rt_sigtimedwait, "sigwait"),
      handled_by<sys_rt_sigaction>(SYS_rt_sigaction, "sigaction"),
      handled_by<sys_sigaltstack>(SYS_sigaltstack, "sigaltstack"),
      handled_by<sys_signalfd4>(SYS_signalfd4, "signalfd")};
  return kCalls;
}

}  // namespace snowflk::supervisor
