#include "sim/host/supervisor/supervisor.hpp"

#include <sys/socket.h>
#include <sys/wait.h>

#include <cstdlib>
#include <filesystem>

#include "sim/engine/state/pack.hpp"
#include "sim/host/os/linux.hpp"
#include "sim/host/supervisor/cluster/cluster.hpp"

namespace snowflk::host {
std::string_view guest_library();
}

namespace snowflk::supervisor {
namespace {

using sim::server::Request;
using sim::server::Response;

constexpr int kChannel = kSharedFile + 1;  // in the supervisor

bool send_message(int channel, const std::string& message) {
  const std::string framed = std::string{bytes_of(message.size())} + message;
  for (std::string_view rest = framed; !rest.empty();) {
    const ssize_t count = ::send(channel, rest.data(), rest.size(), MSG_NOSIGNAL);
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
    const ssize_t count = ::recv(channel, buffer.data(), buffer.size(), 0);
    if (count == 0 || (count < 0 && (errno != EINTR || Tracer::is_orphaned()))) return std::nullopt;
    framed.append(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  }
  return framed.substr(sizeof(u64));
}

Response limit_response(const Request& request, std::string text) {
  return {request.now, {{.kind = Report::Kind::limit, .text = std::move(text)}}};
}

/// Leaves only the channel open, and keeps a terminal's signals away from the programs.
void detach(int channel) {
  os::become_supervisor();
  ::setsid();
  if (channel != kChannel) ::dup3(channel, kChannel, O_CLOEXEC);
  os::close_files_from(kChannel + 1);
  for (const int descriptor : {STDERR_FILENO, kChannel}) ::fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  // These only keep their numbers occupied.
  for (const int descriptor : {STDIN_FILENO, STDOUT_FILENO, kSharedFile}) {
    ::dup3(kChannel, descriptor, O_CLOEXEC);
  }
}

[[noreturn]] void serve_requests(const sim::server::Setup& setup) {
  std::optional<Cluster> cluster;  // It is never destroyed, because its parts refer to each other.
  while (const auto message = receive_message(kChannel)) {
    const auto request = unpack<Request>(*message);
    Response response;
    try {
      // NOLINTNEXTLINE(concurrency-mt-unsafe): the process has one thread.
      const char* const home = std::getenv("HOME");
      if (!cluster) {
        cluster.emplace(setup, SystemImage{setup.nodes, std::filesystem::current_path(),
                                           home == nullptr ? "/" : home, host::guest_library()});
      }
      response = cluster->run(request);
    } catch (const Orphaned&) {
      break;
    } catch (const std::exception& error) {
      response = limit_response(request, error.what());
    }
    if (!send_message(kChannel, pack(response))) break;
  }
  if (cluster) cluster->kill_everything();
  ::_exit(0);
}

class SupervisorProcess final : public sim::server::SupervisorLink {
 public:
  explicit SupervisorProcess(const sim::server::Setup& setup) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) return;
    channel_ = RealFile{ends[0]};
    const RealFile other_end{ends[1]};
    os::claim_core();
    process_ = ::fork();
    if (process_ != 0) return;
    detach(other_end.descriptor());
    serve_requests(setup);
  }
  SupervisorProcess(const SupervisorProcess&) = delete;
  SupervisorProcess& operator=(const SupervisorProcess&) = delete;
  ~SupervisorProcess() override {
    if (process_ <= 0) return;
    ::shutdown(channel_.descriptor(), SHUT_RDWR);
    TEMP_FAILURE_RETRY(::waitpid(process_, nullptr, 0));
  }

  Response exchange(const Request& request) override {
    const auto message = send_message(channel_.descriptor(), pack(request))
                             ? receive_message(channel_.descriptor())
                             : std::nullopt;
    return message ? unpack<Response>(*message)
                   : limit_response(request, "the supervisor has not started, or was killed");
  }

 private:
  RealFile channel_;
  pid_t process_ = -1;
};

}  // namespace

std::unique_ptr<sim::server::SupervisorLink> start_supervisor(const sim::server::Setup& setup) {
  return std::make_unique<SupervisorProcess>(setup);
}

}  // namespace snowflk::supervisor
