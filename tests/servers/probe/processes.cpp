// Creating, replacing and awaiting processes, and their groups.
#include <sched.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/time.h>

#include <filesystem>

#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

/// Makes "self" a name of this program.
void link_self() {
  std::filesystem::create_symlink(std::filesystem::read_symlink("/proc/self/exe"), "self");
}

int execute(const char* path, const char* argument = "--inherited") {
  const std::array<const char*, 3> arguments{"name", argument, nullptr};
  const std::array<const char*, 2> environment{"PROBE=value", nullptr};
  return call(SYS_execve, path, arguments.data(), environment.data());
}

std::string wait_for_id(idtype_t kind, pid_t id, int options) {
  siginfo_t information{};
  if (waitid(kind, static_cast<id_t>(id), &information, options) < 0) return error_name(errno);
  return "signal " + describe(information.si_signo) + ", code " + describe(information.si_code) +
         ", status " + describe(information.si_status);
}

void process_waiting() {
  const auto [reader, writer] = make_pipe();
  SNOWFLK_SHOW(reap(-1));
  SNOWFLK_SHOW(wait_for_id(P_ALL, 0, WEXITED));
  const pid_t child = call(SYS_fork);
  if (child == 0) call(SYS_exit_group, 256 + take(reader).size());
  SNOWFLK_SHOW(reap(child, WNOHANG));
  SNOWFLK_SHOW(wait_for_id(P_PID, child, WEXITED | WNOHANG));
  SNOWFLK_SHOW(wait_for_id(P_PID, child, 0));
  SNOWFLK_SHOW(reap(child, WNOHANG | 0x100));
  SNOWFLK_SHOW(reap(getpid()));
  SNOWFLK_INTERRUPT(0, reap(child));
  SNOWFLK_RESTART(wait_for_id(P_PID, child, WEXITED | WNOWAIT), put(writer, "go"));
  SNOWFLK_SHOW(kill(child, 0));
  SNOWFLK_SHOW(reap(0));
  SNOWFLK_SHOW(kill(child, 0));
  const pid_t killed = start_child(idle);
  SNOWFLK_WAKE(wait_for_id(P_ALL, 0, WEXITED), kill(killed, SIGKILL));
  in_child([] { call(SYS_exit, 5); });
}

void process_child_signal() {
  catch_signal(SIGCHLD, SA_RESTART);
  in_child([] {});
  SNOWFLK_SHOW(caught());
  std::signal(SIGCHLD, SIG_IGN);
  SNOWFLK_SHOW(reap(start_child([] {})));
  catch_signal(SIGCHLD, SA_NOCLDWAIT | SA_RESTART);
  SNOWFLK_SHOW(reap(start_child([] {})));
}

void process_vfork() {
  volatile int shared = 0;
  // NOLINTNEXTLINE(bugprone-unsafe-functions,clang-analyzer-security.*): vfork() is under test.
  const pid_t child = vfork();
  if (child == 0) {
    // NOLINTNEXTLINE(clang-analyzer-unix.Vfork): it shows whether the memory is shared.
    shared = 1;
    _exit(4);
  }
  SNOWFLK_SHOW(shared);
  SNOWFLK_SHOW(reap(child));
}

void process_exec() {
  constexpr itimerval kLater{{}, {60, 0}};
  link_self();
  in_child([&] {
    open("/dev/null", O_RDONLY | O_CLOEXEC);
    open("/dev/null", O_RDONLY);
    block({SIGUSR1});
    raise(SIGUSR1);
    catch_signal(SIGUSR2);
    std::signal(SIGHUP, SIG_IGN);
    setitimer(ITIMER_REAL, &kLater, nullptr);
    SNOWFLK_SHOW(execute("self"));
  });
  in_child([] { std::jthread{[] { SNOWFLK_SHOW(execute("self")); }}.join(); });
  close(make_file("script", "#! ./self  --inherited \n", 0755));
  in_child([] { SNOWFLK_SHOW(execute("./script", "two words")); });
}

void process_exec_errors() {
  link_self();
  close(make_file("plain", "#!./self\n"));
  close(make_file("text", "text\n", 0755));
  close(make_file("orphan", "#!./missing\n", 0755));
  close(make_file("loop", "#!./loop\n", 0755));
  SNOWFLK_SHOW(execute("missing"));
  SNOWFLK_SHOW(execute("."));
  SNOWFLK_SHOW(execute("plain"));
  SNOWFLK_SHOW(execute("text"));
  SNOWFLK_SHOW(execute("orphan"));
  SNOWFLK_SHOW(execute("loop"));
  SNOWFLK_SHOW(execute("self", std::string(200'000, 'x').c_str()));
}

void process_spawn() {
  link_self();
  std::string name = "spawned";
  std::string mode = "--inherited";
  const std::array<char*, 3> arguments{name.data(), mode.data(), nullptr};
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addopen(&actions, 3, "a", O_CREAT | O_WRONLY, 0644);
  pid_t child = 0;
  SNOWFLK_SHOW(error_name(
      posix_spawn(&child, "missing", nullptr, nullptr, arguments.data(), &arguments[2])));
  const int error = posix_spawn(&child, "self", &actions, nullptr, arguments.data(), &arguments[2]);
  SNOWFLK_SHOW(reap(child));
  SNOWFLK_SHOW(error_name(error));
  SNOWFLK_SHOW(summary("a"));
}

void process_groups() {
  const pid_t self = getpid();
  SNOWFLK_SHOW(call(SYS_getpgrp) == self);
  SNOWFLK_SHOW(setsid());
  SNOWFLK_SHOW(getpgid(kNoProcess));
  SNOWFLK_SHOW(getsid(kNoProcess));
  SNOWFLK_SHOW(setpgid(0, -1));
  SNOWFLK_SHOW(setpgid(getppid(), getpgid(getppid())));
  in_child([&] {
    SNOWFLK_SHOW(getppid() == self);
    SNOWFLK_SHOW(getpgid(0) == self);
    SNOWFLK_SHOW(setpgid(0, kNoProcess));
    SNOWFLK_SHOW(setsid() == getpid());
    SNOWFLK_SHOW(getsid(0) == getpid());
    SNOWFLK_SHOW(setpgid(0, 0));
  });
  const pid_t leader = start_child(idle);
  const pid_t member = start_child(idle);
  SNOWFLK_SHOW(setpgid(leader, 0));
  SNOWFLK_SHOW(setpgid(member, leader));
  SNOWFLK_SHOW(reap(0, WNOHANG));
  SNOWFLK_SHOW(kill(-leader, SIGTERM));
  SNOWFLK_SHOW(reap(-leader));
  SNOWFLK_SHOW(wait_for_id(P_PGID, leader, WEXITED));
  SNOWFLK_SHOW(reap(-leader));
}

void process_orphans() {
  const auto [reader, writer] = make_pipe();
  const auto [armed, arm] = make_pipe();
  const pid_t parent = start_child([&] {
    start_child([&, first_parent = getpid()] {
      const sigset_t set = block({SIGUSR1});
      prctl(PR_SET_PDEATHSIG, SIGUSR1);
      put(arm, "x");
      const int number = sigwaitinfo(&set, nullptr);
      put(writer, describe(number) + ", has a new parent: " + describe(getppid() != first_parent));
    });
    take(armed);
  });
  SNOWFLK_SHOW(reap(parent));
  SNOWFLK_SHOW(take(reader));
  SNOWFLK_SHOW(reap(-1));
}

void process_settings() {
  constexpr rlimit kLow{32, 64};
  constexpr rlimit kInverted{64, 32};
  rlimit limit{};
  std::array<char, 16> name{};
  SNOWFLK_SHOW(prlimit(0, RLIMIT_NOFILE, &kLow, nullptr));
  SNOWFLK_SHOW(setrlimit(RLIMIT_NOFILE, &kInverted));
  SNOWFLK_SHOW(call(SYS_getrlimit, 99, &limit));
  SNOWFLK_SHOW(prlimit(kNoProcess, RLIMIT_NOFILE, nullptr, &limit));
  SNOWFLK_SHOW(prctl(PR_SET_NAME, "a name that is too long"));
  in_child([&] {
    SNOWFLK_SHOW(call(SYS_getrlimit, RLIMIT_NOFILE, &limit));
    SNOWFLK_SHOW(limit.rlim_cur);
    SNOWFLK_SHOW(prctl(PR_GET_NAME, name.data()));
    SNOWFLK_SHOW(quote(name.data(), 16));
  });
  SNOWFLK_SHOW(prctl(PR_SET_PDEATHSIG, 99L));
  SNOWFLK_SHOW(prctl(PR_SET_DUMPABLE, 1L));
  SNOWFLK_SHOW(prctl(PR_GET_DUMPABLE));
  SNOWFLK_SHOW(prctl(PR_SET_NO_NEW_PRIVS, 1L, 0L, 0L, 0L));
  SNOWFLK_SHOW(prctl(PR_SET_TIMERSLACK, 1000L));
  SNOWFLK_SHOW(prctl(9999));
}

}  // namespace

int report_inheritance(const std::vector<std::string_view>& arguments) {
  std::string words;
  for (const std::string_view word : arguments) words += quote(word.data(), std::ssize(word));
  for (char** entry = environ; *entry != nullptr; ++entry) words.append(" ").append(*entry);
  sigset_t blocked = set_of({});
  sigset_t pending = set_of({});
  sigprocmask(SIG_BLOCK, nullptr, &blocked);
  sigpending(&pending);
  SNOWFLK_SHOW(words);
  SNOWFLK_SHOW(fcntl(3, F_GETFD));
  SNOWFLK_SHOW(fcntl(4, F_GETFD));
  SNOWFLK_SHOW(sigismember(&blocked, SIGUSR1));
  SNOWFLK_SHOW(sigismember(&pending, SIGUSR1));
  SNOWFLK_SHOW(std::signal(SIGUSR2, SIG_DFL) == SIG_DFL);
  SNOWFLK_SHOW(std::signal(SIGHUP, SIG_DFL) == SIG_IGN);
  SNOWFLK_SHOW(alarm(0) > 0);
  SNOWFLK_SHOW(gettid() == getpid());
  return 7;
}

Cases process_cases() {
  return {SNOWFLK_CASE(process_waiting),     SNOWFLK_CASE(process_child_signal),
          SNOWFLK_CASE(process_vfork),       SNOWFLK_CASE(process_exec),
          SNOWFLK_CASE(process_exec_errors), SNOWFLK_CASE(process_spawn),
          SNOWFLK_CASE(process_groups),      SNOWFLK_CASE(process_orphans),
          SNOWFLK_CASE(process_settings)};
}

}  // namespace probe
