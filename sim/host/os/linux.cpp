#include "sim/host/os/linux.hpp"

#include <fcntl.h>
#include <malloc.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <vector>

namespace snowflk::os {
namespace {

/// The limit of cgroup v2 in cores, rounded up; 0 if there is none.
u32 cores_of_cgroup() {
  std::ifstream file{"/sys/fs/cgroup/cpu.max"};
  u64 quota = 0;
  u64 period = 0;
  if (!(file >> quota >> period) || period == 0) return 0;  // "max 100000": no limit
  return static_cast<u32>(std::min<u64>((quota + period - 1) / period, 1024));
}

}  // namespace

void exit_with_parent(pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(2);  // The parent exited before prctl.
}

void become_supervisor(const char* name) {
  ::prctl(PR_SET_PDEATHSIG, SIGHUP);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  ::prctl(PR_SET_NAME, name);
}

void skip_exit_handlers() {
  ::on_exit([](int status, void*) { ::_exit(status); }, nullptr);
}

void close_files_from(int first) {
#if __GLIBC_PREREQ(2, 34)
  ::closefrom(first);
#else
  std::error_code ignored;
  std::vector<int> files;  // The iterator has a descriptor too, so close nothing while it runs.
  for (const auto& entry : std::filesystem::directory_iterator{"/proc/self/fd", ignored}) {
    files.push_back(std::stoi(entry.path().filename().string()));
  }
  for (const int file : files) {
    if (file >= first) ::close(file);
  }
#endif
}

bool open_pipe(std::span<int, 2> ends) { return ::pipe2(ends.data(), O_CLOEXEC) == 0; }

int open_memory_file(const char* name) { return ::memfd_create(name, 0); }

bool sync_file_data(int file) { return ::fdatasync(file) == 0; }

int wait_for_signal(const sigset_t& signals) { return ::sigwaitinfo(&signals, nullptr); }

std::string signal_name(int signal) {
  // Signals 1 to 31, as x86-64 and aarch64 number them.
  constexpr auto kNames = std::to_array<std::string_view>(
      {"HUP",  "INT",  "QUIT", "ILL",    "TRAP",   "ABRT",  "BUS",  "FPE",  "KILL", "USR1", "SEGV",
       "USR2", "PIPE", "ALRM", "TERM",   "STKFLT", "CHLD",  "CONT", "STOP", "TSTP", "TTIN", "TTOU",
       "URG",  "XCPU", "XFSZ", "VTALRM", "PROF",   "WINCH", "POLL", "PWR",  "SYS"});
  static_assert(kNames[SIGBUS - 1] == "BUS" && kNames[SIGSYS - 1] == "SYS");
  if (signal < 1 || signal > SIGSYS) return {};
  return "SIG" + std::string{kNames[static_cast<std::size_t>(signal - 1)]};
}

u32 usable_cores() {
  cpu_set_t set;
  CPU_ZERO(&set);
  const bool has_affinity = ::sched_getaffinity(0, sizeof set, &set) == 0;
  const u32 affinity_cores = has_affinity ? static_cast<u32>(CPU_COUNT(&set)) : 1;
  const u32 cgroup_limit = cores_of_cgroup();
  return std::max(1U, cgroup_limit == 0 ? affinity_cores : std::min(affinity_cores, cgroup_limit));
}

void keep_freed_memory() {
  // NOLINTBEGIN(concurrency-mt-unsafe): the process has one thread.
  ::mallopt(M_TRIM_THRESHOLD, 256 << 20);
  ::mallopt(M_MMAP_THRESHOLD, 16 << 20);
  // NOLINTEND(concurrency-mt-unsafe)
}

}  // namespace snowflk::os
