// Answers a browser on this machine, for the live page of `snowflk demo`.
//
// It listens on 127.0.0.1 alone and takes a few small requests at a time. Any website could make
// the browser send requests here. So each must name this server as its host, must come from no
// other origin, and must have the token, which only the printed address has.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "core/base/types.hpp"
#include "real/client/local_cluster.hpp"

namespace snowflk::tools {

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

/// Why the request is refused; nothing: it may be answered. `host`: "127.0.0.1:7100".
std::optional<HttpResponse> refused(const HttpRequest& request, std::string_view host,
                                    std::string_view token);

class HttpServer {
 public:
  using Answer = std::function<HttpResponse(const HttpRequest&)>;
  /// Takes the first free port from `first_port` on. `answer` is called from several threads, and
  /// only for requests that are not refused.
  static real::Result<std::unique_ptr<HttpServer>> start(u16 first_port, Answer answer);
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;
  /// Waits for the requests that are being answered.
  ~HttpServer();

  /// With the token.
  [[nodiscard]] std::string address() const { return "http://" + host_ + "/?token=" + token_; }

 private:
  HttpServer(real::Fd listener, real::HeldPort port, Answer answer);
  void serve(const std::stop_token& stop);
  void talk(int connection) const;

  real::HeldPort port_;
  real::Fd listener_;
  std::string host_;
  std::string token_;
  Answer answer_;
  std::vector<std::jthread> threads_;  // the last member: they use the others
};

}  // namespace snowflk::tools
