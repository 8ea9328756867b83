// The interface through which the parts of the server pass inputs to the core.
#pragma once

#include "core/io/boundary.hpp"

namespace snowflk::real {

/// step() runs the node and executes its effects before returning. Effects only append to socket
/// buffers, because the caller may still be parsing a socket's input.
class NodeInputSink {
 public:
  virtual void step(const node::Input& input) = 0;
  /// The approximate size of the value of `key`.
  [[nodiscard]] virtual u64 stored_bytes(Bytes /*key*/) const { return 0; }

 protected:
  NodeInputSink() = default;
  NodeInputSink(const NodeInputSink&) = default;
  NodeInputSink& operator=(const NodeInputSink&) = default;
  ~NodeInputSink() = default;
};

}  // namespace snowflk::real
