#include "tools/cli/demo/http_server.hpp"

#include "tests/catch.hpp"

namespace snowflk::tools {
namespace {

constexpr std::string_view kHost = "127.0.0.1:7100";
constexpr std::string_view kToken = "1234";

std::string head(std::string_view target, std::string_view more = "") {
  return "GET " + std::string{target} + " HTTP/1.1\r\nHost: 127.0.0.1:7100\r\n" +
         std::string{more} + "\r\n";
}

int judged(const std::string& text) {
  const auto request = parse_http(text);
  REQUIRE(request.has_value());
  const auto refusal = refused(*request, kHost, kToken);
  return refusal ? refusal->status : 200;
}

}  // namespace

TEST_CASE("a request has a path, a query, a host and an origin") {
  const auto request =
      parse_http(head("/do?token=1234&action=kill&node=2", "oRiGiN:  http://a\r\nX: y\r\n"));
  REQUIRE(request.has_value());
  CHECK(request->method == "GET");
  CHECK(request->path == "/do");
  CHECK(request->query.at("action") == "kill");
  CHECK(request->query.at("node") == "2");
  CHECK(request->host == kHost);
  CHECK(request->origin == "http://a");
}

TEST_CASE("the values of a query are decoded, and a broken escape is no request") {
  const auto request = parse_http(head("/set?key=%3Cb%3e+%26%3D&value=%00%ff"));
  REQUIRE(request.has_value());
  CHECK(request->query.at("key") == "<b> &=");
  CHECK(request->query.at("value") == std::string{"\0\xff", 2});
  for (const std::string_view target : {"/?a=%", "/?a=%4", "/?a=%4g", "/?a=%-1"}) {
    CHECK(!parse_http(head(target)));
  }
}

TEST_CASE("other bytes are no request") {
  for (const std::string_view text : {"", "\r\n\r\n", "GET\r\n\r\n", "GET / FTP/1.1\r\n\r\n",
                                      "GET x HTTP/1.1\r\n\r\n", "*1\r\n$4\r\nPING\r\n\r\n"}) {
    CHECK(!parse_http(text));
  }
  const std::string whole = head("/?token=1234&&=&a=b=c");
  for (std::size_t size = 0; size < whole.size(); ++size) {
    static_cast<void>(parse_http(std::string_view{whole}.substr(0, size)));
  }
}

TEST_CASE("only the page itself may ask, and only with the token") {
  CHECK(judged(head("/?token=1234")) == 200);
  CHECK(judged(head("/?token=1234", "Origin: http://127.0.0.1:7100\r\n")) == 200);
  CHECK(judged(head("/")) == 403);
  CHECK(judged(head("/?token=123")) == 403);
  CHECK(judged(head("/?token=1234", "Origin: http://example.com\r\n")) == 403);
  CHECK(judged(head("/?token=1234", "Origin: null\r\n")) == 403);
  // A website can have a name that leads to this machine.
  CHECK(judged("GET /?token=1234 HTTP/1.1\r\nHost: example.com:7100\r\n\r\n") == 403);
  CHECK(judged("GET /?token=1234 HTTP/1.1\r\n\r\n") == 403);
}

}  // namespace snowflk::tools
