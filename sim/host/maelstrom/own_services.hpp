// The services that snowflk offers to a Maelstrom node. Both throw NodeProtocolError on an invalid
// request.
#pragma once

#include <deque>
#include <optional>

#include "sim/host/maelstrom/client_messages.hpp"

namespace snowflk::host::maelstrom {

/// `disk`: a key-value store of each node's own that survives restarts.
class DiskService {
 public:
  explicit DiskService(const stores::Start& start) : values_(start.stored) {}

  /// Returns the body of the reply, or nothing if that must wait for on_written().
  std::optional<Json> handle(stores::Host& host, const Json& request);
  /// Lets the engine know that the node keeps its state in files, by writing once in its place.
  void note_synced_file(stores::Host& host);
  /// Returns the body of the reply to the oldest write in flight, if the node has asked for it.
  std::optional<Json> on_written();

 private:
  std::map<std::string, std::string> values_;  // as JSON, including the writes in flight
  std::deque<std::optional<Json>> pending_replies_;
  bool has_synced_file_ = false;
};

/// `snowflk`: assertions about the node's internals. It never replies.
void handle_assertion(stores::Host& host, const Json& request);

}  // namespace snowflk::host::maelstrom
