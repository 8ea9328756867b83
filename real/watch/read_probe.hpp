// Measures whether the node could serve a read in time, without giving the core a request.
//
// A probe mimics a ReadIndex read: it asks the leader for its commit index, and waits until this
// node has applied that entry. The local commit index cannot show lag, because it never exceeds the
// entries received.
#pragma once

#include <optional>

#include "core/node/node.hpp"
#include "real/peers/links.hpp"

namespace snowflk::real {

class ReadProbe {
 public:
  /// Advances the probe, and starts the next one when it is complete. Call it periodically.
  void poll(const node::Node& node, Links& links, Instant now);
  /// Whether the last probe took less than request_timeout, and the current one is not overdue.
  [[nodiscard]] bool is_passing() const { return is_passing_; }

 private:
  Instant started_at_ = kNever;
  std::optional<LogIndex> read_index_;
  bool is_passing_ = false;
};

}  // namespace snowflk::real
