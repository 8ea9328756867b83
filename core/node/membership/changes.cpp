// Tracks the current configuration, plans membership changes and picks leadership transfer targets.
#include <algorithm>

#include "core/base/assert.hpp"
#include "core/node/membership/membership.hpp"

namespace snowflk::node {
namespace {

using machine::MemberChange;
using machine::MemberVerb;

/// Builds the target configuration of a membership change. Changes are idempotent, so an operator
/// can retry a command whose outcome is unknown.
class ConfigurationBuilder {
 public:
  ConfigurationBuilder(const raft::Configuration& from, const DirectoryTable& table)
      : members_(from.members()), highest_member_id_(from.highest()), table_(table) {}

  /// Applies `change`. Returns an error message if it is invalid.
  std::optional<std::string> apply_change(const MemberChange& change) {
    const std::string name = text_of(std::vector{change.member});
    const auto found = std::ranges::find(members_, change.member, &raft::Member::id);
    const bool is_member = found != members_.end();
    if (!is_valid_address(change.address)) {
      return "ERR invalid address: expected printable ASCII without spaces";
    }
    if (change.verb == MemberVerb::add) {
      return is_member ? check_repeated_add(change, *found) : add(change);
    }
    if (!is_member && change.verb == MemberVerb::remove && change.member <= highest_member_id_) {
      return {};
    }
    if (!is_member) return "ERR there is no " + name;
    if (change.verb == MemberVerb::promote) found->is_voter = true;
    if (change.verb == MemberVerb::address) found->address = as_text(change.address);
    if (change.verb == MemberVerb::remove) members_.erase(found);
    return {};
  }

  [[nodiscard]] std::expected<raft::Configuration, std::string> result() const {
    if (auto next = raft::Configuration::of(members_, highest_member_id_)) return *std::move(next);
    const auto voters = std::ranges::count_if(members_, &raft::Member::is_voter);
    if (voters == 0) return std::unexpected{"ERR a cluster needs a voter"};
    return std::unexpected{"ERR a cluster has at most " + std::to_string(raft::kVotersMax) +
                           " voters, and " + std::to_string(raft::kMembersMax) + " members"};
  }

 private:
  /// Addresses must be printable ASCII without spaces, because they appear in space-separated text.
  static bool is_valid_address(Bytes address) {
    return address.size() <= raft::kAddressBytesMax &&
           std::ranges::all_of(as_text(address), [](char c) { return c > ' ' && c <= '~'; });
  }

  /// Adds a joining node, which must name its data directory id. Node ids are never reused, because
  /// a removed node may still be running.
  std::optional<std::string> add(const MemberChange& change) {
    if (change.directory == 0) return "ERR a joining node must give its data directory id";
    if (change.member <= highest_member_id_) {
      return "ERR the id of a new member must be higher than " +
             std::to_string(highest_member_id_.value);
    }
    highest_member_id_ = change.member;
    members_.push_back({.id = change.member,
                        .directory = change.directory,
                        .address = std::string{as_text(change.address)}});
    return {};
  }

  [[nodiscard]] std::optional<std::string> check_repeated_add(const MemberChange& change,
                                                              const raft::Member& member) const {
    const bool same_directory =
        change.directory == member.directory || change.directory == table_.id_of(member.id);
    if (same_directory && change.directory != 0) return {};
    return "ERR " + text_of(std::vector{member.id}) + " exists, with another data directory";
  }

  std::vector<raft::Member> members_;
  NodeId highest_member_id_;
  const DirectoryTable& table_;
};

}  // namespace

void Membership::adopt_configuration(const raft::Raft& raft) {
  members_ = raft.configuration();
  config_index_ = raft.configuration_index();
  versions_.set_members(members_.ids());
}

raft::Configuration Membership::effective_configuration(LogIndex index,
                                                        raft::Configuration logged) const {
  if (index <= directories_.restored()) return initial_members_;
  return logged;
}

void Membership::on_applied(const Context& context, LogIndex index, Term term) {
  SNOWFLK_ASSERT(index == context.replica.applied());
  const raft::Configured* entry = context.raft->log().configured_at(index);
  SNOWFLK_ASSERT(entry != nullptr && entry->index == index);
  const bool was_removed = directories_.is_removed();
  directories_.apply_configuration(entry->configuration, index, term);
  if (directories_.is_removed() && !was_removed) context.emit(Removed{});
}

std::vector<NodeId> Membership::repair_peers() const {
  std::vector<NodeId> repair_peers;
  if (directories_.is_removed()) return repair_peers;  // A removed node requests no repairs.
  if (!directories_.begun()) return repair_peers;      // It would ignore the replies.
  for (const bitcask::KnownDirectory& known_directory : directories_.table().known_directories) {
    repair_peers.push_back(known_directory.member);
  }
  if (config_index_ > directories_.as_of()) repair_peers = members_.ids();
  std::erase(repair_peers, self_);
  return repair_peers;
}

std::expected<raft::Configuration, std::string> Membership::configuration_after_changes(
    Bytes changes) const {
  SNOWFLK_ASSERT(!members_.is_joint());
  const auto decoded_changes = machine::decode_changes(changes);
  SNOWFLK_ASSERT(decoded_changes.has_value());
  ConfigurationBuilder configuration_after_changes{members_, directories_.table()};
  for (const MemberChange& change : *decoded_changes) {
    if (auto error = configuration_after_changes.apply_change(change)) {
      return std::unexpected{*std::move(error)};
    }
  }
  return configuration_after_changes.result();
}

bool Membership::is_unreachable(const Context& context, NodeId member) {
  constexpr i64 kMissedHeartbeatsUntilUnreachable = 4;
  const Duration silence = context.now - context.raft->progress(member).last_contact;
  return context.peers().epoch(member) == 0 ||
         silence > context.options.heartbeat_interval * kMissedHeartbeatsUntilUnreachable;
}

bool Membership::is_transfer_candidate(const Context& context, NodeId member) const {
  return !directories_.refuses(member) && context.raft->answers(context.now, member) &&
         !is_unreachable(context, member) && context.peers().has_space(member, context.now);
}

NodeId Membership::successor(const Context& context, std::span<const NodeId> excluded) const {
  SNOWFLK_ASSERT(context.is_leader());
  return context.raft->successor(context.now, [&](NodeId member) {
    return std::ranges::count(excluded, member) == 0 && is_transfer_candidate(context, member);
  });
}

}  // namespace snowflk::node
