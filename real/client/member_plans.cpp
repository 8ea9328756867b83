#include "real/client/member_plans.hpp"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "core/node/membership/versions.hpp"
#include "real/os/clock.hpp"
#include "real/os/text.hpp"
#include "real/peers/security_settings.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kPlanPollInterval = milliseconds(20);
constexpr u64 kTransfersMax = 3;  // Each leadership transfer blocks writes.

using StepKind = PlanStep::Kind;

// ---- Executing steps -------------------------------------------------------------------------

PlanStep step_after_error(const std::string& error, AdminClient& admin_client) {
  const std::string why = error.substr(error.find(' ') + 1);
  if (error.starts_with("ERR ")) {
    return {error.contains("no majority") ? StepKind::tentative_refusal : StepKind::refuse, why};
  }
  if (error.starts_with("BUSY ")) return {StepKind::wait, why};
  admin_client.try_next_node();
  return {StepKind::wait, error};
}

PlanStep send_step(PlanStep step, AdminClient& admin_client) {
  const auto reply = admin_client.call(step.words);
  if (!reply) {
    return {reply.error().permanent ? StepKind::refuse : StepKind::wait, reply.error().text};
  }
  return reply->is_error() ? step_after_error(reply->text, admin_client) : step;
}

PlanStep plan_step(const Result<ClusterView>& view, AdminClient& admin_client, const Planner& plan,
                   u64 accepted_step_count) {
  const u64 protocol_version = view ? view->most_up_to_date().number("uses") : 0;
  if (protocol_version != 0 && protocol_version < machine::kNodeCommandsMinVersion) {
    return {StepKind::tentative_refusal,
            "not all members support this command: upgrade them first"};
  }
  const StatusReport* leader = view ? view->leader() : nullptr;
  if (leader == nullptr) {
    admin_client.try_next_node();
    return {StepKind::wait, view ? "there is no leader" : view.error().text};
  }
  if (leader->number("changing") != 0) {
    return {StepKind::wait, "a membership change is in progress"};
  }
  if (!leader->id("transferee").nobody() || !leader->field_contains("voters", leader->id("id"))) {
    return {StepKind::wait, "a leadership transfer is in progress"};
  }
  PlanStep step = plan(*view, *leader, accepted_step_count);
  return step.kind == StepKind::send ? send_step(std::move(step), admin_client) : step;
}

/// Decides when a command gives up.
class PlanTimeout {
 public:
  explicit PlanTimeout(Duration timeout) : timeout_(timeout) {}

  /// Returns the failure that aborts the command after `step`, or nullopt to continue.
  std::optional<Failure> check_step(const PlanStep& step) {
    const Instant now = monotonic_now();
    if (step.kind == StepKind::refuse) return Failure{step.text, true};
    if (step.kind == StepKind::fail) return Failure{step.text};
    if (step.kind == StepKind::tentative_refusal) {
      rejected_since_ = std::min(rejected_since_, now);
      if (now - rejected_since_ < std::min(timeout_, kRejectionGracePeriod)) return std::nullopt;
      return Failure{step.text, true};
    }
    rejected_since_ = kNever;
    if (step.kind == StepKind::send ||
        (step.progress != 0 && std::exchange(progress_, step.progress) != step.progress)) {
      last_progress_at_ = now;
      return std::nullopt;
    }
    if (now - last_progress_at_ < timeout_) return std::nullopt;
    return Failure{fmt::format("no progress for {}: {}. Run the same command again to continue",
                               print(timeout_), step.text)};
  }

 private:
  Duration timeout_;
  u64 progress_ = 0;
  Instant last_progress_at_ = monotonic_now();
  Instant rejected_since_ = kNever;  // when the current run of tentative rejections began
};

// ---- Membership changes ----------------------------------------------------------------------

/// Keeps the `ids` that are in the leader's list `name` (if `listed`) or not in it (otherwise).
std::vector<NodeId> filter_by_report_field(std::vector<NodeId> ids, const StatusReport& leader,
                                           std::string_view name, bool listed) {
  std::erase_if(ids, [&](NodeId id) { return leader.field_contains(name, id) != listed; });
  return ids;
}

/// Returns a rejection, or nullopt if all nodes in `added` can be added.
std::optional<PlanStep> check_joining_nodes(const std::vector<NodeId>& added,
                                            const ClusterView& view, NodeId highest) {
  if (added.front() <= highest) {
    return PlanStep{StepKind::refuse,
                    fmt::format("the id of a joining node must be higher than {}. Start node {} "
                                "with --join on an empty directory, and without node_id",
                                highest.value, added.front().value)};
  }
  const std::vector<NodeId> waiting = view.joining_nodes();
  for (const NodeId id : added) {
    if (std::ranges::find(waiting, id) != waiting.end()) continue;
    std::string text =
        fmt::format("no joining node {} is connected to member {}. Start it with --join", id.value,
                    view.cluster.number("asked"));
    for (const NodeId other : waiting) {
      text += fmt::format("; node {} is waiting to join", other.value);
    }
    return PlanStep{StepKind::tentative_refusal, text};
  }
  for (const NodeId id : waiting) {
    if (id <= highest || id > added.back() || std::ranges::binary_search(added, id)) continue;
    return PlanStep{StepKind::tentative_refusal,
                    fmt::format("node {} is also waiting to join, and cannot be "
                                "added after {}: add it first, or stop it",
                                id.value, added.back().value)};
  }
  return std::nullopt;
}

/// Returns a rejection if one of `others` already uses the peer address of `member`. Client
/// addresses may coincide, e.g. when each machine uses loopback.
std::optional<PlanStep> check_address_unused(const Member& member,
                                             const std::vector<NodeId>& others,
                                             const ClusterView& view) {
  for (const NodeId id : others) {
    const auto other = view.addresses_of(id);
    if (id == member.id || !other) continue;
    if (member.address != other->address && member.address != other->clients) continue;
    return PlanStep{StepKind::refuse,
                    fmt::format("{} is an address of member {}, so node {} cannot have it",
                                text_of(member.address), id.value, member.id.value)};
  }
  return std::nullopt;
}

/// Plans the membership change that adds `added` as learners. That change also records the initial
/// members' addresses, so that later members can reach them.
PlanStep add_learners(const std::vector<NodeId>& added, const std::vector<NodeId>& removed,
                      const ClusterView& view, const StatusReport& leader) {
  if (auto tentative_refusal = check_joining_nodes(added, view, leader.id("highest"))) {
    return *std::move(tentative_refusal);
  }
  PlanStep step{StepKind::send, "added as a learner: " + node::text_of(added), {"RAFT.CHANGE"}};
  std::vector<NodeId> ids = leader.ids("without_address");
  ids.insert(ids.end(), added.begin(), added.end());
  // A joining node may take over the address of a member that it replaces.
  std::vector<NodeId> remaining_members = leader.ids("members");
  std::erase_if(remaining_members,
                [&](NodeId id) { return std::ranges::binary_search(removed, id); });
  for (const NodeId id : ids) {
    const auto member = view.addresses_of(id);
    if (!member && std::ranges::binary_search(removed, id)) continue;
    if (!member) {
      return {StepKind::refuse, fmt::format("the peer address of node {0} is unknown: set it with "
                                            "the command 'member address {0}'",
                                            id.value)};
    }
    const bool is_new = std::ranges::binary_search(added, id);
    if (is_new) {
      if (auto conflict = check_address_unused(*member, remaining_members, view)) {
        return *std::move(conflict);
      }
      remaining_members.push_back(id);
    }
    step.words.insert(step.words.end(), {is_new ? "ADD" : "ADDRESS", std::to_string(id.value)});
    if (is_new) step.words.push_back(std::to_string(view.of(id).number("directory")));
    step.words.push_back(addresses_of(*member));
  }
  return step;
}

std::string members_text(const StatusReport& leader) {
  std::string text = "voters: " + std::string{leader.text("voters")};
  const auto learners = filter_by_report_field(leader.ids("members"), leader, "voters", false);
  if (!learners.empty()) text += "; learners: " + join_ids(learners);
  return fmt::format("{}; leader: {}", text, leader.number("id"));
}

PlanStep change_voters(const std::vector<NodeId>& promoted, const std::vector<NodeId>& removed) {
  PlanStep step{StepKind::send, "", {"RAFT.CHANGE"}};
  for (const NodeId id : promoted) {
    step.words.insert(step.words.end(), {"PROMOTE", std::to_string(id.value)});
  }
  for (const NodeId id : removed) {
    step.words.insert(step.words.end(), {"REMOVE", std::to_string(id.value)});
  }
  if (!promoted.empty()) step.text = "promoted: " + node::text_of(promoted);
  if (!promoted.empty() && !removed.empty()) step.text += "; ";
  if (!removed.empty()) step.text += "removed: " + node::text_of(removed);
  return step;
}

/// Returns an id in `requested` that is not a member, if any. Ids to remove are accepted up to the
/// highest ever used, because an earlier run of this command may have removed them.
NodeId unknown_member(const RequestedMembership& requested, const StatusReport& leader) {
  for (const NodeId id : requested.removed) {
    if (id > leader.id("highest")) return id;
  }
  for (const NodeId id : filter_by_report_field(requested.promoted, leader, "members", false)) {
    if (!std::ranges::binary_search(requested.added, id)) return id;
  }
  return {};
}

PlanStep plan_change(const RequestedMembership& requested, const ClusterView& view,
                     const StatusReport& leader, u64 accepted_step_count) {
  if (const NodeId id = unknown_member(requested, leader); !id.nobody()) {
    return {StepKind::refuse, "there is no " + node::text_of({id})};
  }
  if (requested.address_change && accepted_step_count == 0) {
    auto conflict = check_address_unused(*requested.address_change, leader.ids("members"), view);
    if (conflict) return *std::move(conflict);
    const std::string id = std::to_string(requested.address_change->id.value);
    Member address_change = *requested.address_change;
    const auto old_addresses = view.addresses_of(address_change.id);
    if (old_addresses && !address_change.clients.is_set()) {
      address_change.clients = old_addresses->clients;
    }
    const std::string address = addresses_of(address_change);
    return {StepKind::send,
            fmt::format("member {} has the address {}", id, address),
            {"RAFT.CHANGE", "ADDRESS", id, address}};
  }
  const auto added = filter_by_report_field(requested.added, leader, "members", false);
  for (const NodeId id : added) {
    const auto why = weak_security_error(id, view);
    if (why && !requested.allow_weaker_security) return {StepKind::refuse, *why};
  }
  if (!added.empty()) return add_learners(added, requested.removed, view, leader);
  for (const NodeId id : requested.promoted.empty() ? requested.added : requested.promoted) {
    auto wait = wait_for_member(id, leader.number("configuration"), view, leader);
    if (wait) return *std::move(wait);
  }
  const auto promoted = filter_by_report_field(requested.promoted, leader, "voters", false);
  const auto removed = filter_by_report_field(requested.removed, leader, "members", true);
  if (promoted.empty() && removed.empty()) return {StepKind::done, members_text(leader)};
  return change_voters(promoted, removed);
}

}  // namespace

Result<std::string> execute_plan(AdminClient& admin_client, Duration timeout, const Planner& plan,
                                 const std::function<void(const PlanStep&)>& on_step) {
  auto view = admin_client.fetch_view();
  if (!view) return std::unexpected{view.error()};
  PlanTimeout plan_timeout{timeout};
  for (u64 accepted_step_count = 0;; view = admin_client.fetch_view()) {
    const PlanStep step = plan_step(view, admin_client, plan, accepted_step_count);
    if (step.kind == StepKind::done) return step.text;
    if (auto failure = plan_timeout.check_step(step)) return std::unexpected{*std::move(failure)};
    on_step(step);
    if (step.kind == StepKind::send) {
      accepted_step_count += 1;
    } else {
      sleep_for(kPlanPollInterval);
    }
  }
}

std::optional<PlanStep> wait_for_member(NodeId id, u64 index, const ClusterView& view,
                                        const StatusReport& leader) {
  const StatusReport& node = view.of(id);
  if (node.text("state") == "running" && node.number("applied") >= index) return std::nullopt;
  const std::string name = node::text_of({id});
  if (node.text("state").empty()) {
    return PlanStep{StepKind::wait, name + " does not answer. Start it, or remove it"};
  }
  std::string text =
      fmt::format("{} is catching up: entry {} of {}, {} MiB", name, node.number("applied"),
                  leader.number("commit"), node.number("bytes") >> 20);
  if (!node.text("problem").empty()) {
    text = fmt::format("{} reports: {}", name, node.text("problem"));
  }
  return PlanStep{StepKind::wait, text, {}, node.number("applied") + node.number("bytes")};
}

std::optional<std::string> weak_security_error(NodeId id, const ClusterView& view) {
  const std::string weaker_security_text =
      describe_weaker_security(view.of(id), view.members_except(id));
  if (weaker_security_text.empty()) return std::nullopt;
  return fmt::format(
      "node {} has weaker security settings than the members: {}. Restart it with their settings, "
      "or admit it with --allow-weaker",
      id.value, weaker_security_text);
}

Planner plan_members(const RequestedMembership& requested) {
  return std::bind_front(plan_change, requested);
}

Planner plan_transfer(NodeId target) {
  return [target, initial_leader = NodeId{}](const ClusterView& view, const StatusReport& leader,
                                             u64 accepted_step_count) mutable -> PlanStep {
    const NodeId current_leader = leader.id("id");
    if (initial_leader.nobody()) initial_leader = current_leader;
    if (target.nobody() ? current_leader != initial_leader : current_leader == target) {
      return {StepKind::done, fmt::format("member {} leads in term {}", current_leader.value,
                                          leader.number("term"))};
    }
    if (accepted_step_count == kTransfersMax) {
      return {StepKind::fail, fmt::format("member {} still leads, after {} failed transfers",
                                          current_leader.value, accepted_step_count)};
    }
    if (leader.field_contains("voters", target) && view.of(target).text("state") != "running") {
      return {StepKind::tentative_refusal,
              node::text_of({target}) + " does not answer, or is not running"};
    }
    PlanStep step{StepKind::send, "", {"RAFT.TRANSFER"}};
    if (!target.nobody()) step.words.push_back(std::to_string(target.value));
    return step;
  };
}

}  // namespace snowflk::real
