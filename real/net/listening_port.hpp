// A listening port: one socket for each address of its name.
//
// A host name often leads to the loopback of its own machine, because the installer of Debian and
// Ubuntu writes such a line into /etc/hosts. Then other machines could not connect, so the port can
// be widened to all addresses of the machine.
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
  /// After accepting has failed, for example because too many files are open, the port rests so
  /// long. Otherwise the loop would try again at once, for ever.
  static constexpr Duration kRest = seconds(1);

  /// Listens at all addresses of `address`. Fails if that is possible at none, or if a port is in
  /// use. The poller reports connections with `source`. `poller` outlives the value. If no
  /// address is given, the port stays closed. If the name does not resolve, it listens at all
  /// addresses of the machine if it `may_widen`, and fails otherwise.
  static Result<ListeningPort> start(const Address& address, Source source, Poller& poller,
                                     bool may_widen = false);

  /// Whether to take connections; true at the start.
  void set_open(bool open);
  /// Connections wait until `end`.
  void rest_until(Instant end);
  /// Refuses connections from now on.
  void close();
  /// The next connection; nothing if there is none now.
  std::optional<Fd> accept(Instant now);
  void on_time(Instant now);
  [[nodiscard]] Instant deadline() const { return rests_until_; }

  /// Whether the host is a name that leads only to the loopback.
  [[nodiscard]] bool is_narrow() const { return narrow_; }
  /// Whether it listens beyond the loopback.
  [[nodiscard]] bool is_exposed() const { return exposed_; }
  /// Listens at all addresses of the machine instead. If that fails, it goes on as before.
  Result<void> widen();

  /// "127.0.0.1:7001, [::1]:7001"
  [[nodiscard]] std::string text() const;

 private:
  ListeningPort(Address address, Source source, Poller& poller)
      : address_(std::move(address)), poller_(&poller), source_(source) {}
  Result<void> listen(const std::vector<Endpoint>& endpoints);
  void watch();

  Address address_;
  Poller* poller_;
  Source source_;
  std::vector<Fd> sockets_;
  bool open_ = true;
  bool exposed_ = false;
  bool narrow_ = false;
  Instant rests_until_ = kNever;
  bool told_ = false;  // that accepting fails; once, until it succeeds again
};

}  // namespace snowflk::real
