// The emulated system calls, by family. Each function returns the call's result or its negated
// error number, or nothing if the call belongs to another family.
#pragma once

#include <ctime>
#include <optional>

#include "sim/host/maelstrom/preload/kernel.hpp"
#include "sim/host/maelstrom/preload/scheduler.hpp"

namespace snowflk::maelstrom::preload {

using CallResult = std::optional<long>;

CallResult emulate_file_call(const SystemCall& call);
CallResult emulate_open_call(const SystemCall& call);
CallResult emulate_process_call(const SystemCall& call);
CallResult emulate_signal_call(const SystemCall& call);
CallResult emulate_thread_call(const SystemCall& call);
CallResult emulate_time_call(const SystemCall& call);

// ---- time_calls.cpp -----------------------------------------------------------------------------

timespec read_clock(clockid_t clock);
/// Both return kNoDeadline for null, and for a time that no run reaches.
Time deadline_after(const timespec* span);
Time deadline_at(clockid_t clock, const timespec* time);
/// Makes each timerfd readable whose time has come.
void fire_timer_files();
Time next_timer_file_deadline();
void forget_timer_file(int file);

// ---- signal_calls.cpp ---------------------------------------------------------------------------

/// Runs the handlers of the signals that other threads have sent to this one.
void deliver_pending_signals();

// ---- process_calls.cpp --------------------------------------------------------------------------

/// Ends the process with an explanation if the program in this file cannot be controlled.
void check_program(const char* path);

}  // namespace snowflk::maelstrom::preload
