#include "real/os/process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

namespace snowflk::real {
namespace {

/// Runs in the child between fork and exec. Makes only calls that are safe there.
[[noreturn]] void exec_child(char* const* words, char* const* variables, int log, int errors,
                             pid_t parent) {
  constexpr int kCannotStart = 127;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(kCannotStart);  // The parent ended before prctl.
  ::setpgid(0, 0);  // Use a new process group, so that Ctrl-C reaches only the parent.
  // A handler of the parent would swallow a signal that is meant for the new program.
  for (const int signal : {SIGTERM, SIGINT, SIGHUP, SIGPIPE}) ::signal(signal, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
  const int dev_null = ::open("/dev/null", O_RDONLY);
  if (dev_null < 0) ::_exit(kCannotStart);
  ::dup2(dev_null, STDIN_FILENO);
  ::dup2(log, STDOUT_FILENO);
  ::dup2(errors, STDERR_FILENO);
  ::execve(words[0], words, variables);
  ::_exit(kCannotStart);
}

}  // namespace

std::string text_of(ProcessExit end) {
  if (end.signal != 0) return "by signal " + std::to_string(end.signal);
  return "with exit code " + std::to_string(end.exit_code);
}

Result<Process> Process::start(std::vector<std::string> words, const std::string& log,
                               const ProcessSettings& settings) {
  constexpr int kAppends = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC;
  const Fd file{::open(log.c_str(), kAppends, 0600)};
  if (!file.open()) return fail_errno("open " + log);
  const std::string& errors = settings.errors.empty() ? log : settings.errors;
  const Fd error_file{::open(errors.c_str(), kAppends, 0600)};
  if (!error_file.open()) return fail_errno("open " + errors);
  std::string variable = settings.variable;
  const std::string name = variable.substr(0, variable.find('=')) + "=";
  std::vector<char*> variables;
  for (char** each = environ; *each != nullptr; ++each) {
    if (!std::string_view{*each}.starts_with(name)) variables.push_back(*each);
  }
  if (!variable.empty()) variables.push_back(variable.data());
  variables.push_back(nullptr);
  std::vector<char*> pointers;
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  const pid_t parent = ::getpid();
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  const pid_t id = ::fork();
  if (id != 0) ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (id < 0) return fail_errno("start a process");
  if (id == 0) exec_child(pointers.data(), variables.data(), file.get(), error_file.get(), parent);
  return Process{id};
}

Process::Process(Process&& other) noexcept : id_(std::exchange(other.id_, 0)), end_(other.end_) {}

Process& Process::operator=(Process&& other) noexcept {
  std::swap(id_, other.id_);
  std::swap(end_, other.end_);
  return *this;
}

Process::~Process() {
  if (id_ == 0 || end_) return;
  ::kill(id_, SIGKILL);
  while (::waitpid(id_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

bool Process::running() { return id_ != 0 && !ended(); }

void Process::signal(int number) {
  if (running()) ::kill(id_, number);
}

std::optional<ProcessExit> Process::ended() {
  if (end_ || id_ == 0) return end_;
  int status = 0;
  if (::waitpid(id_, &status, WNOHANG) != id_) return std::nullopt;
  end_ = WIFSIGNALED(status) ? ProcessExit{.signal = WTERMSIG(status)}
                             : ProcessExit{.exit_code = WEXITSTATUS(status)};
  return end_;
}

std::optional<ProcessExit> Process::wait(int milliseconds) {
  constexpr int kStep = 5;
  for (int waited = 0; !ended() && waited < milliseconds; waited += kStep) {
    ::poll(nullptr, 0, kStep);
  }
  return ended();
}

}  // namespace snowflk::real
