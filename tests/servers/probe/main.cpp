// Prints what system calls do, so that the real kernel and the supervisor can be compared.
//
// Usage: probe [--list | NAME...]. The output depends on neither the load, the user, the file
// system nor the version of Linux. These differences are deliberate, and are not probed:
// - calls that fail as in an old kernel or a container (clone3, statx, splice, extended attributes,
//   inotify, io_uring and so on), and sendfile() between regular files;
// - IPv6, UDP, netlink and TIME_WAIT;
// - the one user with id 1000, job control, standard output being a terminal, and the files of
//   /proc;
// - sleeps that last longer than asked, and holes that SEEK_HOLE does not report.
#include <sys/resource.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "tests/servers/probe/probe.hpp"

namespace probe {
namespace {

Cases all_cases() {
  Cases cases;
  for (const auto family : {descriptor_cases, file_cases, directory_cases, memory_cases, lock_cases,
                            pipe_cases, polling_cases, tcp_cases, unix_socket_cases, signal_cases,
                            process_cases, thread_cases, time_cases, system_cases}) {
    for (const Case& entry : family()) cases.push_back(entry);
  }
  return cases;
}

/// Removes all that a case would inherit from whoever has started the probe.
void isolate_case(int output) {
  constexpr rlimit kNoCoreFile{};
  setpgid(0, 0);
  dup2(output, STDOUT_FILENO);
  // NOLINTNEXTLINE(clang-analyzer-unix.StdCLibraryFunctions): dup2() fails harmlessly on -1.
  dup2(open("/dev/null", O_RDONLY), STDIN_FILENO);
  closefrom(3);
  const auto [reader, writer] = make_pipe(O_NONBLOCK);
  dup3(reader, kSignalLogReader, O_CLOEXEC);
  dup3(writer, kSignalLogWriter, O_CLOEXEC);
  close(reader);
  close(writer);
  for (int number = 1; number < NSIG; ++number) std::signal(number, SIG_DFL);
  block({}, SIG_SETMASK);
  umask(022);
  setrlimit(RLIMIT_CORE, &kNoCoreFile);
}

/// Prints each line with the case's name. Returns false if the case hangs.
bool relay_lines(int input, const std::string& name) {
  std::string line;
  for (pollfd entry{input, POLLIN, 0}; poll(&entry, 1, 3 * kPatienceMs) == 1;) {
    std::array<char, kPage> bytes{};
    const long size = read(input, bytes.data(), bytes.size());
    if (size <= 0) return true;
    for (const char byte : std::string_view{bytes.data(), static_cast<std::size_t>(size)}) {
      line += byte;
      if (byte != '\n') continue;
      put(STDOUT_FILENO, name + ": " + line);
      line.clear();
    }
  }
  return false;
}

bool run_case(const Case& entry) {
  const std::string name{entry.name};
  std::string directory = name + ".XXXXXX";
  if (mkdtemp(directory.data()) == nullptr) {
    std::perror("probe: mkdtemp");
    return false;
  }
  const auto [reader, writer] = make_pipe();
  const pid_t child = start_child([&] {
    if (chmod(directory.c_str(), 0700) != 0 || chdir(directory.c_str()) != 0) _exit(2);
    isolate_case(writer);
    entry.run();
  });
  close(writer);
  const bool has_ended = relay_lines(reader, name);
  close(reader);
  if (!has_ended) kill(-child, SIGKILL);
  const std::string end = reap(child);
  const bool has_passed = has_ended && end == "exit 0";
  if (!has_passed) print(name + ": FAILED", has_ended ? end : "hangs");
  std::error_code ignored;
  std::filesystem::remove_all(directory, ignored);
  return has_passed;
}

int run_probe(std::vector<std::string_view> names) {
  const Cases cases = all_cases();
  const bool lists = names.size() == 1 && names[0] == "--list";
  if (lists || names.empty()) {
    names.clear();
    for (const Case& entry : cases) names.push_back(entry.name);
  }
  std::signal(SIGCHLD, SIG_DFL);
  int status = 0;
  for (const std::string_view name : names) {
    const auto found = std::ranges::find(cases, name, &Case::name);
    if (found == cases.end()) {
      put(STDERR_FILENO, "probe: no case is named " + std::string{name} + '\n');
      return 2;
    }
    if (lists) {
      put(STDOUT_FILENO, std::string{name} + '\n');
    } else if (!run_case(*found)) {
      status = 1;
    }
  }
  return status;
}

}  // namespace
}  // namespace probe

int main(int count, char** words) {
  const std::vector<std::string_view> arguments(words, words + count);
  if (count > 1 && arguments[1] == "--inherited") return probe::report_inheritance(arguments);
  return probe::run_probe({arguments.begin() + 1, arguments.end()});
}
