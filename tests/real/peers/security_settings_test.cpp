// Distinguishes security settings weaker than the cluster's from those that merely differ.
#include "real/peers/security_settings.hpp"

#include "tests/catch.hpp"
#include "tests/real/access/samples.hpp"

namespace snowflk::real::test {
namespace {

StatusReport guarded_by(const std::string& users, TlsMode clients = TlsMode::on,
                        TlsMode peers = TlsMode::on) {
  Config config;
  config.listen_clients = {"127.0.0.1", 1};
  config.tls_clients = clients;
  config.tls_peers = peers;
  return security_settings_of(config,
                              users.empty() ? Users{} : Users::parse(users, "users").value());
}

TEST_CASE("a node's security is too weak only if every member's is stricter") {
  const std::string readers = kThreeUsers + "default read nopass";
  const std::vector members{guarded_by(kThreeUsers, TlsMode::mutual), guarded_by(readers),
                            StatusReport{}};
  CHECK(describe_weaker_security(guarded_by(""), members)
            .contains("without a login are admin, not read"));
  CHECK(describe_weaker_security(guarded_by(readers, TlsMode::optional), members)
            .contains("tls_clients"));
  CHECK(describe_weaker_security(guarded_by(readers, TlsMode::on, TlsMode::off), members)
            .contains("tls_peers"));
  CHECK(describe_weaker_security(guarded_by(readers), members).empty());
  // An earlier version reports nothing.
  CHECK(describe_weaker_security(StatusReport{}, members).empty());
  CHECK(describe_weaker_security(guarded_by(""), std::span{members}.last(1)).empty());
}

TEST_CASE("a node with another password differs, but not one with another order of lines") {
  const std::string ann = "ann read " + kSesame + "\n";
  const std::vector members{guarded_by(ann + kThreeUsers),
                            guarded_by(kThreeUsers + ann, TlsMode::on, TlsMode::mutual),
                            guarded_by(kThreeUsers + "ann read " + kOther)};
  CHECK(describe_security_mismatch(members[0], members).empty());
  CHECK(describe_security_mismatch(members[1], members).empty());
  CHECK(describe_security_mismatch(members[2], members)
            .contains("different users, rights or passwords"));
}

}  // namespace
}  // namespace snowflk::real::test
