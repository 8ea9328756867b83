#include "tools/cli/demo/http_server.hpp"

#include <poll.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/time.h>

#include <charconv>
#include <chrono>

#include <fmt/format.h>

#include "core/base/assert.hpp"
#include "real/net/socket.hpp"
#include "tools/cli/base/lowered.hpp"

namespace snowflk::tools {
namespace {

constexpr std::size_t kHeadBytesMax = 8192;
constexpr int kLookForStopMilliseconds = 100;
/// A browser opens so many connections to one server.
constexpr unsigned kHttpThreads = 6;
/// For reading a request, and again for sending its answer.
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

/// Nothing: a % is not followed by two hexadecimal digits.
std::optional<std::string> percent_decoded(std::string_view text) {
  std::string decoded;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '%') {
      decoded += text[at] == '+' ? ' ' : text[at];
      continue;
    }
    const std::string_view digits = text.substr(at + 1, 2);
    u8 byte = 0;
    const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), byte, 16);
    if (read.ptr - digits.data() != 2) return std::nullopt;
    decoded += static_cast<char>(byte);
    at += 2;
  }
  return decoded;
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
    auto value = percent_decoded(pair);
    if (!value) return std::nullopt;
    request.query[name] = std::move(*value);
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
  auto held = real::hold_port(first_port);
  if (!held) return std::unexpected{held.error()};
  const auto endpoints = real::Endpoint::find({.host = "127.0.0.1", .port = held->port});
  if (!endpoints) return std::unexpected{endpoints.error()};
  auto listener = endpoints->front().listen();
  if (!listener) {
    return std::unexpected{real::system_failure("listen for the page", listener.error())};
  }
  return std::unique_ptr<HttpServer>(
      new HttpServer(std::move(*listener), std::move(*held), std::move(answer)));
}

HttpServer::HttpServer(real::Fd listener, real::HeldPort port, Answer answer)
    : port_(std::move(port)),
      listener_(std::move(listener)),
      host_(fmt::format("127.0.0.1:{}", port_.port)),
      token_(new_token()),
      answer_(std::move(answer)) {
  for (unsigned count = 0; count < kHttpThreads; ++count) {
    threads_.emplace_back([this](const std::stop_token& stop) { serve(stop); });
  }
}

HttpServer::~HttpServer() {
  for (std::jthread& thread : threads_) thread.request_stop();
}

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
  Clock::time_point end = Clock::now() + kRequestTimeout;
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
  end = Clock::now() + kRequestTimeout;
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
