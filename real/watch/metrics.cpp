#include "real/watch/metrics.hpp"

#include <sys/statvfs.h>

#include <algorithm>
#include <ctime>
#include <fstream>

#include <fmt/format.h>

#include "real/os/log.hpp"

namespace snowflk::real {
namespace {

constexpr Duration kLoopStallTimeout = seconds(5);

/// Builds the Prometheus text. Labels never contain user input, so they need no escaping.
class MetricsWriter {
 public:
  /// Starts a metric family. Names that end in _total are counters.
  void begin(std::string_view name, std::string_view help, std::string_view type = "gauge") {
    name_ = name;
    text += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, help,
                        name.ends_with("_total") ? "counter" : type);
  }
  template <class Number>
  void add_sample(std::string_view labels, Number value, std::string_view suffix = "") {
    const std::string label_set_text = labels.empty() ? "" : fmt::format("{{{}}}", labels);
    text += fmt::format("{}{}{} {}\n", name_, suffix, label_set_text, +value);
  }
  template <class Number>
  void add(std::string_view name, std::string_view help, Number value) {
    begin(name, help);
    add_sample("", value);
  }
  void add_histogram(std::string_view label, const Histogram& histogram) {
    u64 count = 0;
    for (std::size_t at = 0; at <= Histogram::kBucketBoundCount; ++at) {
      const double bound = static_cast<double>(Histogram::bound(at).value) / 1e9;
      const std::string upper_bound_text =
          at < Histogram::kBucketBoundCount ? fmt::to_string(bound) : "+Inf";
      count += histogram.counts[at];
      add_sample(fmt::format(R"({}{}le="{}")", label, label.empty() ? "" : ",", upper_bound_text),
                 count, "_bucket");
    }
    add_sample(label, histogram.sum_seconds, "_sum");
    add_sample(label, count, "_count");
  }

  std::string text;

 private:
  std::string_view name_;
};

std::string member_label(NodeId id) { return fmt::format(R"(member="{}")", id.value); }
u64 entries_between(LogIndex from, LogIndex to) { return to.value - std::min(from, to).value; }

void add_node_metrics(MetricsWriter& writer, const Config& config, const MetricsSnapshot& snapshot,
                      Instant now) {
  writer.begin("snowflk_info", "The version, the cluster and the node, as labels.");
  writer.add_sample(fmt::format(R"(version="{}",cluster_id="{}",node_id="{}")", SNOWFLK_VERSION,
                                config.options.cluster.value, config.options.self.value),
                    1);
  writer.add("snowflk_healthy", "Whether /health answers 200.",
             snapshot.unhealthy_reason(now).empty());
  writer.add("snowflk_ready", "Whether /ready answers 200.",
             snapshot.not_ready_reason(now).empty());
  writer.add("process_cpu_seconds_total", "Processor time of the process.",
             static_cast<double>(std::clock()) / CLOCKS_PER_SEC);
  writer.add("snowflk_log_lines_dropped_total", "Log lines dropped because the output was blocked.",
             dropped_log_lines());
  long pages = 0;
  std::ifstream{"/proc/self/statm"} >> pages >> pages;
  writer.add("process_resident_memory_bytes", "Resident memory of the process.",
             pages * ::sysconf(_SC_PAGESIZE));
}

void add_raft_metrics(MetricsWriter& writer, const MetricsSnapshot& snapshot) {
  const NodeStatus& node = snapshot.node;
  writer.add("snowflk_raft_has_leader", "Whether the node knows a leader.", !node.leader.nobody());
  writer.add("snowflk_raft_is_leader", "Whether the node is the leader.",
             node.role == raft::Role::leader);
  writer.add("snowflk_raft_leader_changes_total", "Leader changes seen by this node.",
             node.event_counts.leader_changes);
  writer.add("snowflk_raft_term", "The current term.", node.term.value);
  writer.add("snowflk_raft_voters", "Members that vote.", node.voters);
  writer.add("snowflk_raft_commit_index", "The index of the last committed entry.",
             node.commit_index.value);
  writer.add("snowflk_raft_apply_lag_entries", "Committed entries that the node has not applied.",
             entries_between(node.applied_index, node.commit_index));
  writer.begin("snowflk_raft_follower_lag_entries",
               "At the leader: committed entries that a connected follower lacks.");
  for (const FollowerStatus& follower : node.followers) {
    writer.add_sample(member_label(follower.id),
                      entries_between(follower.match, node.commit_index));
  }
  writer.begin("snowflk_raft_peer_up", "Whether the node is connected to a member.");
  for (const auto& [id, is_up] : snapshot.peers) writer.add_sample(member_label(id), is_up);
  writer.add("snowflk_raft_proposals_total", "Writes received on the client port.",
             snapshot.counters.writes);
  writer.add("snowflk_raft_proposals_failed_total",
             "Writes that the cluster rejected, or whose outcome is unknown.",
             snapshot.counters.writes_failed);
  writer.add("snowflk_raft_proposals_pending", "Proposed writes that have no reply yet.",
             snapshot.proposals_pending);
  writer.add("snowflk_raft_states_differ", "Whether the members' state machines have diverged.",
             !node.divergence_warning.empty());
}

void add_client_metrics(MetricsWriter& writer, const Config& config,
                        const MetricsSnapshot& snapshot) {
  const Counters& counters = snapshot.counters;
  writer.add("snowflk_resp_connections", "Open client connections.", snapshot.clients);
  writer.add("snowflk_resp_connections_max", "The client connection limit (connections_max).",
             config.limits.connections_max);
  writer.add("snowflk_resp_commands_total", "Client commands processed.", counters.commands);
  writer.begin("snowflk_resp_command_duration_seconds", "Command latency, by kind: read or write.",
               "histogram");
  writer.add_histogram(R"(kind="read")", counters.read_latency);
  writer.add_histogram(R"(kind="write")", counters.write_latency);
  writer.add("snowflk_resp_logins_refused_total", "Logins with a wrong name or password.",
             counters.logins_refused);
  writer.add("snowflk_resp_commands_denied_total", "Commands denied for insufficient rights.",
             counters.commands_denied);
  writer.begin("snowflk_tls_handshakes_refused_total",
               "Connections with failed or missing TLS, by port: clients or peers.");
  writer.add_sample(R"(port="clients")", counters.handshakes_refused);
  writer.add_sample(R"(port="peers")", snapshot.peer_handshakes_refused);
  writer.begin("snowflk_tls_certificate_end_timestamp_seconds",
               "When the node's certificate or its CA expires.");
  if (snapshot.certificate_expiry != 0) writer.add_sample("", snapshot.certificate_expiry);
  writer.add("snowflk_reload_failed",
             "Whether the last reload of users and certificates has failed.",
             snapshot.reload_failed);
  writer.begin("snowflk_protection_digest",
               "A hash of the users and TLS modes, for comparing members.");
  if (!config.listen_clients.is_set()) return;
  writer.add_sample(fmt::format(R"(cluster_id="{}")", config.options.cluster.value),
                    snapshot.security_digest);
}

void add_storage_metrics(MetricsWriter& writer, const Config& config,
                         const MetricsSnapshot& snapshot) {
  const NodeStatus& node = snapshot.node;
  writer.add("snowflk_bitcask_keys", "Keys in the store.", node.keys);
  writer.add("snowflk_bitcask_expiring_keys", "Keys with a TTL.", node.expiring_keys);
  writer.add("snowflk_bitcask_file_bytes",
             "Size of all files, including the log and reserved space.", node.files.bytes);
  writer.add("snowflk_bitcask_live_bytes", "Bytes of records that hold current values.",
             snapshot.space.live);
  writer.add("snowflk_bitcask_dead_bytes", "Bytes that a merge could free.", snapshot.space.dead);
  writer.add("snowflk_bitcask_merges_total", "Completed merges (compactions).",
             node.event_counts.merges);
  writer.add("snowflk_bitcask_snapshots_total", "Snapshots that the node has taken.",
             node.event_counts.snapshots);
  writer.add("snowflk_bitcask_installs_total", "Snapshots that the node has received.",
             node.event_counts.snapshot_installs);
  writer.add("snowflk_bitcask_repairs_total", "Repairs of damaged data.",
             node.event_counts.repairs);
  writer.begin("snowflk_disk_fsync_duration_seconds", "File sync latency.", "histogram");
  writer.add_histogram("", snapshot.sync_latency);
  writer.add("snowflk_disk_full", "Whether the disk is full, apart from reserved space.",
             node.disk_full);
  struct statvfs disk{};
  if (::statvfs(config.data_dir.c_str(), &disk) != 0) return;
  writer.add("snowflk_disk_free_bytes", "Free space on the file system of data_dir.",
             disk.f_bavail * disk.f_frsize);
  writer.add("snowflk_disk_size_bytes", "Size of the file system of data_dir.",
             disk.f_blocks * disk.f_frsize);
}

}  // namespace

std::string MetricsSnapshot::unhealthy_reason(Instant now) const {
  if (now - taken_at >= kLoopStallTimeout) return "the node's event loop is stalled";
  return node.repairing ? "" : node.refusing_reason;
}

std::string MetricsSnapshot::not_ready_reason(Instant now) const {
  if (std::string why = unhealthy_reason(now); !why.empty()) return why;
  if (is_stopping) return "the node is shutting down";
  if (node.state() != "running") return fmt::format("the node's state is {}", node.state());
  if (!node.admitted) return "the node is not admitted to its cluster";
  if (node.leader.nobody()) return "the node knows no leader";
  if (node.installing && node.role != raft::Role::leader) {
    return "the node is installing a snapshot";
  }
  return is_caught_up ? "" : "the node has not caught up with the leader's commit index";
}

std::string metrics_text(const Config& config, const MetricsSnapshot& snapshot, Instant now) {
  MetricsWriter writer;
  add_node_metrics(writer, config, snapshot, now);
  add_raft_metrics(writer, snapshot);
  add_client_metrics(writer, config, snapshot);
  add_storage_metrics(writer, config, snapshot);
  return std::move(writer.text);
}

}  // namespace snowflk::real
