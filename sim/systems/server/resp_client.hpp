// Carries the requests of the engine's clients to a server that speaks RESP, Redis's protocol.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>

#include "sim/engine/world/world.hpp"

namespace snowflk::sim::server {

class RespClient {
 public:
  /// Returns the bytes to send.
  std::string encode(const World& world, const RequestArrived& request);
  /// Returns an error message if the bytes are no replies to the connection's requests.
  std::optional<std::string> receive(World& world, u64 connection, std::string_view bytes);
  /// `was_open` is false if no request can have reached the server.
  void on_closed(World& world, u64 connection, bool was_open);
  void forget(u64 connection) { connections_.erase(connection); }
  /// The latest error reply, if there was one.
  [[nodiscard]] const std::string& last_error() const { return last_error_; }

 private:
  struct PendingRequest {
    u64 number = 0;
    bool is_read = false;
  };
  struct Connection {
    std::deque<PendingRequest> requests;
    std::string unparsed;
  };

  std::map<u64, Connection> connections_;
  std::string last_error_;
};

}  // namespace snowflk::sim::server
