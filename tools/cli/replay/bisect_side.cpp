#include "tools/cli/replay/bisect_side.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <vector>

#include <fmt/format.h>

#include "sim/workers/child_process.hpp"
#include "tools/cli/base/files.hpp"
#include "tools/cli/base/output.hpp"

namespace snowflk::tools {
namespace {

std::unexpected<Exit> broken(const std::string& sentence) {
  complain(sentence);
  return std::unexpected(Exit::environment);
}

std::string complaints_beside(const std::string& file) { return file + ".err"; }

/// Replaces this process, a child, by the program `words`. Its standard output goes to `file`, its
/// standard error to a file beside it. Returns only if that fails.
void become(const std::vector<std::string>& words, const std::string& file) {
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  // execv takes them as char*, and changes none.
  for (const std::string& word : words) arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  constexpr int kNew = O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC;
  const int out = ::open(file.c_str(), kNew, 0666);
  if (out < 0 || ::dup2(out, STDOUT_FILENO) < 0) return;
  const int err = ::open(complaints_beside(file).c_str(), kNew, 0666);
  if (err < 0 || ::dup2(err, STDERR_FILENO) < 0) return;
  ::execv(words.front().c_str(), arguments.data());
}

/// Makes glibc fill memory with other bytes when it is allocated and when it is freed.
constexpr const char* kStirred = "glibc.malloc.perturb=165:glibc.malloc.tcache_count=0";

/// Waits until a child ends. The child, and the program that takes its place, has the other end of
/// the pipe `alive`. Returns false, after killing it, if `goes_on` returned false first.
bool wait_for_end(pid_t child, int alive, const std::function<bool()>& goes_on) {
  constexpr int kAskAgainMs = 100;
  pollfd end{.fd = alive, .events = POLLIN, .revents = 0};
  while (goes_on()) {
    if (::poll(&end, 1, kAskAgainMs) > 0) return true;
  }
  ::kill(child, SIGKILL);
  return false;
}

/// Runs `words` and returns the exit code. Prints what went wrong if it could not run.
OrExit<int> run_program(const std::vector<std::string>& words, const std::string& file,
                        bool stirred, const std::function<bool()>& goes_on) {
  constexpr int kCannotRun = 127;
  int alive[2];
  if (::pipe(alive) != 0) return broken("no pipe: " + std::generic_category().message(errno));
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child != 0) ::close(alive[1]);
  if (child < 0) {
    ::close(alive[0]);
    return broken("cannot start a process: " + std::generic_category().message(errno));
  }
  if (child == 0) {
    ::close(alive[0]);
    sim::end_with_parent(parent);
    // NOLINTNEXTLINE(concurrency-mt-unsafe): this process has one thread.
    if (stirred) ::setenv("GLIBC_TUNABLES", kStirred, 1);
    become(words, file);
    complain(fmt::format("{}: {}", words.front(), std::generic_category().message(errno)));
    ::_exit(kCannotRun);
  }
  const bool ended = wait_for_end(child, alive[0], goes_on);
  ::close(alive[0]);
  int status = 0;
  while (::waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return broken("lost a process");
  }
  // A signal may reach the child first.
  if (!ended || !goes_on()) return std::unexpected(Exit::unfinished);
  if (WIFSIGNALED(status)) return 128 + WTERMSIG(status);
  if (WEXITSTATUS(status) == kCannotRun) return std::unexpected(Exit::environment);
  return WEXITSTATUS(status);
}

void add_seed(std::vector<std::string>& words, const std::string& seed) {
  if (seed.empty()) return;
  words.emplace_back("--seed");
  words.push_back(seed);
}

/// Prints what a child printed on its standard error.
void repeat_complaints(const std::string& file) {
  const auto text = read_file(complaints_beside(file));
  if (text) fmt::print(stderr, "{}", *text);
}

/// Whether the exit code says that nothing was run.
bool nothing_ran(int exit) {
  return exit == static_cast<int>(Exit::usage) || exit == static_cast<int>(Exit::environment);
}

}  // namespace

OrExit<Read> read_side(const std::string& file) {
  auto text = read_file(file);
  if (!text) return std::unexpected(refuse(text.error()));
  Read read;
  read.text = *std::move(text);
  auto recording = sim::chain::read_recording(read.text);
  if (!recording) return std::unexpected(refuse(fmt::format("{}: {}", file, recording.error())));
  // The recording borrows from the text, whose bytes stay in place when it is moved.
  read.recording = *std::move(recording);
  return read;
}

std::string Side::build() const { return binary_ == kThisBuild ? "this build" : binary_; }

OrExit<std::string> Side::chain(const std::string& file, const std::string& seed,
                                const std::string& window) const {
  std::string chain = scratch_->file(name_ + ".chain");
  std::vector<std::string> words{binary_, "sim", "replay", file, "--chain", chain};
  if (!window.empty()) {
    words.emplace_back("--window");
    words.push_back(window);
  }
  add_seed(words, seed);
  const std::string out = scratch_->file(name_ + ".out");
  const auto exit = run_program(words, out, stirred_, goes_on_);
  const bool stopped = !exit && exit.error() == Exit::unfinished;
  if (!stopped && (!exit || nothing_ran(*exit))) repeat_complaints(out);
  if (!exit) return std::unexpected(exit.error());
  if (nothing_ran(*exit)) {
    return broken(fmt::format("{}: {} could not run it (exit code {})", file, build(), *exit));
  }
  if (std::error_code error; !std::filesystem::exists(chain, error)) {
    return std::unexpected(refuse(fmt::format(
        "{}: it wrote no chain file, so it is no build of snowflk that can be compared", build())));
  }
  return chain;
}

OrExit<std::string> Side::state(const std::string& file, const std::string& seed, u64 event) const {
  const std::string out = scratch_->file(name_ + ".state");
  std::vector<std::string> words{binary_,  "sim", "replay", file, "--at", std::to_string(event),
                                 "--state"};
  add_seed(words, seed);
  const auto exit = run_program(words, out, stirred_, goes_on_);
  if (!exit) return std::unexpected(exit.error());
  auto text = read_file(out);
  if (!text) return broken(text.error().sentence);
  return *std::move(text);
}

}  // namespace snowflk::tools
