#include "sim/host/supervisor/tracing/tracee.hpp"

#include <sched.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <algorithm>
#include <atomic>
#include <bit>
#include <charconv>
#include <ctime>

#include <fmt/format.h>

#include "core/base/hash.hpp"

namespace snowflk::supervisor {
namespace {

constexpr int stop_event(int status) { return status >> 16; }
constexpr bool is_call_stop(int status) { return WSTOPSIG(status) == (SIGTRAP | 0x80); }

// The C library's wrapper is variadic, and its enumerators differ between versions.
constexpr std::size_t kCycleStepsMax = 2'000;
constexpr std::size_t kCycleStepsPerTick = 64;  // so that long computations lose little time

template <class Data = long>
long trace(int request, pid_t thread, Data data = 0, Address address = 0) {
  return ::syscall(SYS_ptrace, request, thread, address, data);
}

iovec remote_buffer(Address address, std::size_t size) {
  return {std::bit_cast<void*>(address), size};
}

std::optional<Address> tls_of_clone(u64 flags, Address tls) {
  return (flags & CLONE_SETTLS) != 0 ? std::optional{tls} : std::nullopt;
}

SignalSet signal_set_in(std::string_view status, std::string_view name) {
  status.remove_prefix(status.find(name) + name.size());
  SignalSet set = 0;
  std::from_chars(status.data(), status.data() + status.size(), set, 16);
  return set;
}

}  // namespace

// ---- Threads and processes ------------------------------------------------------------------

// CLONE_PARENT makes every process a child of the supervisor, so that the kernel sends no SIGCHLD
// to a program. The other flags would block the thread, store real ids, or let the child escape.
Tracee Tracee::clone(u64 flags, Address stack, Address tls) {
  const bool is_thread = (flags & CLONE_THREAD) != 0;
  const u64 real_flags = is_thread
                             ? CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD
                             : (flags & CLONE_VM) | CLONE_PARENT | SIGCHLD;
  const Result id = inject({SYS_clone, {real_flags}});
  errno = static_cast<int>(-id);
  checked(id < 0 ? -1 : 0, "create a thread");
  Tracee child{*tracer_, static_cast<pid_t>(id), is_thread ? process_ : static_cast<pid_t>(id)};
  child.listener_ = listener_;
  TEMP_FAILURE_RETRY(::waitpid(child.id_, nullptr, __WALL));
  child.registers_ = cpu::after_clone(registers_, stack, tls_of_clone(flags, tls));
  return child;
}

Tracee Tracee::clone_into(Tracee spare, u64 flags, Address stack, Address tls) const {
  SignalSet mask = 0;
  trace(PTRACE_GETSIGMASK, id_, &mask, sizeof mask);
  trace(PTRACE_SETSIGMASK, spare.id_, &mask, sizeof mask);
  const cpu::FloatRegisters floats = float_registers();
  trace(PTRACE_SETFPREGS, spare.id_, &floats);
  spare.registers_ = cpu::after_clone(registers_, stack, tls_of_clone(flags, tls));
  spare.is_in_call_ = false;
  return spare;
}

void Tracee::exit() {
  tracer_->page().calls[0] = {SYS_exit};
  store_registers(cpu::at_injector(registers_));
  trace(PTRACE_CONT, id_);
  reap();
}

void Tracee::kill() const { ::kill(process_, SIGKILL); }

void Tracee::reap() const {
  for (int status = 0;
       TEMP_FAILURE_RETRY(::waitpid(id_, &status, __WALL)) > 0 && WIFSTOPPED(status);) {
    trace(PTRACE_CONT, id_);
  }
}

// ---- Running --------------------------------------------------------------------------------

Trap Tracee::resume(Result result) {
  if (notification_) {
    Tracer::answer(*listener_, *std::exchange(notification_, {}), result);
    return await_trap();
  }
  if (std::exchange(is_spinning_, false) && finds_cycle(kCycleStepsMax)) return Trap::spin;
  if (is_in_call_ && result != kRunInKernel) registers_ = cpu::with_result(registers_, result);
  return run(0);
}

// The real call returns at once, and the kernel restores the mask after the signal handler.
Trap Tracee::resume_with_mask(Result result, SignalSet mask) {
  tracer_->page().signal_mask = mask;
  const Address address = kSharedAddress + offsetof(SharedPage, signal_mask);
  store_registers(cpu::with_call(registers_, {SYS_rt_sigsuspend, {address, sizeof mask}}));
  while (!is_call_stop(run_until_stop(PTRACE_SYSCALL))) {
  }
  return resume(result);
}

Trap Tracee::deliver(const siginfo_t& signal, std::optional<i64> interrupted_call) {
  trace(PTRACE_SETSIGINFO, id_, &signal);
  if (interrupted_call) registers_ = cpu::with_interrupted_call(registers_, *interrupted_call);
  return run(signal.si_signo);
}

void Tracee::raise(int signal) const { ::syscall(SYS_tgkill, process_, id_, signal); }

Trap Tracee::run(int signal) {
  store_registers(registers_);
  trace(PTRACE_CONT, id_, long{signal});
  return await_trap();
}

Trap Tracee::await_trap() {
  u32 ticks = 0;
  for (Duration cpu_time_at_first_tick;;) {
    const Wakeup wakeup = Tracer::wait(id_, listener_.get());
    if (wakeup.kind == Wakeup::Kind::tick) {
      on_tick(++ticks, cpu_time_at_first_tick);
      continue;
    }
    is_in_call_ = true;
    if (wakeup.kind == Wakeup::Kind::notification) {
      notification_ = wakeup.notification;
      call_ = wakeup.call;
      return Trap::call;
    }
    load_registers();
    if (stop_event(wakeup.status) == PTRACE_EVENT_SECCOMP) {
      call_ = cpu::current_call(registers_);
      return Trap::call;
    }
    is_in_call_ = false;
    if (stop_event(wakeup.status) == 0) return Trap::signal;
    // on_tick() has interrupted the thread, perhaps before an earlier call.
    const std::size_t steps = std::min(ticks * kCycleStepsPerTick, kCycleStepsMax);
    if (ticks > 1 && !cpu::is_in_call(registers_) && finds_cycle(steps)) {
      Tracer::tick_faster();
      return Trap::spin;
    }
    trace(PTRACE_CONT, id_);
  }
}

// Looking for a cycle is slow, so it happens ever more rarely.
void Tracee::on_tick(u32 ticks, Duration& cpu_time_at_first_tick) {
  clockid_t clock = 0;
  timespec time{};
  if (::clock_getcpuclockid(process_, &clock) == 0) ::syscall(SYS_clock_gettime, clock, &time);
  const Duration cpu_time = seconds(time.tv_sec) + nanoseconds(time.tv_nsec);
  if (ticks == 1) cpu_time_at_first_tick = cpu_time;
  if (cpu_time - cpu_time_at_first_tick > tracer_->cpu_time_max()) {
    trace(PTRACE_INTERRUPT, id_);
    TEMP_FAILURE_RETRY(::waitpid(id_, nullptr, __WALL));
    load_registers();
    is_in_call_ = false;
    throw Hang{
        "a thread computes or spins for longer than --node-timeout without a system call, and "
        "only one thread runs at a time"};
  }
  if (ticks > 1 && std::has_single_bit(ticks)) trace(PTRACE_INTERRUPT, id_);
}

int Tracee::run_until_stop(int request) const {
  trace(request, id_);
  int status = 0;
  TEMP_FAILURE_RETRY(::waitpid(id_, &status, __WALL));
  if (!WIFSTOPPED(status)) throw Limit{"a simulated process was killed from outside"};
  return status;
}

// ---- Spinning -------------------------------------------------------------------------------

/// Runs one instruction, unless it is unsuitable or a signal comes first. That signal recurs when
/// the thread runs.
bool Tracee::step() {
  if (!cpu::can_single_step(next_code())) return false;
  int status = 0;
  do {  // on_tick() may have left an interrupt pending.
    status = run_until_stop(PTRACE_SINGLESTEP);
  } while (stop_event(status) != 0);
  load_registers();
  if (WSTOPSIG(status) == SIGTRAP) return true;
  if (signal().si_code <= 0) raise(WSTOPSIG(status));  // The step has taken a pending signal.
  return false;
}

/// If the thread repeats a cycle of states, leaves it in the cycle's smallest state, which does not
/// depend on when the real timer interrupted it.
bool Tracee::finds_cycle(std::size_t steps_max) {
  constexpr std::size_t kStackBytes = 512;
  const auto state = [this] {
    const Address stack = cpu::stack_pointer(registers_) - kStackBytes / 4;
    const u64 memory = hash64(as_bytes(try_read(stack, kStackBytes)), 0);
    const u64 floats = hash64(as_bytes(bytes_of(float_registers())), memory);
    return hash64(as_bytes(bytes_of(registers_)), floats);
  };
  std::vector<u64> cycle;
  do {
    if (cycle.size() == steps_max || !step()) return false;
    cycle.push_back(state());
  } while (cycle.size() == 1 || cycle.back() != cycle.front());
  // A loop that counts in memory repeats some states too, but not all of them.
  const auto repeats = [&](u64 expected) { return step() && state() == expected; };
  if (!std::all_of(cycle.begin() + 1, cycle.end(), repeats)) return false;
  const auto smallest = std::ranges::min_element(cycle);
  return is_spinning_ = std::all_of(cycle.begin() + 1, smallest + 1, repeats);
}

// ---- Injected calls -------------------------------------------------------------------------

std::vector<Result> Tracee::inject(std::span<const SystemCall> calls) {
  SNOWFLK_ASSERT(!notification_);
  auto& shared = tracer_->page().calls;
  if (calls.size() >= shared.size()) throw Limit{"a program has too many segments"};
  *std::ranges::copy(calls, shared.begin()).out = {kInjectionEnd};
  run_injector(cpu::at_injector(registers_));
  std::vector<Result> results;
  for (const SystemCall& call : std::span{shared}.first(calls.size())) {
    results.push_back(call.number);
  }
  return results;
}

void Tracee::run_injector(const cpu::Registers& registers) {
  store_registers(registers);
  for (;;) {
    const int status = run_until_stop(PTRACE_CONT);
    if (stop_event(status) == 0 && WSTOPSIG(status) == SIGSEGV) {
      throw Limit{"a program has unmapped or occupied the supervisor's shared page"};
    }
    if (stop_event(status) != PTRACE_EVENT_SECCOMP) continue;
    cpu::Registers current{};
    trace(PTRACE_GETREGS, id_, &current);
    if (cpu::current_call(current).number == kInjectionEnd) return;
  }
}

// The process has no other real descriptor below kSharedFile, so the file gets the number 0.
Result Tracee::map_file(SystemCall call, const RealFile& file, bool is_writable) {
  auto& path = tracer_->page().path;
  *fmt::format_to(path.data(), "/proc/{}/fd/{}", ::getpid(), file.descriptor()) = '\0';
  const u64 flags = is_writable ? O_RDWR : O_RDONLY;
  call.args[4] = 0;
  const auto results = inject(
      std::array{SystemCall{SYS_openat, {0, kSharedAddress + offsetof(SharedPage, path), flags}},
                 call, SystemCall{SYS_close, {0}}});
  errno = static_cast<int>(-results[0]);
  checked(results[0] == 0 ? 0 : -1, "share a file with a program");
  return results[1];
}

void Tracee::undo_call() {
  if (!std::exchange(is_in_call_, false)) return;
  if (notification_) {
    trace(PTRACE_INTERRUPT, id_);
    Tracer::answer(*listener_, *std::exchange(notification_, {}), -ENOSYS);
    TEMP_FAILURE_RETRY(::waitpid(id_, nullptr, __WALL));
    load_registers();
  }
  registers_ = cpu::before_call(registers_, call_);
}

void Tracee::run_instructions(u64 count) {
  store_registers(registers_);
  while (count-- != 0 && step()) {
  }
}

// ---- State ----------------------------------------------------------------------------------

void Tracee::load_registers() { trace(PTRACE_GETREGS, id_, &registers_); }

void Tracee::store_registers(const cpu::Registers& registers) const {
  trace(PTRACE_SETREGS, id_, &registers);
}

cpu::FloatRegisters Tracee::float_registers() const {
  cpu::FloatRegisters registers{};
  trace(PTRACE_GETFPREGS, id_, &registers);
  return registers;
}

u64 Tracee::next_code() const {
  return value_from<u64>(try_read(cpu::next_instruction(registers_), sizeof(u64)));
}

siginfo_t Tracee::signal() const {
  siginfo_t information{};
  trace(PTRACE_GETSIGINFO, id_, &information);
  return information;
}

// Asking the kernel saves trapping every sigaction() and sigprocmask().
SignalMasks Tracee::signal_masks() const {
  const std::string status = read_proc_file(id_, "status");
  return {.blocked = signal_set_in(status, "\nSigBlk:\t"),
          .ignored = signal_set_in(status, "\nSigIgn:\t"),
          .caught = signal_set_in(status, "\nSigCgt:\t")};
}

std::string Tracee::try_read(Address address, std::size_t size) const {
  std::string bytes(size, '\0');
  const iovec local{bytes.data(), size};
  const iovec remote = remote_buffer(address, size);
  const ssize_t count = size == 0 ? 0 : ::process_vm_readv(id_, &local, 1, &remote, 1, 0);
  if (count < 0 && errno != EFAULT) checked(count, "read a program's memory");
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  return bytes;
}

std::string Tracee::read(Address address, std::size_t size) const {
  std::string bytes = try_read(address, size);
  require(bytes.size() == size, EFAULT);
  return bytes;
}

void Tracee::write(Address address, std::string_view bytes) const {
  if (bytes.empty()) return;
  const iovec local{const_cast<char*>(bytes.data()), bytes.size()};
  const iovec remote = remote_buffer(address, bytes.size());
  require(::process_vm_writev(id_, &local, 1, &remote, 1, 0) == std::ssize(bytes), EFAULT);
}

void Tracee::write_code(std::span<const Address> addresses, char byte) const {
  const RealFile memory{checked(
      ::open(fmt::format("/proc/{}/mem", id_).c_str(), O_WRONLY | O_CLOEXEC), "set a breakpoint")};
  for (const Address address : addresses) memory.write(address, {&byte, 1});
}

// ---- Starting a program ---------------------------------------------------------------------

namespace {

/// Until it executes the program, the child shares the supervisor's memory and descriptors. That is
/// how the supervisor gets its listener, because containers forbid pidfd_getfd().
struct SpawnRequest {
  Filter* filter;
  const char* path;
  std::array<const char*, 2> arguments;
  SignalMasks signals;
  std::atomic<u32> is_traced = 0;
  Result listener = 0;
};

[[gnu::no_sanitize_address, gnu::no_sanitize_thread]] int run_spawned_child(void* argument) {
  auto& request = *static_cast<SpawnRequest*>(argument);
  while (request.is_traced == 0) ::syscall(SYS_sched_yield);
  for (int signal = 1; signal < NSIG; ++signal) {
    constexpr std::array<u64, 4> kIgnore{1};  // the kernel's struct sigaction
    if ((request.signals.ignored & signal_bit(signal)) == 0) continue;
    ::syscall(SYS_rt_sigaction, signal, &kIgnore, nullptr, sizeof(SignalSet));
  }
  ::syscall(SYS_rt_sigprocmask, SIG_SETMASK, &request.signals.blocked, nullptr, sizeof(SignalSet));
  request.listener = request.filter->install();
  if (request.listener < 0) __builtin_trap();
  ::syscall(SYS_execve, request.path, request.arguments.data(), &request.arguments[1]);
  return 1;
}

}  // namespace

Tracee Tracee::spawn(Tracer& tracer, const std::string& path, const std::string& title,
                     const SignalMasks& signals) {
  constexpr long kOptions = PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD |
                            PTRACE_O_TRACEEXEC | PTRACE_O_TRACECLONE | PTRACE_O_TRACEFORK;
  SpawnRequest request{&tracer.filter(), path.c_str(), {title.c_str(), nullptr}, signals};
  std::vector<char> stack(64 << 10);
  const pid_t id = checked(::clone(run_spawned_child, stack.data() + stack.size(),
                                   CLONE_VM | CLONE_FILES | SIGCHLD, &request),
                           "create a process");
  Tracee child{tracer, id, id};
  const auto abandon = [&](int error) {
    child.kill();
    child.reap();
    errno = error;
  };
  if (trace(PTRACE_SEIZE, id, kOptions) != 0) {
    abandon(errno);
    checked(-1, "use ptrace (see kernel.yama.ptrace_scope, or the container's seccomp profile)");
  }
  request.is_traced = 1;
  TEMP_FAILURE_RETRY(::waitpid(id, nullptr, __WALL));  // at the entry of execve()
  if (request.listener < 0) {
    abandon(static_cast<int>(-request.listener));
    checked(-1, "install a seccomp filter");
  }
  if (request.listener > 0) {
    child.listener_ = std::make_shared<RealFile>(static_cast<int>(request.listener));
    Tracer::prefer_one_core(*child.listener_);
  }
  while (!is_call_stop(child.run_until_stop(PTRACE_SYSCALL))) {
  }
  child.load_registers();
  if (const Result error = cpu::call_result(child.registers_); error != 0) {
    abandon(0);
    fail(static_cast<int>(-error));
  }
  child.map_shared_page();
  return child;
}

/// The injector is in that page, so this one call is made by code that replaces the program's
/// first.
void Tracee::map_shared_page() {
  const Address entry = cpu::next_instruction(registers_);
  const u64 code = next_code();
  trace(PTRACE_POKETEXT, id_, cpu::bootstrap_code(), entry);
  tracer_->page().calls[0] = {kInjectionEnd};
  constexpr u64 kProtection = PROT_READ | PROT_WRITE | PROT_EXEC;
  run_injector(cpu::at_bootstrap(
      registers_,
      {SYS_mmap, {kSharedAddress, kSharedBytes, kProtection, MAP_SHARED, kSharedFile}}));
  trace(PTRACE_POKETEXT, id_, code, entry);
}

}  // namespace snowflk::supervisor
