// Users files and certificates, and the error messages for invalid ones.
#include <fstream>

#include "tests/real/access/samples.hpp"
#include "tests/real/support.hpp"

namespace snowflk::real::test {
namespace {

TEST_CASE("a hash has a salt of its own, and accepts only its password") {
  const PasswordHash hash = PasswordHash::make("sesame").value();
  CHECK(hash != PasswordHash::make("sesame").value());
  CHECK(PasswordHash::parse(hash.text()) == hash);
  CHECK(hash.matches_password("sesame"));
  CHECK(!hash.matches_password("sesam"));
  CHECK(!PasswordHash::parse("scrypt:40" + kSesame.substr(9)));
  CHECK(parse_password("\xef\xbb\xbf two words \r\nmore", "file") == std::string{" two words "});
  CHECK(!parse_password("\nsecond", "file"));
  CHECK(!parse_password(std::string(kPasswordBytesMax + 1, 'a'), "file"));
}

TEST_CASE("an invalid line of users is reported by its number, and is not quoted") {
  const std::string first = "# People\r\n\r\nann\tread  " + kSesame + " # since May\r\n";
  CHECK(Users::parse(first, "users").value().find("ann")->rights == Rights::read);
  CHECK(!Users::parse("# nobody\n", "users"));
  for (const std::string& line : std::vector<std::string>{
           "sesame", "bob read sesame", "bob sesame " + kOther, "bob read nopass",
           "ann read " + kOther, "sesame! read " + kOther}) {
    const auto read = Users::parse(first + line, "users");
    REQUIRE(!read);
    CHECK(read.error().text.starts_with("users:4: "));
    CHECK(!read.error().text.contains("sesame"));
  }
}

TEST_CASE("a node refuses a certificate that its peers would refuse, and keeps the old one") {
  const Scratch own;
  const Scratch foreign;
  Config config;
  config.options.cluster = {7};
  config.options.self = {1};
  config.tls = make_test_tls_files(own.path(), 7, 1, 9);
  REQUIRE(finalize_tls_config(config));
  Secrets secrets;
  REQUIRE(secrets.read(config));
  const i64 expires_at = secrets.certificate_expiry;
  const auto refuses = [&](const TlsFiles& files, std::string_view why) {
    config.tls = files;
    const auto read = secrets.read(config);
    return !read && read.error().text.contains(why) &&
           secrets.tls.value().expires_at() == expires_at;
  };
  const TlsFiles good = config.tls;
  const TlsFiles other = make_test_tls_files(foreign.path(), 7, 1);
  CHECK(refuses({good.cert, other.key, good.ca}, "is not the key of"));
  CHECK(refuses({good.cert, good.key, other.ca}, "fails verification against the CA file"));
  CHECK(refuses({good.key, good.key, good.ca}, "has no certificate"));
  CHECK(refuses({good.cert, good.cert, good.ca}, "has no private key"));
  CHECK(refuses(make_test_tls_files(own.path(), 7, 2), "names node 2 of cluster 7"));
  CHECK(refuses(make_test_tls_files(own.path(), 8, 1), "names node 1 of cluster 8"));
  CHECK(refuses(make_test_tls_files(own.path(), 7, 1, -1), "expired at"));
  std::ofstream{other.ca, std::ios::app} << "-----BEGIN CERTIFICATE-----\nMIIB";
  CHECK(refuses(other, "has a damaged certificate"));
}

TEST_CASE("a client checks the host in the certificate of a node") {
  const Scratch own;
  const TlsContext context = TlsContext::load(make_test_tls_files(own.path(), 7, 1)).value();
  const auto matches_password = [&](const std::string& host) {
    TlsSession client{context, {.is_client = true, .host = host}};
    TlsSession server{context, {}};
    TlsSession::Buffer wire;
    TlsSession::Buffer data;
    for (TlsSession* next : {&client, &server, &client}) {
      next->decrypt(std::exchange(wire, {}), data, wire);
    }
    return client.is_established();
  };
  for (const char* host : {"localhost", "127.0.0.1", "::1"}) CHECK(matches_password(host));
  for (const char* host : {"node1", "127.0.0.2"}) CHECK(!matches_password(host));
}

TEST_CASE("half a configuration of TLS or users is refused") {
  for (const char* text :
       {"tls_key: k", "tls_peers: optional", "{tls_cert: c, tls_key: k}", "users_file: ''"}) {
    Config config;
    REQUIRE(read_yaml(config, text, "node.yml"));
    CHECK(!finalize_tls_config(config));
  }
}

TEST_CASE("an appended CA is trusted or refused, and never skipped") {
  const Scratch own;
  const Scratch other;
  TlsFiles files = make_test_tls_files(own.path(), 7, 1);
  const std::string first = read_text_file(make_test_tls_files(other.path(), 7, 1).ca).value();
  const std::string second = read_text_file(files.ca).value();
  files.ca = own.path() + "/both";
  const auto outcome_of = [&](const std::string& appended) {
    std::ofstream{files.ca} << first << appended;
    const auto context = TlsContext::load(files);
    return context ? context->verification_error() : context.error().text;
  };
  const auto with_lines = [&](const std::string& begin, const std::string& end) {
    std::string text = begin;
    for (const char letter : second) text += letter == '\n' ? end + begin : std::string{letter};
    return text;
  };
  CHECK(outcome_of(with_lines("  ", "\n")).empty());
  CHECK(outcome_of(with_lines("\t", "\r\n")).empty());
  CHECK(outcome_of(with_lines("", "\r")).empty());
  CHECK(outcome_of("\xef\xbb\xbf" + second).empty());
  CHECK(outcome_of(with_lines("# ", "\n")).contains("issuer"));
  for (const std::string& wrong :
       {with_lines("> ", "\n"), with_lines("", "\\n"), second.substr(1), second.substr(30)}) {
    CHECK(outcome_of(wrong).starts_with(files.ca + " has a "));
  }
}

}  // namespace
}  // namespace snowflk::real::test
