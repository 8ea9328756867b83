// The calls of the simulator and its commands that POSIX lacks, or that macOS does not implement.
// A port to another system replaces linux.cpp, and the linker symbols in coverage_points.cpp.
//
// Everything here works with glibc 2.28, the oldest that the release artifacts support.
#pragma once

#include <signal.h>
#include <sys/types.h>

#include <span>
#include <string>

#include "core/base/types.hpp"

namespace snowflk::os {

/// Opens or executes the running program, even if its file has been replaced.
inline constexpr const char* kOwnExecutablePath = "/proc/self/exe";

/// Call in a child to have it killed when `parent` exits for any reason. The setting survives exec.
/// `parent` is the result of getpid() before the fork.
void exit_with_parent(pid_t parent);
/// Makes this process adopt its orphaned descendants, and has it receive SIGHUP when its parent
/// exits. It must then exit promptly.
void become_supervisor();
/// Kills a child, and waits until it and the supervisors among its children have exited. Leaves the
/// child's status to be collected.
void kill_and_await_supervisors(pid_t child);
/// Makes exit() skip the handlers and destructors that are registered so far.
void skip_exit_handlers();

/// Closes every file descriptor from `first` up.
void close_files_from(int first);
/// Like pipe(), but exec closes both ends. Returns false and sets errno on failure.
bool open_pipe(std::span<int, 2> ends);
/// Returns the descriptor of a new file that exists only in memory, or -1.
int open_memory_file(const char* name);
/// Makes the contents of a file durable. Returns false and sets errno on failure.
bool sync_file_data(int file);

/// Returns the next pending signal of `signals`, or -1. REQUIRES: they are blocked.
int wait_for_signal(const sigset_t& signals);
/// Returns a name such as "SIGSEGV", or an empty string if `signal` is no standard signal.
std::string signal_name(int signal);

/// The number of cores that the CPU affinity and the cgroup let this process use; at least 1.
u32 usable_cores();
/// Confines this process, and the children that it starts from now on, to a core that no other
/// snowflk process has claimed. Processes that take turns run up to three times as fast on one
/// core, because none has to wake another core. Does nothing if all cores are claimed.
void claim_core();
/// Undoes claim_core(). Call it before starting processes that should run in parallel.
void release_core();
/// Keeps freed memory in the allocator, to spare the next run the page faults. REQUIRES: the
/// process has one thread.
void keep_freed_memory();

}  // namespace snowflk::os
