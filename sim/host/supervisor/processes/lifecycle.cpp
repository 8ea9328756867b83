#include "sim/host/supervisor/processes/lifecycle.hpp"

#include <linux/futex.h>
#include <sys/wait.h>

#include <algorithm>
#include <ranges>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/host/supervisor/processes/descriptors.hpp"
#include "sim/host/supervisor/processes/futexes.hpp"
#include "sim/host/supervisor/processes/signals.hpp"

namespace snowflk::supervisor {
namespace {

std::array<rlimit, RLIM_NLIMITS> default_limits() {
  std::array<rlimit, RLIM_NLIMITS> limits{};
  limits.fill({RLIM_INFINITY, RLIM_INFINITY});
  limits[RLIMIT_STACK].rlim_cur = 8 << 20;
  limits[RLIMIT_CORE].rlim_cur = 0;
  limits[RLIMIT_NOFILE] = {16'384, 16'384};
  return limits;
}

void retire(Thread& thread) {
  thread.has_exited = true;
  thread.machine().hardware.timeline.cancel(thread.wake_up);
  leave_futex(thread);
  thread.call = {};
  std::erase_if(thread.machine().runnable,
                [&](const ThreadPtr& it) { return it.get() == &thread; });
}

/// Tells the next owners of the robust mutexes that the thread holds.
void abandon_mutexes(Thread& thread) {
  constexpr int kMutexesMax = 2048;
  const auto read_word = [&](Address address) {
    return value_from<u64>(thread.tracee.try_read(address, sizeof(u64)));
  };
  const Address head = std::exchange(thread.robust_list, 0);
  Address entry = head;
  for (int count = 0; head != 0 && count < kMutexesMax; ++count) {
    entry = read_word(entry) & ~Address{1};
    if (entry == head || entry == 0) return;
    const Address futex = entry + read_word(head + sizeof(u64));
    const auto word = static_cast<u32>(read_word(futex));
    if ((word & FUTEX_TID_MASK) != static_cast<u32>(thread.id)) continue;
    thread.store(futex, (word & FUTEX_WAITERS) | FUTEX_OWNER_DIED);
    wake_futex(thread.machine(), futex_key(*thread.process, futex, false), 1);
  }
}

void kill_threads(Process& process) {
  if (process.threads.empty()) return;
  process.threads[0]->tracee.kill();
  for (const Tracee& spare : std::exchange(process.spare_threads, {})) spare.reap();
  for (const ThreadPtr& thread : process.threads | std::views::reverse) {
    thread->tracee.reap();
    retire(*thread);
  }
  process.threads.clear();
}

void return_borrowed_memory(Process& process) {
  const ProcessPtr parent = process.parent.lock();
  if (std::exchange(process.borrows_memory, false) && parent) parent->child_waiters.notify();
}

void release_resources(Process& process) {
  kill_threads(process);
  for (std::size_t index = 0; index < process.descriptors.size(); ++index) {
    close_descriptor(process, index);
  }
  process.timers.clear();
  process.memory = nullptr;
  return_borrowed_memory(process);
}

/// Whether the signal means that the program itself has failed.
bool is_crash(int wait_status) {
  constexpr std::array kSignals{SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT, SIGTRAP};
  return WIFSIGNALED(wait_status) && std::ranges::count(kSignals, WTERMSIG(wait_status)) != 0;
}

void orphan_children(const Process& process) {
  for (const auto& [id, child] : std::map{process.machine->processes}) {
    if (child->parent.lock().get() != &process) continue;
    child->parent.reset();
    if (child->wait_status) process.machine->processes.erase(id);
    if (child->parent_death_signal != 0) {
      signal_process(*child, make_signal(child->parent_death_signal, SI_USER, process.id));
    }
  }
}

void notify_parent(Process& process) {
  const ProcessPtr parent = process.parent.lock();
  if (!parent || parent->discards_children) {
    process.machine->processes.erase(process.id);
  }
  if (!parent) return;
  send_signal(*parent, make_child_signal(process.id, *process.wait_status));
  parent->child_waiters.notify();
}

/// Follows the "#!" lines of scripts, and adds their words to `arguments`.
InodePtr find_executable(Process& process, std::string path, std::vector<std::string>& arguments) {
  constexpr int kScriptDepthMax = 5;
  constexpr std::string_view kBlanks = " \t";
  FileSystem& files = process.machine->files;
  for (int depth = 0; depth < kScriptDepthMax; ++depth) {
    InodePtr inode = files.resolve(process.directory, path).existing();
    require(S_ISREG(inode->mode) && (inode->mode & 0111) != 0, EACCES);
    const std::string head = files.contents_of(*inode).read(0, 256);
    if (head.starts_with(ELFMAG)) {
      if (value_from<Elf64_Ehdr>(head).e_machine == cpu::kElfMachine) return inode;
      throw Limit{fmt::format("{} is not a program for {}", path, cpu::kName)};
    }
    require(head.starts_with("#!"), ENOEXEC);
    std::string line = head.substr(2, head.find('\n') - 2);
    line.erase(0, line.find_first_not_of(kBlanks)).erase(line.find_last_not_of(kBlanks) + 1);
    require(!line.empty(), ENOEXEC);
    arguments[0] = std::exchange(path, line.substr(0, line.find_first_of(kBlanks)));
    if (const auto rest = line.find_first_not_of(kBlanks, path.size()); rest != std::string::npos) {
      arguments.insert(arguments.begin(), line.substr(rest));
    }
    arguments.insert(arguments.begin(), path);
  }
  fail(ELOOP);
}

}  // namespace

Process& add_process(Machine& machine, const ProcessAttributes& attributes) {
  constexpr std::size_t kProcessesMax = 1000;
  if (machine.processes.size() >= kProcessesMax) throw Limit{"it has more than 1,000 processes"};
  const auto process = std::make_shared<Process>();
  static_cast<ProcessAttributes&>(*process) = attributes;
  process->machine = &machine;
  process->id = ++machine.last_id;
  return *(machine.processes[process->id] = process);
}

Process& add_first_process(Machine& machine, const ProcessAttributes& attributes) {
  Process& process = add_process(machine, attributes);
  machine.first_process = process.id;
  process.group = process.session = process.id - 1;
  process.limits = default_limits();
  return process;
}

Thread& add_thread(Process& process, Tracee tracee) {
  const int id = process.threads.empty() ? process.id : ++process.machine->last_id;
  Thread& thread =
      *process.threads.emplace_back(std::make_shared<Thread>(process, id, std::move(tracee)));
  thread.is_blocked = true;
  thread.on_change(0);
  return thread;
}

// The program gets a new real process, so that exec() needs no mechanism of its own.
void execute_program(Process& process, std::string path, std::vector<std::string> arguments,
                     std::vector<std::string> environment, const SignalMasks& signals) {
  constexpr rlim_t kStackBytesMax = 1 << 30;
  Machine& machine = *process.machine;
  if (arguments.empty()) arguments.emplace_back();
  const InodePtr inode = find_executable(process, path, arguments);
  const std::string real_path =
      inode->is_outside() ? inode->outside_path
                          : fmt::format("/proc/self/fd/{}", inode->data->cache().descriptor());
  const std::string title = fmt::format("{}", fmt::join(arguments, " ")).substr(0, 1000);
  Tracee tracee = Tracee::spawn(machine.tracer, real_path, title, signals);
  kill_threads(process);
  Thread& thread = add_thread(process, std::move(tracee));
  thread.name = path.substr(path.rfind('/') + 1, 15);
  process.executable = inode->path();
  process.discards_children = (signals.ignored & signal_bit(SIGCHLD)) != 0;
  process.arguments = arguments;
  process.environment = environment;
  process.memory = std::make_shared<Memory>();
  process.memory->auxiliary_vector = lay_out_process(
      thread.tracee,
      {std::move(path), std::move(arguments), std::move(environment),
       machine.hardware.random_bytes(16),
       std::clamp<rlim_t>(process.limits[RLIMIT_STACK].rlim_cur, 8 << 20, kStackBytesMax)});
  for (std::size_t index = 0; index < process.descriptors.size(); ++index) {
    if (process.descriptors[index].closes_on_exec) close_descriptor(process, index);
  }
  std::erase_if(process.timers,
                [](const auto& timer) { return timer.first >= 0; });  // but not alarm()
  return_borrowed_memory(process);
}

void end_thread(Thread& thread, int exit_code) {
  Process& process = *thread.process;
  if (std::ranges::count(process.threads, false, &Thread::has_exited) == 1) {
    return end_process(process, W_EXITCODE(exit_code & 255, 0));
  }
  if (thread.exit_futex != 0 &&
      thread.tracee.try_read(thread.exit_futex, sizeof(int)).size() == sizeof(int)) {
    thread.store(thread.exit_futex, 0);
    wake_futex(*process.machine, futex_key(process, thread.exit_futex, false));
  }
  abandon_mutexes(thread);
  retire(thread);
  if (thread.id == process.id) return;  // The real kernel would not let it be reaped.
  if (thread.has_set_signal_stack) {
    thread.tracee.exit();
  } else {
    process.spare_threads.push_back(thread.tracee);
  }
  std::erase(process.threads, thread.shared_from_this());
}

void end_process(Process& process, int wait_status) {
  const ProcessPtr held = process.shared_from_this();
  Machine& machine = *process.machine;
  const std::string name = process.threads[0]->name;
  process.wait_status = wait_status;
  for (const ThreadPtr& thread : process.threads) abandon_mutexes(*thread);
  release_resources(process);
  if (process.id == machine.first_process || is_crash(wait_status)) {
    machine.hardware.report(Report::Kind::process_ended, name, static_cast<u64>(wait_status));
  }
  orphan_children(process);
  notify_parent(process);
  if (machine.processes.empty()) machine.hardware.report(Report::Kind::stopped, {});
}

void kill_all_processes(Machine& machine) {
  for (const auto& [id, process] : machine.processes) {
    if (!process->threads.empty()) process->threads[0]->tracee.kill();
  }
  for (const auto& [id, process] : std::exchange(machine.processes, {})) {
    release_resources(*process);
  }
  machine.runnable.clear();
  machine.current = nullptr;
}

void signal_process(Process& process, const siginfo_t& signal) {
  if (process.wait_status) return;
  if (signal.si_signo == SIGKILL) return end_process(process, SIGKILL);
  if (signal.si_signo == SIGSTOP) return static_cast<void>(process.is_stopped = true);
  if (signal.si_signo == SIGCONT && std::exchange(process.is_stopped, false)) {
    for (const ThreadPtr& thread : process.threads) thread->on_change(0);
  }
  send_signal(process, signal);
}

}  // namespace snowflk::supervisor
