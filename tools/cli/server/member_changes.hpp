// Brings a running cluster to the members, or to the leader, that an operator wants.
//
// Each step follows from what the cluster says at that moment. So a command can be repeated after a
// crash, and goes on under another leader.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "real/config/config.hpp"
#include "tools/cli/base/exit_codes.hpp"

namespace snowflk::tools {

/// All lists are ascending.
struct WantedMembers {
  std::vector<NodeId> added{};  // They become learners first.
  std::vector<NodeId> promoted{};
  std::vector<NodeId> removed{};  // in the same change as the promotions
  std::optional<real::Member> moved{};
};

// These print the outcome. `at`: a node's address for clients. `timeout`: without progress.
Exit change_members(const real::Address& at, Duration timeout, const WantedMembers& wanted);
/// `target`: nobody if any other voter will do.
Exit transfer_leadership(const real::Address& at, Duration timeout, NodeId target);
/// Waits until the replaced member `id` has caught up, and prints `done`.
Exit await_member(const real::Address& at, Duration timeout, NodeId id, const std::string& done);

}  // namespace snowflk::tools
