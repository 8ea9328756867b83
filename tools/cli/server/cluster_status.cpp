#include "tools/cli/server/cluster_status.hpp"

#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/wire/frame.hpp"
#include "real/peers/clock_warnings.hpp"
#include "real/peers/security_settings.hpp"

namespace snowflk::host::cli {
namespace {

using real::StatusReport;
using StatusJson = nlohmann::ordered_json;

constexpr std::array kStatusColumns{"node", "seat",    "role", "term",  "commit", "applied",
                                    "lag",  "version", "keys", "bytes", "digest", "program"};
constexpr std::array kMemberColumns{"node", "seat", "role", "address"};

bool contains_node_id(const std::vector<NodeId>& ids, NodeId id) {
  return std::ranges::find(ids, id) != ids.end();
}

NodeId leader_of(const ClusterView& view) {
  return view.leader() != nullptr ? view.leader()->id("id") : NodeId{};
}

std::string_view membership_of(const ClusterView& view, NodeId id) {
  if (!contains_node_id(view.members(), id)) {
    return contains_node_id(view.joining_nodes(), id) ? "newcomer" : "none";
  }
  const StatusReport& freshest_report = view.most_up_to_date();
  if (freshest_report.text("voters").empty()) return "member";
  const bool is_outgoing = freshest_report.field_contains("outgoing", id);
  if (!freshest_report.field_contains("voters", id)) return is_outgoing ? "leaving" : "learner";
  return is_outgoing || freshest_report.text("outgoing").empty() ? "voter" : "joining";
}

std::string_view role_of(const ClusterView& view, NodeId id) {
  const StatusReport& node = view.of(id);
  if (node.number("connected") == 0) return "down";
  if (node.text("state") == "running") return node.text("role");
  if (!node.text("state").empty()) return node.text("state");
  return id == leader_of(view) ? "leader" : "unknown";
}

/// Returns a running member that `node` is not connected to, or a null id. Considers only lower
/// ids, so each pair is reported once. Old releases do not report their connections.
NodeId find_unconnected_member(const ClusterView& view, const StatusReport& node) {
  if (node.text("linked").empty() || node.text("state") != "running") return {};
  for (const NodeId other : view.members()) {
    if (other >= node.id("id") || view.of(other).text("state") != "running") continue;
    if (!node.field_contains("linked", other)) return other;
  }
  return {};
}

/// Describes the first problem found with member `id`. Empty if it is healthy.
std::string problem_of_member(const ClusterView& view, NodeId id) {
  const StatusReport& node = view.of(id);
  if (std::ranges::any_of(
          view.nodes, [&](const StatusReport& it) { return it.field_contains("contested", id); })) {
    return "two nodes claim this id. The other members' logs show their addresses";
  }
  if (node.number("connected") == 0) {
    return fmt::format("it is down, or node {} cannot reach it", view.cluster.number("asked"));
  }
  if (!node.text("problem").empty()) return std::string{node.text("problem")};
  const auto runs_newer_protocol = [&](const StatusReport& it) {
    return it.number("minor") > node.number("minor");
  };
  if (std::ranges::any_of(view.nodes, runs_newer_protocol)) return "it runs an older version";
  if (node.text("state").empty()) return "it is connected, but does not answer";
  const NodeId leader = leader_of(view);
  if (!leader.nobody() && node.id("leader") != leader) return "it does not follow the leader";
  const bool lags_behind_leader = node.number("applied") < view.of(leader).number("commit");
  if (lags_behind_leader && view.of(leader).field_contains("slow", id)) {
    return "it is far behind the leader";
  }
  const NodeId unreachable_member = find_unconnected_member(view, node);
  if (unreachable_member.nobody()) return {};
  return fmt::format("it is not connected to member {}. If either has moved, run member address",
                     unreachable_member.value);
}

/// Conditions that do not make the cluster unhealthy, such as security settings that differ during
/// a rolling change.
std::vector<std::string> cluster_warnings(const ClusterView& view) {
  std::vector<std::string> warnings;
  const std::vector<StatusReport> members = view.members_except({});
  for (const StatusReport& node : members) {
    const auto warn = [&](std::string_view what) {
      if (!what.empty()) warnings.push_back(fmt::format("member {}: {}", node.number("id"), what));
    };
    warn(real::describe_security_mismatch(node, members));
    if (node.number("reload_failed") != 0) {
      warn("its last configuration reload failed: see its log");
    }
    warn(node.text("lease"));
    warn(real::clock_skew_warning(node, members));
  }
  return warnings;
}

/// Describes the problem of a connected non-member, if any. It does not affect cluster health.
std::string problem_of_non_member(const ClusterView& view, NodeId id) {
  const StatusReport& node = view.of(id);
  if (node.text("state") == "waiting" && id <= view.most_up_to_date().id("highest")) {
    return "its id is too low for a joining node. Start it with --join on an empty directory";
  }
  return std::string{node.text("problem")};
}

std::vector<NodeId> displayed_nodes(const ClusterView& view) {
  std::vector<NodeId> ids = view.members();
  for (const StatusReport& node : view.nodes) {
    const NodeId id = node.id("id");
    if (node.number("connected") != 0 && !contains_node_id(ids, id)) ids.push_back(id);
  }
  std::ranges::sort(ids);
  return ids;
}

/// The status row of one node. Unknown fields are null.
StatusJson status_row(const ClusterView& view, NodeId id) {
  const StatusReport& node = view.of(id);
  const auto number = [&](std::string_view name) {
    return node.text(name).empty() ? StatusJson{} : StatusJson(node.number(name));
  };
  const auto text = [](std::string_view it) { return it.empty() ? StatusJson{} : StatusJson(it); };
  const bool is_member = contains_node_id(view.members(), id);
  const bool has_state = !node.text("applied").empty();
  const u64 commit = std::max(view.most_up_to_date().number("commit"), node.number("applied"));
  const auto addresses = view.addresses_of(id);
  StatusJson row;
  row["node"] = id.value;
  row["seat"] = membership_of(view, id);
  row["role"] = role_of(view, id);
  for (const char* name : {"term", "commit", "applied"}) row[name] = number(name);
  row["lag"] = has_state && is_member ? StatusJson(commit - node.number("applied")) : StatusJson{};
  row["version"] = number("minor");
  row["program"] = text(node.text("program"));
  for (const char* name : {"type_version", "keys", "bytes"}) row[name] = number(name);
  row["digest"] = text(has_state ? fmt::format("{:016x}", node.number("digest")) : "");
  row["address"] = text(addresses ? real::addresses_of(*addresses) : "");
  row["problem"] = text(is_member ? problem_of_member(view, id) : problem_of_non_member(view, id));
  return row;
}

std::string cell_text(const StatusJson& value) {
  if (value.is_null()) return "-";
  return value.is_string() ? value.get<std::string>() : value.dump();
}

std::string table_of(const ClusterView& view, std::span<const char* const> columns) {
  std::vector<std::vector<std::string>> rows{{columns.begin(), columns.end()}};
  std::vector<std::size_t> widths;
  for (const std::string& heading : rows.front()) widths.push_back(heading.size());
  for (const NodeId id : displayed_nodes(view)) {
    const StatusJson row = status_row(view, id);
    std::vector<std::string>& cells = rows.emplace_back();
    for (std::size_t at = 0; at < columns.size(); ++at) {
      cells.push_back(cell_text(row[columns[at]]));
      widths[at] = std::max(widths[at], cells.back().size());
    }
  }
  std::string text;
  for (const auto& row : rows) {
    if (!text.empty()) text += '\n';
    for (std::size_t at = 0; at + 1 < row.size(); ++at) {
      text += fmt::format("{:<{}}  ", row[at], widths[at]);
    }
    text += row.back();
  }
  return text;
}

}  // namespace

std::vector<std::string> cluster_problems(const ClusterView& view) {
  std::vector<std::string> problems;
  const NodeId queried_node = view.cluster.id("asked");
  if (leader_of(view).nobody() && view.of(queried_node).text("state") == "removed") {
    return {fmt::format("node {} was removed, and its view is stale: ask a member",
                        queried_node.value)};
  }
  if (leader_of(view).nobody()) problems.emplace_back("there is no leader");
  if (!view.most_up_to_date().text("outgoing").empty()) {
    problems.emplace_back("a membership change is in progress");
  }
  for (const NodeId id : view.members()) {
    const std::string problem = problem_of_member(view, id);
    if (!problem.empty()) problems.push_back(fmt::format("member {}: {}", id.value, problem));
  }
  std::set<std::string_view>
      reported_problems;  // Deduplicates problems that several members report.
  for (const NodeId id : view.members()) {
    const StatusReport& node = view.of(id);
    for (const std::string_view note : {node.text("membership"), node.text("divergence")}) {
      if (note.empty() || note == node.text("problem")) continue;
      if (!reported_problems.insert(note).second) continue;
      problems.push_back(fmt::format("member {} says: {}", id.value, note));
    }
  }
  return problems;
}

bool has_disconnected_members(const ClusterView& view) {
  return std::ranges::any_of(view.members(), [&](NodeId id) {
    return !find_unconnected_member(view, view.of(id)).nobody();
  });
}

std::string status_as_text(const ClusterView& view) {
  std::vector<const char*> columns{kStatusColumns.begin(), kStatusColumns.end()};
  if (!view.type.empty()) columns.push_back("type_version");
  std::string text = table_of(view, columns) + "\n";
  for (const std::string& warning : cluster_warnings(view)) text += "\nwarning: " + warning;
  for (const NodeId id : displayed_nodes(view)) {
    const std::string note =
        contains_node_id(view.members(), id) ? "" : problem_of_non_member(view, id);
    if (!note.empty()) text += fmt::format("\nnode {}: {}", id.value, note);
  }
  const std::vector<std::string> problems = cluster_problems(view);
  for (const std::string& problem : problems) text += "\n" + problem;
  return text + fmt::format("\ncluster {} is {}healthy", view.cluster.number("cluster"),
                            problems.empty() ? "" : "not ");
}

std::string status_as_json(const ClusterView& view) {
  const std::vector<std::string> problems = cluster_problems(view);
  const NodeId leader = leader_of(view);
  StatusJson json;
  json["cluster"] = view.cluster.number("cluster");
  json["healthy"] = problems.empty();
  json["asked"] = view.cluster.number("asked");
  json["leader"] = leader.nobody() ? StatusJson{} : StatusJson(leader.value);
  json["problems"] = problems;
  json["warnings"] = cluster_warnings(view);
  json["nodes"] = StatusJson::array();
  for (const NodeId id : displayed_nodes(view)) json["nodes"].push_back(status_row(view, id));
  return json.dump();
}

std::string members_as_text(const ClusterView& view) { return table_of(view, kMemberColumns); }

std::string members_as_json(const ClusterView& view) {
  StatusJson nodes = StatusJson::array();
  for (const NodeId id : displayed_nodes(view)) {
    const StatusJson row = status_row(view, id);
    StatusJson& member_json = nodes.emplace_back();
    for (const char* column : kMemberColumns) member_json[column] = row[column];
  }
  return StatusJson::object({{"nodes", nodes}}).dump();
}

}  // namespace snowflk::host::cli
