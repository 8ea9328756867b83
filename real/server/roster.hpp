// The members of a node's cluster with their addresses, and which of them it dials.
//
// An address in the node's own `peers` wins over that in the log, and this over what the node was
// told when it joined.
#pragma once

#include <span>
#include <vector>

#include "core/node/membership/directory_table.hpp"
#include "core/node/node.hpp"
#include "real/config/config.hpp"
#include "real/peers/links.hpp"

namespace snowflk::real {

class Roster {
 public:
  /// `config` outlives the value.
  explicit Roster(const Config& config) : config_(config), told_(config.told) {}

  /// Takes what `node` knows now. Returns whether anything may have changed.
  bool follow(const node::Node& node);
  /// Takes a newer answer of the node at `join`, for the next follow().
  void set_told(std::vector<Member> told);
  /// Whether the address of another member is unknown.
  [[nodiscard]] bool lacks_address() const;

  /// Ascending. The address of one may be unknown.
  [[nodiscard]] std::span<const Member> members() const { return members_; }
  /// The same, and those whose removal is not known to be committed.
  [[nodiscard]] std::span<const Member> listed() const { return listed_; }
  [[nodiscard]] Dialling dialling() const { return dialling_; }

 private:
  [[nodiscard]] std::vector<NodeId> present_ids(const node::Node& node) const;
  [[nodiscard]] std::vector<Member> with_addresses(std::span<const NodeId> ids) const;

  const Config& config_;
  std::vector<Member> told_;
  bool has_new_told_ = false;
  // These four are as follow() has last seen them.
  raft::Configuration configuration_;
  node::DirectoryTable table_;
  node::Phase phase_ = node::Phase::stopped;
  Dialling dialling_ = Dialling::lower_ids;
  std::vector<Member> members_;
  std::vector<Member> listed_;
};

}  // namespace snowflk::real
