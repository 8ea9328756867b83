// Calls that describe the machine, the user and scheduling.
#include <sched.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

void system_description() {
  utsname names{};
  struct sysinfo information = {};
  std::array<long, 4> random{};
  SNOWFLK_SHOW(uname(&names));
  SNOWFLK_SHOW(std::string{names.sysname});
  SNOWFLK_SHOW(std::string{names.machine});
  SNOWFLK_SHOW(sysinfo(&information));
  SNOWFLK_SHOW(information.freeram <= information.totalram);
  SNOWFLK_SHOW(call(SYS_getrandom, random.data(), sizeof random, GRND_NONBLOCK));
  SNOWFLK_SHOW(random[0] != random[1]);
  SNOWFLK_SHOW(call(SYS_getrandom, random.data(), 1L, 0x100));
  SNOWFLK_SHOW(call(SYS_getrandom, nullptr, 1L, 0));
}

void system_user() {
  std::array<uid_t, 3> ids{};
  SNOWFLK_SHOW(getresuid(&ids[0], &ids[1], &ids[2]));
  SNOWFLK_SHOW(ids[0] == getuid() && ids[1] == geteuid());
  SNOWFLK_SHOW(getresgid(&ids[0], &ids[1], &ids[2]));
  SNOWFLK_SHOW(ids[0] == getgid() && ids[1] == getegid());
  SNOWFLK_SHOW(getgroups(0, nullptr) >= 0);
  SNOWFLK_SHOW(setuid(getuid()));
  // NOLINTNEXTLINE(clang-analyzer-security.SetgidSetuidOrder): no privileges are dropped here.
  SNOWFLK_SHOW(setgid(getgid()));
  SNOWFLK_SHOW(call(SYS_setreuid, -1, getuid()));
  SNOWFLK_SHOW(call(SYS_setregid, -1, getgid()));
  SNOWFLK_SHOW(call(SYS_setresuid, -1, -1, getuid()));
  SNOWFLK_SHOW(call(SYS_setresgid, -1, -1, getgid()));
}

void system_scheduling() {
  cpu_set_t cores{};
  unsigned core = 0;
  sched_param parameters{};
  SNOWFLK_SHOW(sched_getaffinity(0, sizeof cores, &cores));
  SNOWFLK_SHOW(call(SYS_getcpu, &core, nullptr, nullptr));
  SNOWFLK_SHOW(CPU_ISSET(core, &cores));
  SNOWFLK_SHOW(sched_setaffinity(0, sizeof cores, &cores));
  SNOWFLK_SHOW(sched_getaffinity(0, 1, &cores));
  SNOWFLK_SHOW(sched_getparam(0, &parameters));
  SNOWFLK_SHOW(sched_setparam(0, &parameters));
  SNOWFLK_SHOW(sched_setscheduler(0, sched_getscheduler(0), &parameters));
  SNOWFLK_SHOW(sched_get_priority_max(SCHED_FIFO));
  SNOWFLK_SHOW(sched_get_priority_min(SCHED_RR));
  SNOWFLK_SHOW(sched_get_priority_max(SCHED_OTHER));
  SNOWFLK_SHOW(call(SYS_getpriority, PRIO_PROCESS, 0) > 0);
  SNOWFLK_SHOW(call(SYS_ioprio_get, 1, 0) >= 0);
  SNOWFLK_SHOW(call(SYS_ioprio_set, 1, 0, 2 << 13 | 7));
  SNOWFLK_SHOW(setpriority(PRIO_PROCESS, 0, 19));
}

}  // namespace

Cases system_cases() {
  return {SNOWFLK_CASE(system_description), SNOWFLK_CASE(system_user),
          SNOWFLK_CASE(system_scheduling)};
}

}  // namespace probe
