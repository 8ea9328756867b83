#include "real/client/cluster_view.hpp"

#include <algorithm>
#include <array>
#include <tuple>

#include "core/wire/frame.hpp"
#include "real/os/clock.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kAdminConnectTimeout = seconds(2);
constexpr Duration kCallTimeout = seconds(10);
constexpr Duration kReportTimeout = milliseconds(500);
constexpr std::size_t kKnownAddressesMax = 64;

/// Discards reports older than `age`. Returns true if every connected node has a fresh one.
bool drop_stale_reports(std::vector<StatusReport>& nodes, Duration age) {
  bool all_reports_fresh = true;
  for (StatusReport& node : nodes) {
    const bool is_stale = node.number("age_us") > static_cast<u64>(age.value / 1000);
    if (is_stale) node = StatusReport{node.lines().substr(0, node.lines().find("\nage_us:"))};
    if (node.number("connected") != 0 && node.text("state").empty()) all_reports_fresh = false;
  }
  return all_reports_fresh;
}

}  // namespace

const StatusReport& ClusterView::of(NodeId id) const {
  static const StatusReport kNone;
  const auto found =
      std::ranges::find(nodes, id, [](const StatusReport& node) { return node.id("id"); });
  return found == nodes.end() ? kNone : *found;
}

const StatusReport* ClusterView::leader() const {
  const StatusReport* found = nullptr;
  for (const StatusReport& node : nodes) {
    if (node.text("role") != "leader") continue;
    if (found == nullptr || node.number("term") > found->number("term")) found = &node;
  }
  return found;
}

const StatusReport& ClusterView::most_up_to_date() const {
  if (const StatusReport* current_leader = leader()) return *current_leader;
  const auto freshness = [](const StatusReport& node) {
    return std::tuple{node.number("configuration"), node.number("commit"), node.number("highest")};
  };
  const StatusReport* best = &of(cluster.id("asked"));
  for (const StatusReport& node : nodes) {
    if (freshness(node) > freshness(*best)) best = &node;
  }
  return *best;
}

std::vector<NodeId> ClusterView::members() const {
  std::vector<NodeId> ids = most_up_to_date().ids("members");
  if (!ids.empty()) return ids;
  for (const StatusReport& node : nodes) {
    if (node.number("member") != 0) ids.push_back(node.id("id"));
  }
  return ids;
}

std::vector<StatusReport> ClusterView::members_except(NodeId id) const {
  std::vector<StatusReport> reports;
  for (const NodeId member : members()) {
    if (member != id) reports.push_back(of(member));
  }
  return reports;
}

std::vector<NodeId> ClusterView::joining_nodes() const {
  const std::vector<NodeId> member_ids = members();
  std::vector<NodeId> ids;
  for (const StatusReport& node : nodes) {
    const bool is_member = std::ranges::find(member_ids, node.id("id")) != member_ids.end();
    if (!is_member && node.text("state") == "waiting") ids.push_back(node.id("id"));
  }
  return ids;
}

/// Prefers the peer address known to the queried node, and the client address that `id` reports.
std::optional<Member> ClusterView::addresses_of(NodeId id) const {
  const auto known_addresses = parse_addresses(id, of(id).text("address"));
  const auto self_reported = parse_addresses(id, of(id).text("own_address"));
  if (known_addresses && known_addresses->address.is_dialable()) {
    return self_reported && self_reported->address == known_addresses->address ? *self_reported
                                                                               : *known_addresses;
  }
  if (self_reported && self_reported->address.is_dialable()) return *self_reported;
  return std::nullopt;
}

Result<wire::RespValue> AdminClient::call(std::span<const std::string> command_args) {
  if (in_process_call_) return in_process_call_(command_args);
  const auto disconnect_and_fail = [&](const Failure& failure) {
    client_.reset();
    return failure_with_node_address(failure.text, failure.permanent);
  };
  if (!client_) {
    auto connected = RespClient::connect(addresses_[current_], kAdminConnectTimeout, access_);
    if (!connected) return disconnect_and_fail(connected.error());
    client_ = std::move(*connected);
  }
  const std::vector<std::string_view> views{command_args.begin(), command_args.end()};
  // RAFT.STATUS is answered locally. Other commands wait for a quorum.
  auto reply =
      client_->call(views, command_args[0] == "RAFT.STATUS" ? kAdminConnectTimeout : kCallTimeout);
  if (!reply) return disconnect_and_fail(reply.error());
  if (reply->is_error() && is_access_denied(reply->text)) {
    return disconnect_and_fail({.text = reply->text.substr(0, 200), .permanent = true});
  }
  return reply;
}

void AdminClient::try_next_node() {
  client_.reset();
  current_ = (current_ + 1) % addresses_.size();
}

Result<ClusterView> AdminClient::request_status(std::span<const std::string> command_args) {
  const auto reply = call(command_args);
  if (!reply) return std::unexpected{reply.error()};
  if (reply->is_error() && !reply->text.starts_with("ERR unknown command")) {
    return failure_with_node_address(reply->text.substr(0, 200));
  }
  if (reply->items.size() < 3) {
    return failure_with_node_address(
        "this server is not a snowflk node, or runs an older version: upgrade it first", true);
  }
  ClusterView view{
      .type = reply->items[0].text, .cluster = StatusReport{reply->items[1].text}, .nodes = {}};
  for (const wire::RespValue& item : std::span{reply->items}.subspan(2)) {
    view.nodes.emplace_back(item.text);
  }
  // Check the cluster id: a remote member's loopback address may reach an unrelated local server.
  if (cluster_id_ == 0) cluster_id_ = view.cluster.number("cluster");
  if (cluster_id_ != view.cluster.number("cluster")) {
    return failure_with_node_address("this server belongs to another cluster");
  }
  return view;
}

Result<ClusterView> AdminClient::fetch_view() {
  const Instant started_at = monotonic_now();
  for (Duration pause = milliseconds(1);; pause = pause * 2) {
    // The node computes report ages after this point, so any report from before `started_at` is
    // discarded.
    const Duration elapsed = monotonic_now() - started_at;
    auto view = request_status(std::array<std::string, 1>{"RAFT.STATUS"});
    if (!view) return view;
    if (drop_stale_reports(view->nodes, elapsed) || elapsed >= kReportTimeout) {
      learn_addresses(*view);
      return view;
    }
    sleep_for(pause);
  }
}

Result<NodeId> AdminClient::assign_node_id() {
  const auto view = request_status(std::array<std::string, 2>{"RAFT.STATUS", "NEWCOMER"});
  if (!view) return std::unexpected{view.error()};
  return view->cluster.id("offered");
}

void AdminClient::learn_addresses(const ClusterView& view) {
  for (const NodeId id : view.members()) {
    const auto member = view.addresses_of(id);
    if (!member || !member->clients.is_dialable() || addresses_.size() >= kKnownAddressesMax) {
      continue;
    }
    if (std::ranges::find(addresses_, member->clients) != addresses_.end()) continue;
    addresses_.push_back(member->clients);
  }
}

}  // namespace snowflk::real
