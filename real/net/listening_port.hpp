// A listening port, with one socket for each address that its host name resolves to.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/types.hpp"
#include "real/config/config.hpp"
#include "real/net/poller.hpp"
#include "real/net/socket.hpp"

namespace snowflk::real {

class ListeningPort {
 public:
  /// How long to pause after accept() fails, e.g. with EMFILE. Without a pause the event loop would
  /// spin.
  static constexpr Duration kAcceptRetryDelay = seconds(1);

  /// Listens on every address that `address` resolves to. Fails if none is available or a port is
  /// in use. `poller` reports connections under `source`, and must outlive the result. If `address`
  /// is unset, nothing is opened.
  static Result<ListeningPort> start(const Address& address, Source source, Poller& poller);

  /// Enables or disables accepting connections. Initially enabled.
  void set_open(bool open);
  /// Pauses accepting until `end`. New connections wait in the listen backlog.
  void pause_until(Instant end);
  /// Refuses connections from now on.
  void close() { sockets_.clear(); }
  /// Returns the next pending connection, if any.
  std::optional<Fd> accept(Instant now);
  void on_timer(Instant now);
  [[nodiscard]] Instant deadline() const { return paused_until_; }

  /// Whether the port is bound to any non-loopback address.
  [[nodiscard]] bool is_exposed() const { return exposed_; }

  /// The bound addresses, e.g. "127.0.0.1:7001, [::1]:7001".
  [[nodiscard]] std::string text() const;

 private:
  ListeningPort(Source source, Poller& poller) : poller_(&poller), source_(source) {}
  Result<void> listen(const std::vector<Endpoint>& endpoints);
  void update_poller();

  Poller* poller_;
  Source source_;
  std::vector<Fd> sockets_;
  bool open_ = true;
  bool exposed_ = false;
  Instant paused_until_ = kNever;
  bool failure_logged_ = false;  // an accept() failure was logged since the last success
};

}  // namespace snowflk::real
