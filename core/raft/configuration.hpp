// Who belongs to a cluster, who votes, and what a majority is (thesis §4).
//
// A configuration is joint while its voters change: then "agreement (for elections and entry
// commitment) requires separate majorities from both the old and new configurations" (§6). A
// learner gets the log, and counts in no majority.
//
//   configuration  = highest u32 | count u32 | member[count]          since minor 5; ascending
//   member         = id u32 | is_voter bool | is_outgoing bool | directory u64 | address bytes
//   highest:     the highest id that a member has ever had
//   is_outgoing: a voter of the old configuration. A member with neither flag is a learner
//   directory:   the one with which the member has joined; 0 for a founder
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
  bool is_voter = false;     // while joint: in the new configuration
  bool is_outgoing = false;  // only while joint: it is a voter of the old configuration
  // Raft only carries these two.
  u64 directory = 0;      // with which it joined; 0: it is a member since index 0
  std::string address{};  // empty: not known

  [[nodiscard]] bool votes() const { return is_voter || is_outgoing; }
  SNOWFLK_STATE(id, is_voter, is_outgoing, directory, address);
  friend bool operator==(const Member&, const Member&) = default;
};

/// A copyable value.
class Configuration {
 public:
  Configuration() = default;
  /// REQUIRES: `voters` are ascending.
  explicit Configuration(const std::vector<NodeId>& voters);
  /// Nothing unless `members` are ascending, not above `highest`, and within the limits, and one of
  /// them is a voter.
  static std::optional<Configuration> of(std::vector<Member> members, NodeId highest);

  /// The payload of an entry. Any bytes can be decoded.
  static std::optional<Configuration> decode(Bytes payload);
  void encode(std::vector<std::byte>& out) const;
  [[nodiscard]] u32 encoded_bytes() const;

  // These two have the same order.
  [[nodiscard]] const std::vector<Member>& members() const { return members_; }
  [[nodiscard]] const std::vector<NodeId>& ids() const { return ids_; }
  /// The highest id that a member has ever had.
  [[nodiscard]] NodeId highest() const { return highest_; }

  /// The place of `node` in members(); their number if it is none.
  [[nodiscard]] std::size_t position(NodeId node) const {
    const std::size_t guess = node.value - 1;  // In most clusters the ids are 1, 2, 3 and so on.
    if (guess < ids_.size() && ids_[guess] == node) return guess;
    return static_cast<std::size_t>(std::ranges::find(ids_, node) - ids_.begin());
  }
  /// Null: `node` is no member.
  [[nodiscard]] const Member* find(NodeId node) const {
    return has(node) ? &members_[position(node)] : nullptr;
  }
  [[nodiscard]] bool has(NodeId node) const { return position(node) < ids_.size(); }
  /// Whether `node` counts in any majority.
  [[nodiscard]] bool votes(NodeId node) const {
    return ((voters_ | outgoing_) >> position(node) & 1U) != 0;
  }
  /// Whether `node` is a voter, and stays one when this configuration is not joint any more.
  [[nodiscard]] bool stays_voter(NodeId node) const {
    return (voters_ >> position(node) & 1U) != 0;
  }
  [[nodiscard]] bool is_joint() const { return outgoing_ != 0; }
  /// Whether no other node than `node` votes.
  [[nodiscard]] bool is_only_voter(NodeId node) const {
    return (voters_ | outgoing_) == 1U << position(node);
  }

  /// The highest value that a majority has reached. reached(position) gives that of each voter.
  template <class Reached>
  [[nodiscard]] auto majority_at(Reached reached) const {
    const auto of_voters = reached_among(voters_, reached);
    return is_joint() ? std::min(of_voters, reached_among(outgoing_, reached)) : of_voters;
  }
  /// The same with reached(id).
  template <class Reached>
  [[nodiscard]] auto majority_reached(Reached reached) const {
    return majority_at([&](std::size_t at) { return reached(ids_[at]); });
  }
  /// Whether holds(id) is true for a majority.
  template <class Holds>
  [[nodiscard]] bool holds_for_majority(Holds holds) const {
    return majority_reached([&](NodeId voter) -> bool { return holds(voter); });
  }
  [[nodiscard]] bool is_majority(VoteSet votes) const {
    return majority_at([&](std::size_t at) { return votes.contains(at); });
  }
  /// Whether a majority is left without `node`.
  [[nodiscard]] bool can_spare(NodeId node) const {
    return holds_for_majority([&](NodeId voter) { return voter != node; });
  }

  /// How many nodes are voters in just one of the two.
  [[nodiscard]] std::size_t voters_changed_by(const Configuration& next) const;
  /// The joint configuration that leads to `next`; nothing if it had too many members. REQUIRES:
  /// neither is joint.
  [[nodiscard]] std::optional<Configuration> joint_with(const Configuration& next) const;
  /// The configuration that follows a joint one. It lacks the voters that were only outgoing.
  [[nodiscard]] Configuration after_joint() const;

  friend bool operator==(const Configuration&, const Configuration&) = default;

 private:
  Configuration(std::vector<Member> members, NodeId highest);

  template <class Reached>
  static std::invoke_result_t<Reached, std::size_t> reached_among(u32 positions, Reached reached) {
    using Value = std::invoke_result_t<Reached, std::size_t>;
    std::array<Value, kVotersMax> all{};
    std::size_t count = 0;
    for (std::size_t at = 0; positions >> at != 0; ++at) {
      if ((positions >> at & 1U) != 0) all[count++] = reached(at);
    }
    return reached_by_majority<Value>(std::span{all}.first(count));
  }

  std::vector<Member> members_;
  NodeId highest_;
  // These follow from members_.
  std::vector<NodeId> ids_;
  u32 voters_ = 0;  // positions, as bits
  u32 outgoing_ = 0;
  SNOWFLK_STATE(members_, highest_, ids_, voters_, outgoing_);
};

/// An entry of the kind `configuration`.
struct Configured {
  LogIndex index;
  Configuration configuration;
  SNOWFLK_STATE(index, configuration);
  friend bool operator==(const Configured&, const Configured&) = default;
};

}  // namespace snowflk::raft
