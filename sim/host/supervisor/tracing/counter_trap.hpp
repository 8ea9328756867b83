// Makes reads of the time stamp counter fault, so that the supervisor can answer them.
#pragma once

namespace snowflk::supervisor {

/// While it exists, the instruction faults in this thread and in the processes that it starts. This
/// process still gets the real value, through a handler for SIGSEGV.
///
/// Only the programs need the trap. But a context switch between two processes that differ in it
/// writes a control register, which costs microseconds in a virtual machine. So the supervisor has
/// the trap too, and so does the engine while programs run.
///
/// REQUIRES: meanwhile, nothing else handles SIGSEGV, and only the supervisor executes programs.
class CounterTrap {
 public:
  CounterTrap();
  ~CounterTrap();
  CounterTrap(const CounterTrap&) = delete;
  CounterTrap& operator=(const CounterTrap&) = delete;

  /// False if the kernel has refused.
  [[nodiscard]] bool is_set() const { return is_set_; }

 private:
  bool is_set_;
};

}  // namespace snowflk::supervisor
