#include "sim/host/supervisor/tracing/x86_64.hpp"

#include <fcntl.h>
#include <sched.h>

#include <csignal>

asm(R"(
  .pushsection .rodata
snowflk_injector_begin:
1:
  mov (%rbx), %rax
  mov 8(%rbx), %rdi
  mov 16(%rbx), %rsi
  mov 24(%rbx), %rdx
  mov 32(%rbx), %r10
  mov 40(%rbx), %r8
  mov 48(%rbx), %r9
  syscall
  mov %rax, (%rbx)
  add $56, %rbx
  jmp 1b
snowflk_injector_end:
  .popsection
)");
extern "C" [[gnu::visibility("hidden")]] const char kInjectorBegin[] asm("snowflk_injector_begin");
extern "C" [[gnu::visibility("hidden")]] const char kInjectorEnd[] asm("snowflk_injector_end");

namespace snowflk::supervisor::cpu {
namespace {

static_assert(sizeof(SystemCall) == 56);
constexpr u64 kNoCall = UINT64_MAX;

}  // namespace

std::string_view injector_code() { return {&kInjectorBegin[0], &kInjectorEnd[0]}; }

u64 bootstrap_code() { return 0xe5ff'050f; }  // syscall; jmp *%rbp

SystemCall current_call(const Registers& registers) {
  const Registers& r = registers;
  return {static_cast<i64>(r.orig_rax), {r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9}};
}

Registers with_result(Registers registers, Result result) {
  registers.orig_rax = kNoCall;
  registers.rax = static_cast<u64>(result);
  return registers;
}

Registers with_call(Registers registers, const SystemCall& call) {
  registers.orig_rax = registers.rax = static_cast<u64>(call.number);
  registers.rdi = call.args[0];
  registers.rsi = call.args[1];
  registers.rdx = call.args[2];
  registers.r10 = call.args[3];
  registers.r8 = call.args[4];
  registers.r9 = call.args[5];
  return registers;
}

Registers with_interrupted_call(Registers registers, i64 number) {
  constexpr Result kRestartIfAllowed = -512;  // the kernel's ERESTARTSYS
  registers.orig_rax = static_cast<u64>(number);
  registers.rax = static_cast<u64>(kRestartIfAllowed);
  return registers;
}

Registers at_injector(Registers registers) {
  registers.rip = kInjectorAddress;
  registers.rbx = kSharedAddress + offsetof(SharedPage, calls);
  return with_result(registers, 0);
}

Registers at_bootstrap(const Registers& registers, const SystemCall& call) {
  Registers next = with_result(with_call(at_injector(registers), call), call.number);
  next.rbp = kInjectorAddress;
  next.rip = registers.rip;
  return next;
}

Registers at_program_start(const Registers& registers, Address entry, Address stack) {
  Registers next = with_result(registers, 0);
  next.rip = entry;
  next.rsp = stack;
  return next;
}

// All other registers stay: Go and vfork() keep values in those that the call ignores.
Registers after_clone(const Registers& parent, Address stack, std::optional<Address> tls) {
  Registers child = with_result(parent, 0);
  if (stack != 0) child.rsp = stack;
  if (tls) child.fs_base = *tls;
  return child;
}

Registers before_call(Registers registers, const SystemCall& call) {
  registers.rip -= 2;
  return with_result(registers, call.number);
}

Registers at_breakpoint(Registers registers) {
  registers.rip -= sizeof kBreakpoint;
  return registers;
}

// PUSHF and POPF would leak the flag that makes the processor stop. Go uses them to preempt.
bool can_single_step(u64 code) {
  const bool is_system_call = (code & 0xffff) == 0x050f;
  const bool moves_flags = (code & 0xfe) == 0x9c;
  return !is_system_call && !moves_flags && static_cast<char>(code) != kBreakpoint;
}

// Without decoding all code, a match could lie inside another instruction. So it must also be
// followed by one that uses its result, which leaves odds of about one in a billion for each byte.
std::vector<std::size_t> find_compare_and_swaps(std::string_view code) {
  const auto byte = [&](std::size_t at) {
    return at < code.size() ? static_cast<u8>(code[at]) : 0;
  };
  const auto skip_rex_prefix = [&](std::size_t at) {
    return at + ((byte(at) & 0xf0) == 0x40 ? 1 : 0);
  };
  std::vector<std::size_t> offsets;
  for (std::size_t lock = 0; (lock = code.find('\xf0', lock)) != std::string_view::npos; ++lock) {
    const std::size_t opcode = skip_rex_prefix(lock + 1);
    if (byte(opcode) != 0x0f || (byte(opcode + 1) & 0xfe) != 0xb0) continue;
    const int mode = byte(opcode + 2) >> 6;
    const int base = byte(opcode + 2) & 7;
    const std::size_t displacement = mode == 1 ? 1 : mode == 2 || base == 5 ? 4 : 0;
    const std::size_t next = skip_rex_prefix(opcode + (base == 4 ? 4 : 3) + displacement);
    const bool tests_result =
        (byte(next) & 0xfe) == 0x74 ||  // je and jne, near or far; sete, setne
        (byte(next) == 0x0f && (byte(next + 1) & 0xee) == 0x84);
    if (mode != 3 && tests_result) offsets.push_back(lock);
  }
  return offsets;
}

bool ends_with_function_call(u64 code) {
  const auto from = [code](int length) { return code >> (64 - 8 * length); };
  const auto is_indirect = [&](int length) { return (from(length) & 0x38ff) == 0x10ff; };
  return (from(5) & 0xff) == 0xe8 || is_indirect(2) || is_indirect(3) || is_indirect(6);
}

u64 counter_read_length(u64 code) {
  if ((code & 0xffff) == 0x310f) return 2;
  return (code & 0xffffff) == 0xf9010f ? 3 : 0;
}

std::optional<Registers> after_counter_read(Registers registers, u64 code, u64 value) {
  const u64 length = counter_read_length(code);
  if (length == 0) return std::nullopt;
  registers.rip += length;
  registers.rax = value & UINT32_MAX;
  registers.rdx = value >> 32;
  if (length == 3) registers.rcx = 0;  // the number of the core
  return registers;
}

SystemCall without_legacy(const SystemCall& call) {
  constexpr auto kHere = static_cast<u64>(AT_FDCWD);
  const auto& [a, b, c, d, e, f] = call.args;
  switch (call.number) {
    case SYS_open: return {SYS_openat, {kHere, a, b, c}};
    case SYS_creat: return {SYS_openat, {kHere, a, O_CREAT | O_WRONLY | O_TRUNC, b}};
    case SYS_stat: return {SYS_newfstatat, {kHere, a, b}};
    case SYS_lstat: return {SYS_newfstatat, {kHere, a, b, AT_SYMLINK_NOFOLLOW}};
    case SYS_access: return {SYS_faccessat, {kHere, a, b}};
    case SYS_readlink: return {SYS_readlinkat, {kHere, a, b, c}};
    case SYS_mkdir: return {SYS_mkdirat, {kHere, a, b}};
    case SYS_mknod: return {SYS_mknodat, {kHere, a, b, c}};
    case SYS_rmdir: return {SYS_unlinkat, {kHere, a, AT_REMOVEDIR}};
    case SYS_unlink: return {SYS_unlinkat, {kHere, a}};
    case SYS_rename: return {SYS_renameat2, {kHere, a, kHere, b}};
    case SYS_renameat: return {SYS_renameat2, {a, b, c, d}};
    case SYS_link: return {SYS_linkat, {kHere, a, kHere, b}};
    case SYS_symlink: return {SYS_symlinkat, {a, kHere, b}};
    case SYS_chmod: return {SYS_fchmodat, {kHere, a, b}};
    case SYS_chown: return {SYS_fchownat, {kHere, a, b, c}};
    case SYS_lchown: return {SYS_fchownat, {kHere, a, b, c, AT_SYMLINK_NOFOLLOW}};
    case SYS_utimes: return {SYS_futimesat, {kHere, a, b}};
    case SYS_pipe: return {SYS_pipe2, {a}};
    case SYS_eventfd: return {SYS_eventfd2, {a}};
    case SYS_signalfd: return {SYS_signalfd4, {a, b, c}};
    case SYS_accept: return {SYS_accept4, {a, b, c}};
    case SYS_epoll_wait: return {SYS_epoll_pwait, {a, b, c, d}};
    case SYS_getpgrp: return {SYS_getpgid, {}};
    case SYS_fork: return {SYS_clone, {SIGCHLD}};
    case SYS_vfork: return {SYS_clone, {CLONE_VM | CLONE_VFORK | SIGCHLD}};
    default: return call;
  }
}

}  // namespace snowflk::supervisor::cpu
