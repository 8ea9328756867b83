// A node never asks for two read indexes under one id, not even after a restart. A late answer to
// the first question would serve the second read with old data.
#pragma once

#include <array>

#include "sim/base/options.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class FreshReadIds {
 public:
  Finding observe(const StepView& view);

 private:
  std::array<raft::ReadId, kNodesMax> last_{};  // by id - 1
};

}  // namespace snowflk::sim
