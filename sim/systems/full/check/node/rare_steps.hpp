// Chooses the steps that costly probes follow. Each kind of trigger gets about as many probes,
// however often it comes.
#pragma once

#include <algorithm>
#include <vector>

#include "core/node/node.hpp"
#include "sim/base/cues.hpp"
#include "sim/base/random.hpp"
#include "sim/base/step_view.hpp"

namespace snowflk::sim {

class RareSteps {
 public:
  /// To be called after each step. Probes may do `work_ppm` of the work of the run.
  bool is_due(const StepView& view, const node::Effects& effects, u32 work_ppm) {
    allowed_ += work_of(effects) * work_ppm;
    u32 rarest = UINT32_MAX;
    for_each_cue(view.node, view.state->phase(), view.raft, effects, [&](std::size_t cue) {
      if (seen_.size() <= cue) seen_.resize(cue + 1);
      rarest = std::min(rarest, ++seen_[cue]);
    });
    return allowed_ > view.checked->work() * kMillion &&
           mix64(view.event ^ static_cast<u64>(view.at.value)) % rarest < 2;
  }

 private:
  std::vector<u32> seen_;  // how often each trigger has come
  u64 allowed_ = 0;        // in millionths
};

}  // namespace snowflk::sim
