// Authentication and authorization on the client port.
#include "tests/real/access/samples.hpp"
#include "tests/real/counter.hpp"

namespace snowflk::real::test {
namespace {

struct GuardedCounter : Counter {
  GuardedCounter() {
    config.users_file = "users";
    set_users(kThreeUsers);
  }
  void set_users(const std::string& text) {
    secrets.users = Users::parse(text, "users").value();
    clients->on_secrets_reloaded();
  }
  /// The replies to the pipelined `requests`, on a new connection.
  std::string replies(const std::string& requests) {
    Plain client{port()};
    client.send(requests + "\r\n");
    client.end_input();
    REQUIRE(
        turn_until([&] { turn(); }, [&] { return client.receive() || !core.requests.empty(); }));
    return client.got;
  }
};

const std::string kNoAuthReply = "-NOAUTH Authentication required.\r\n";

TEST_CASE("before a login, each command but four is refused") {
  GuardedCounter port;
  for (const kv::CommandSpec& spec : kv::command_table().rows()) {
    std::string request{spec.name};
    if (request == "auth" || request == "hello" || request == "quit" || request == "reset") {
      continue;
    }
    for (int word = 1; word < std::abs(spec.arity); ++word) request += " 1";
    CHECK(port.replies(request) == kNoAuthReply);
  }
  CHECK(port.replies("MULTI") == kNoAuthReply);
  CHECK(port.replies("HELLO 3").starts_with("-NOAUTH HELLO must be called"));
  CHECK(port.replies("*11") == "-ERR Protocol error: unauthenticated multibulk length\r\n");
  CHECK(port.replies("*1\r\n$16385") == "-ERR Protocol error: unauthenticated bulk length\r\n");
}

TEST_CASE("a login counts for the requests behind it, and a wrong one changes nothing") {
  GuardedCounter port;
  const std::string wrong = "-WRONGPASS invalid username-password pair or user is disabled.\r\n";
  CHECK(port.replies("AUTH reader other\nPING") == wrong + kNoAuthReply);
  CHECK(port.replies("AUTH sesame\nPING") == wrong + kNoAuthReply);
  CHECK(port.replies("AUTH reader sesame\nPING\nRESET\nPING") ==
        "+OK\r\n+PONG\r\n+RESET\r\n" + kNoAuthReply);
  CHECK(port.replies("HELLO 3 AUTH reader \"\"\nPING") == wrong + kNoAuthReply);
  const std::string said =
      port.replies("HELLO 3 AUTH reader sesame\nAUTH boss sesame\nCLIENT INFO");
  CHECK(said.starts_with("%7\r\n"));
  CHECK(said.contains(wrong));
  CHECK(said.contains(" user=reader "));
  CHECK(port.replies(R"(AUTH reader "sesame\x00")") == wrong);
  CHECK(port.clients->counters().logins_refused == 5);
}

TEST_CASE("each command needs its permission") {
  const auto is_denied = [](const std::string& login, const std::string& request) {
    GuardedCounter port;
    const std::string said = port.replies("AUTH " + login + "\n" + request);
    CHECK((said.starts_with("+OK") || !port.core.requests.empty()));
    return said.contains("-NOPERM ") && port.core.requests.empty();
  };
  for (const char* read : {"GET k", "SNOWFLK.CALL 1 1 GET k", "ROLE", "RAFT.STATUS", "CLIENT ID"}) {
    CHECK(!is_denied("reader sesame", read));
  }
  for (const char* write :
       {"SET k v", "GETDEL k", "SNOWFLK.CALL 1 1 DEL k", "SNOWFLK.SESSION OPEN"}) {
    CHECK(is_denied("reader sesame", write));
    CHECK(!is_denied("writer sesame", write));
  }
  CHECK(!is_denied("reader sesame", "MULTI\nGET k\nEXEC"));
  CHECK(is_denied("reader sesame", "MULTI\nGET k\nDEL k\nEXEC"));
  for (const char* admin : {"RAFT.CHANGE REMOVE 2", "RAFT.TRANSFER", "RAFT.GIVEUP 2",
                            "RAFT.REPLACE 2 2", "RAFT.STATUS NEWCOMER", "BGREWRITEAOF",
                            "CONFIG GET *", "CLIENT KILL ID 9", "CLIENT LIST"}) {
    CHECK(is_denied("writer sesame", admin));
    CHECK(!is_denied("boss other", admin));
  }
  CHECK(GuardedCounter{}
            .replies("AUTH writer sesame\nSNOWFLK.CALL 1 1 RAFT.GIVEUP 2")
            .contains("-ERR "));
}

TEST_CASE("new permissions apply to open connections, and a new password closes them") {
  GuardedCounter port;
  Plain client{port.port()};
  client.send("AUTH writer sesame\n");
  REQUIRE(port.gets(client, "+OK\r\n"));
  port.set_users("default read nopass\nwriter read " + kSesame);
  client.send("DEL k\n");
  CHECK(port.gets(client,
                  "+OK\r\n-NOPERM this user has no permissions to run the 'del' command\r\n"));
  CHECK(port.replies("PING\nDEL k").starts_with("+PONG\r\n-NOPERM"));
  port.set_users("writer read " + kOther);
  CHECK(port.closes(client));
  CHECK(port.replies("AUTH writer sesame").starts_with("-WRONGPASS"));
}

TEST_CASE("a connection without a login gives way to a new one, and ends at login_timeout") {
  GuardedCounter port;
  port.config.limits.connections_max = 2;
  port.config.limits.login_timeout = seconds(600);
  Plain user{port.port()};
  user.send("AUTH reader sesame\n");
  REQUIRE(port.gets(user, "+OK\r\n"));
  Plain first{port.port()};
  Plain second{port.port()};
  CHECK(port.closes(first));
  CHECK(!second.receive());
  port.config.limits.login_timeout = milliseconds(50);
  CHECK(port.closes(second));
  CHECK(!user.receive());
}

TEST_CASE("a login that waits too long gets an error after which libraries ask another node") {
  GuardedCounter port;
  port.config.limits.login_timeout = milliseconds(200);
  std::string guesses;
  for (int count = 0; count < 15; ++count) guesses += "AUTH reader wrong\n";
  CHECK(port.replies(guesses + "AUTH reader sesame").contains("-LOADING "));
}

TEST_CASE("a password guesser cannot evade the delay, and delays only its own address and name") {
  const Users users = Users::parse(kThreeUsers, "users").value();
  Logins logins{users};
  const auto admitted = [&](Duration since) {
    std::vector<u64> clients;
    for (const auto& verdict : logins.poll_results(Instant{0} + since)) {
      if (verdict.user) clients.push_back(verdict.client);
    }
    return clients;
  };
  logins.submit_login(1, "a", "reader", "sesame");
  CHECK(admitted({}).empty());  // The event loop does not block on password hashing.
  REQUIRE(turn_until([] { ::usleep(1000); }, [&] { return !admitted({}).empty(); }));
  logins.submit_login(2, "a", "reader", "guess");
  CHECK(admitted({}).empty());
  logins.forget(2);
  for (u64 pooled = 10; pooled < 70; ++pooled) logins.submit_login(pooled, "a", "reader", "old");
  logins.submit_login(4, "a", "reader", "sesame");
  logins.submit_login(5, "b", "reader", "sesame");
  logins.submit_login(6, "a", "writer", "sesame");
  CHECK(admitted({}) == std::vector<u64>{5, 6});
  CHECK(admitted(Logins::kFailedLoginDelay).empty());
  CHECK(admitted(Logins::kFailedLoginDelay * 2) == std::vector<u64>{4});
  CHECK(logins.deadline() == kNever);
}

TEST_CASE("guesses at one name from many addresses do not hold up the first login of another") {
  const Users users = Users::parse(kThreeUsers, "users").value();
  Logins logins{users};
  for (u64 client = 2; client < 50; ++client) {
    logins.submit_login(client, std::to_string(client), "reader", "guess");
  }
  logins.submit_login(1, "a", "boss", "other");
  std::vector<u64> answered;
  Instant time{0};
  const auto turn = [&] {
    time = time + Logins::kFailedLoginDelay;
    for (const auto& verdict : logins.poll_results(time)) answered.push_back(verdict.client);
    ::usleep(1000);
  };
  REQUIRE(turn_until(turn, [&] { return answered.size() >= 2; }));
  CHECK(answered == std::vector<u64>{2, 1});
}

TEST_CASE("a password that is replaced during its check is refused") {
  Users users = Users::parse("ann read " + kSesame, "users").value();
  Logins logins{users};
  logins.submit_login(1, "a", "ann", "sesame");
  auto verdicts = logins.poll_results(Instant{0});
  users = Users::parse("ann read " + kOther, "users").value();
  REQUIRE(
      turn_until([&] { verdicts = logins.poll_results(Instant{0} + Logins::kFailedLoginDelay); },
                 [&] { return !verdicts.empty(); }));
  CHECK(!verdicts.front().user);
}

TEST_CASE("a mutual TLS port serves a client only while it trusts the client's certificate") {
  const Scratch own;
  const Scratch next;
  GuardedCounter port;
  port.set_users("default admin nopass");
  port.config.tls_clients = TlsMode::mutual;
  const TlsFiles files = make_test_tls_files(own.path(), 1, 1);
  port.secrets.tls = TlsContext::load(files).value();
  CHECK(port.replies("DEL k") == "-DENIED this port takes only TLS connections\r\n");

  const bool has_client_certificate = GENERATE(true, false);
  TlsSession tls{
      TlsContext::load(has_client_certificate ? files : TlsFiles{.ca = files.ca}).value(),
      {.is_client = true}};
  Plain client{port.port()};
  TlsSession::Buffer said;
  const auto talk = [&] {
    TlsSession::Buffer wire;
    const bool was_established = tls.is_established();
    tls.decrypt(as_bytes(std::exchange(client.got, {})), said, wire);
    if (tls.is_established() && !was_established) tls.encrypt(as_bytes("PING\n"), wire);
    if (!wire.empty()) client.send(wire);
    port.turn();
  };
  REQUIRE(turn_until(talk, [&] { return client.receive() || !said.empty(); }));
  CHECK(as_text(said) == (has_client_certificate ? "+PONG\r\n" : ""));
  port.secrets.tls = TlsContext::load(make_test_tls_files(next.path(), 1, 1)).value();
  port.clients->on_secrets_reloaded();
  CHECK(port.closes(client));
}

}  // namespace
}  // namespace snowflk::real::test
