// What a leader knows of the wall clocks of the voters.
#pragma once

#include <map>
#include <optional>

#include "core/node/membership/versions.hpp"
#include "core/node/outbox/context.hpp"

namespace snowflk::node {

/// The wall time `passed` after `time`.
WallTime later_by(WallTime time, Duration passed);

/// A copyable value.
class VoterClocks {
 public:
  void on_reading(const Context& context, NodeId from, const wire::ClockReading& reading);
  void on_probe(const Context& context, NodeId from, const wire::ClockProbe& probe);
  static void tell(const Context& context, NodeId to);
  /// Forgets the readings that came before `time`.
  void forget_before(Instant time) {
    std::erase_if(heard_, [&](const auto& one) { return one.second.came < time; });
  }
  /// Asks all members for their clocks, unless it has lately.
  void ask(const Context& context, const Versions& versions, bool hurries);

  /// The latest time that a majority has surely reached. Nothing if no majority was heard lately.
  [[nodiscard]] std::optional<WallTime> earliest(const Context& context,
                                                 const Versions& versions) const;
  /// The latest time that a majority may have reached. Any time is possible for a voter that was
  /// not heard, so the result may be INT64_MAX.
  [[nodiscard]] WallTime latest(const Context& context, const Versions& versions) const;

 private:
  /// The voter has read `time` between `asked` and `came`.
  struct Heard {
    WallTime time;
    std::optional<Instant> asked;
    Instant came;
    SNOWFLK_STATE(time, asked, came);
  };
  void keep(const Context& context, NodeId from, const Heard& heard);
  [[nodiscard]] std::optional<Heard> of(const Context& context, const Versions& versions,
                                        NodeId voter) const;

  std::map<NodeId, Heard> heard_;
  Instant asked_at_;
  SNOWFLK_STATE(heard_, asked_at_);
};

}  // namespace snowflk::node
