#include "real/redis/sentinel.hpp"

#include <algorithm>

#include <fmt/format.h>

namespace snowflk::real {

std::vector<Notification> Sentinel::update(NodeId leader, std::span<const Member> members,
                                           Instant now) {
  if (leader.nobody()) {
    // Allow time for an election.
    leaderless_deadline_ =
        std::min(leaderless_deadline_, now + config_.options.election_timeout_max * 2);
    return {};
  }
  leaderless_deadline_ = kNever;
  if (leader == leader_ && std::ranges::equal(members, members_)) return {};
  leader_ = leader;
  members_.assign(members.begin(), members.end());
  const Address new_address = address_of(leader);
  if (!new_address.is_set()) return {};
  const Address old_address = announced_address_.is_set() ? announced_address_ : new_address;
  const std::string& name = config_.sentinel_name;
  std::vector<Notification> notifications;
  announced_address_ = new_address;
  if (old_address != new_address) {
    notifications.push_back(
        {"+switch-master", fmt::format("{} {} {} {} {}", name, old_address.host, old_address.port,
                                       new_address.host, new_address.port)});
  }
  // node-redis misses +switch-master, but refreshes the leader and members on +slave.
  notifications.push_back(
      {"+slave", fmt::format("slave {} {} {} @ {} {} {}", text_of(old_address), old_address.host,
                             old_address.port, name, new_address.host, new_address.port)});
  return notifications;
}

Address Sentinel::address_of(NodeId id) const {
  const auto member = std::ranges::find(members_, id, &Member::id);
  Address address = member != members_.end() ? member->clients : Address{};
  if (!address.is_set() && id == config_.options.self) address = own_addresses(config_).clients;
  return address.is_dialable() ? address : Address{};
}

}  // namespace snowflk::real
