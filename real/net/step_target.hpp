// The interface through which the parts of the server pass inputs to the core.
#pragma once

#include "core/node/api/boundary.hpp"

namespace snowflk::real {

/// step() runs the node and executes its effects before returning. Effects only append to socket
/// buffers, because the caller may still be parsing a socket's input.
class StepTarget {
 public:
  virtual void step(const node::Input& input) = 0;
  /// The approximate size of the value of `key`.
  [[nodiscard]] virtual u64 stored_bytes(Bytes /*key*/) const { return 0; }

 protected:
  StepTarget() = default;
  StepTarget(const StepTarget&) = default;
  StepTarget& operator=(const StepTarget&) = default;
  ~StepTarget() = default;
};

}  // namespace snowflk::real
