#include "sim/host/supervisor/processes/interleaver.hpp"

#include <algorithm>

#include "sim/host/supervisor/processes/buffered_calls.hpp"
#include "sim/host/supervisor/processes/scheduler.hpp"
#include "sim/host/supervisor/processes/signals.hpp"

namespace snowflk::supervisor {
namespace {

constexpr Duration kDelayMax = milliseconds(50);
/// A loop that only takes locks makes a system call after so many, so that others can run.
constexpr i64 kLocksPerCall = 1 << 15;
constexpr std::size_t kBreakpointsMax = 4'000;
/// A breakpoint that is hit no more often delays its thread even right after another delay.
constexpr u64 kRareHitsMax = 4;
constexpr u64 kSingleStepsMax = 48;

bool has_several_threads(const Thread& thread) { return thread.process->threads.size() > 1; }

}  // namespace

// Breakpoints cost about as much as a short run, so few machines have them.
Interleaver::Style Interleaver::draw_style(Prng& prng) {
  const u64 number = prng.below(64);
  if (number == 0) return Style::own_calls;
  if (number <= 4) return Style::own_locks;
  return number <= 36 ? Style::calls_and_libraries : Style::no_delays;
}

Interleaver::Interleaver(u64 seed, bool may_delay)
    : choices_(sim::stream_of(seed, 0, sim::Stream::schedule)),
      style_(may_delay ? draw_style(choices_) : Style::no_delays) {}

void Interleaver::begin_turn(Machine& machine, u64 seed, Input input) {
  choices_ = sim::stream_of(seed, 0, sim::Stream::schedule);
  machine.hardware.scheduling = sim::stream_of(seed, 1, sim::Stream::schedule);
  switch_odds_ = u64{4} << choices_.below(7);
  for (SwitchPoints& points : points_) points.delayed = 0;
  const VirtualTime now = machine.hardware.timeline.now;
  if (now > delay_end_ + milliseconds(1)) delayed_thread_ = 0;
  // Single steps could stop inside the library. An image has no turn, and so must trap every call.
  buffers_calls_ = style_ != Style::own_calls;
  wants_breakpoint_ = input == Input::request && style_ >= Style::own_locks;
  if (input != Input::none && style_ == Style::calls_and_libraries) plan_delay();
}

/// Picks a kind of switch point, and then one of that kind. Otherwise the many mutex operations of
/// an interpreter would hide the few locks of its program.
void Interleaver::plan_delay() {
  SwitchPoints* chosen = nullptr;
  for (u64 kinds_in_use = 0; SwitchPoints & points : points_) {
    const i64 count = std::min(std::exchange(points.passed, 0), 2 * points.usual_count + 8);
    points.usual_count = std::max(count, (points.usual_count * 7 + 4) / 8);
    if (points.usual_count != 0 && choices_.below(++kinds_in_use) == 0) chosen = &points;
  }
  if (chosen == nullptr) return;
  chosen->delayed = 1 + static_cast<i64>(choices_.below(static_cast<u64>(chosen->usual_count)));
}

// Delays take at most a third of the time, so that the node keeps up with its load.
void Interleaver::delay(Thread& thread) {
  const VirtualTime now = thread.machine().hardware.timeline.now;
  if (now < next_delay_allowed_) return;
  const Duration length = kDelayMax / (i64{1} << choices_.below(4));
  next_delay_allowed_ = now + length * 3;
  thread.held_until = delay_end_ = now + length;
  thread.back_off = {};
  delayed_thread_ = thread.id;
}

// Others may have waited for a lock that the delayed thread has held, such as Python's global one.
void Interleaver::revise_choice(Machine& machine) {
  if (machine.current->id != delayed_thread_ || machine.runnable.size() == 1) return;
  const u64 other = choices_.below(machine.runnable.size() - 1);
  machine.current = machine.runnable[other] == machine.current ? machine.runnable.back()
                                                               : machine.runnable[other];
}

void Interleaver::before_run(Thread& thread) {
  Machine& machine = thread.machine();
  for (std::size_t kind = 0; kind < kCallPoints; ++kind) {
    SwitchPoints& points = points_[kind];
    points.granted = has_several_threads(thread) ? kLocksPerCall : INT64_MAX;
    if (has_several_threads(thread) && points.delayed > points.passed) {
      points.granted = std::min(points.granted, points.delayed - points.passed);
    }
    if (machine.runnable.size() > 1) {
      const u64 more = thread.id == delayed_thread_ ? 0 : choices_.below(2 * switch_odds_);
      points.granted = std::min(points.granted, 1 + static_cast<i64>(more));
    }
    machine.tracer.page().locks_left[kind] = points.granted;
  }
  if (buffers_calls_) grant_buffered_calls(thread);
  if (has_several_threads(thread) && std::exchange(wants_breakpoint_, false)) {
    set_breakpoints(thread);
  }
}

// They remain switch points: the call at which the thread is to be overtaken or delayed is trapped.
void Interleaver::grant_buffered_calls(const Thread& thread) {
  constexpr u64 kCallsBetweenSwitchesMax = 16;
  const SwitchPoints& points = points_[kCallPoints];
  i64 count = INT64_MAX;
  if (has_several_threads(thread)) {
    count = thread.id == delayed_thread_
                ? 0
                : static_cast<i64>(choices_.below(kCallsBetweenSwitchesMax));
    if (points.delayed > points.passed) count = std::min(count, points.delayed - points.passed - 1);
  }
  allow_buffered_calls(thread, count);
}

void Interleaver::collect_buffered_calls(Thread& thread) {
  const BufferedRun run = apply_buffered_calls(thread);
  if (has_several_threads(thread)) points_[kCallPoints].passed += run.calls;
  if (run.has_progressed) note_progress(thread);
  wants_switch_ = wants_switch_ || (run.is_used_up && buffers_calls_);
  thread.machine().tracer.page().monotonic += run.calls * kCallTime.value;
}

void Interleaver::after_run(Thread& thread, Trap trap) {
  Machine& machine = thread.machine();
  for (std::size_t kind = 0; kind < kCallPoints; ++kind) {
    points_[kind].passed += points_[kind].granted - machine.tracer.page().locks_left[kind];
  }
  if (std::exchange(wants_switch_, false)) machine.current = nullptr;
  if (trap == Trap::breakpoint) on_breakpoint(thread);
  if (trap != Trap::call || !has_several_threads(thread)) return;
  const SystemCall& call = thread.tracee.call();
  const bool is_lock = call.number == SYS_sched_yield && call.args[0] == kLockMarker;
  SwitchPoints& points = points_[is_lock ? call.args[1] % kCallPoints : kCallPoints];
  if (!is_lock) points.passed += 1;
  if (is_lock) machine.current = nullptr;
  if (is_lock && points.granted == kLocksPerCall) note_idle_call(thread);
  if (points.passed == points.delayed) delay(thread);
}

// ---- Instructions as switch points ----------------------------------------------------------

/// The first request sets many, to learn which are reached. Each later one sets one of those again.
/// Choosing a path first keeps the code that all requests run from hiding that of a rare one. A
/// breakpoint stays until a thread hits it.
void Interleaver::set_breakpoints(const Thread& thread) {
  std::vector<Address> addresses;
  if (sites_ == nullptr) {
    sites_ = &code_sites_of(thread);
    executable_ = thread.process->executable;
    const auto& all = style_ == Style::own_locks ? sites_->locks : sites_->calls;
    for (const Address address : all) {
      if (choices_.below(all.size()) < kBreakpointsMax) addresses.push_back(address);
    }
  } else if (!paths_.empty() && thread.process->executable == executable_) {
    const std::vector<Address>& path = paths_[choices_.below(paths_.size())];
    addresses.push_back(path[choices_.below(path.size())]);
  }
  is_path_new_ = true;
  thread.tracee.write_code(addresses, cpu::kBreakpoint);
}

bool Interleaver::removes_breakpoint(Thread& thread) const {
  if (sites_ == nullptr || thread.process->executable != executable_) return false;
  const cpu::Registers registers = cpu::at_breakpoint(thread.tracee.registers());
  const auto found = sites_->first_bytes.find(cpu::next_instruction(registers));
  if (found == sites_->first_bytes.end()) return false;
  thread.tracee.write_code({&found->first, 1}, found->second);
  thread.tracee.registers() = registers;
  return true;
}

void Interleaver::on_breakpoint(Thread& thread) {
  const Address address = cpu::next_instruction(thread.tracee.registers());
  const u64 earlier_hits = hits_[address]++;
  if (earlier_hits == 0) {
    if (std::exchange(is_path_new_, false)) paths_.emplace_back();
    return paths_.back().push_back(address);
  }
  if (earlier_hits <= kRareHitsMax) next_delay_allowed_ = {};
  if (style_ == Style::own_calls && pending_signals(thread) == 0) {
    thread.tracee.run_instructions(choices_.below(kSingleStepsMax));
  }
  delay(thread);
}

}  // namespace snowflk::supervisor
