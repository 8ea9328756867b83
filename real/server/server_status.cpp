// Builds the server's status for INFO, RAFT.STATUS, metrics and peers.
#include <algorithm>
#include <set>

#include "core/base/hash.hpp"
#include "core/node/audit/comparison.hpp"
#include "core/node/membership/member_directories.hpp"
#include "core/node/membership/versions.hpp"
#include "core/node/snapshot/lagging_followers.hpp"
#include "real/os/clock.hpp"
#include "real/peers/security_settings.hpp"
#include "real/server/server.hpp"

namespace snowflk::real {
namespace {

/// How long an offered node id stays reserved, which gives the joining node time to connect.
constexpr Duration kNodeIdReservationTime = seconds(3);

template <class Predicate>
std::vector<NodeId> members_where(const raft::Configuration& configuration, Predicate predicate) {
  std::vector<NodeId> ids;
  for (const raft::Member& member : configuration.members()) {
    if (predicate(member)) ids.push_back(member.id);
  }
  return ids;
}

/// Describes a problem local to this node, or returns an empty string.
std::string_view local_problem(const NodeStatus& node) {
  if (!node.refusing_reason.empty()) return node.refusing_reason;
  if (node.loading) return "it is loading its data";
  if (!node.running || !node.admitted || node.removed) return node.membership_warning;
  if (node.cut_off) return "SIGUSR1 has cut it off from its peers";
  return node.disk_full ? "its disk is full" : "";
}

void add_configuration(const raft::Raft& raft, StatusReport& report) {
  using raft::Member;
  const raft::Configuration& members = raft.configuration();
  report.add("configuration", raft.configuration_index().value);
  report.add("changing", raft.is_changing() ? 1U : 0U);
  report.add("members", members.ids());
  report.add("voters", members_where(members, [](const Member& it) { return it.is_voter; }));
  report.add("outgoing", members_where(members, [](const Member& it) { return it.is_outgoing; }));
  report.add("without_address",
             members_where(members, [](const Member& it) { return it.address.empty(); }));
  report.add("highest", members.highest().value);
  report.add("transferee", raft.transferee().value);
}

FilesStatus files_status_of(const node::Node& node) {
  const bitcask::Manifest& manifest = node.store().manifest();
  FilesStatus files{.snapshot = node.store().snapshot(),
                    .first = node.store().floor().next(),
                    .merged = manifest.merged.size(),
                    .hints = manifest.hints.size(),
                    .compacting = node.is_compacting()};
  for (const auto& segment : manifest.segments) {
    files.segments += segment.is_obsolete_segment ? 0U : 1U;
  }
  return files;
}

}  // namespace

NodeStatus Server::status() const {
  NodeStatus status;
  status.phase = name_of(node_.phase());
  status.loading = node_.phase() == node::Phase::booting;
  status.running = node_.phase() == node::Phase::running;
  status.admitted = !node_.is_refused();
  status.removed = node_.directories().is_removed();
  status.members = address_book_.members();
  status.sessions = node_.replica().sessions().size();
  status.cut_off = links_->is_cut_off();
  status.refusing_reason = node_.refusing_reason();
  status.membership_warning = warnings_.membership();
  status.divergence_warning = warnings_.divergence();
  status.state_confirmed_index = node_.comparison().confirmed();
  status.event_counts = driver_->event_counts;
  status.scrub_pass_count = node_.scrub_pass_count();
  status.repairing = node_.is_repairing();
  status.installing = node_.is_installing();
  status.disk_full = node_.is_full();
  status.applied_index = node_.applied_index();
  status.durable_index = node_.durable_index();
  status.keys = node_.replica().records().size();
  const bitcask::ExpiryTable& expiries = node_.replica().records().expiries();
  status.expiring_keys = expiries.keys().size() - expiries.expired();
  status.expired_keys = node_.reaped_key_count();
  status.log_time = expiries.time();
  status.type_version = node_.replica().machine().type_version();
  status.needs_older_type = node_.raft() == nullptr ||
                            status.type_version < node_.options().type->newest_version() ||
                            std::min(node_.store().floor(), node_.store().snapshot()) <
                                node_.replica().machine().upgraded_at();
  status.digest = node_.state_digest();
  status.frames_skipped = links_->frames_skipped();
  for (const auto& member : status.members) {
    const Link* const link = links_->link_to(member.id);
    if (link == nullptr) continue;
    status.peers_up += 1;
    status.peers_with_tls += link->stream.is_plaintext() ? 0U : 1U;
  }
  const raft::Raft* raft = node_.raft();
  if (raft != nullptr) status.files = files_status_of(node_);
  status.files.bytes = node_.file_bytes();
  if (raft == nullptr) return status;
  status.role = raft->role();
  status.term = raft->hard_state().current_term;
  status.voted_for = raft->hard_state().voted_for;
  status.leader = raft->leader();
  status.configuration_index = raft->configuration_index();
  status.has_lease = raft->has_lease(now_.monotonic);
  for (const NodeId member : raft->configuration().ids()) {
    status.voters += raft->configuration().votes(member) ? 1U : 0U;
    if (member != config_.options.self && node_.directories().refuses(member)) {
      status.refused.emplace_back(member, node_.directories().announced_id_of(member));
    }
  }
  status.commit_index = raft->commit_index();
  status.version = node_.versions().in_use(status.commit_index);
  status.last_index = raft->log().last_index();
  if (status.role != raft::Role::leader) return status;
  for (const auto& member : raft->configuration().members()) {
    if (!links_->is_up(member.id)) continue;
    const auto& progress = raft->progress(member.id);
    status.followers.push_back(
        {.id = member.id,
         .match = progress.match_index,
         .last_contact_at = progress.last_contact,
         .lagging_since = node_.lagging_followers().of(member.id).lagging_since});
  }
  return status;
}

MetricsSnapshot Server::metrics_snapshot() const {
  MetricsSnapshot metrics{.taken_at = monotonic_now(),
                          .node = status(),
                          .counters = clients_->counters(),
                          .sync_latency = disk_->sync_latency(),
                          .clients = clients_->connected(),
                          .proposals_pending = node_.proposed_request_count(),
                          .peer_handshakes_refused = links_->handshakes_refused(),
                          .certificate_expiry = secrets_.certificate_expiry,
                          .reload_failed = reload_failed_,
                          .is_stopping = stop_requests_ > 0,
                          .is_caught_up = read_probe_.is_passing()};
  metrics.security_digest =
      static_cast<u32>(hash64(as_bytes(security_settings_of(config_, secrets_.users).lines()), 0));
  for (const Member& member : std::exchange(metrics.node.members, {})) {
    if (member.id != config_.options.self) {
      metrics.peers.emplace_back(member.id, links_->is_up(member.id));
    }
  }
  return metrics;
}

StatusReport Server::report() const {
  const NodeStatus node = status();
  StatusReport report;
  report.add("state", node.state());
  report.add("program", SNOWFLK_VERSION);
  report.add("directory", node_.directories().own());
  report.add("own_address", addresses_of(own_addresses(config_)));
  report.add("keys", node.keys);
  report.add("bytes", node.files.bytes);
  report.add("problem", local_problem(node));
  report.append(security_settings_of(config_, secrets_.users));
  report.add("reload_failed", reload_failed_ ? 1U : 0U);
  // Connected peers, and node ids that two nodes appear to be using at once.
  report.add("linked", links_->connected());
  report.add("contested", links_->duplicate_ids(now_.monotonic));
  if (node_.raft() == nullptr) return report;
  if (config_.service().type() != nullptr) report.add("type_version", node.type_version);
  report.add("wall_ms", static_cast<u64>(real::now().wall.value));
  report.add("stamp_ms", static_cast<u64>(node.log_time.value));
  report.add("lease", warnings_.lease());
  report.add("role", name_of(node.role));
  report.add("term", node.term.value);
  report.add("leader", node.leader.value);
  report.add("commit", node.commit_index.value);
  report.add("applied", node.applied_index.value);
  report.add("digest", node.digest);
  report.add("uses", node.version);  // the protocol version that the cluster uses
  add_configuration(*node_.raft(), report);
  std::vector<NodeId> lagging_followers;
  for (const FollowerStatus& follower : node.followers) {
    const i64 lag_ms = now_.wall.value - follower.lagging_since.value_or(now_.wall).value;
    if (lag_ms > config_.options.request_timeout.value / 1'000'000) {
      lagging_followers.push_back(follower.id);
    }
  }
  report.add("slow", lagging_followers);
  report.add("membership", node.membership_warning);
  report.add("divergence", node.divergence_warning);
  return report;
}

/// Returns what this node knows about node `id`, followed by the latest report from `id`. If a
/// field appears in both, readers use the first.
StatusReport Server::report_of(NodeId id) const {
  const bool is_self = id == config_.options.self;
  const Link* link = links_->link_to(id);
  const auto members = address_book_.members();
  const auto member = std::ranges::find(members, id, &Member::id);
  const bool is_member = member != members.end();
  StatusReport report;
  report.add("id", id.value);
  report.add("member", is_member ? 1U : 0U);
  report.add("address", is_member ? addresses_of(*member) : "");
  report.add("connected", is_self || link != nullptr ? 1U : 0U);
  if (is_self) {
    report.add("minor", wire::kProtocolVersion);
    report.add("age_us", 0U);
    report.append(this->report());
  } else if (link != nullptr) {
    report.add("minor", link->minor);
    if (link->reported_at == kNever) return report;
    report.add("age_us", static_cast<u64>((monotonic_now() - link->reported_at).value / 1000));
    report.append(link->report);
  }
  return report;
}

std::vector<StatusReport> Server::cluster_reports(bool reserve_node_id) {
  links_->request_reports();
  std::set<NodeId> ids{config_.options.self};
  for (const NodeId id : links_->connected()) ids.insert(id);
  for (const Member& member : address_book_.members()) ids.insert(member.id);
  std::vector<StatusReport> reports(1);
  reports[0].add("cluster", config_.options.cluster.value);
  reports[0].add("asked", config_.options.self.value);  // the node that answers this request
  reports[0].add("founders", config_.options.voters);   // the initial members
  if (reserve_node_id) {
    if (now_.monotonic >= reserved_until_) reserved_node_id_ = NodeId{};
    const NodeId highest = std::max({reserved_node_id_, *ids.rbegin(), node_.members().highest()});
    // Wraps to 0 (no node) if the ids are exhausted.
    reserved_node_id_ = NodeId{highest.value + 1};
    reserved_until_ = now_.monotonic + kNodeIdReservationTime;
    reports[0].add("offered", reserved_node_id_.value);
  }
  for (const NodeId id : ids) reports.push_back(report_of(id));
  return reports;
}

}  // namespace snowflk::real
