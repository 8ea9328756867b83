// Drives a running cluster to the membership or the leader that an operator asks for.
//
// This is a reconciliation loop: each step is computed from the cluster's current status. A command
// can therefore be rerun after a crash, and continues across leader changes.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "real/client/cluster_view.hpp"

namespace snowflk::real {

inline constexpr Duration kRejectionGracePeriod = seconds(3);

struct PlanStep {
  enum class Kind : u8 {
    done,
    send,
    wait,
    // Becomes `refuse` if the cause persists. It may be transient, e.g. while a node is starting.
    tentative_refusal,
    refuse,
    fail,
  };
  Kind kind;
  std::string text;                  // message to print; for `send`, once it is accepted
  std::vector<std::string> words{};  // for `send`: the command and its arguments
  u64 progress = 0;                  // for `wait`: a value that changes while there is progress
};

/// Computes the next step. `accepted_step_count` counts the plan's commands that the cluster has
/// accepted.
using Planner = std::function<PlanStep(const ClusterView&, const StatusReport& leader,
                                       u64 accepted_step_count)>;

/// The requested membership change. All lists are in ascending order.
struct RequestedMembership {
  std::vector<NodeId> added{};  // nodes to add as learners
  std::vector<NodeId> promoted{};
  std::vector<NodeId> removed{};  // members to remove, in the same change as the promotions
  std::optional<Member> address_change{};
  /// Admit nodes whose security settings are weaker than the members'.
  bool allow_weaker_security = false;
};

/// Returns an error message if the security settings of `id` are weaker than the members'.
std::optional<std::string> weak_security_error(NodeId id, const ClusterView& view);
Planner plan_members(const RequestedMembership& requested);
/// Plans a leadership transfer. An unset `target` means any other voter.
Planner plan_transfer(NodeId target);
/// Returns a `wait` step, or nullopt once `id` has applied the entry at `index`.
std::optional<PlanStep> wait_for_member(NodeId id, u64 index, const ClusterView& view,
                                        const StatusReport& leader);

/// Executes `plan`, passing each step but the last to `on_step`, and returns the last step's
/// message. Fails after `timeout` without progress. A rejected plan is a permanent failure.
Result<std::string> execute_plan(AdminClient& admin_client, Duration timeout, const Planner& plan,
                                 const std::function<void(const PlanStep&)>& on_step);

}  // namespace snowflk::real
