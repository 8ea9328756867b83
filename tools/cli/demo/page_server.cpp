#include "tools/cli/demo/page_server.hpp"

#include <fmt/format.h>

#include "real/os/clock.hpp"

namespace snowflk::host::cli {

std::optional<HttpResponse> check_access(const HttpRequest& request, std::string_view host,
                                         std::string_view token) {
  const auto forbidden_response = [](std::string reason) {
    return HttpResponse{.status = 403, .body = std::move(reason) + "\n"};
  };
  if (request.host != host) {
    return forbidden_response("This page is served only at the address that the demo prints.");
  }
  if (!request.origin.empty() && request.origin != fmt::format("http://{}", host)) {
    return forbidden_response("Other websites may not use this page.");
  }
  const auto token_parameter = request.query.find("token");
  if (token_parameter == request.query.end() || token_parameter->second != token) {
    return forbidden_response(
        "The token is missing or wrong: open the address that the demo prints.");
  }
  return std::nullopt;
}

real::Result<PageServer> PageServer::start(u16 first_port,
                                           real::HttpServer::RequestHandler handler) {
  auto reserved = real::reserve_port(first_port);
  if (!reserved) return std::unexpected{reserved.error()};
  const real::Address listen_address{.host = "127.0.0.1", .port = reserved->port};
  const std::string host = real::text_of(listen_address);
  const std::string token = fmt::format("{:016x}{:016x}", real::entropy(), real::entropy());
  auto server = real::HttpServer::start(
      listen_address, [host, token, handler = std::move(handler)](const HttpRequest& request) {
        const auto refusal = check_access(request, host, token);
        return refusal ? *refusal : handler(request);
      });
  if (!server) return std::unexpected{server.error()};
  return PageServer{"http://" + host + "/?token=" + token, std::move(*reserved),
                    std::move(*server)};
}

}  // namespace snowflk::host::cli
