#include "tools/cli/demo/page_server.hpp"

#include "tests/catch.hpp"

namespace snowflk::host::cli {
namespace {

constexpr std::string_view kHost = "127.0.0.1:7100";
constexpr std::string_view kToken = "1234";

std::string head(std::string_view target, std::string_view more = "") {
  return "GET " + std::string{target} + " HTTP/1.1\r\nHost: 127.0.0.1:7100\r\n" +
         std::string{more} + "\r\n";
}

int judged(const std::string& text) {
  const auto request = real::parse_http(text);
  REQUIRE(request.has_value());
  const auto refusal = host::cli::check_access(*request, kHost, kToken);
  return refusal ? refusal->status : 200;
}

}  // namespace

TEST_CASE("only the page itself may ask, and only with the token") {
  CHECK(judged(head("/?token=1234")) == 200);
  CHECK(judged(head("/?token=1234", "Origin: http://127.0.0.1:7100\r\n")) == 200);
  CHECK(judged(head("/")) == 403);
  CHECK(judged(head("/?token=123")) == 403);
  CHECK(judged(head("/?token=1234", "Origin: http://example.com\r\n")) == 403);
  CHECK(judged(head("/?token=1234", "Origin: null\r\n")) == 403);
  // DNS rebinding: a website's host name may resolve to this machine.
  CHECK(judged("GET /?token=1234 HTTP/1.1\r\nHost: example.com:7100\r\n\r\n") == 403);
  CHECK(judged("GET /?token=1234 HTTP/1.1\r\n\r\n") == 403);
}

}  // namespace snowflk::host::cli
