// The state of the server that INFO, ROLE, CONFIG GET and CLIENT LIST show.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/io/boundary.hpp"
#include "core/raft/events.hpp"
#include "real/config/config.hpp"
#include "real/peers/status_report.hpp"
#include "real/redis/sentinel.hpp"
#include "real/redis/session.hpp"

namespace snowflk::real {

/// A member to which the leader has a link.
struct FollowerStatus {
  NodeId id;
  LogIndex match;  // Raft's matchIndex
  Instant last_contact_at;
  std::optional<WallTime> lagging_since{};  // timestamp of the first committed entry it lacks
};

/// Statistics about the files in the node's data directory.
struct FilesStatus {
  LogIndex snapshot;  // last index in the snapshot, or 0 if there is none
  LogIndex first;     // first index in the log
  u64 segments = 0;
  u64 merged = 0;           // number of data files written by merges
  u64 hints = 0;            // number of hint files
  u64 bytes = 0;            // size of all files, including those not in the manifest
  bool compacting = false;  // a snapshot or a merge is in progress
};

/// Event counters since process start.
struct EventCounts {
  u64 snapshots = 0;
  u64 merges = 0;
  u64 merged_files = 0;  // files emptied by merges
  u64 snapshot_installs = 0;
  u64 repairs = 0;
  u64 leader_changes = 0;  // terms in which this node saw a leader
};

/// The state of the node between two steps.
struct NodeStatus {
  std::string_view phase;          // booting, waiting, running, refusing (corrupt data) or stopped
  bool loading = false;            // recovery is in progress
  bool running = false;            // if not, most fields below have no meaning
  bool admitted = true;            // false if the cluster expects a different data directory
  bool removed = false;            // the node knows that it was removed from the cluster
  bool cut_off = false;            // isolated from its peers by SIGUSR1
  std::string refusing_reason;     // the corruption that keeps the node out of Raft, or empty
  std::string membership_warning;  // warning about excluded members, or empty
  std::string divergence_warning;  // warning about diverged state, or empty
  LogIndex state_confirmed_index;  // last index where a majority confirmed our state
  std::vector<std::pair<NodeId, u64>> refused;  // (member, its unexpected directory id)
  std::span<const Member> members;              // borrowed; an address may be unknown
  LogIndex configuration_index;
  u64 voters = 0;
  u64 sessions = 0;
  bool has_lease = false;
  raft::Role role = raft::Role::follower;
  Term term;
  NodeId voted_for;
  NodeId leader;  // unset if unknown
  LogIndex last_index;
  LogIndex durable_index;
  LogIndex commit_index;
  LogIndex applied_index;
  u16 version = 0;                // protocol version in use by the cluster
  u32 type_version = 1;           // version of the user-defined type, as of the applied index
  bool needs_older_type = false;  // the state or the log still needs an older type version
  u64 keys = 0;
  u64 expiring_keys = 0;  // keys with a TTL
  u64 expired_keys = 0;   // keys removed by expiry since startup
  WallTime log_time;      // timestamp of the last applied entry
  u64 digest = 0;
  FilesStatus files;
  EventCounts event_counts;
  u64 scrub_pass_count = 0;
  bool repairing = false;
  bool installing = false;  // a snapshot is being sent or received
  bool disk_full = false;
  u64 peers_up = 0;
  u64 peers_with_tls = 0;
  u64 frames_skipped = 0;                 // frames of unknown kinds that were skipped
  std::vector<FollowerStatus> followers;  // empty unless this node is the leader

  /// The phase, or "removed" or "cut_off" if that applies to a running node.
  [[nodiscard]] std::string_view state() const {
    if (running && removed) return "removed";
    return running && cut_off ? "cut_off" : phase;
  }
};

/// Provides the status of the node and of its cluster.
class StatusSource {
 public:
  [[nodiscard]] virtual NodeStatus status() const = 0;
  /// Returns a cluster report followed by the latest report of each node, and requests fresh ones.
  /// With `reserve_node_id`, the cluster report includes a node id that is briefly reserved for a
  /// joining node.
  virtual std::vector<StatusReport> cluster_reports(bool reserve_node_id) = 0;

 protected:
  StatusSource() = default;
  StatusSource(const StatusSource&) = default;
  StatusSource& operator=(const StatusSource&) = default;
  ~StatusSource() = default;
};

/// References to server state, valid for one command.
struct ServerView {
  const Config& config;
  const Users& users;
  const Sentinel& sentinel;
  const NodeStatus& node;
  StatusSource& source;
  const Sessions& sessions;
  Counters& counters;
  node::Now now;
  Instant started;
  std::string_view run_id;  // 40 digits, new for each process
};

}  // namespace snowflk::real
