// The state of the server that INFO, ROLE, CONFIG GET and CLIENT LIST show.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/node/api/boundary.hpp"
#include "core/raft/events.hpp"
#include "real/config/config.hpp"
#include "real/peers/report.hpp"
#include "real/redis/sentinel.hpp"
#include "real/redis/session.hpp"

namespace snowflk::real {

/// A member to which the leader has a link.
struct FollowerStatus {
  NodeId id;
  LogIndex match;  // its log is known to equal the leader's up to here
  Instant last_heard;
  std::optional<WallTime> lacks_since{};  // the stamp of the first committed entry that it lacks
};

/// What the node's directory holds.
struct FilesStatus {
  LogIndex snapshot;  // the last entry that it includes; 0: there is none
  LogIndex first;     // of the log
  u64 segments = 0;
  u64 merged = 0;
  u64 hints = 0;
  u64 bytes = 0;            // of all files, listed or not
  bool compacting = false;  // a snapshot or a merge is under way
};

/// What the node has done since the process started.
struct Upkeep {
  u64 snapshots = 0;
  u64 merges = 0;
  u64 merged_files = 0;  // that merges have emptied
  u64 installs = 0;
  u64 repairs = 0;
  u64 leaders = 0;  // of different terms, that it has known
};

/// The state of the node between two steps.
struct NodeStatus {
  std::string_view phase;  // booting, running, refusing, stopped
  bool loading = false;    // it reads its directory
  bool running = false;    // if not, most fields below have no meaning
  bool admitted = true;    // if not, the cluster knows another directory of this node
  bool removed = false;    // it has been a member, and knows that it is none any more
  bool cut_off = false;    // from its peers, by SIGUSR1
  std::string refusing_reason;
  std::string membership_note;                  // who does not take part; empty: all do
  std::string divergence_note;                  // whose state differs; empty: nobody's
  LogIndex compared_index;                      // after which a majority last had this node's state
  std::vector<std::pair<NodeId, u64>> refused;  // members with another directory, and its id
  std::span<const Member> members;              // borrowed; an address may be unknown
  LogIndex configuration_index;
  u64 voters = 0;
  u64 sessions = 0;
  bool has_lease = false;
  raft::Role role = raft::Role::follower;
  Term term;
  NodeId voted_for;
  NodeId leader;  // nobody: not known
  LogIndex last_index;
  LogIndex durable_index;
  LogIndex commit_index;
  LogIndex applied_index;
  u16 version = 0;       // the version that the cluster uses
  u32 type_version = 1;  // the same of a user's type, as far as this node has applied the log
  bool needs_older_type = false;  // Its state or its log is of a version before its newest.
  u64 keys = 0;
  u64 expiring_keys = 0;  // of them
  u64 expired_keys = 0;   // that it has erased since its start
  WallTime log_time;      // the stamp of the last entry applied
  u64 digest = 0;
  FilesStatus files;
  Upkeep upkeep;
  u64 scrubs = 0;
  bool repairing = false;
  bool installing = false;  // it sends or receives a snapshot
  bool disk_full = false;
  u64 peers_up = 0;
  u64 peers_with_tls = 0;
  u64 frames_passed_over = 0;             // frames of unknown kinds that were skipped
  std::vector<FollowerStatus> followers;  // only if this node leads

  /// The phase, unless there is more to say of a node that runs.
  [[nodiscard]] std::string_view state() const {
    if (running && removed) return "removed";
    return running && cut_off ? "cut_off" : phase;
  }
};

/// Knows the status of the node, and of its cluster.
class StatusSource {
 public:
  [[nodiscard]] virtual NodeStatus status() const = 0;
  /// A report of the cluster, and then one of each node, as it has last come. Asks for new ones.
  /// `offers_number`: the first one names a number that is kept for a newcomer for a while.
  virtual std::vector<Report> survey(bool offers_number) = 0;

 protected:
  StatusSource() = default;
  StatusSource(const StatusSource&) = default;
  StatusSource& operator=(const StatusSource&) = default;
  ~StatusSource() = default;
};

/// Borrowed for one command.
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
