// Who votes, and how many of them are a majority.
#pragma once

#include <algorithm>
#include <utility>
#include <vector>

#include "core/base/state.hpp"
#include "core/raft/quorum.hpp"

namespace snowflk::raft {

/// A copyable value.
class Configuration {
 public:
  /// REQUIRES: `voters` are ascending.
  explicit Configuration(std::vector<NodeId> voters) : voters_(std::move(voters)) {}

  [[nodiscard]] const std::vector<NodeId>& voters() const { return voters_; }
  [[nodiscard]] bool has(NodeId node) const { return std::ranges::binary_search(voters_, node); }
  [[nodiscard]] bool is_single() const { return voters_.size() == 1; }
  [[nodiscard]] bool is_majority(std::size_t count) const {
    return count >= majority(voters_.size());
  }
  /// Whether a majority is left without so many voters.
  [[nodiscard]] bool can_spare(std::size_t count) const {
    return count <= voters_.size() && is_majority(voters_.size() - count);
  }
  /// Whether holds(voter) is true for a majority.
  template <class Holds>
  [[nodiscard]] bool holds_for_majority(Holds holds) const {
    return is_majority(static_cast<std::size_t>(std::ranges::count_if(voters_, holds)));
  }
  /// The highest index that a majority has reached. reached(voter) gives that of each.
  template <class Reached>
  [[nodiscard]] LogIndex majority_index(Reached reached) const {
    std::array<LogIndex, kVotersMax> all{};
    std::ranges::transform(voters_, all.begin(), reached);
    return reached_by_majority<LogIndex>(std::span{all}.first(voters_.size()));
  }

 private:
  std::vector<NodeId> voters_;
  SNOWFLK_STATE(voters_);
};

}  // namespace snowflk::raft
