#include "real/server/membership_warning.hpp"

#include "core/node/audit/comparison.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/node/membership/type_versions.hpp"
#include "core/node/membership/versions.hpp"

namespace snowflk::real {
namespace {

/// Names the members that block the newest protocol version, or are too old for the current one.
std::string protocol_version_warning(const node::Node& node) {
  const node::Versions& versions = node.versions();
  std::vector<NodeId> outdated_members;
  bool refuses = false;
  for (const NodeId member : versions.members_below_version(node.options().version)) {
    if (versions.of(member) == 0) continue;  // version not known yet
    outdated_members.push_back(member);
    refuses = refuses || versions.refuses(member);
  }
  if (outdated_members.empty()) return {};
  if (refuses) {
    return node::text_of(outdated_members) + (outdated_members.size() == 1 ? " does" : " do") +
           " not count toward a quorum: the cluster uses a newer version of snowflk. Upgrade to it";
  }
  return node::text_of(outdated_members) + (outdated_members.size() == 1 ? " runs" : " run") +
         " an older version: new commands wait until all members are upgraded";
}

/// Explains why the cluster has not activated the newest version of its user-defined state machine.
std::string type_version_warning(const node::Node& node) {
  const u32 newest = node.options().type->newest_version();
  const u32 active_version = node.replica().machine().type_version();
  if (active_version == newest || node.raft()->leader().nobody()) return {};
  const node::TypeVersions& versions = node.type_versions();
  const std::string prefix =
      "this node uses version " + std::to_string(active_version) + " of its type";
  if (!versions.failure().empty()) return prefix + ", because " + versions.failure();
  const std::vector<NodeId> members_without_version =
      versions.members_without_version(node.options(), node.members(), newest);
  if (members_without_version.empty()) return {};
  return prefix + ". Version " + std::to_string(newest) +
         " is activated when all members run the same " + "one: waiting for " +
         node::text_of(members_without_version);
}

std::string waiting_phase_warning(const node::Node& node) {
  const node::MemberDirectories& directories = node.directories();
  if (directories.had_log_before_directory_id() && !directories.begun()) {
    return "this node is inactive: its data directory is an older copy, or has lost its directory "
           "ids. To admit it, see snowflk member replace";
  }
  if (node.options().joins) {
    const std::string self = std::to_string(node.options().self.value);
    return "this node is inactive: it is waiting to be admitted. See snowflk member add " + self +
           ", or snowflk member replace " + self + " if that member has lost its disk";
  }
  if (const NodeId rejecting_member = directories.first_refusing_member();
      !rejecting_member.nobody()) {
    return "this node is inactive: its data directory is new, and the cluster of member " +
           std::to_string(rejecting_member.value) +
           " was bootstrapped without it. If the old directory is lost, see snowflk member replace";
  }
  const std::vector<NodeId> missing = directories.missing();
  if (missing.empty()) return {};
  std::string warning = "bootstrap needs all members to exchange directory ids: waiting for " +
                        node::text_of(missing);
  if (directories.as_of() != LogIndex{}) warning += ". All must be restored from the same backup";
  return warning;
}

}  // namespace

std::string membership_warning(const node::Node& node) {
  if (!node.snapshot_refusal_reason().empty()) return node.snapshot_refusal_reason();
  const node::MemberDirectories& directories = node.directories();
  if (node.phase() == node::Phase::waiting) return waiting_phase_warning(node);
  if (node.phase() != node::Phase::running) return {};
  if (directories.is_removed()) {
    return "this node was removed from its cluster. It can be stopped, and its data deleted";
  }
  if (const NodeId rejecting_member = directories.first_refusing_member();
      !rejecting_member.nobody()) {
    return "this node does not count toward a quorum: member " +
           std::to_string(rejecting_member.value) +
           " expects it to have another data directory. It may have been replaced. If instead the "
           "other members were bootstrapped again, there are two histories: back up this "
           "directory before you replace it";
  }
  std::vector<NodeId> excluded_members;
  for (const NodeId member : node.members().ids()) {
    if (member != node.options().self && directories.refuses(member)) {
      excluded_members.push_back(member);
    }
  }
  if (!excluded_members.empty()) {
    return node::text_of(excluded_members) + (excluded_members.size() == 1 ? " does" : " do") +
           " not count toward a quorum: the cluster expects another data directory. The disk may "
           "have been lost, or rolled back to an older copy (see snowflk member replace)";
  }
  const std::string warning = protocol_version_warning(node);
  return warning.empty() ? type_version_warning(node) : warning;
}

std::string divergence_warning(const node::Node& node) {
  const node::ComparisonResult& result = node.comparison().result();
  if (result.agreement == node::Agreement::all) return {};
  if (result.differing.empty()) {
    return "no majority has confirmed this node's state since a divergence was detected. It keeps "
           "serving, but sends no snapshots: see SERVER.md";
  }
  const std::string members = node::text_of(result.differing);
  if (result.agreement != node::Agreement::no_majority) {
    return "the state of " + members + " differs from that of the majority, and is being rebuilt";
  }
  return "the states of the members differ, and no majority confirms the leader's (" + members +
         "). All keep serving, but a node that may have diverged sends no snapshots: see SERVER.md";
}

}  // namespace snowflk::real
