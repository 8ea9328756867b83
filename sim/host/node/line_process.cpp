// The kernel kills only a direct child when its parent dies, and a command such as `go run` has
// children of its own. So the command runs under a supervisor process, which kills its whole group.
#include "sim/host/node/line_process.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/base/user/node_failure.hpp"
#include "sim/host/os/linux.hpp"

namespace snowflk::host::program {
namespace {

constexpr int kSignalExitBase = 128;
constexpr int kNotExecutable = 126;
constexpr int kNotFound = 127;

[[noreturn]] void exec_shell(const char* command, pid_t supervisor,
                             const std::function<void()>& prepare) {
  ::setpgid(0, 0);
  os::exit_with_parent(supervisor);
  std::signal(SIGPIPE, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
  if (prepare) prepare();
  ::execl("/bin/sh", "sh", "-c", command, nullptr);
  ::_exit(kNotFound);
}

/// REQUIRES: all signals are blocked.
[[noreturn]] void run_supervisor(const char* command, pid_t parent, std::array<int, 3> files,
                                 const std::function<void()>& prepare) {
  ::setsid();  // A signal for the parent's group must not hit the supervisor.
  os::become_supervisor();
  for (int& file : files) file = ::fcntl(file, F_DUPFD, 3);
  for (int number = 0; const int file : files) ::dup2(file, number++);
  os::close_files_from(3);
  const pid_t supervisor = ::getpid();
  const pid_t shell = ::fork();
  if (shell < 0) ::_exit(kNotExecutable);
  if (shell == 0) exec_shell(command, supervisor, prepare);
  ::setpgid(shell, shell);
  os::close_files_from(0);
  sigset_t all;
  ::sigfillset(&all);
  int status = SIGKILL;
  while (::getppid() == parent && ::waitpid(shell, &status, WNOHANG) == 0 &&
         os::wait_for_signal(all) != SIGTERM) {
  }
  ::kill(-shell, SIGKILL);
  while (::waitpid(-shell, nullptr, 0) > 0) {
  }
  ::_exit(exit_code_of_status(status));
}

/// Measures a timeout in real time, around calls to poll(2).
class PollTimeout {
 public:
  /// One poll uses up at most this much of the timeout, so that suspending this process does not
  /// make a child look hung.
  static constexpr int kSliceMs = 100;

  explicit PollTimeout(Duration timeout) : time_left_(timeout) {}
  /// Call after each poll.
  bool has_expired();

 private:
  Duration time_left_;
  std::chrono::steady_clock::time_point last_poll_ = std::chrono::steady_clock::now();
};

bool PollTimeout::has_expired() {
  const auto before = std::exchange(last_poll_, std::chrono::steady_clock::now());
  time_left_ = time_left_ - std::min(Duration{(last_poll_ - before) / std::chrono::nanoseconds{1}},
                                     milliseconds(kSliceMs));
  return time_left_ <= Duration{0};
}

/// Appends to `text`, and returns the result of read(2).
ssize_t read_into(int file, std::string& text) {
  std::array<char, 64 << 10> buffer;  // NOLINT(cppcoreguidelines-pro-type-member-init)
  const ssize_t bytes_read = ::read(file, buffer.data(), buffer.size());
  if (bytes_read > 0) text.append(buffer.data(), static_cast<std::size_t>(bytes_read));
  return bytes_read;
}

void close_if_open(int& file) {
  if (file >= 0) ::close(std::exchange(file, -1));
}

}  // namespace

int exit_code_of_status(int status) {
  return WIFSIGNALED(status) ? kSignalExitBase + WTERMSIG(status) : WEXITSTATUS(status);
}

std::string describe_exit_code(int code) {
  if (code == kNotFound) return "was not found (exit code 127)";
  if (code == kNotExecutable) return "cannot be executed (exit code 126)";
  const std::string signal = os::signal_name(code - kSignalExitBase);
  if (!signal.empty()) return fmt::format("was killed by {}", signal);
  return fmt::format("exited with code {}", code);
}

LineProcess::LineProcess(const std::string& command, const std::function<void()>& prepare)
    : parent_(::getpid()) {
  os::claim_core();
  int in[2]{-1, -1};
  int out[2]{-1, -1};
  int stderr_pipe[2]{-1, -1};
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  if (os::open_pipe(in) && os::open_pipe(out) && os::open_pipe(stderr_pipe)) {
    supervisor_ = ::fork();
  }
  if (supervisor_ == 0) {
    run_supervisor(command.c_str(), parent_, {in[0], out[1], stderr_pipe[1]}, prepare);
  }
  const int error = errno;
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  for (int file : {in[0], out[1], stderr_pipe[1]}) close_if_open(file);
  stdin_fd_ = in[1];
  stdout_fd_ = out[0];
  stderr_fd_ = stderr_pipe[0];
  if (supervisor_ < 0) {
    end();
    throw std::system_error{error, std::generic_category(),
                            "cannot start a process for the node program"};
  }
  for (const int file : {stdin_fd_, stdout_fd_, stderr_fd_}) ::fcntl(file, F_SETFL, O_NONBLOCK);
}

bool LineProcess::is_usable() const { return supervisor_ > 0 && ::getpid() == parent_; }

int LineProcess::end() {
  int status = 0;
  if (is_usable()) {
    ::kill(supervisor_, SIGTERM);
    while (::waitpid(supervisor_, &status, 0) < 0 && errno == EINTR) {
    }
  }
  supervisor_ = -1;
  for (int* file : {&stdin_fd_, &stdout_fd_, &stderr_fd_}) close_if_open(*file);
  return exit_code_of_status(status);
}

void LineProcess::send_input() {
  if (input_.empty()) return;
  const ssize_t written =
      ::write(stdin_fd_, input_.data() + bytes_sent_, input_.size() - bytes_sent_);
  if (written > 0) bytes_sent_ += static_cast<std::size_t>(written);
  if (bytes_sent_ < input_.size() && (written >= 0 || errno != EPIPE)) return;
  input_.clear();
  bytes_sent_ = 0;
}

void LineProcess::drain_stderr() {
  while (stderr_fd_ >= 0 && stderr_bytes_ <= kLineBytesMax) {
    const ssize_t bytes_read = read_into(stderr_fd_, stderr_tail_);
    if (bytes_read == 0) close_if_open(stderr_fd_);
    if (bytes_read <= 0) return;
    stderr_bytes_ += static_cast<std::size_t>(bytes_read);
    if (stderr_bytes_ > kStderrBytesMax) {
      stderr_tail_.replace(0, stderr_tail_.size() - kStderrBytesMax, "...");
    }
  }
}

void LineProcess::fail(sim::Violation violation) {
  end();
  throw sim::NodeFailure{std::move(violation), stderr_tail_};
}

/// Describes why the child's output ended. Waits briefly, because a process closes its files just
/// before its exit code is available.
std::string LineProcess::describe_exit() {
  constexpr int kExitWaitMs = 2000;
  siginfo_t exit_info{};
  for (int ms = 0; ms < kExitWaitMs && exit_info.si_pid == 0; ++ms) {
    ::poll(nullptr, 0, 1);
    ::waitid(P_PID, static_cast<id_t>(supervisor_), &exit_info, WEXITED | WNOHANG | WNOWAIT);
    drain_stderr();
  }
  if (exit_info.si_pid == 0) return "has closed its standard output";
  return describe_exit_code(end());
}

std::string_view LineProcess::exchange(Duration timeout) {
  os::claim_core();
  output_.clear();
  stderr_tail_.clear();
  stderr_bytes_ = 0;
  for (PollTimeout time_limit{timeout}; !time_limit.has_expired();) {
    send_input();
    // poll(2) checks in array order, so it sees all stderr output that preceded the reply.
    pollfd files[]{{stdout_fd_, POLLIN, 0}, {stderr_fd_, POLLIN, 0}, {stdin_fd_, POLLOUT, 0}};
    ::poll(files, input_.empty() ? 2 : 3, PollTimeout::kSliceMs);
    if (files[1].revents != 0) drain_stderr();
    const std::size_t previous_size = output_.size();
    if (files[0].revents != 0 && read_into(stdout_fd_, output_) == 0) {
      fail(sim::fatal(describe_exit()));
    }
    if (std::max(output_.size(), stderr_bytes_) > kLineBytesMax) {
      fail(sim::interface_violation(
          fmt::format("writes more than {} MiB to standard {}", kLineBytesMax >> 20,
                      stderr_bytes_ > kLineBytesMax ? "error" : "output")));
    }
    if (output_.find('\n', previous_size) != std::string::npos) {
      if (output_.ends_with('\n')) output_.pop_back();
      return output_;
    }
  }
  sim::Violation hang =
      sim::fatal(fmt::format("writes no complete line for {} (it hangs, or does not flush its "
                             "output, or needs a longer --node-timeout)",
                             print(timeout)));
  hang.rule = sim::kHangRule;
  fail(std::move(hang));
}

}  // namespace snowflk::host::program
