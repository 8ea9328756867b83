#include "sim/host/supervisor/tracing/counter_trap.hpp"

#include <sys/prctl.h>
#include <ucontext.h>

#include <csignal>

#include "sim/host/supervisor/tracing/x86_64.hpp"

namespace snowflk::supervisor {
namespace {

struct sigaction& earlier_action() {
  static struct sigaction action = {};
  return action;
}

void remove_counter_trap() {
  ::prctl(PR_SET_TSC, PR_TSC_ENABLE);
  ::sigaction(SIGSEGV, &earlier_action(), nullptr);
}

void answer_own_counter_read(int signal, siginfo_t* information, void* context) {
  auto& registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
  u32 code = 0;
  if (information->si_code == SI_KERNEL) {
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the register holds an address.
    __builtin_memcpy(&code, reinterpret_cast<const void*>(registers[REG_RIP]), sizeof code);
  }
  const u64 length = cpu::counter_read_length(code);
  if (length == 0) {
    remove_counter_trap();  // A fault recurs, and then reaches the earlier handler.
    if (information->si_code <= 0) std::raise(signal);
    return;
  }
  ::prctl(PR_SET_TSC, PR_TSC_ENABLE);
  const u64 counter = __builtin_ia32_rdtsc();
  ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
  registers[REG_RAX] = static_cast<greg_t>(counter & UINT32_MAX);
  registers[REG_RDX] = static_cast<greg_t>(counter >> 32);
  registers[REG_RIP] += static_cast<greg_t>(length);
}

bool set_counter_trap() {
  struct sigaction action = {};
  action.sa_sigaction = answer_own_counter_read;
  action.sa_flags = SA_SIGINFO | SA_ONSTACK;
  ::sigfillset(&action.sa_mask);  // Another handler may read a clock.
  struct sigaction earlier = {};
  ::sigaction(SIGSEGV, &action, &earlier);
  if (earlier.sa_sigaction != answer_own_counter_read) earlier_action() = earlier;
  return ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV) == 0;
}

}  // namespace

CounterTrap::CounterTrap() : is_set_(set_counter_trap()) {}
CounterTrap::~CounterTrap() { remove_counter_trap(); }

}  // namespace snowflk::supervisor
