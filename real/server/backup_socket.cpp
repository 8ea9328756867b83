#include "real/server/backup_socket.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "core/machine/read_barrier.hpp"
#include "core/machine/reply.hpp"
#include "real/disk/file_table.hpp"
#include "real/os/log.hpp"
#include "real/server/in_process_client.hpp"

namespace snowflk::real {
namespace {

constexpr node::ClientId kBackupClient{InProcessClient::kFirstClientId - 1};
/// Beyond this, the oldest connection is closed, and its `backup` command asks again.
constexpr std::size_t kWaitingBackupsMax = 2;

Fd make_unix_socket() {
  return Fd{::socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
}

/// Calls bind() or connect() for the socket in the directory `path`, which is open as `directory`.
bool attach_backup_socket(decltype(&::connect) call, const Fd& socket, const std::string& path,
                          int directory) {
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  std::string name = path + "/" + kBackupSocketFile;
  if (name.size() >= sizeof address.sun_path) {
    name = "/proc/self/fd/" + std::to_string(directory) + "/" + kBackupSocketFile;
  }
  std::ranges::copy(name, address.sun_path);
  return call(socket.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
}

}  // namespace

BackupSocket::~BackupSocket() {
  if (listener_.open()) ::unlinkat(directory_.fd(), kBackupSocketFile, 0);
}

void BackupSocket::listen() {
  listener_.reset();
  ::unlinkat(directory_.fd(), kBackupSocketFile, 0);
  listener_ = make_unix_socket();
  // bind() gives the file the mode of the socket.
  const bool is_listening =
      listener_.open() && ::fchmod(listener_.get(), kFileMode) == 0 &&
      attach_backup_socket(::bind, listener_, directory_.path(), directory_.fd()) &&
      ::listen(listener_.get(), SOMAXCONN) == 0;
  const Result<void> added =
      is_listening ? poller_.add(listener_.get(), {.source = Source::backup})
                   : fail_errno("listen at " + directory_.path() + "/" + kBackupSocketFile);
  if (added) return;
  listener_.reset();
  log(LogLevel::warn, "{}. Until a restart, back up another member", added.error().text);
}

void BackupSocket::on_listener_ready(NodeInputSink& input_sink) {
  if (waiting_.size() == kWaitingBackupsMax) waiting_.erase(waiting_.begin());
  Fd connection{::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC)};
  if (!connection.open()) {
    // Drop the pending connections, which would otherwise keep the event loop spinning.
    if (errno != EAGAIN && errno != EINTR && errno != ECONNABORTED) listen();
    return;
  }
  last_request_.value += 1;
  waiting_.emplace(last_request_, std::move(connection));
  input_sink.step(node::ClientRequest{
      .client = kBackupClient, .request = last_request_, .command = machine::kReadBarrier});
}

void BackupSocket::after_step(const node::Effects& effects, LogIndex applied) {
  if (waiting_.empty()) return;
  for (const node::Reply& reply : effects.replies) {
    const auto found =
        reply.client == kBackupClient ? waiting_.find(reply.request) : waiting_.end();
    if (found == waiting_.end()) continue;
    const machine::ReplyValue value = machine::decode_reply(reply.reply).value().head();
    const std::string text = value.kind == machine::ReplyKind::ok
                                 ? std::to_string(applied.value)
                                 : std::string{as_text(value.bytes)};
    ::send(found->second.get(), text.data(), text.size(), MSG_NOSIGNAL);
    waiting_.erase(found);
  }
}

Result<LogIndex> ask_for_read_index(const std::string& path, Duration timeout) {
  const Fd directory{::open(path.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)};
  const Fd socket = make_unix_socket();
  if (!socket.open() || !attach_backup_socket(::connect, socket, path, directory.get())) {
    return fail_errno("connect to " + path + "/" + kBackupSocketFile);
  }
  pollfd readable{.fd = socket.get(), .events = POLLIN, .revents = 0};
  ::poll(&readable, 1, static_cast<int>(std::max<i64>(timeout.value / milliseconds(1).value, 0)));
  std::array<char, 512> buffer{};
  const ssize_t size = ::recv(socket.get(), buffer.data(), buffer.size(), 0);
  if (size <= 0) return fail("it does not answer");
  const char* const end = buffer.data() + size;
  LogIndex index;
  const auto [stop, error] = std::from_chars(buffer.data(), end, index.value);
  if (error == std::errc{} && stop == end) return index;
  return fail(std::string{buffer.data(), static_cast<std::size_t>(size)});
}

}  // namespace snowflk::real
