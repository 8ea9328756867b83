// Aims faults at what is rare: it decides after which step of a node the next aimed fault comes.
//
// The longer no node has shown a cue (sim/base/cues.hpp), the likelier it gets a fault. So a fault
// that cuts a sequence short tends to hit a later part of it next time.
#pragma once

#include <vector>

#include "core/base/state.hpp"
#include "core/node/api/boundary.hpp"
#include "core/node/api/phase.hpp"
#include "core/raft/raft.hpp"
#include "sim/base/random.hpp"
#include "sim/base/virtual_time.hpp"

namespace snowflk::sim {

class Aim {
 public:
  explicit Aim(u64 seed) : random_(stream_of(seed, 0, Stream::aim)) {}

  /// One more fault waits for a cue.
  void load() { loaded_ += 1; }
  /// After each step of a node. `raft` may be null. True: a fault is to come now.
  bool observe(NodeId node, node::Phase phase, const raft::Raft* raft, const node::Effects& effects,
               VirtualTime now);
  /// Before observe(): the step of a user's store has shown this cue.
  void see_named(std::string_view name, NodeId node, VirtualTime now);
  void fork(u64 number) { random_.fork(number); }

 private:
  void see(std::size_t cue, NodeId node, VirtualTime now, Duration rare_after);

  Prng random_;
  std::vector<VirtualTime> seen_;  // by cue: when a node showed it last
  u32 loaded_ = 0;
  NodeId target_;       // nobody: no cue has been chosen
  u64 steps_left_ = 0;  // of that node
  SNOWFLK_STATE(random_, seen_, loaded_, target_, steps_left_);
};

}  // namespace snowflk::sim
