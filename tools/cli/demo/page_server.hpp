// Answers a browser on this machine, for the live page of `snowflk demo`.
//
// It listens on 127.0.0.1 alone. Any website could make
// the browser send requests here. So each must name this server as its host, must come from no
// other origin, and must have the token, which only the printed address has.
#pragma once

#include <memory>
#include <string>

#include "real/client/local_cluster.hpp"
#include "real/http/http_server.hpp"

namespace snowflk::host::cli {

using real::HttpRequest;
using real::HttpResponse;

/// Why the request is refused; nothing: it may be answered. `host`: "127.0.0.1:7100".
std::optional<HttpResponse> refused(const HttpRequest& request, std::string_view host,
                                    std::string_view token);

struct PageServer {
  /// Takes the first free port from `first_port` on. `answer` is called from several threads, and
  /// only for requests that are not refused.
  static real::Result<PageServer> start(u16 first_port, real::HttpServer::Answer answer);

  std::string address;  // with the token
  real::HeldPort port;
  std::unique_ptr<real::HttpServer> http;
};

}  // namespace snowflk::host::cli
