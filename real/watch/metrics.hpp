// The metrics of a node, in the text format of Prometheus. docs/reference/METRICS.md lists them.
#pragma once

#include <string>
#include <vector>

#include "real/redis/server_view.hpp"
#include "real/watch/live_bytes.hpp"

namespace snowflk::real {

/// A copy of what the loop knows, for other threads.
struct Readings {
  Instant taken{};
  NodeStatus node{};  // without its members, which are borrowed
  Counters counters{};
  Histogram sync_latency{};
  u64 clients = 0;
  u64 proposals_pending = 0;
  u64 peer_handshakes_refused = 0;
  i64 certificate_ends = 0;  // 0: there is none
  u32 protection = 0;        // a digest of the users and the modes of TLS
  bool reload_failed = false;
  bool is_stopping = false;
  bool is_caught_up = false;                     // see read_probe.hpp
  std::vector<std::pair<NodeId, bool>> peers{};  // the other members, and whether each is linked
  SpaceUse space{};

  /// Why the node needs help; empty: it does not.
  [[nodiscard]] std::string why_unhealthy(Instant now) const;
  /// Why clients should ask another node; empty: this one serves them.
  [[nodiscard]] std::string why_not_ready(Instant now) const;
};

/// It asks the system for the room on the disk and for the process's use, so it may block.
std::string metrics_text(const Config& config, const Readings& readings, Instant now);

}  // namespace snowflk::real
