// Makes the threads of a machine overlap in rare ways. Computing takes no time, so without it the
// handlers of two messages would never overlap.
//
// For each input it may delay one thread at one *switch point*: a system call, a lock of the C
// library, or an instruction of the program. Some machines set breakpoints at the program's own
// locks, which reaches those of Go and Rust. A few set them at its function calls, and take some
// single steps from there, which reaches plain data races.
#pragma once

#include <array>
#include <map>
#include <vector>

#include "sim/host/supervisor/processes/code_sites.hpp"

namespace snowflk::supervisor {

class Interleaver {
 public:
  enum class Input : u8 { none, message, request };

  Interleaver(u64 seed, bool may_delay);

  /// Call when the machine wakes. A new `seed` each time keeps a change from affecting later ones.
  void begin_turn(Machine& machine, u64 seed, Input input);

  // The scheduler calls these around each run of a thread.
  void revise_choice(Machine& machine);
  void before_run(Thread& thread);
  /// Call whenever the thread has stopped, even for a signal or because it hangs.
  void collect_buffered_calls(Thread& thread);
  /// At a SIGTRAP. Returns false if the signal is the program's own.
  bool removes_breakpoint(Thread& thread) const;
  void after_run(Thread& thread, Trap trap);

 private:
  enum class Style : u8 { no_delays, calls_and_libraries, own_locks, own_calls };
  static Style draw_style(Prng& prng);

  /// The switch points of one kind that the handling of an input passes.
  struct SwitchPoints {
    i64 passed = 0;
    i64 usual_count = 0;  // a decaying maximum of `passed`
    i64 delayed = 0;      // counts from 1; 0: none
    i64 granted = 0;      // the locks that the running thread may take without a system call
  };
  static constexpr std::size_t kCallPoints = 2;  // after those of each LockKind

  void plan_delay();
  void grant_buffered_calls(const Thread& thread);
  void delay(Thread& thread);
  void set_breakpoints(const Thread& thread);
  void on_breakpoint(Thread& thread);

  Prng choices_;
  Style style_;
  u64 switch_odds_ = 1;  // One in so many locks lets another runnable thread go first.
  std::array<SwitchPoints, 3> points_{};
  bool buffers_calls_ = false;
  bool wants_switch_ = false;  // The running thread has used up its buffered calls.
  VirtualTime next_delay_allowed_;
  VirtualTime delay_end_;
  int delayed_thread_ = 0;  // Until the turn in which it wakes is over, it lets all others run.

  bool wants_breakpoint_ = false;
  const CodeSites* sites_ = nullptr;
  std::string executable_;  // of `sites_`
  std::map<Address, u64> hits_;
  /// The breakpoints that have been hit, grouped by the request that first led there.
  std::vector<std::vector<Address>> paths_;
  bool is_path_new_ = true;
};

}  // namespace snowflk::supervisor
