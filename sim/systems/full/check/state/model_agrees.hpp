// The plain model agrees with the nodes along the whole log: on keys, values, deadlines, sessions
// and watches. So a wrong state shows even if it is overwritten before a client reads it.
//
// States are summed up during the run. The model needs the clients' history, so it checks later.
#pragma once

#include <vector>

#include "sim/check/clients/plain_run.hpp"

namespace snowflk::sim {

class Disk;

class ModelAgrees {
 public:
  /// Notes the state after each start, and after entries: the fewer keys, the more often.
  void observe(const StepView& view, const Disk& disk);
  /// Notes the state, with its values, in which `node` has come back from a probe's power cut.
  void observe_probe(const node::Node& node, const Disk& disk, Instant at);
  /// Checks what was noted, and forgets it.
  Finding check(const PlainRun& run, u64 starting_entries, CheckedProperties& checked);

  struct Sample {
    NodeId node;
    Instant at;
    u64 index = 0;
    bool of_probe = false;
    u64 keys = 0;  // a sum over the keys with their deadlines
    std::optional<u64> values{};
    PlainRun::SessionCount sessions{};
    std::vector<std::byte> watches{};  // as a snapshot would have them; empty: not noted
  };

 private:
  std::vector<Sample> samples_;
  std::optional<SkipReason> ended_by_;
};

}  // namespace snowflk::sim
