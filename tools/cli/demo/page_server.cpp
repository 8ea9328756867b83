#include "tools/cli/demo/page_server.hpp"

#include <fmt/format.h>

#include "real/os/clock.hpp"

namespace snowflk::host::cli {

std::optional<HttpResponse> check_access(const HttpRequest& request, std::string_view host,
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

real::Result<PageServer> PageServer::start(u16 first_port,
                                           real::HttpServer::RequestHandler answer) {
  auto held = real::reserve_port(first_port);
  if (!held) return std::unexpected{held.error()};
  const real::Address own{.host = "127.0.0.1", .port = held->port};
  const std::string host = real::text_of(own);
  const std::string token = fmt::format("{:016x}{:016x}", real::entropy(), real::entropy());
  auto server = real::HttpServer::start(
      own, [host, token, answer = std::move(answer)](const HttpRequest& request) {
        const auto refusal = check_access(request, host, token);
        return refusal ? *refusal : answer(request);
      });
  if (!server) return std::unexpected{server.error()};
  return PageServer{"http://" + host + "/?token=" + token, std::move(*held), std::move(*server)};
}

}  // namespace snowflk::host::cli
