// Which ports other machines may reach.
#include "real/access/exposure.hpp"

#include "tests/catch.hpp"
#include "tests/real/access/samples.hpp"

namespace snowflk::real::test {
namespace {

std::string exposure_error(ExposedPorts ports, const Config& config, const std::string& users) {
  const auto checked =
      check_exposure(ports, config, users.empty() ? Users{} : Users::parse(users, "users").value());
  return checked ? "" : checked.error().text;
}

TEST_CASE("an exposed client port needs a login or a client certificate") {
  Config config;
  CHECK(exposure_error({.metrics = true}, config, "").empty());
  CHECK(exposure_error({.clients = true}, config, kThreeUsers).empty());
  config.tls_clients = GENERATE(TlsMode::off, TlsMode::optional, TlsMode::on);
  CHECK(exposure_error({.clients = true}, config, "").contains("set users_file"));
  config.users_file = "users";
  CHECK(exposure_error({.clients = true}, config, kThreeUsers + "default read nopass")
            .contains("remove its nopass line"));
  config.tls_clients = TlsMode::mutual;
  CHECK(exposure_error({.clients = true}, config, "").empty());
}

TEST_CASE("an exposed peer port needs TLS, whatever protects the clients") {
  Config config;
  config.tls_clients = TlsMode::mutual;
  config.tls_peers = GENERATE(TlsMode::off, TlsMode::optional);
  CHECK(exposure_error({.peers = true}, config, kThreeUsers).contains("tls_peers to on"));
  CHECK(!allows_remote_peers(config));
  config.tls_peers = TlsMode::on;
  CHECK(exposure_error({.peers = true}, config, "").empty());
  CHECK(allows_remote_peers(config));
}

TEST_CASE("consent opens only the ports that it names") {
  Config config;
  constexpr ExposedPorts kBothPorts{.clients = true, .peers = true};
  CHECK(exposure_error({.peers = true}, config, "").ends_with("ALLOW_UNPROTECTED=peers)"));
  CHECK(exposure_error(kBothPorts, config, "").ends_with("ALLOW_UNPROTECTED=all)"));
  config.allow_unprotected = "peers";
  CHECK(exposure_error(kBothPorts, config, "").contains("port for clients"));
  CHECK(exposure_error(kBothPorts, config, kThreeUsers).empty());
  config.allow_unprotected = "clients";
  CHECK(exposure_error(kBothPorts, config, "").contains("port for peers"));
  CHECK(!exposure_error(kBothPorts, config, "").contains("port for clients"));
  config.allow_unprotected = "all";
  CHECK(exposure_error(kBothPorts, config, "").empty());
}

TEST_CASE("each open port without protection gets a warning") {
  Config config;
  const Users known = Users::parse(kThreeUsers, "users").value();
  CHECK(exposure_warnings({}, config, Users{}).empty());
  CHECK(exposure_warnings({.clients = true}, config, Users{}).at(0).contains("needs no password"));
  CHECK(exposure_warnings({.clients = true}, config, known).at(0).contains("unencrypted"));
  config.tls_peers = TlsMode::optional;
  CHECK(exposure_warnings({.peers = true}, config, known).size() == 1);
  config.tls_peers = config.tls_clients = TlsMode::on;
  CHECK(exposure_warnings({.clients = true, .peers = true}, config, known).empty());
}

}  // namespace
}  // namespace snowflk::real::test
