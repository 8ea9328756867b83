#include "sim/host/supervisor/supervisor_process.hpp"

#include <sys/wait.h>

#include "sim/host/os/linux.hpp"
#include "sim/host/supervisor/tracing/tracer.hpp"

namespace snowflk::supervisor {
namespace {

// The descriptors in the supervisor.
constexpr int kRequests = STDIN_FILENO;
constexpr int kAnswers = STDOUT_FILENO;

bool send_message(int channel, const std::string& message) {
  const std::string framed = std::string{bytes_of(message.size())} + message;
  for (std::string_view rest = framed; !rest.empty();) {
    const ssize_t count = ::write(channel, rest.data(), rest.size());
    if (count < 0 && errno != EINTR) return false;
    rest.remove_prefix(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  }
  return true;
}

/// The two sides take turns, so at most one message is waiting.
std::optional<std::string> receive_message(int channel) {
  std::string framed;
  std::array<char, 16 << 10> buffer;  // NOLINT(cppcoreguidelines-pro-type-member-init)
  while (framed.size() < sizeof(u64) || framed.size() - sizeof(u64) < value_from<u64>(framed)) {
    const ssize_t count = ::read(channel, buffer.data(), buffer.size());
    if (count == 0 || (count < 0 && (errno != EINTR || Tracer::is_orphaned()))) return std::nullopt;
    framed.append(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  }
  return framed.substr(sizeof(u64));
}

/// Leaves only the pipes open, and keeps a terminal's signals away from the programs.
void detach(int requests, int answers) {
  os::become_supervisor();
  ::setsid();
  const int moved_answers = ::fcntl(answers, F_DUPFD, kSharedFile);  // It may be descriptor 0.
  ::dup2(requests, kRequests);
  ::dup2(moved_answers, kAnswers);
  ::dup2(kRequests, kSharedFile);  // This only keeps the number occupied.
  os::close_files_from(kSharedFile + 1);
  for (int descriptor = 0; descriptor <= kSharedFile; ++descriptor) {
    ::fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  }
}

// The service is never destroyed, because the parts of a running machine refer to each other.
[[noreturn]] void serve_requests(Service& service) {
  try {
    while (const auto request = receive_message(kRequests)) {
      if (request->empty() || !send_message(kAnswers, service.answer(*request))) break;
    }
  } catch (const Orphaned&) {  // NOLINT(bugprone-empty-catch): it only ends the loop.
  }
  service.kill_everything();
  ::_exit(0);
}

}  // namespace

// NOLINTNEXTLINE(cppcoreguidelines-rvalue-reference-param-not-moved): fork() copies it.
SupervisorProcess::SupervisorProcess(Service&& service) {
  std::array<int, 2> requests{-1, -1};
  std::array<int, 2> answers{-1, -1};
  const bool has_pipes = os::open_pipe(requests) && os::open_pipe(answers);
  const RealFile request_reader{requests[0]};
  const RealFile answer_writer{answers[1]};
  requests_ = RealFile{requests[1]};
  answers_ = RealFile{answers[0]};
  if (!has_pipes) return;
  os::claim_core();
  child_ = ::fork();
  if (child_ != 0) return;
  detach(requests[0], answers[1]);
  serve_requests(service);
}

SupervisorProcess::~SupervisorProcess() {
  if (child_ <= 0 || !is_own()) return;
  send_message(requests_.descriptor(),
               {});  // A forked copy of this process may keep the pipe open.
  TEMP_FAILURE_RETRY(::waitpid(child_, nullptr, 0));
}

std::optional<std::string> SupervisorProcess::exchange(const std::string& request) const {
  if (!send_message(requests_.descriptor(), request)) return std::nullopt;
  return receive_message(answers_.descriptor());
}

}  // namespace snowflk::supervisor
