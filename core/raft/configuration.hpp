// A cluster configuration: its voters, learners and quorums (thesis §4).
//
// A configuration is joint while its voters change: then "agreement (for elections and entry
// commitment) requires separate majorities from both the old and new configurations" (§6). A
// learner receives the log but is part of no quorum.
//
//   configuration  = highest u32 | count u32 | member[count]    protocol version 5+; sorted by id
//   member         = id u32 | is_voter bool | is_outgoing bool | directory u64 | address bytes
//   highest:     the highest id that a member has ever had
//   is_outgoing: a voter of the old configuration. A member with neither flag is a learner
//   directory:   the data directory id with which the member joined; 0 for an initial member
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "core/base/state.hpp"
#include "core/raft/quorum.hpp"

namespace snowflk::raft {

inline constexpr std::size_t kAddressBytesMax = 600;

struct Member {
  NodeId id;
  bool is_voter = false;     // if joint, a voter in C_new
  bool is_outgoing = false;  // only if joint: a voter in C_old
  // The following fields are opaque to Raft.
  u64 directory = 0;      // data directory id when it joined; 0 for an initial member
  std::string address{};  // empty if unknown

  [[nodiscard]] bool votes() const { return is_voter || is_outgoing; }
  SNOWFLK_STATE(id, is_voter, is_outgoing, directory, address);
  friend bool operator==(const Member&, const Member&) = default;
};

class Configuration {
 public:
  Configuration() = default;
  /// REQUIRES: `voters` is sorted.
  explicit Configuration(const std::vector<NodeId>& voters);
  /// Returns nullopt unless `members` is sorted by id, has no id above `highest`, is within the
  /// size limits and includes a voter.
  static std::optional<Configuration> of(std::vector<Member> members, NodeId highest);

  /// Decodes an entry's payload, or returns nullopt if it is malformed. Safe on arbitrary input.
  static std::optional<Configuration> decode(Bytes payload);
  void encode(std::vector<std::byte>& out) const;
  [[nodiscard]] u32 encoded_bytes() const;

  // members() and ids() are sorted by node id.
  [[nodiscard]] const std::vector<Member>& members() const { return members_; }
  [[nodiscard]] const std::vector<NodeId>& ids() const { return ids_; }
  /// The highest id that a member has ever had.
  [[nodiscard]] NodeId highest() const { return highest_; }

  /// The index of `node` in members(), or members().size() if it is not a member.
  [[nodiscard]] std::size_t position(NodeId node) const {
    const std::size_t guess = node.value - 1;  // In most clusters the ids are 1, 2, 3 and so on.
    if (guess < ids_.size() && ids_[guess] == node) return guess;
    return static_cast<std::size_t>(std::ranges::find(ids_, node) - ids_.begin());
  }
  /// Returns null if `node` is not a member.
  [[nodiscard]] const Member* find(NodeId node) const {
    return has(node) ? &members_[position(node)] : nullptr;
  }
  [[nodiscard]] bool has(NodeId node) const { return position(node) < ids_.size(); }
  /// Whether `node` is a voter in C_old or C_new.
  [[nodiscard]] bool votes(NodeId node) const {
    return ((voters_ | outgoing_) >> position(node) & 1U) != 0;
  }
  /// Whether `node` is a voter, and remains one after a joint configuration ends.
  [[nodiscard]] bool stays_voter(NodeId node) const {
    return (voters_ >> position(node) & 1U) != 0;
  }
  [[nodiscard]] bool is_joint() const { return outgoing_ != 0; }
  /// Whether `node` is the sole voter.
  [[nodiscard]] bool is_only_voter(NodeId node) const {
    return (voters_ | outgoing_) == 1U << position(node);
  }

  /// The highest value that a quorum has reached, where `get_value(position)` is a voter's value.
  template <class GetValue>
  [[nodiscard]] auto majority_at(GetValue get_value) const {
    const auto new_voters_value = majority_value_among(voters_, get_value);
    return is_joint() ? std::min(new_voters_value, majority_value_among(outgoing_, get_value))
                      : new_voters_value;
  }
  /// Like majority_at(), but calls `get_value(id)`.
  template <class GetValue>
  [[nodiscard]] auto majority_reached(GetValue get_value) const {
    return majority_at([&](std::size_t at) { return get_value(ids_[at]); });
  }
  /// Whether holds(id) is true for a majority.
  template <class Predicate>
  [[nodiscard]] bool holds_for_majority(Predicate holds) const {
    return majority_reached([&](NodeId voter) -> bool { return holds(voter); });
  }
  [[nodiscard]] bool is_majority(VoteSet votes) const {
    return majority_at([&](std::size_t at) { return votes.contains(at); });
  }
  /// Whether the other voters can form a quorum without `node`.
  [[nodiscard]] bool can_spare(NodeId node) const {
    return holds_for_majority([&](NodeId voter) { return voter != node; });
  }

  /// Number of voters that `next` adds or removes.
  [[nodiscard]] std::size_t voters_changed_by(const Configuration& next) const;
  /// Returns the joint configuration for a change to `next`, or nullopt if it would have too many
  /// members. REQUIRES: neither configuration is joint.
  [[nodiscard]] std::optional<Configuration> joint_with(const Configuration& next) const;
  /// Returns C_new for this joint configuration, dropping the voters that are only in C_old.
  [[nodiscard]] Configuration after_joint() const;

  friend bool operator==(const Configuration&, const Configuration&) = default;

 private:
  Configuration(std::vector<Member> members, NodeId highest);

  template <class GetValue>
  static std::invoke_result_t<GetValue, std::size_t> majority_value_among(u32 positions,
                                                                          GetValue get_value) {
    using Value = std::invoke_result_t<GetValue, std::size_t>;
    std::array<Value, kVotersMax> values{};
    std::size_t count = 0;
    for (std::size_t at = 0; positions >> at != 0; ++at) {
      if ((positions >> at & 1U) != 0) values[count++] = get_value(at);
    }
    return reached_by_majority<Value>(std::span{values}.first(count));
  }

  std::vector<Member> members_;
  NodeId highest_;
  // Derived from `members_`.
  std::vector<NodeId> ids_;
  u32 voters_ = 0;  // bit mask, by position
  u32 outgoing_ = 0;
  SNOWFLK_STATE(members_, highest_, ids_, voters_, outgoing_);
};

/// A configuration and the index of its log entry.
struct Configured {
  LogIndex index;
  Configuration configuration;
  SNOWFLK_STATE(index, configuration);
  friend bool operator==(const Configured&, const Configured&) = default;
};

}  // namespace snowflk::raft
