// The parser of HTTP, and the limits of the server.
#include "real/http/http_server.hpp"
#include "tests/real/support.hpp"

namespace snowflk::real::test {
namespace {

std::string head(std::string_view target, std::string_view more = "") {
  return "GET " + std::string{target} + " HTTP/1.1\r\nHost: 127.0.0.1:7100\r\n" +
         std::string{more} + "\r\n";
}

struct Website {
  explicit Website(Duration timeout) {
    const auto echo = [](const HttpRequest& request) { return HttpResponse{.body = request.path}; };
    server = HttpServer::start({"127.0.0.1", port}, echo, timeout).value();
  }
  [[nodiscard]] std::string ask(const std::string& request) const {
    Plain client{port};
    client.send(request);
    REQUIRE(turn_until([] { ::usleep(1000); }, [&] { return client.receive(); }));
    return client.got;
  }
  u16 port = free_port();
  std::unique_ptr<HttpServer> server;
};

TEST_CASE("a request has a path, a query, a host and an origin") {
  const auto request =
      parse_http(head("/do?token=1234&action=kill&node=2", "oRiGiN:  http://a\r\nX: y\r\n"));
  REQUIRE(request.has_value());
  CHECK(request->method == "GET");
  CHECK(request->path == "/do");
  CHECK(request->query.at("action") == "kill");
  CHECK(request->query.at("node") == "2");
  CHECK(request->host == "127.0.0.1:7100");
  CHECK(request->origin == "http://a");
}

TEST_CASE("the values of a query are decoded, and a broken escape is not a request") {
  const auto request = parse_http(head("/set?key=%3Cb%3e+%26%3D&value=%00%ff"));
  REQUIRE(request.has_value());
  CHECK(request->query.at("key") == "<b> &=");
  CHECK(request->query.at("value") == std::string{"\0\xff", 2});
  for (const std::string_view target : {"/?a=%", "/?a=%4", "/?a=%4g", "/?a=%-1"}) {
    CHECK(!parse_http(head(target)));
  }
}

TEST_CASE("other bytes are not a request") {
  for (const std::string_view text : {"", "\r\n\r\n", "GET\r\n\r\n", "GET / FTP/1.1\r\n\r\n",
                                      "GET x HTTP/1.1\r\n\r\n", "*1\r\n$4\r\nPING\r\n\r\n"}) {
    CHECK(!parse_http(text));
  }
  const std::string whole = head("/?token=1234&&=&a=b=c");
  for (std::size_t size = 0; size < whole.size(); ++size) {
    static_cast<void>(parse_http(std::string_view{whole}.substr(0, size)));
  }
}

TEST_CASE("silent connections keep no request out, and a long or wrong request is refused") {
  const Website site{seconds(600)};
  std::list<Plain> silent;
  while (silent.size() < 3 * HttpServer::kConnectionsMax) silent.emplace_back(site.port);
  CHECK(site.ask(head("/a")).ends_with("\r\n\r\n/a"));
  CHECK(silent.front().receive());
  CHECK(site.ask("HEAD /a HTTP/1.1\r\n\r\n").ends_with("close\r\n\r\n"));
  CHECK(site.ask(head("/" + std::string(20'000, 'a'))).starts_with("HTTP/1.1 431 "));
  CHECK(site.ask("PING\r\n\r\n").starts_with("HTTP/1.1 400 "));
}

TEST_CASE("the deadline is for the whole request, however its bytes trickle") {
  const Website site{milliseconds(200)};
  Plain client{site.port};
  const auto trickle = [&] {
    ::send(client.fd(), "G", 1, MSG_NOSIGNAL);
    ::usleep(20'000);
  };
  REQUIRE(turn_until(trickle, [&] { return client.receive(); }));
  CHECK(client.got.starts_with("HTTP/1.1 408 "));
}

}  // namespace
}  // namespace snowflk::real::test
