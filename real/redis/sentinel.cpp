#include "real/redis/sentinel.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace snowflk::real {

std::vector<Notification> Sentinel::follow(NodeId leader, std::span<const Member> members,
                                           Instant now) {
  if (leader.nobody()) {
    // Allow time for an election.
    gives_up_at_ = std::min(gives_up_at_, now + config_.options.election_timeout_max * 2);
    return {};
  }
  gives_up_at_ = kNever;
  if (leader == leader_ && std::ranges::equal(members, members_)) return {};
  leader_ = leader;
  members_.assign(members.begin(), members.end());
  const Address to = address_of(leader);
  if (!to.given()) return {};
  const Address from = announced_.given() ? announced_ : to;
  const std::string& name = config_.sentinel_name;
  std::vector<Notification> notifications;
  announced_ = to;
  if (from != to) {
    notifications.push_back({"+switch-master", fmt::format("{} {} {} {} {}", name, from.host,
                                                           from.port, to.host, to.port)});
  }
  // node-redis misses +switch-master, but refreshes the leader and members on +slave.
  notifications.push_back({"+slave", fmt::format("slave {} {} {} @ {} {} {}", text_of(from),
                                                 from.host, from.port, name, to.host, to.port)});
  return notifications;
}

Address Sentinel::address_of(NodeId id) const {
  const auto member = std::ranges::find(members_, id, &Member::id);
  Address address = member != members_.end() ? member->clients : Address{};
  if (!address.given() && id == config_.options.self) address = own_addresses(config_).clients;
  return address.can_be_dialled() ? address : Address{};
}

}  // namespace snowflk::real
