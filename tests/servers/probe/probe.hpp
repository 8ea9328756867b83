// What the cases of the probe share: ways to print an observation, and small wrappers of calls.
#pragma once

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <chrono>
#include <concepts>
#include <csignal>
#include <cstring>
#include <functional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#define SNOWFLK_CASE(name) ::probe::Case(#name, name)
#define SNOWFLK_LATER(...) [&] { return ::probe::describe(__VA_ARGS__); }

/// Prints an expression and its result.
#define SNOWFLK_SHOW(...) ::probe::print(#__VA_ARGS__, ::probe::describe(__VA_ARGS__))
/// Also prints whether the call has taken at least `ms` milliseconds.
#define SNOWFLK_TIME(ms, call) ::probe::print(#call, ::probe::timed(ms, SNOWFLK_LATER(call)))
/// For a call that only a signal ends. `flags` are those of the signal's handler.
#define SNOWFLK_INTERRUPT(flags, call)               \
  ::probe::print(#call " with signals (" #flags ")", \
                 ::probe::interrupted(flags, SNOWFLK_LATER(call)))
/// For a call that blocks until another thread evaluates `release`.
#define SNOWFLK_WAKE(call, release)        \
  ::probe::print(#call " until " #release, \
                 ::probe::released(0, SNOWFLK_LATER(call), SNOWFLK_LATER(release)))
/// Like SNOWFLK_WAKE, but signals with SA_RESTART arrive first.
#define SNOWFLK_RESTART(call, release)               \
  ::probe::print(#call " restarted until " #release, \
                 ::probe::released(2, SNOWFLK_LATER(call), SNOWFLK_LATER(release)))

namespace probe {

struct Case {
  std::string_view name;
  void (*run)();
};
using Cases = std::vector<Case>;

Cases descriptor_cases();
Cases directory_cases();
Cases file_cases();
Cases lock_cases();
Cases memory_cases();
Cases pipe_cases();
Cases polling_cases();
Cases process_cases();
Cases signal_cases();
Cases system_cases();
Cases tcp_cases();
Cases thread_cases();
Cases time_cases();
Cases unix_socket_cases();

/// Prints what a program has inherited through exec().
int report_inheritance(const std::vector<std::string_view>& arguments);

inline constexpr int kClosed = 50;  // a descriptor that no case opens
inline constexpr int kSignalLogReader = 60;
inline constexpr int kSignalLogWriter = 61;
inline constexpr int kNoProcess = 0x7fff'fff0;  // above the kernel's limit for ids
inline constexpr int kPatienceMs = 10'000;      // for an event that must come
inline constexpr long kMillisecond = 1'000'000;
inline constexpr std::size_t kPage = 4096;
inline constexpr timespec kNoTime{};
inline constexpr timespec kTenMs{0, 10 * kMillisecond};
inline constexpr timespec kMinute{60, 0};
inline constexpr timespec kInvalidTime{0, 1000 * kMillisecond};

// ---- Printing ----

inline std::string error_name(int error) {
  const char* const name = error == 0 ? "0" : strerrorname_np(error);
  return name != nullptr ? name : "error " + std::to_string(error);
}

inline std::string describe(std::string text) { return text; }
inline std::string describe(bool value) { return value ? "yes" : "no"; }
template <std::integral Number>
std::string describe(Number result) {
  return static_cast<long>(result) == -1 ? error_name(errno) : std::to_string(result);
}

inline void print(std::string_view expression, const std::string& result) {
  const std::string line = std::string{expression} + " = " + result + '\n';
  if (write(STDOUT_FILENO, line.data(), line.size()) != std::ssize(line)) _exit(2);
}

/// The first `size` bytes in quotes, with dots for unprintable ones, or the error of a call.
inline std::string quote(const char* bytes, long size) {
  if (size < 0) return error_name(errno);
  std::string text(bytes, static_cast<std::size_t>(size));
  for (char& byte : text) byte = byte < ' ' || byte > '~' ? '.' : byte;
  return '"' + text + '"';
}

// ---- Signals and time ----

inline void sleep_ms(int ms) { std::this_thread::sleep_for(std::chrono::milliseconds{ms}); }

inline sigset_t set_of(std::initializer_list<int> signals) {
  sigset_t set;
  sigemptyset(&set);
  for (const int number : signals) sigaddset(&set, number);
  return set;
}

inline sigset_t block(std::initializer_list<int> signals, int how = SIG_BLOCK) {
  const sigset_t set = set_of(signals);
  pthread_sigmask(how, &set, nullptr);
  return set;
}

inline void log_signal(int number, siginfo_t* information, void* /*context*/) {
  const int saved = errno;
  const std::array record{number, information->si_code};
  if (number != SIGURG && write(kSignalLogWriter, record.data(), sizeof record) < 0) _exit(2);
  errno = saved;
}

/// Logs the signal from now on. SIGURG only serves to interrupt calls, and is not logged.
inline void catch_signal(int number, int flags = 0) {
  struct sigaction action = {};
  action.sa_sigaction = log_signal;
  action.sa_flags = flags | SA_SIGINFO;
  sigfillset(&action.sa_mask);
  sigaction(number, &action, nullptr);
}

/// The signals that were logged since the last call, each with its code.
inline std::string caught() {
  std::string text;
  for (std::array<int, 2> record{}; read(kSignalLogReader, record.data(), sizeof record) > 0;) {
    const char* const name = sigabbrev_np(record[0]);
    text += (name != nullptr ? name : "RT") + ('/' + std::to_string(record[1])) + ' ';
  }
  return text.empty() ? "none" : text.substr(0, text.size() - 1);
}

using Action = std::function<std::string()>;

inline std::string timed(int ms, const Action& call) {
  const auto start = std::chrono::steady_clock::now();
  const std::string result = call();
  const bool has_waited = std::chrono::steady_clock::now() - start >= std::chrono::milliseconds{ms};
  return result + ", took at least " + std::to_string(ms) + " ms: " + describe(has_waited);
}

/// The signals repeat, so one of them arrives during the call.
inline std::string interrupted(int flags, const Action& call) {
  catch_signal(SIGURG, flags);
  std::jthread sender{[target = pthread_self()](const std::stop_token& token) {
    for (sleep_ms(1); !token.stop_requested(); sleep_ms(1)) pthread_kill(target, SIGURG);
  }};
  const std::string result = call();
  sender = {};
  std::signal(SIGURG, SIG_DFL);
  return result;
}

/// The sleeps make it likely that the call blocks first. Its result must not depend on that.
inline std::string released(int signal_count, const Action& call, const Action& release) {
  catch_signal(SIGURG, SA_RESTART);
  const std::jthread releaser{[&, target = pthread_self()] {
    for (int sent = 0; sleep_ms(2), sent < signal_count; ++sent) pthread_kill(target, SIGURG);
    release();
  }};
  return call();
}

// ---- Descriptors ----

/// For calls whose result is an int, such as a descriptor.
template <class... Argument>
int call(long number, Argument... arguments) {
  return static_cast<int>(syscall(number, arguments...));
}

inline long put(int fd, std::string_view bytes) { return write(fd, bytes.data(), bytes.size()); }
inline long put_bytes(int fd, std::size_t size) { return put(fd, std::string(size, 'x')); }

inline std::string take(int fd, std::size_t size = 64) {
  std::string bytes(size, '\0');
  return quote(bytes.data(), read(fd, bytes.data(), size));
}

inline std::string receive(int fd, std::size_t size, int flags) {
  std::string bytes(size, '\0');
  return quote(bytes.data(), recv(fd, bytes.data(), size, flags));
}

/// Reads until `limit`, the end or an error, and returns the number of bytes.
inline long drain(int fd, long limit = 1L << 40) {
  std::string bytes(1 << 16, '\0');
  long total = 0;
  for (long size = 1; size > 0 && total < limit; total += std::max(size, 0L)) {
    size = read(fd, bytes.data(),
                static_cast<std::size_t>(std::min(std::ssize(bytes), limit - total)));
  }
  return total;
}

/// Writes to a nonblocking descriptor until it fails, and returns the number of bytes.
inline long fill(int fd) {
  const std::string bytes(1 << 16, 'x');
  long total = 0;
  for (long size = 0; size >= 0; size = put(fd, bytes)) total += size;
  return total;
}

inline int set_nonblocking(int fd, int value = 1) { return ioctl(fd, FIONBIO, &value); }

inline int queued(int fd, unsigned long request = FIONREAD) {
  int count = 0;
  return ioctl(fd, request, &count) < 0 ? -1 : count;
}

inline std::string event_names(unsigned events) {
  constexpr std::array<std::pair<unsigned, std::string_view>, 7> kNames{{{POLLIN, "IN"},
                                                                         {POLLPRI, "PRI"},
                                                                         {POLLOUT, "OUT"},
                                                                         {POLLERR, "ERR"},
                                                                         {POLLHUP, "HUP"},
                                                                         {POLLRDHUP, "RDHUP"},
                                                                         {POLLNVAL, "NVAL"}}};
  std::string text;
  for (const auto& [bit, name] : kNames) {
    if ((events & bit) != 0) text.append(text.empty() ? "" : "|").append(name);
  }
  return text.empty() ? "none" : text;
}

inline std::string events(int fd) {
  pollfd entry{fd, POLLIN | POLLPRI | POLLOUT | POLLRDHUP, 0};
  return poll(&entry, 1, 0) < 0 ? error_name(errno)
                                : event_names(static_cast<unsigned>(entry.revents));
}

/// Waits for one of `wanted`, and returns all events.
inline std::string await(int fd, short wanted) {
  pollfd entry{fd, wanted, 0};
  if (poll(&entry, 1, kPatienceMs) != 1) return "timed out";
  queued(fd);  // It takes a socket's lock, so the kernel has finished with the packet.
  return events(fd);
}

inline std::array<int, 2> make_pipe(int flags = 0) {
  std::array<int, 2> ends{};
  call(SYS_pipe2, ends.data(), flags);
  return ends;
}

inline int set_option(int fd, int level, int name, const auto& value) {
  return setsockopt(fd, level, name, &value, sizeof value);
}

template <class Value = int>
Value option(int fd, int level, int name) {
  Value value{};
  socklen_t size = sizeof value;
  if (getsockopt(fd, level, name, &value, &size) < 0) std::memset(&value, -1, sizeof value);
  return value;
}

inline std::string socket_error(int fd) { return error_name(option(fd, SOL_SOCKET, SO_ERROR)); }

// ---- Files ----

inline int make_file(const char* path, std::string_view bytes = "", mode_t mode = 0644) {
  const int fd = open(path, O_RDWR | O_CREAT | O_TRUNC, mode);
  put(fd, bytes);
  // NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): the caller gets the failed result.
  lseek(fd, 0, SEEK_SET);
  return fd;
}

inline std::string contents(int fd, off_t offset = 0) {
  std::array<char, 32> bytes{};
  return quote(bytes.data(), pread(fd, bytes.data(), bytes.size(), offset));
}

inline struct stat status_of(int fd) {
  struct stat status = {};
  call(SYS_fstat, fd, &status);
  return status;
}

/// The mode in octal, and what all file systems agree on.
inline std::string summary(const char* path, long number = SYS_lstat) {
  struct stat status = {};
  if (call(number, path, &status) < 0) return error_name(errno);
  std::string text;
  for (mode_t mode = status.st_mode; mode != 0; mode /= 8) text.insert(0, std::to_string(mode % 8));
  if (S_ISDIR(status.st_mode)) return text;
  return text + ", " + std::to_string(status.st_size) + " bytes, " +
         std::to_string(status.st_nlink) + " links";
}

// ---- Processes ----

inline pid_t start_child(const std::function<void()>& body) {
  const pid_t child = fork();
  if (child != 0) return child;
  body();
  _exit(0);
}

[[noreturn]] inline void idle() {
  for (;;) pause();
}

inline std::string reap(pid_t child, int options = 0) {
  int status = 0;
  const int result = call(SYS_wait4, child, &status, options, nullptr);
  if (result <= 0) return describe(result);
  if (WIFEXITED(status)) return "exit " + std::to_string(WEXITSTATUS(status));
  return "signal " + std::to_string(WTERMSIG(status));
}

/// Runs `body` in a child, and prints how that ends.
inline void in_child(const std::function<void()>& body) { print("child", reap(start_child(body))); }

}  // namespace probe
