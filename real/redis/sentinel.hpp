// Redis Sentinel emulation: tracks the leader, and how long there has been none.
//
// Each node answers from local state, without consensus. A stale answer is harmless, because any
// node accepts any command.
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
  /// `config` must outlive this object.
  explicit Sentinel(const Config& config) : config_(config) {}

  /// Updates the leader and members, and returns the notifications for subscribers. `leader` is
  /// unset if this node knows no leader or is not serving.
  std::vector<Notification> update(NodeId leader, std::span<const Member> members, Instant now);

  /// The most recent known leader.
  [[nodiscard]] NodeId leader() const { return leader_; }
  /// When a leaderless node starts disconnecting clients so that they fail over. kNever while there
  /// is a leader.
  [[nodiscard]] Instant leaderless_deadline() const { return leaderless_deadline_; }
  /// The client address of a member; unset if unknown.
  [[nodiscard]] Address address_of(NodeId id) const;

 private:
  const Config& config_;
  std::vector<Member> members_;
  NodeId leader_;
  Address announced_address_;  // the leader address last announced
  Instant leaderless_deadline_ = kNever;
};

}  // namespace snowflk::real
