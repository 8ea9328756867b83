// Follows a plan of real/client/member_plans.hpp for `snowflk member`, and prints its steps.
#pragma once

#include <string>

#include "real/client/member_plans.hpp"
#include "sim/host/base/exit_codes.hpp"

namespace snowflk::tools {

using real::WantedMembers;

// These print the outcome. `timeout`: without progress.
Exit change_members(real::ClusterContact& contact, Duration timeout, const WantedMembers& wanted);
/// `target`: nobody if any other voter will do.
Exit transfer_leadership(real::ClusterContact& contact, Duration timeout, NodeId target);
/// Waits until the replaced member `id` has caught up, and prints `done`.
Exit await_member(real::ClusterContact& contact, Duration timeout, NodeId id,
                  const std::string& done);

}  // namespace snowflk::tools
