// The HTTP server for the web page of `snowflk demo`.
//
// It listens only on 127.0.0.1, but any website can make a browser send requests there. To prevent
// CSRF and DNS rebinding, a request must have this server's Host, no foreign Origin, and the random
// token from the printed URL.
#pragma once

#include <memory>
#include <string>

#include "real/client/local_cluster.hpp"
#include "real/http/http_server.hpp"

namespace snowflk::host::cli {

using real::HttpRequest;
using real::HttpResponse;

/// Returns a 403 response, or nullopt if the request is authorized. `host` is the server's IP:PORT.
std::optional<HttpResponse> check_access(const HttpRequest& request, std::string_view host,
                                         std::string_view token);

struct PageServer {
  /// Listens on the first free port at or above `first_port`. `handler` is called from several
  /// threads, and only for authorized requests.
  static real::Result<PageServer> start(u16 first_port, real::HttpServer::RequestHandler handler);

  std::string address;  // the URL, including the token
  real::ReservedPort port;
  std::unique_ptr<real::HttpServer> http;
};

}  // namespace snowflk::host::cli
