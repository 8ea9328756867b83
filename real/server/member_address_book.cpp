#include "real/server/member_address_book.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/node/membership/member_directories.hpp"

namespace snowflk::real {
namespace {

/// Fills in the addresses that `member` lacks.
void fill_missing_addresses(Member& member, std::span<const Member> source) {
  const auto found = std::ranges::find(source, member.id, &Member::id);
  if (found == source.end()) return;
  if (!member.address.is_set()) member.address = found->address;
  if (!member.clients.is_set()) member.clients = found->clients;
}

}  // namespace

bool MemberAddressBook::update(const node::Node& node) {
  const bool dials = !node.directories().is_removed();
  if (!std::exchange(discovered_members_changed_, false) && node.phase() == phase_ &&
      dials == dials_ && node.members() == configuration_ &&
      node.directories().table() == directory_table_) {
    return false;
  }
  phase_ = node.phase();
  dials_ = dials;
  configuration_ = node.members();
  directory_table_ = node.directories().table();
  std::vector<NodeId> ids = current_member_ids(node);
  members_ = with_addresses(ids);
  if (node.directories().begun()) {
    for (const bitcask::KnownDirectory& row : directory_table_.known_directories) {
      ids.push_back(row.member);
    }
  }
  peer_list_ = with_addresses(ids);
  return true;
}

void MemberAddressBook::set_discovered_members(std::vector<Member> discovered_members) {
  if (discovered_members == discovered_members_) return;
  discovered_members_ = std::move(discovered_members);
  discovered_members_changed_ = true;
  // Overwrite the cached addresses, which would otherwise take precedence over the new ones.
  for (Member& member : peer_list_) {
    const auto found = std::ranges::find(discovered_members_, member.id, &Member::id);
    if (found != discovered_members_.end() && found->address.is_set()) member = *found;
  }
}

bool MemberAddressBook::lacks_address() const {
  return std::ranges::any_of(members_, [&](const Member& member) {
    return member.id != config_.options.self && !member.address.is_set();
  });
}

/// The current member ids. The Raft configuration cannot be used while the log is unreadable, or
/// while a joining node is still replaying it.
std::vector<NodeId> MemberAddressBook::current_member_ids(const node::Node& node) const {
  const raft::Raft* raft = node.raft();
  if (raft != nullptr && (!directory_table_.has_membership_changed() ||
                          raft->configuration_index() >= directory_table_.as_of)) {
    return configuration_.ids();
  }
  std::vector<NodeId> ids;
  if (!node.directories().begun()) {
    for (const Member& member : discovered_members_.empty() ? config_.peers : discovered_members_) {
      ids.push_back(member.id);
    }
    if (!ids.empty()) return ids;
  }
  for (const bitcask::KnownDirectory& row : directory_table_.known_directories) {
    ids.push_back(row.member);
  }
  return ids;
}

std::vector<Member> MemberAddressBook::with_addresses(std::span<const NodeId> ids) const {
  std::vector<Member> members;
  for (const NodeId id : std::set<NodeId>(ids.begin(), ids.end())) {
    Member& member = members.emplace_back(Member{.id = id, .address = {}});
    fill_missing_addresses(member, config_.peers);
    const raft::Member* row = configuration_.find(id);
    if (const auto addresses_from_log = parse_addresses(id, row != nullptr ? row->address : "")) {
      fill_missing_addresses(member, std::span{&*addresses_from_log, 1});
    } else {
      // Keep the known address of a member that is being removed.
      fill_missing_addresses(member, peer_list_);
      fill_missing_addresses(member, discovered_members_);
    }
  }
  return members;
}

}  // namespace snowflk::real
