// A real thread under the supervisor's control. It is held, except inside the methods that run it.
#pragma once

#include <csignal>
#include <initializer_list>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "sim/host/supervisor/tracing/tracer.hpp"
#include "sim/host/supervisor/tracing/x86_64.hpp"

namespace snowflk::supervisor {

/// Why a thread has stopped running.
enum class Trap : u8 {
  call,    // It is at the entry of `Tracee::call()`.
  signal,  // It is about to receive `Tracee::signal()`.
  spin,    // It is in a loop that only another thread can end.
  breakpoint
};

/// A thread has run for too long without a system call. ptrace now holds it.
struct Hang : Limit {
  using Limit::Limit;
};

/// Signal N is bit N - 1.
using SignalSet = u64;
constexpr SignalSet signal_bit(int signal) { return SignalSet{1} << (signal - 1); }

struct SignalMasks {
  SignalSet blocked = 0;
  SignalSet ignored = 0;
  SignalSet caught = 0;
};

class Tracee {
 public:
  /// Starts a process, and holds it at the first instruction of the ELF file `path`. `title` is for
  /// the real ps(1). The process inherits the blocked and ignored `signals`.
  static Tracee spawn(Tracer& tracer, const std::string& path, const std::string& title,
                      const SignalMasks& signals);
  /// Creates a thread or a process. REQUIRES: ptrace holds the thread.
  Tracee clone(u64 flags, Address stack, Address tls);
  /// Like clone() for a thread, but much faster. `spare` is a thread of the same process that
  /// ptrace holds, and that has no alternate signal stack.
  [[nodiscard]] Tracee clone_into(Tracee spare, u64 flags, Address stack, Address tls) const;
  /// Ends this thread, which is not the first of its process. REQUIRES: ptrace holds the thread.
  void exit();
  /// Kills the whole process. reap() must follow for each thread, and last for the first one.
  void kill() const;
  void reap() const;

  // ---- Running -------------------------------------------------------------------------------

  /// Ends the current call with `result`, if there is one, and runs the thread.
  Trap resume(Result result);
  /// Like resume(), but the thread takes its pending signals under the temporary `mask`.
  /// REQUIRES: ptrace holds the thread, and a real signal outside `mask` is pending.
  Trap resume_with_mask(Result result, SignalSet mask);
  /// After Trap::signal, runs the handler. `interrupted_call` is repeated if it has SA_RESTART.
  Trap deliver(const siginfo_t& signal, std::optional<i64> interrupted_call);
  /// Makes the signal pending in the real kernel.
  void raise(int signal) const;
  /// Makes the thread run system calls, and returns their results. REQUIRES: ptrace holds it.
  std::vector<Result> inject(std::span<const SystemCall> calls);
  Result inject(const SystemCall& call) { return inject({&call, 1})[0]; }
  /// Maps the supervisor's `file`. `call` is an mmap(), whose descriptor is ignored.
  Result map_file(SystemCall call, const RealFile& file, bool is_writable);
  /// Makes ptrace hold the thread right before its current call, which it has then not made.
  void undo_call();
  /// Stops early at a system call or a fault. REQUIRES: ptrace holds the thread outside a call, and
  /// no real signal is pending.
  void run_instructions(u64 count);

  // ---- State ---------------------------------------------------------------------------------

  [[nodiscard]] pid_t id() const { return id_; }
  [[nodiscard]] bool is_in_call() const { return is_in_call_; }
  [[nodiscard]] const SystemCall& call() const { return call_; }
  [[nodiscard]] siginfo_t signal() const;
  [[nodiscard]] SignalMasks signal_masks() const;
  /// Valid while ptrace holds the thread. Changes take effect when it runs.
  cpu::Registers& registers() { return registers_; }
  [[nodiscard]] cpu::FloatRegisters float_registers() const;
  [[nodiscard]] u64 next_code() const;

  /// Stops at the first byte that is not readable.
  [[nodiscard]] std::string try_read(Address address, std::size_t size) const;
  // These throw EFAULT.
  [[nodiscard]] std::string read(Address address, std::size_t size) const;
  void write(Address address, std::string_view bytes) const;
  /// Puts `byte` into the program itself, at each address.
  void write_code(std::span<const Address> addresses, char byte) const;

 private:
  Tracee(Tracer& tracer, pid_t id, pid_t process) : tracer_(&tracer), id_(id), process_(process) {}

  /// Runs the thread under ptrace alone, and returns the status of its next stop.
  [[nodiscard]] int run_until_stop(int request) const;
  void run_injector(const cpu::Registers& registers);
  void map_shared_page();
  Trap run(int signal);
  Trap await_trap();
  void on_tick(u32 ticks, Duration& cpu_time_at_first_tick);
  bool step();
  bool finds_cycle(std::size_t steps_max);
  void load_registers();
  void store_registers(const cpu::Registers& registers) const;

  Tracer* tracer_;
  pid_t id_;
  pid_t process_;
  std::shared_ptr<RealFile> listener_;  // null without notifications
  std::optional<u64> notification_;     // unset while ptrace holds the thread
  bool is_in_call_ = false;
  bool is_spinning_ = false;
  SystemCall call_;
  cpu::Registers registers_{};
};

}  // namespace snowflk::supervisor
