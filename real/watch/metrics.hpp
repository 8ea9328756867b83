// The metrics of a node, in the text format of Prometheus. docs/reference/METRICS.md lists them.
#pragma once

#include <string>
#include <vector>

#include "real/redis/server_view.hpp"
#include "real/watch/live_bytes.hpp"

namespace snowflk::real {

/// A snapshot of the event loop's state that other threads can read.
struct MetricsSnapshot {
  Instant taken_at{};
  NodeStatus node{};  // `members` is cleared, because it is a borrowed span
  Counters counters{};
  Histogram sync_latency{};
  u64 clients = 0;
  u64 proposals_pending = 0;
  u64 peer_handshakes_refused = 0;
  i64 certificate_expiry = 0;  // expiry in Unix seconds; 0 without a certificate
  u32 security_digest = 0;     // hash of the users and TLS modes
  bool reload_failed = false;
  bool is_stopping = false;
  bool is_caught_up = false;                     // see read_probe.hpp
  std::vector<std::pair<NodeId, bool>> peers{};  // (other member, is connected)
  DiskSpaceUsage space{};

  /// Why /health fails, or empty if the node is healthy.
  [[nodiscard]] std::string unhealthy_reason(Instant now) const;
  /// Why /ready fails, or empty if the node can serve clients.
  [[nodiscard]] std::string not_ready_reason(Instant now) const;
};

/// Renders /metrics. It queries the OS for disk space and process statistics, so it may block.
std::string metrics_text(const Config& config, const MetricsSnapshot& snapshot, Instant now);

}  // namespace snowflk::real
