#include "real/net/listening_port.hpp"

#include <algorithm>

#include "real/os/log.hpp"

namespace snowflk::real {

Result<ListeningPort> ListeningPort::start(const Address& address, Source source, Poller& poller) {
  ListeningPort port{source, poller};
  if (!address.is_set()) return port;
  const auto endpoints = Endpoint::find(address);
  if (!endpoints) {
    return fail("cannot listen at " + text_of(address) + ": " + endpoints.error().text);
  }
  if (auto listening = port.listen(*endpoints); !listening) {
    return std::unexpected{listening.error()};
  }
  return port;
}

Result<void> ListeningPort::listen(const std::vector<Endpoint>& endpoints) {
  std::vector<Fd> sockets;
  int last_errno = 0;
  for (const Endpoint& endpoint : endpoints) {
    auto fd = endpoint.listen(endpoints.size() > 1);
    if (fd) {
      sockets.push_back(std::move(*fd));
      continue;
    }
    // Skip addresses that this machine does not have, e.g. if IPv6 is disabled.
    last_errno = fd.error();
    if (last_errno != EADDRNOTAVAIL && last_errno != EAFNOSUPPORT) {
      return fail_errno("listen at " + endpoint.text(), last_errno);
    }
  }
  if (sockets.empty()) return fail_errno("listen at " + endpoints.front().text(), last_errno);
  for (const Fd& fd : sockets) {
    if (auto added = poller_->add(fd.get(), {.source = source_}); !added) return added;
  }
  sockets_ = std::move(sockets);
  exposed_ = !std::ranges::all_of(endpoints, &Endpoint::is_loopback);
  update_poller();
  return {};
}

void ListeningPort::update_poller() {
  const bool accepting = open_ && paused_until_ == kNever;
  for (const Fd& fd : sockets_) poller_->change(fd.get(), {.source = source_}, accepting, false);
}

void ListeningPort::set_open(bool open) {
  open_ = open;
  update_poller();
}

std::optional<Fd> ListeningPort::accept(Instant now) {
  for (const Fd& listener : sockets_) {
    int error = 0;
    auto fd = accept_one(listener.get(), error);
    if (fd) {
      failure_logged_ = false;
      return fd;
    }
    if (error == 0) continue;
    if (!failure_logged_) {
      log(LogLevel::warn, "{}; retrying every second",
          system_failure("accept connections at " + text(), error).text);
    }
    failure_logged_ = true;
    pause_until(now + kAcceptRetryDelay);
    return std::nullopt;
  }
  return std::nullopt;
}

void ListeningPort::on_timer(Instant now) {
  if (now >= paused_until_) pause_until(kNever);
}

void ListeningPort::pause_until(Instant end) {
  paused_until_ = end;
  update_poller();
}

std::string ListeningPort::text() const {
  std::string text;
  for (const Fd& fd : sockets_) text += (text.empty() ? "" : ", ") + local_address_text(fd.get());
  return text;
}

}  // namespace snowflk::real
