// A coup: a leader is deposed and later leads again, so that logs diverge and late messages reach a
// node that leads again.
//
// First, a minority with the leader is cut off until another node leads. Then all nodes but one of
// that minority, the friend, are joined again. When the logs of both leaders end in the same term,
// the second leader is cut off, and the first can lead again. Entries that the first leader had
// replicated only to its friend are overwritten meanwhile. The friend's answers to them are held
// until the end. Clusters of fewer than five nodes have no friend.
#pragma once

#include "sim/world/world.hpp"

namespace snowflk::sim {

/// Lives for one event; between events a coup is an OngoingFault of its world.
class Coup {
 public:
  /// Without a leader, or among fewer than three nodes, nothing begins.
  static bool begin(World& world, const Fault& fault, StepRecord& record);
  static bool next_part(World& world, const OngoingFault& ongoing, u64 place, StepRecord& record) {
    return Coup{world, ongoing, place}.advance(record);
  }

 private:
  Coup(World& world, const OngoingFault& ongoing, u64 place)
      : world_(world), fault_(ongoing.fault), cut_(ongoing.cut), place_(place) {}
  /// Checks whether the current part is over, and then begins the next one. False: no link changed.
  bool advance(StepRecord& record);

  enum Part : u8 { waits, deposed, back, again };  // of fault_.part
  static u32 looks_of(Part part);
  [[nodiscard]] Part part() const { return static_cast<Part>(fault_.part); }
  [[nodiscard]] bool is_over() const;
  [[nodiscard]] std::vector<Cut> cuts() const;
  void begin_part(Part part);
  void look_later();

  World& world_;
  Fault fault_;  // nth: how many checks the current part has left
  u64 cut_;
  u64 place_;  // among the ongoing faults
};

}  // namespace snowflk::sim
