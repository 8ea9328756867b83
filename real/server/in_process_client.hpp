// An in-process client that runs on the server's thread, without a socket.
#pragma once

#include "core/node/node.hpp"
#include "real/net/step_target.hpp"

namespace snowflk::real {

class InProcessClient {
 public:
  /// In-process requests use client ids from here up. Network connections use lower ones.
  static constexpr u64 kFirstClientId = u64{1} << 62;

  /// Called after every step, including those that this client triggers. Must not step the node.
  virtual void after_step(const node::Node& node, const node::Effects& effects) = 0;
  /// Called at the end of each event loop iteration.
  virtual void process_pending(const node::Node& node, NodeInputSink& input_sink, Instant now) = 0;
  /// When `process_pending` must next be called.
  [[nodiscard]] virtual Instant deadline() const = 0;
  /// Delays this client's requests until `end`, as is done for new connections.
  virtual void delay_requests_until(Instant end) = 0;

 protected:
  InProcessClient() = default;
  InProcessClient(const InProcessClient&) = default;
  InProcessClient& operator=(const InProcessClient&) = default;
  ~InProcessClient() = default;
};

}  // namespace snowflk::real
