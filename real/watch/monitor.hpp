// Serves /metrics, /health and /ready.
//
// The loop publishes its readings ten times a second, and other threads answer from the last ones.
// So a request gives the loop no work, and the loop never waits for one.
#pragma once

#include <memory>
#include <mutex>

#include "real/http/http_server.hpp"
#include "real/watch/metrics.hpp"

namespace snowflk::real {

class Monitor {
 public:
  /// `config` outlives the value, and does not change.
  static Result<std::unique_ptr<Monitor>> start(const Config& config, Readings first);

  /// When to call publish().
  [[nodiscard]] Instant deadline() const { return deadline_; }
  void publish(Readings readings, const node::Node& node);
  [[nodiscard]] const HttpServer& http() const { return *http_; }

 private:
  Monitor(const Config& config, Readings first) : config_(config), readings_(std::move(first)) {}
  HttpResponse answer(const HttpRequest& request);

  const Config& config_;
  Instant deadline_{0};
  LiveBytes live_bytes_;
  std::mutex mutex_;  // for readings_
  Readings readings_;
  std::unique_ptr<HttpServer> http_;  // the last member: its threads use the others
};

}  // namespace snowflk::real
