#include "real/watch/monitor.hpp"

#include "real/os/clock.hpp"

namespace snowflk::real {

Result<std::unique_ptr<Monitor>> Monitor::start(const Config& config, MetricsSnapshot first) {
  std::unique_ptr<Monitor> monitor{new Monitor{config, std::move(first)}};
  auto http =
      HttpServer::start(config.listen_metrics, std::bind_front(&Monitor::answer, monitor.get()));
  if (!http) return std::unexpected{http.error()};
  monitor->http_ = std::move(*http);
  return monitor;
}

void Monitor::publish(MetricsSnapshot readings, const node::Node& node) {
  constexpr Duration kMetricsPublishInterval = milliseconds(100);
  deadline_ = readings.taken + kMetricsPublishInterval;
  live_bytes_.walk(node);
  readings.space = live_bytes_.use();
  const std::unique_lock lock{mutex_, std::try_to_lock};
  if (lock) latest_ = std::move(readings);
}

HttpResponse Monitor::answer(const HttpRequest& request) {
  if (request.method != "GET" && request.method != "HEAD") {
    return {.status = 405, .body = "Only GET and HEAD are supported.\n"};
  }
  std::unique_lock lock{mutex_};
  const MetricsSnapshot readings = latest_;
  lock.unlock();
  const Instant now = monotonic_now();
  const auto verdict = [](const std::string& why) {
    return HttpResponse{.status = why.empty() ? 200 : 503,
                        .body = (why.empty() ? "ok" : why) + "\n"};
  };
  if (request.path == "/health") return verdict(readings.why_unhealthy(now));
  if (request.path == "/ready") return verdict(readings.why_not_ready(now));
  if (request.path != "/metrics") {
    return {.status = 404, .body = "This port has /metrics, /health and /ready.\n"};
  }
  return {.type = "text/plain; version=0.0.4; charset=utf-8",
          .body = metrics_text(config_, readings, now)};
}

}  // namespace snowflk::real
