// Which peers get a link when TLS is on, or optional.
#include <list>

#include "tests/real/access/samples.hpp"
#include "tests/real/peers/station.hpp"

namespace snowflk::real::test {
namespace {

/// Node 2 dials node 1.
struct TwoStations {
  TwoStations() {
    secure(one, TlsMode::on, make_test_tls_files(authority.path(), 7, 1));
    secure(two, TlsMode::on, make_test_tls_files(authority.path(), 7, 2));
  }
  /// A real node would not start with a wrong certificate.
  static void secure(Station& station, TlsMode mode, const TlsFiles& files) {
    station.config.tls_peers = mode;
    station.secrets.tls = TlsContext::load(files).value();
  }
  template <class Enough>
  bool run_until(Enough enough) {
    return turn_until(
        [&] {
          one.turn();
          two.turn();
        },
        enough);
  }
  bool link() {
    return run_until([&] { return one.links->is_up({2}) && two.links->is_up({1}); });
  }

  Scratch authority;
  std::vector<u16> ports = three_ports();
  Station one{NodeId{1}, ports, seconds(600)};
  Station two{NodeId{2}, ports, seconds(600)};
};

TEST_CASE("a peer with a wrong certificate, or none, never reaches the core") {
  TwoStations both;
  const bool dials = GENERATE(true, false);
  Station& wrong = dials ? both.two : both.one;
  const Station& judge = dials ? both.one : both.two;
  const u32 id = wrong.config.options.self.value;
  const std::string& own = both.authority.path();
  const Scratch foreign;
  TlsFiles files;
  SECTION("no certificate") {}
  SECTION("another cluster") { files = make_test_tls_files(own, 8, id); }
  SECTION("another member") { files = make_test_tls_files(own, 7, 3); }
  SECTION("expired") { files = make_test_tls_files(own, 7, id, -1); }
  SECTION("another CA") { files = make_test_tls_files(foreign.path(), 7, id); }
  SECTION("a client") { files = issue_certificate(own, {.name = "client"}).value(); }
  files.ca = own + "/ca.crt";
  TwoStations::secure(wrong, TlsMode::on, files);
  CHECK(both.run_until(
      [&] { return judge.links->handshakes_refused() >= 2 || !judge.core.told.empty(); }));
  CHECK(judge.core.told.empty());
}

TEST_CASE("a node that requires TLS has no link to one without it") {
  TwoStations both;
  (GENERATE(true, false) ? both.one : both.two).config.tls_peers = TlsMode::off;
  const Instant end = monotonic_now() + milliseconds(400);
  both.run_until([&] { return monotonic_now() > end; });
  CHECK(both.one.core.told.empty());
  CHECK(both.two.core.told.empty());
}

TEST_CASE("a node with optional TLS has a link to any other, with TLS if that has it") {
  TwoStations both;
  const TlsMode other = GENERATE(TlsMode::off, TlsMode::optional, TlsMode::on);
  both.one.config.tls_peers = other;
  both.two.config.tls_peers = TlsMode::optional;
  if (GENERATE(true, false)) std::swap(both.one.config.tls_peers, both.two.config.tls_peers);
  REQUIRE(both.link());
  CHECK(both.one.links->link_to({2})->stream.is_plaintext() == (other == TlsMode::off));
}

TEST_CASE("a link outlasts a new certificate, but not the removal of its CA") {
  TwoStations both;
  const Scratch next;
  REQUIRE(both.link());
  for (const bool stays : {true, false}) {
    TwoStations::secure(both.one, TlsMode::on,
                        make_test_tls_files((stays ? both.authority : next).path(), 7, 1));
    both.one.links->on_secrets_reloaded();
    both.one.turn();
    CHECK(both.one.links->is_up({2}) == stays);
  }
}

TEST_CASE("silent connections at the peer port keep no member out") {
  TwoStations both;
  std::list<Plain> silent;
  while (silent.size() < 2 * both.one.config.limits.non_member_connections_max) {
    silent.emplace_back(both.ports[0]);
  }
  CHECK(both.link());
  CHECK(both.run_until([&] { return silent.front().receive(); }));
}

}  // namespace
}  // namespace snowflk::real::test
