// The members of a node's cluster with their addresses, and which of them it dials.
//
// Addresses come from, in order of precedence: the `peers` setting, the Raft log, and the reply to
// the join query.
#pragma once

#include <span>
#include <vector>

#include "core/node/membership/directory_table.hpp"
#include "core/node/node.hpp"
#include "real/config/config.hpp"
#include "real/peers/links.hpp"

namespace snowflk::real {

class MemberAddressBook {
 public:
  /// `config` must outlive this object.
  explicit MemberAddressBook(const Config& config)
      : config_(config), discovered_members_(config.discovered_members) {}

  /// Updates the lists from `node`. Returns whether anything may have changed.
  bool update(const node::Node& node);
  /// Stores the members from a newer join reply, for the next update.
  void set_discovered_members(std::vector<Member> discovered_members);
  /// Whether the address of another member is unknown.
  [[nodiscard]] bool lacks_address() const;

  /// The current members, sorted by id. Addresses may be unknown.
  [[nodiscard]] std::span<const Member> members() const { return members_; }
  /// members(), plus those whose removal is not known to be committed.
  [[nodiscard]] std::span<const Member> listed() const { return peer_list_; }
  [[nodiscard]] bool dials() const { return dials_; }

 private:
  [[nodiscard]] std::vector<NodeId> current_member_ids(const node::Node& node) const;
  [[nodiscard]] std::vector<Member> with_addresses(std::span<const NodeId> ids) const;

  const Config& config_;
  std::vector<Member> discovered_members_;
  bool discovered_members_changed_ = false;
  // The node's state at the last update, for detecting changes.
  raft::Configuration configuration_;
  node::DirectoryTable directory_table_;
  node::Phase phase_ = node::Phase::stopped;
  bool dials_ = true;  // false once the node has been removed
  std::vector<Member> members_;
  std::vector<Member> peer_list_;
};

}  // namespace snowflk::real
