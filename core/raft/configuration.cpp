#include "core/raft/configuration.hpp"

#include <functional>
#include <utility>

#include "core/trace/codec.hpp"

namespace snowflk::raft {
namespace {

// A configuration entry's payload is a `ConfigurationHeader`, followed by one `EncodedMember` per
// member.
struct ConfigurationHeader {
  static constexpr std::string_view kName = "configuration";
  NodeId highest;
  u32 members = 0;
  SNOWFLK_FIELDS(ConfigurationHeader, highest, members);
};
struct EncodedMember {
  static constexpr std::string_view kName = "member";
  NodeId id;
  bool is_voter = false;
  bool is_outgoing = false;
  u64 directory = 0;
  Bytes address;
  SNOWFLK_FIELDS(EncodedMember, id, is_voter, is_outgoing, directory, address);
};

EncodedMember encoded_member(const Member& member) {
  return {.id = member.id,
          .is_voter = member.is_voter,
          .is_outgoing = member.is_outgoing,
          .directory = member.directory,
          .address = as_bytes(member.address)};
}

std::vector<Member> as_voters(const std::vector<NodeId>& ids) {
  std::vector<Member> members;
  members.reserve(ids.size());
  for (const NodeId id : ids) members.push_back({.id = id, .is_voter = true});
  return members;
}

}  // namespace

Configuration::Configuration(const std::vector<NodeId>& voters)
    : Configuration(as_voters(voters), voters.empty() ? NodeId{} : voters.back()) {}

Configuration::Configuration(std::vector<Member> members, NodeId highest)
    : members_(std::move(members)), highest_(highest) {
  SNOWFLK_ASSERT(members_.size() <= kMembersMax);
  for (const Member& member : members_) {
    if (member.is_voter) voters_ |= 1U << ids_.size();
    if (member.is_outgoing) outgoing_ |= 1U << ids_.size();
    ids_.push_back(member.id);
  }
}

std::optional<Configuration> Configuration::of(std::vector<Member> members, NodeId highest) {
  const auto count = [&](auto has) {
    return static_cast<std::size_t>(std::ranges::count_if(members, has));
  };
  const auto is_invalid = [&](const Member& member) {
    return member.id.nobody() || member.id > highest || member.address.size() > kAddressBytesMax;
  };
  const std::size_t voters = count(&Member::is_voter);
  if (voters == 0 || voters > kVotersMax || count(&Member::is_outgoing) > kVotersMax) return {};
  if (members.size() > kMembersMax || count(is_invalid) != 0) return {};
  if (std::ranges::adjacent_find(members, std::greater_equal<>{}, &Member::id) != members.end()) {
    return {};
  }
  return Configuration{std::move(members), highest};
}

std::optional<Configuration> Configuration::decode(Bytes payload) {
  const auto head = trace::decode<ConfigurationHeader>(payload);
  if (!head || head->members > kMembersMax) return {};
  std::vector<Member> members;
  for (u32 i = 0; i < head->members; ++i) {
    const auto encoded = trace::decode<EncodedMember>(payload);
    if (!encoded) return {};
    members.push_back({.id = encoded->id,
                       .is_voter = encoded->is_voter,
                       .is_outgoing = encoded->is_outgoing,
                       .directory = encoded->directory,
                       .address = std::string{as_text(encoded->address)}});
  }
  if (!payload.empty()) return {};
  return of(std::move(members), head->highest);
}

void Configuration::encode(std::vector<std::byte>& out) const {
  trace::encode(
      ConfigurationHeader{.highest = highest_, .members = static_cast<u32>(members_.size())}, out);
  for (const Member& member : members_) trace::encode(encoded_member(member), out);
}

u32 Configuration::encoded_bytes() const {
  std::size_t bytes = trace::kEncodedSize<ConfigurationHeader>;
  for (const Member& member : members_) bytes += trace::encoded_size(encoded_member(member));
  return static_cast<u32>(bytes);
}

std::size_t Configuration::voters_changed_by(const Configuration& next) const {
  const auto count_voters_only_in = [](const Configuration& one, const Configuration& other) {
    return std::ranges::count_if(one.members_, [&](const Member& member) {
      return member.is_voter && !other.stays_voter(member.id);
    });
  };
  return static_cast<std::size_t>(count_voters_only_in(*this, next) +
                                  count_voters_only_in(next, *this));
}

std::optional<Configuration> Configuration::joint_with(const Configuration& next) const {
  SNOWFLK_ASSERT(!is_joint() && !next.is_joint());
  std::vector<Member> members = next.members_;
  for (const Member& old : members_) {
    if (!old.is_voter) continue;
    auto at = std::ranges::lower_bound(members, old.id, {}, &Member::id);
    if (!next.has(old.id)) {
      at = members.insert(at, old);
      at->is_voter = false;
    }
    at->is_outgoing = true;
  }
  return of(std::move(members), next.highest_);
}

Configuration Configuration::after_joint() const {
  std::vector<Member> members = members_;
  std::erase_if(members, [](const Member& it) { return it.is_outgoing && !it.is_voter; });
  for (Member& member : members) member.is_outgoing = false;
  return Configuration{std::move(members), highest_};
}

}  // namespace snowflk::raft
