#include "real/watch/monitor.hpp"

#include "real/os/clock.hpp"

namespace snowflk::real {

Result<std::unique_ptr<Monitor>> Monitor::start(const Config& config, MetricsSnapshot initial) {
  std::unique_ptr<Monitor> monitor{new Monitor{config, std::move(initial)}};
  auto http = HttpServer::start(config.listen_metrics,
                                std::bind_front(&Monitor::handle_request, monitor.get()));
  if (!http) return std::unexpected{http.error()};
  monitor->http_ = std::move(*http);
  return monitor;
}

void Monitor::publish(MetricsSnapshot snapshot, const node::Node& node) {
  constexpr Duration kMetricsPublishInterval = milliseconds(100);
  deadline_ = snapshot.taken_at + kMetricsPublishInterval;
  live_bytes_.continue_scan(node);
  snapshot.space = live_bytes_.usage();
  const std::unique_lock lock{mutex_, std::try_to_lock};
  if (lock) latest_ = std::move(snapshot);
}

HttpResponse Monitor::handle_request(const HttpRequest& request) {
  if (request.method != "GET" && request.method != "HEAD") {
    return {.status = 405, .body = "Only GET and HEAD are supported.\n"};
  }
  std::unique_lock lock{mutex_};
  const MetricsSnapshot snapshot = latest_;
  lock.unlock();
  const Instant now = monotonic_now();
  const auto health_response = [](const std::string& why) {
    return HttpResponse{.status = why.empty() ? 200 : 503,
                        .body = (why.empty() ? "ok" : why) + "\n"};
  };
  if (request.path == "/health") return health_response(snapshot.unhealthy_reason(now));
  if (request.path == "/ready") return health_response(snapshot.not_ready_reason(now));
  if (request.path != "/metrics") {
    return {.status = 404, .body = "Not found. This port serves /metrics, /health and /ready.\n"};
  }
  return {.type = "text/plain; version=0.0.4; charset=utf-8",
          .body = metrics_text(config_, snapshot, now)};
}

}  // namespace snowflk::real
