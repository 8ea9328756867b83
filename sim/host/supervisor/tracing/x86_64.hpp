// Everything that is specific to x86-64, apart from one instruction in the guest library.
#pragma once

#include <elf.h>
#include <linux/audit.h>
#include <sys/syscall.h>
#include <sys/user.h>

#include <optional>
#include <string_view>
#include <vector>

#include "sim/host/supervisor/base/errors.hpp"
#include "sim/host/supervisor/tracing/shared_page.hpp"

namespace snowflk::supervisor::cpu {

inline constexpr std::string_view kName = "x86_64";
inline constexpr u32 kAuditArchitecture = AUDIT_ARCH_X86_64;
inline constexpr u16 kElfMachine = EM_X86_64;

// The layout of a process. The kernel's random addresses all lie above kCeiling.
inline constexpr Address kProgramAddress = 0x5500'0000'0000;
inline constexpr Address kHeapAddress = 0x5540'0000'0000;
inline constexpr Address kCeiling = 0x6f00'0000'0000;

// Calls that are newer than the oldest supported C library.
inline constexpr i64 kPidfdOpen = 434;
inline constexpr i64 kClone3 = 435;
inline constexpr i64 kCloseRange = 436;
inline constexpr i64 kOpenat2 = 437;
inline constexpr i64 kFaccessat2 = 439;
inline constexpr i64 kEpollPwait2 = 441;
inline constexpr i64 kFchmodat2 = 452;
inline constexpr i64 kIoUringSetup = 425;

using Registers = user_regs_struct;
using FloatRegisters = user_fpregs_struct;

/// Machine code that runs the calls of SharedPage::calls in turn, until one of them traps.
std::string_view injector_code();
/// One word of machine code that makes a system call and then enters the injector.
u64 bootstrap_code();

/// The call at whose entry the thread is stopped.
SystemCall current_call(const Registers& registers);
[[nodiscard]] inline bool is_in_call(const Registers& registers) {
  return static_cast<i64>(registers.orig_rax) >= 0;
}
inline Result call_result(const Registers& registers) { return static_cast<Result>(registers.rax); }
inline Address next_instruction(const Registers& registers) { return registers.rip; }
inline Address stack_pointer(const Registers& registers) { return registers.rsp; }

/// Skips the current call.
Registers with_result(Registers registers, Result result);
/// Replaces the current call.
Registers with_call(Registers registers, const SystemCall& call);
/// Makes the kernel repeat the call after a signal handler that has SA_RESTART.
Registers with_interrupted_call(Registers registers, i64 number);
Registers at_injector(Registers registers);
/// Makes `call` with the bootstrap_code() at the next instruction.
Registers at_bootstrap(const Registers& registers, const SystemCall& call);
Registers at_program_start(const Registers& registers, Address entry, Address stack);
/// The registers of a new thread. A zero `stack` keeps that of its parent.
Registers after_clone(const Registers& parent, Address stack, std::optional<Address> tls);

/// The registers with which a thread that is in `call`, or has just left it, makes it again.
Registers before_call(Registers registers, const SystemCall& call);

/// One byte of machine code that raises SIGTRAP.
inline constexpr char kBreakpoint = '\xcc';
/// The registers of a thread that has hit a breakpoint, at the instruction that it has replaced.
Registers at_breakpoint(Registers registers);

/// The offsets of the atomic compare-and-swap instructions in `code`.
std::vector<std::size_t> find_compare_and_swaps(std::string_view code);

/// `code` holds the bytes at the next instruction.
bool can_single_step(u64 code);
/// `code` holds the eight bytes before an address. Whether that may be a return address.
bool ends_with_function_call(u64 code);
/// The length of rdtsc or rdtscp, or 0 for another instruction.
u64 counter_read_length(u64 code);
/// If `code` reads the time stamp counter, returns the registers after it has read `value`.
std::optional<Registers> after_counter_read(Registers registers, u64 code, u64 value);

/// Translates a call that newer architectures lack, such as open(), into its successor.
SystemCall without_legacy(const SystemCall& call);

}  // namespace snowflk::supervisor::cpu
