// What a node knows as a Sentinel of Redis: who leads, and since when nobody does.
//
// Each node speaks for itself, without Raft. A stale answer is harmless, because any node takes any
// command.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "real/config/config.hpp"

namespace snowflk::real {

struct Notification {
  std::string_view channel;
  std::string text;
};

class Sentinel {
 public:
  /// `config` outlives the value.
  explicit Sentinel(const Config& config) : config_(config) {}

  /// Takes what the node knows now, and returns what to tell the subscribers. `leader`: nobody if
  /// it knows none, or serves no commands.
  std::vector<Notification> follow(NodeId leader, std::span<const Member> members, Instant now);

  /// The last one that it has known.
  [[nodiscard]] NodeId leader() const { return leader_; }
  /// From then on the node sends its clients away; never while it has a leader.
  [[nodiscard]] Instant gives_up_at() const { return gives_up_at_; }
  /// Where clients reach a member; not given if that is unknown.
  [[nodiscard]] Address address_of(NodeId id) const;

 private:
  const Config& config_;
  std::vector<Member> members_;
  NodeId leader_;
  Address announced_;  // of the last leader
  Instant gives_up_at_ = kNever;
};

}  // namespace snowflk::real
