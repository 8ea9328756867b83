#include "sim/host/os/linux.hpp"

#include <fcntl.h>
#include <malloc.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string_view>
#include <utility>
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

struct CoreClaim {
  bool was_tried = false;
  int lock = -1;       // -1 if no core is claimed
  int core = -1;       // the last core that was claimed
  cpu_set_t usable{};  // the affinity from before the claim
};

CoreClaim& core_claim() {
  static CoreClaim claim;
  return claim;
}

/// The lock is an abstract socket name, which needs no file and disappears with its process.
/// Nothing can connect to it. Returns -1 if another process holds it.
int lock_core(int core) {
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  ("snowflk-core-" + std::to_string(core)).copy(&address.sun_path[1], sizeof address.sun_path - 1);
  const int lock = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (lock < 0) return -1;
  if (::bind(lock, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0) return lock;
  ::close(lock);
  return -1;
}

constexpr const char* kSupervisorName = "node-keeper";

std::vector<pid_t> supervisors_of(pid_t parent) {
  const std::string id = std::to_string(parent);
  std::ifstream children{"/proc/" + id + "/task/" + id + "/children"};
  std::vector<pid_t> supervisors;
  for (pid_t child = 0; children >> child;) {
    std::string name;
    std::ifstream{"/proc/" + std::to_string(child) + "/comm"} >> name;
    if (name == kSupervisorName) supervisors.push_back(child);
  }
  return supervisors;
}

void await_exit(pid_t child, int options) {
  siginfo_t ignored{};
  while (::waitid(P_PID, static_cast<id_t>(child), &ignored, WEXITED | options) < 0 &&
         errno == EINTR) {
  }
}

}  // namespace

void exit_with_parent(pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(2);  // The parent exited before prctl.
}

void become_supervisor() {
  ::prctl(PR_SET_PDEATHSIG, SIGHUP);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  ::prctl(PR_SET_NAME, kSupervisorName);
}

void kill_and_await_supervisors(pid_t child) {
  const std::vector<pid_t> supervisors = supervisors_of(child);
  int adopted_orphans = 0;
  ::prctl(PR_GET_CHILD_SUBREAPER, &adopted_orphans);
  if (!supervisors.empty()) ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  ::kill(child, SIGKILL);
  await_exit(child, WNOWAIT);
  ::prctl(PR_SET_CHILD_SUBREAPER, adopted_orphans);
  for (const pid_t supervisor : supervisors) await_exit(supervisor, 0);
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
  if (core_claim().lock >= 0) set = core_claim().usable;
  const u32 affinity_cores = has_affinity ? static_cast<u32>(CPU_COUNT(&set)) : 1;
  const u32 cgroup_limit = cores_of_cgroup();
  return std::max(1U, cgroup_limit == 0 ? affinity_cores : std::min(affinity_cores, cgroup_limit));
}

void claim_core() {
  CoreClaim& claim = core_claim();
  if (std::exchange(claim.was_tried, true)) return;
  if (::sched_getaffinity(0, sizeof claim.usable, &claim.usable) != 0) return;
  // Earlier children still run on the earlier core.
  const int preferred = claim.core >= 0 ? claim.core : std::max(0, ::sched_getcpu());
  for (int offset = 0; offset < CPU_SETSIZE && claim.lock < 0; ++offset) {
    claim.core = (preferred + offset) % CPU_SETSIZE;
    const bool is_usable = CPU_ISSET(static_cast<std::size_t>(claim.core), &claim.usable) != 0;
    if (is_usable) claim.lock = lock_core(claim.core);
  }
  if (claim.lock < 0) return;
  cpu_set_t one_core{};
  CPU_SET(static_cast<std::size_t>(claim.core), &one_core);
  ::sched_setaffinity(0, sizeof one_core, &one_core);
}

void release_core() {
  CoreClaim& claim = core_claim();
  claim.was_tried = false;
  if (claim.lock < 0) return;
  ::close(std::exchange(claim.lock, -1));
  ::sched_setaffinity(0, sizeof claim.usable, &claim.usable);
}

void keep_freed_memory() {
  // NOLINTBEGIN(concurrency-mt-unsafe): the process has one thread.
  ::mallopt(M_TRIM_THRESHOLD, 256 << 20);
  ::mallopt(M_MMAP_THRESHOLD, 16 << 20);
  // NOLINTEND(concurrency-mt-unsafe)
}

}  // namespace snowflk::os
