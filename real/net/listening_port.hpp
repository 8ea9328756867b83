// A listening port, with one socket for each address that its host name resolves to.
//
// A machine's own name often resolves to loopback, because the Debian and Ubuntu installers put
// such a line in /etc/hosts. Other machines could then not connect, so the port can be rebound to
// the wildcard address.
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
  /// is unset, nothing is opened. If it does not resolve, binds the wildcard address if
  /// `may_bind_wildcard`, and fails otherwise.
  static Result<ListeningPort> start(const Address& address, Source source, Poller& poller,
                                     bool may_bind_wildcard = false);

  /// Enables or disables accepting connections. Initially enabled.
  void set_open(bool open);
  /// Pauses accepting until `end`. New connections wait in the listen backlog.
  void pause_until(Instant end);
  /// Refuses connections from now on.
  void close();
  /// Returns the next pending connection, if any.
  std::optional<Fd> accept(Instant now);
  void on_timer(Instant now);
  [[nodiscard]] Instant deadline() const { return paused_until_; }

  /// Whether the host is a name that resolves only to loopback addresses.
  [[nodiscard]] bool is_loopback_only_name() const { return loopback_only_name_; }
  /// Whether the port is bound to any non-loopback address.
  [[nodiscard]] bool is_exposed() const { return exposed_; }
  /// Rebinds to the wildcard address. On failure, tries to restore the previous sockets.
  Result<void> rebind_to_wildcard();

  /// The bound addresses, e.g. "127.0.0.1:7001, [::1]:7001".
  [[nodiscard]] std::string text() const;

 private:
  ListeningPort(Address address, Source source, Poller& poller)
      : address_(std::move(address)), poller_(&poller), source_(source) {}
  Result<void> listen(const std::vector<Endpoint>& endpoints);
  void update_poller();

  Address address_;
  Poller* poller_;
  Source source_;
  std::vector<Fd> sockets_;
  bool open_ = true;
  bool exposed_ = false;
  bool loopback_only_name_ = false;
  Instant paused_until_ = kNever;
  bool failure_logged_ = false;  // an accept() failure was logged since the last success
};

}  // namespace snowflk::real
