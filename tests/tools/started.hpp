// Runs the built `snowflk` command as a background process.
#pragma once

#include <fcntl.h>
#include <poll.h>
#include <signal.h>

#include <cerrno>

#include "tests/tools/command.hpp"

namespace snowflk::testing {

class Started {
 public:
  /// Runs in the directory of `scratch`, and leaves its output there, in "stdout" and "stderr".
  Started(const Scratch& scratch, std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), SNOWFLK_BINARY_DIR "/bin/snowflk");
    std::vector<char*> words;
    for (std::string& each : arguments) words.push_back(each.data());
    words.push_back(nullptr);
    const std::string directory = scratch.path("");
    int begun[2];
    int alive[2];
    REQUIRE(::pipe2(begun, O_CLOEXEC) == 0);
    REQUIRE(::pipe(alive) == 0);
    process_ = ::fork();
    REQUIRE(process_ >= 0);
    if (process_ > 0) {
      ::close(begun[1]);
      ::close(alive[1]);
      alive_ = alive[0];
      char nothing = 0;  // The pipe closes once the child has called exec.
      while (::read(begun[0], &nothing, 1) < 0 && errno == EINTR) {
      }
      ::close(begun[0]);
      return;
    }
    ::close(alive[0]);
    if (::chdir(directory.c_str()) != 0) ::_exit(127);
    constexpr int kNew = O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC;
    become(STDIN_FILENO, ::open("/dev/null", O_RDONLY | O_CLOEXEC));
    become(STDOUT_FILENO, ::open("stdout", kNew, 0600));
    become(STDERR_FILENO, ::open("stderr", kNew, 0600));
    ::execv(words[0], words.data());
    ::_exit(127);
  }
  Started(const Started&) = delete;
  Started& operator=(const Started&) = delete;
  ~Started() { ::close(alive_); }

  void kill(int signal) const { ::kill(process_, signal); }
  /// Returns the exit code, or 128 plus the number of the fatal signal.
  int wait() const {
    int status = 0;
    REQUIRE(::waitpid(process_, &status, 0) == process_);
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  }
  /// Whether the command and all its children exit in time, detected by EOF on an inherited pipe.
  [[nodiscard]] bool all_end_within(int milliseconds) const {
    pollfd end{.fd = alive_, .events = POLLIN, .revents = 0};
    return ::poll(&end, 1, milliseconds) == 1;
  }

 private:
  /// In the child, redirects a standard stream to `file`.
  static void become(int stream, int file) {
    if (file < 0 || ::dup2(file, stream) < 0) ::_exit(127);
  }

  pid_t process_ = -1;
  int alive_ = -1;
};

}  // namespace snowflk::testing
