// The subset of HTTP/1.1 needed by the metrics endpoint and the live web viewer.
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
  std::string origin;  // the Origin header; empty if absent
};
struct HttpResponse {
  int status = 200;
  std::string type = "text/plain; charset=utf-8";
  std::string body = {};
};

/// Parses a request line and headers. Returns nullopt if they are malformed. Safe on arbitrary
/// input.
std::optional<HttpRequest> parse_http(std::string_view head);

/// The status line and headers, always with "Connection: close".
std::string format_response_head(const HttpResponse& response);

}  // namespace snowflk::real
