// Sees each step of a server's node.
#pragma once

#include "core/node/node.hpp"
#include "real/os/fd.hpp"

namespace snowflk::real {

class StepWatcher {
 public:
  StepWatcher() = default;
  StepWatcher(const StepWatcher&) = delete;
  StepWatcher& operator=(const StepWatcher&) = delete;
  virtual ~StepWatcher() = default;
  /// Once the server has its directory and its ports. A failure ends the start.
  virtual Result<void> open() = 0;
  /// Right before `node` takes `input`.
  virtual void before(const node::Node& node, const node::Now& now, const node::Input& input) = 0;
  /// Before the effects are carried out.
  virtual void after(const node::Node& node, const node::Effects& effects) = 0;
};

}  // namespace snowflk::real
