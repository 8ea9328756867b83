#include "tools/cli/demo/http_server.hpp"

#include <poll.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <chrono>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "real/client/local_cluster.hpp"
#include "real/net/socket.hpp"
#include "tools/cli/base/lowered.hpp"

namespace snowflk::tools {
namespace {

constexpr std::size_t kHeadBytesMax = 8192;
constexpr int kLookForStopMilliseconds = 100;
/// Only one connection is served at a time, so none may take longer.
constexpr std::chrono::seconds kRequestTimeout{5};

std::string new_token() {
  u64 random[2] = {};
  const ssize_t got = ::getrandom(random, sizeof random, 0);
  SNOWFLK_ASSERT(got == static_cast<ssize_t>(sizeof random));
  return fmt::format("{:016x}{:016x}", random[0], random[1]);
}

/// The text up to `end`, which is taken off `rest` with it.
std::string_view take(std::string_view& rest, std::string_view end) {
  const std::size_t at = rest.find(end);
  const std::string_view taken = rest.substr(0, at);
  rest.remove_prefix(at == rest.npos ? rest.size() : at + end.size());
  return taken;
}

std::string_view reason_of(int status) {
  switch (status) {
    case 200: return "OK";
    case 400: return "Bad Request";
    case 403: return "Forbidden";
    case 404: return "Not Found";
    default: return "Error";
  }
}

using Clock = std::chrono::steady_clock;

void send_all(int connection, std::string_view text, Clock::time_point end) {
  while (!text.empty() && Clock::now() < end) {
    const ssize_t sent = ::send(connection, text.data(), text.size(), MSG_NOSIGNAL);
    if (sent <= 0) return;  // The browser has gone, or reads nothing.
    text.remove_prefix(static_cast<std::size_t>(sent));
  }
}

}  // namespace

std::optional<HttpRequest> parse_http(std::string_view head) {
  HttpRequest request;
  std::string_view first = take(head, "\r\n");
  request.method = take(first, " ");
  std::string_view target = take(first, " ");
  if (!first.starts_with("HTTP/1.") || !target.starts_with('/')) return std::nullopt;
  request.path = take(target, "?");
  while (!target.empty()) {
    std::string_view pair = take(target, "&");
    const std::string name{take(pair, "=")};
    request.query[name] = pair;
  }
  while (!head.empty()) {
    std::string_view line = take(head, "\r\n");
    if (line.empty()) break;
    const std::string name = lowered(take(line, ":"));
    while (line.starts_with(' ')) line.remove_prefix(1);
    if (name == "host") request.host = line;
    if (name == "origin") request.origin = line;
  }
  return request;
}

std::optional<HttpResponse> refused(const HttpRequest& request, std::string_view host,
                                    std::string_view token) {
  const auto forbid = [](std::string why) {
    return HttpResponse{.status = 403, .body = std::move(why) + "\n"};
  };
  if (request.host != host) return forbid("This page is only at the address that the demo prints.");
  if (!request.origin.empty() && request.origin != fmt::format("http://{}", host)) {
    return forbid("Other websites may not use this page.");
  }
  const auto given = request.query.find("token");
  if (given == request.query.end() || given->second != token) {
    return forbid("The token is missing or wrong: open the address that the demo prints.");
  }
  return std::nullopt;
}

real::Result<std::unique_ptr<HttpServer>> HttpServer::start(u16 first_port, Answer answer) {
  const auto ports = real::free_ports(first_port, 1);
  if (!ports) return std::unexpected{ports.error()};
  const auto endpoints = real::Endpoint::find({.host = "127.0.0.1", .port = ports->front()});
  if (!endpoints) return std::unexpected{endpoints.error()};
  auto listener = endpoints->front().listen();
  if (!listener) {
    return std::unexpected{real::system_failure("listen for the page", listener.error())};
  }
  return std::unique_ptr<HttpServer>(
      new HttpServer(std::move(*listener), ports->front(), std::move(answer)));
}

HttpServer::HttpServer(real::Fd listener, u16 port, Answer answer)
    : listener_(std::move(listener)),
      host_(fmt::format("127.0.0.1:{}", port)),
      token_(new_token()),
      answer_(std::move(answer)),
      thread_([this](const std::stop_token& stop) { serve(stop); }) {}

void HttpServer::serve(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    pollfd wait{.fd = listener_.get(), .events = POLLIN, .revents = 0};
    if (::poll(&wait, 1, kLookForStopMilliseconds) <= 0) continue;
    const real::Fd connection{::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC)};
    if (!connection.open()) continue;
    const timeval timeout{.tv_sec = 1, .tv_usec = 0};
    ::setsockopt(connection.get(), SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    ::setsockopt(connection.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    talk(connection.get());
  }
}

void HttpServer::talk(int connection) const {
  const Clock::time_point end = Clock::now() + kRequestTimeout;
  std::string head;
  char buffer[2048];
  while (head.find("\r\n\r\n") == head.npos) {
    const ssize_t got = ::recv(connection, buffer, sizeof buffer, 0);
    if (got <= 0 || head.size() > kHeadBytesMax || Clock::now() > end) return;
    head.append(buffer, static_cast<std::size_t>(got));
  }
  const auto request = parse_http(head);
  HttpResponse response{.status = 400, .body = "This is no HTTP request.\n"};
  if (request) {
    const auto refusal = refused(*request, host_, token_);
    response = refusal ? *refusal : answer_(*request);
  }
  send_all(
      connection,
      fmt::format("HTTP/1.1 {} {}\r\nContent-Type: {}\r\nContent-Length: {}\r\n"
                  "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n"
                  "X-Frame-Options: DENY\r\nReferrer-Policy: no-referrer\r\n"
                  "Connection: close\r\n\r\n",
                  response.status, reason_of(response.status), response.type, response.body.size()),
      end);
  send_all(connection, response.body, end);
}

}  // namespace snowflk::tools
