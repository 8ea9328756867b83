// A node would come back from a power cut now, and from further crashes during that start, with all
// that it has promised. The trial runs on a copy of its disk, mostly after rare steps.
#pragma once

#include <vector>

#include "sim/check/state/model_agrees.hpp"
#include "sim/check/state/state_digest.hpp"
#include "sim/check/storage/promises_kept.hpp"

namespace snowflk::sim {

class World;

class ComesBack {
 public:
  /// The checks that know what a node has promised.
  struct Promises {
    const VoteOnce& votes;
    const AcknowledgedEntries& entries;
    const StateDigest& digests;
    ModelAgrees& model;
    LogIndex applied;  // the last entry that any node has applied
    Judged& judged;
  };

  /// After each step: whether a trial is to follow it.
  bool is_due(const StepView& view, const node::Effects& effects, u32 work_ppm);
  Finding try_out(const World& world, NodeId id, u64 draw, const Promises& promises);

 private:
  std::vector<u32> seen_;  // how often each cue has come
  i64 credit_ = 0;         // the work that trials may still do, in millionths
};

}  // namespace snowflk::sim
