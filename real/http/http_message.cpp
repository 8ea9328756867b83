#include "real/http/http_message.hpp"

#include <charconv>

#include <fmt/format.h>

#include "core/kv/command_table.hpp"

namespace snowflk::real {
namespace {

/// Returns the text before `delimiter`, and removes both from `rest`.
std::string_view take_until(std::string_view& rest, std::string_view delimiter) {
  const std::size_t at = rest.find(delimiter);
  const std::string_view prefix = rest.substr(0, at);
  rest.remove_prefix(at == rest.npos ? rest.size() : at + delimiter.size());
  return prefix;
}

/// Returns nullopt if a % is not followed by two hex digits.
std::optional<std::string> percent_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '%') {
      decoded += text[at] == '+' ? ' ' : text[at];
      continue;
    }
    const std::string_view digits = text.substr(at + 1, 2);
    u8 byte = 0;
    const auto parse_result =
        std::from_chars(digits.data(), digits.data() + digits.size(), byte, 16);
    if (parse_result.ptr - digits.data() != 2) return std::nullopt;
    decoded += static_cast<char>(byte);
    at += 2;
  }
  return decoded;
}

std::string_view reason_phrase(int status) {
  switch (status) {
    case 200: return "OK";
    case 400: return "Bad Request";
    case 403: return "Forbidden";
    case 404: return "Not Found";
    case 405: return "Method Not Allowed";
    case 408: return "Request Timeout";
    case 431: return "Request Header Fields Too Large";
    case 503: return "Service Unavailable";
    default: return "Error";
  }
}

}  // namespace

std::optional<HttpRequest> parse_http(std::string_view head) {
  HttpRequest request;
  std::string_view request_line = take_until(head, "\r\n");
  request.method = take_until(request_line, " ");
  std::string_view target = take_until(request_line, " ");
  if (!request_line.starts_with("HTTP/1.") || !target.starts_with('/')) return std::nullopt;
  request.path = take_until(target, "?");
  while (!target.empty()) {
    std::string_view pair = take_until(target, "&");
    const std::string name{take_until(pair, "=")};
    auto value = percent_decoded(pair);
    if (!value) return std::nullopt;
    request.query[name] = std::move(*value);
  }
  while (!head.empty()) {
    std::string_view line = take_until(head, "\r\n");
    if (line.empty()) break;
    const Bytes name = as_bytes(take_until(line, ":"));
    while (line.starts_with(' ')) line.remove_prefix(1);
    if (kv::equals_ignore_case(name, "host")) request.host = line;
    if (kv::equals_ignore_case(name, "origin")) request.origin = line;
  }
  return request;
}

std::string format_response_head(const HttpResponse& response) {
  return fmt::format(
      "HTTP/1.1 {} {}\r\nContent-Type: {}\r\nContent-Length: {}\r\n"
      "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n"
      "X-Frame-Options: DENY\r\nReferrer-Policy: no-referrer\r\n"
      "Connection: close\r\n\r\n",
      response.status, reason_phrase(response.status), response.type, response.body.size());
}

}  // namespace snowflk::real
