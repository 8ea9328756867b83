// A real node whose inputs were recorded (sim/journal). The world gives them to the same core
// again, so all that shows a simulated run shows this one too.
#pragma once

#include <memory>
#include <vector>

#include "core/base/hash.hpp"
#include "core/node/api/boundary.hpp"
#include "sim/base/record.hpp"
#include "sim/base/time/schedule.hpp"

namespace snowflk::sim {

class World;
namespace journal {
class Recording;
}

class JournalReplay {
 public:
  /// Puts the recorded node into `world`, in place of all events. False: its state is damaged.
  bool begin(World& world, std::shared_ptr<const journal::Recording> journal);
  /// Handles EventKind::recorded. False: the node has stopped.
  bool step(World& world, const Pending& pending, node::Effects& effects, StepRecord& record);
  /// If a node's number is above kNodesMax, the world has a host only for the recorded node, and
  /// these are all nodes that the journal shows, ascending. Otherwise it is empty.
  [[nodiscard]] const std::vector<NodeId>& numbers() const { return numbers_; }
  void set_numbers(std::vector<NodeId> numbers) { numbers_ = std::move(numbers); }

 private:
  void expect_step(World& world, u64 number) const;

  std::shared_ptr<const journal::Recording> journal_;  // null: the cluster is simulated
  Digest repeated_;                        // of all effects since the journal's beginning
  std::vector<bitcask::FoundFile> files_;  // of the latest step
  std::vector<NodeId> numbers_;
};

}  // namespace snowflk::sim
