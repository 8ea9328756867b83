// Serves /metrics, /health and /ready.
//
// The event loop publishes a snapshot ten times a second, and the HTTP threads answer from the
// latest one. A request therefore never adds work to the loop or blocks it.
#pragma once

#include <memory>
#include <mutex>

#include "real/http/http_server.hpp"
#include "real/watch/metrics.hpp"

namespace snowflk::real {

class Monitor {
 public:
  /// `config` must outlive the result and must not change.
  static Result<std::unique_ptr<Monitor>> start(const Config& config, MetricsSnapshot initial);

  /// When to call publish().
  [[nodiscard]] Instant deadline() const { return deadline_; }
  void publish(MetricsSnapshot snapshot, const node::Node& node);
  [[nodiscard]] const HttpServer& http() const { return *http_; }

 private:
  Monitor(const Config& config, MetricsSnapshot initial)
      : config_(config), latest_(std::move(initial)) {}
  HttpResponse handle_request(const HttpRequest& request);

  const Config& config_;
  Instant deadline_{0};
  LiveBytesScanner live_bytes_;
  std::mutex mutex_;  // guards `latest_`
  MetricsSnapshot latest_;
  std::unique_ptr<HttpServer> http_;  // declared last, because its threads use the other members
};

}  // namespace snowflk::real
