// Creating and ending threads and processes.
#pragma once

#include <string>
#include <vector>

#include "sim/host/supervisor/processes/machine.hpp"

namespace snowflk::supervisor {

/// Adds a process without threads.
Process& add_process(Machine& machine, const ProcessAttributes& attributes);
/// The same for the process that the supervisor starts, which gets a session and default limits.
Process& add_first_process(Machine& machine, const ProcessAttributes& attributes);
/// Adds a runnable thread. The first one gets the id of its process.
Thread& add_thread(Process& process, Tracee tracee);

/// Replaces all threads of the process by one that runs the program at `path`, which may be a
/// script. Throws its errors, and then changes nothing.
void execute_program(Process& process, std::string path, std::vector<std::string> arguments,
                     std::vector<std::string> environment, const SignalMasks& signals);

/// REQUIRES: ptrace holds the thread.
void end_thread(Thread& thread, int exit_code);
/// `wait_status` is as in wait(2).
void end_process(Process& process, int wait_status);
/// Kills all processes, without reports.
void kill_all_processes(Machine& machine);

/// Like send_signal(), but also for the signals that no thread can handle.
void signal_process(Process& process, const siginfo_t& signal);

}  // namespace snowflk::supervisor
