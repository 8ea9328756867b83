// Requests and responses of HTTP/1.1, as far as the metrics and the live page need them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace snowflk::real {

struct HttpRequest {
  std::string method;
  std::string path;                          // "/run"
  std::map<std::string, std::string> query;  // with %XX and + decoded
  std::string host;
  std::string origin;  // empty: the browser sent none
};
struct HttpResponse {
  int status = 200;
  std::string type = "text/plain; charset=utf-8";
  std::string body = {};
};

/// The request in `head`, which ends with an empty line. Nothing if it is none. Any bytes are
/// allowed.
std::optional<HttpRequest> parse_http(std::string_view head);

/// What is sent before the body. It announces that the connection closes afterwards.
std::string head_of(const HttpResponse& response);

}  // namespace snowflk::real
