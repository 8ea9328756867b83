// The interface through which the parts of the server pass inputs to the core.
#pragma once

#include "core/node/api/boundary.hpp"

namespace snowflk::real {

/// Steps the node and carries out its effects before it returns. Effects only append to the buffers
/// of sockets, because the caller may still be reading from one.
class StepTarget {
 public:
  virtual void step(const node::Input& input) = 0;
  /// About how long the value of `key` is.
  [[nodiscard]] virtual u64 stored_bytes(Bytes /*key*/) const { return 0; }

 protected:
  StepTarget() = default;
  StepTarget(const StepTarget&) = default;
  StepTarget& operator=(const StepTarget&) = default;
  ~StepTarget() = default;
};

}  // namespace snowflk::real
