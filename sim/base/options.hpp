// Everything that decides what a world does, besides the seed: sizes, times, faults.
//
// A run is identified by (build, these options, generator version, seed). Shares are exact, in
// parts per million. The meaning of an option is written once, in its field: scenarios, their
// schema and the reports of runs read it there. invalid() checks options from outside;
// sim/swarm/swarm.hpp draws them. The defaults never change: seeds and scenarios build on them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/kv/service.hpp"
#include "core/node/api/options.hpp"
#include "sim/base/fault_classes.hpp"
#include "sim/base/scope.hpp"

namespace snowflk {
struct AnyProtocol;
}

namespace snowflk::sim {

inline constexpr u32 kNodesMax = 9;
/// The wire minor of worlds that set none. It never changes, so old scenarios keep their meaning.
inline constexpr u32 kOldestMinor = 4;

/// Datagrams and streams of each ordered pair, and of each client with each node.
struct NetworkOptions {
  static constexpr std::string_view kName = "network";
  u32 loss_ppm = 0;       // 0 to 300,000
  u32 duplicate_ppm = 0;  // 0 to 200,000; at most 3 copies in all
  u32 reorder_ppm = 0;
  u32 tail_ppm = 0;
  u32 flip_ppm = 0;
  Duration delay_min = microseconds(100);
  Duration delay_mean = microseconds(200);
  u64 bytes_per_second = 0;
  u32 queue_max = 0;
  bool drop_oldest = false;
  // Since generator version 3.
  u32 straggler_ppm = 0;
  Duration straggler_delay = seconds(1);
  // Since version 4.
  u32 late_answer_ppm = 0;
  Duration late_answer_delay = milliseconds(200);
  // Since version 8.
  u32 impossible_ppm = 0;
  static constexpr auto fields() {
    return field_list(
        Field{"loss_ppm", &NetworkOptions::loss_ppm, "Share of peers' messages that are lost"},
        Field{"duplicate_ppm", &NetworkOptions::duplicate_ppm,
              "Share of peers' messages that arrive more than once"},
        Field{"reorder_ppm", &NetworkOptions::reorder_ppm,
              "Share of peers' messages that later ones may overtake"},
        Field{"tail_ppm", &NetworkOptions::tail_ppm,
              "Share of peers' messages that take 100 times as long"},
        Field{"flip_ppm", &NetworkOptions::flip_ppm,
              "Share of peers' messages in which one bit is flipped"},
        Field{"delay_min_ns", &NetworkOptions::delay_min, "The least time a message takes"},
        Field{"delay_mean_ns", &NetworkOptions::delay_mean,
              "The mean of the random delay on top of delay_min"},
        Field{"bytes_per_second", &NetworkOptions::bytes_per_second,
              "Bandwidth of a link; 0: unlimited"},
        Field{"queue_max", &NetworkOptions::queue_max,
              "How many messages may be under way on a link; 0: unlimited"},
        Field{"drop_oldest", &NetworkOptions::drop_oldest,
              "A full link drops its oldest message instead of a random one"},
        Field{"straggler_ppm", &NetworkOptions::straggler_ppm,
              "Share of peers' messages that are followed by a late copy"},
        Field{"straggler_delay_ns", &NetworkOptions::straggler_delay,
              "Mean delay of such a late copy"},
        Field{"late_answer_ppm", &NetworkOptions::late_answer_ppm,
              "Share of peers' answers that are followed by a late copy"},
        Field{"late_answer_delay_ns", &NetworkOptions::late_answer_delay,
              "Mean delay of such a late copy"},
        Field{"impossible_ppm", &NetworkOptions::impossible_ppm,
              "Share of peers' messages in whose place one arrives that no correct node sends"});
  }
};

struct DiskOptions {
  static constexpr std::string_view kName = "disk";
  Duration write_mean = microseconds(30);
  Duration sync_mean = microseconds(500);
  Duration read_mean = microseconds(80);
  u32 write_error_ppm = 0;
  u32 sync_error_ppm = 0;
  u32 read_error_ppm = 0;  // transient: the next read of the place may succeed
  u32 short_ppm = 0;
  u32 writeback_ppm = 0;
  u64 capacity_bytes = 0;
  u32 garbage_ppm = 0;     // only beyond the bounds of what a cluster must recover from
  u32 lying_sync_ppm = 0;  // no swarm draws it
  // Since generator version 9.
  u32 weak_nodes = 0;
  u64 weak_capacity_bytes = 0;
  Duration weak_delay{};
  Duration background_delay{};  // since version 13
  u32 slow_read_ppm = 0;
  // For recorded schedules; not a field. At a crash, the first operation that waits on a held lane
  // counts as in execution.
  bool waiting_is_under_way = false;
  static constexpr auto fields() {
    return field_list(
        Field{"write_mean_ns", &DiskOptions::write_mean, "The mean time of a write"},
        Field{"sync_mean_ns", &DiskOptions::sync_mean, "The mean time of a sync"},
        Field{"read_mean_ns", &DiskOptions::read_mean, "The mean time of a read"},
        Field{"write_error_ppm", &DiskOptions::write_error_ppm, "Share of writes that fail"},
        Field{"sync_error_ppm", &DiskOptions::sync_error_ppm,
              "Share of syncs that fail; their pages then count as clean, but are not durable"},
        Field{"read_error_ppm", &DiskOptions::read_error_ppm, "Share of reads that fail once"},
        Field{"short_ppm", &DiskOptions::short_ppm,
              "Share of writes that need more than one call, and of reads that return only a part"},
        Field{"writeback_ppm", &DiskOptions::writeback_ppm,
              "Share of written pages that reach the platter before any sync"},
        Field{"capacity_bytes", &DiskOptions::capacity_bytes,
              "Space for all files of a node; 0: unlimited"},
        Field{"garbage_ppm", &DiskOptions::garbage_ppm,
              "Share of unsynced sectors that a power cut leaves as garbage"},
        Field{"lying_sync_ppm", &DiskOptions::lying_sync_ppm,
              "Share of syncs that report success and make nothing durable"},
        Field{"weak_nodes", &DiskOptions::weak_nodes,
              "How many nodes, the last ones, have a weak disk until the healing"},
        Field{"weak_capacity_bytes", &DiskOptions::weak_capacity_bytes,
              "Space for all files on a weak disk; 0: as on the others"},
        Field{"weak_delay_ns", &DiskOptions::weak_delay,
              "What a weak disk adds to the mean time of a write"},
        Field{"slow_read_ppm", &DiskOptions::slow_read_ppm,
              "Share of reads that take up to 400 ms longer"},
        Field{"background_delay_ns", &DiskOptions::background_delay,
              "The mean time that each operation of a snapshot, a merge or a new segment takes "
              "longer, until the healing"});
  }
};

struct ClockOptions {
  static constexpr std::string_view kName = "clock";
  u32 drift_ppm_max = 200;  // 0 to 50,000
  bool synchronized = false;
  Duration wall_offset_max;
  bool majority_right = false;  // since generator version 13
  Duration tick{};              // likewise
  Duration wake_delay_max{};
  [[nodiscard]] bool may_be_wrong(NodeId node) const {
    return !majority_right || node.value % 3 == 0;
  }
  static constexpr auto fields() {
    return field_list(
        Field{"drift_ppm_max", &ClockOptions::drift_ppm_max,
              "The largest error of a clock's rate, in parts per million"},
        Field{"synchronized", &ClockOptions::synchronized,
              "All wall clocks begin at the same time. If false, each begins up to "
              "1000 s ahead"},
        Field{"wall_offset_max_ns", &ClockOptions::wall_offset_max,
              "The largest error that is added to a wall clock at the start"},
        Field{"majority_right", &ClockOptions::majority_right,
              "Only the clocks of nodes 3, 6 and 9 get these errors, and random faults"},
        Field{"wake_delay_max_ns", &ClockOptions::wake_delay_max,
              "Until the healing, a node is woken late by up to this time, so other inputs come "
              "between the pieces of its work; at most 20ms"},
        Field{"tick_ns", &ClockOptions::tick,
              "Until the healing, events are delayed to a multiple of this time, so that many fall "
              "on the same instant; at most 10ms"});
  }
};

/// Clients in a closed loop: think, ask, wait for the answer or give up on it.
struct WorkloadOptions {
  static constexpr std::string_view kName = "workload";
  u32 clients = 3;       // 0 to 64
  u32 operations = 200;  // of all clients together
  u32 keys = 5;          // 1 to 100,000
  u32 value_bytes = 16;  // 0 to 60,000
  Duration think_mean = milliseconds(20);
  Duration timeout = milliseconds(3000);
  u32 empty_ppm = 0;  // since generator version 3
  u32 loyal_ppm = 0;  // since version 4
  // Since version 8.
  u32 newest_ppm = 0;
  u32 any_ppm = 0;
  u32 long_value_bytes = 0;  // 0 to 1,000,000
  u32 pipeline = 1;          // 1 to 1000
  u32 readers = 0;           // of the clients
  u32 session_ppm = 0;       // since version 11
  u32 keyspace_ppm = 0;      // since version 12
  u32 exec_ro_ppm = 0;       // since version 13
  u32 edge_ppm = 0;
  u32 favourites = 0;
  u32 colliding_keys = 0;  // since version 14
  static constexpr auto fields() {
    return field_list(
        Field{"clients", &WorkloadOptions::clients, "How many clients there are"},
        Field{"operations", &WorkloadOptions::operations,
              "How many operations all clients do together"},
        Field{"keys", &WorkloadOptions::keys, "How many keys the clients share"},
        Field{"value_bytes", &WorkloadOptions::value_bytes, "About how long values are"},
        Field{"think_mean_ns", &WorkloadOptions::think_mean,
              "Mean time between an answer and the next operation"},
        Field{"patience_ns", &WorkloadOptions::timeout,
              "How long a client waits before it takes the outcome as unknown and moves on"},
        Field{"empty_ppm", &WorkloadOptions::empty_ppm, "Share of values that are empty"},
        Field{"loyal_ppm", &WorkloadOptions::loyal_ppm, "Share of clients that know only one node"},
        Field{"newest_ppm", &WorkloadOptions::newest_ppm,
              "Share of the writes of several keys that use a command of the newest version"},
        Field{
            "any_ppm", &WorkloadOptions::any_ppm,
            "Share of operations that are any command of snowflk 0.1, with arguments of all kinds"},
        Field{"long_value_bytes", &WorkloadOptions::long_value_bytes,
              "How long a few values of such commands may be; 0: like the others"},
        Field{"pipeline", &WorkloadOptions::pipeline,
              "How many commands a client may send before it has an answer"},
        Field{"readers", &WorkloadOptions::readers, "How many of the clients only read"},
        Field{"session_ppm", &WorkloadOptions::session_ppm,
              "Share of clients that write in a session, and repeat a write until it is answered"},
        Field{"keyspace_ppm", &WorkloadOptions::keyspace_ppm,
              "Share of operations that are any command of snowflk 0.2, with deadlines and "
              "transactions"},
        Field{"exec_ro_ppm", &WorkloadOptions::exec_ro_ppm,
              "Share of those that are a SNOWFLK.EXEC_RO of snowflk 0.3"},
        Field{"edge_ppm", &WorkloadOptions::edge_ppm,
              "Share of sizes and times that lie at a bound of the nodes or near the present. "
              "Clients then also read in sessions, and close them"},
        Field{"favourites", &WorkloadOptions::favourites,
              "A number that picks four commands, which make up half of `any` and `keyspace`; 0: "
              "none"},
        Field{"colliding_keys", &WorkloadOptions::colliding_keys,
              "How many of the keys, at most, are chosen to have the same hash"});
  }
};

/// What the nodes are started with (core/node/api/options.hpp).
struct NodeTimes : NodeBounds {
  static constexpr std::string_view kName = "node";
  Duration election_timeout_min = milliseconds(150);
  Duration election_timeout_max = milliseconds(300);
  Duration heartbeat_interval = milliseconds(50);
  Duration park_timeout = milliseconds(600);
  Duration request_timeout = milliseconds(2000);
  u64 segment_bytes = 256ULL << 10;
  u64 batch_bytes_max = 64ULL << 10;
  u64 value_cache_bytes = 64ULL << 10;
  bool introductions = false;
  bool check_quorum = true;
  bool leader_stickiness = true;
  bool compacts = false;
  bool repairs = false;
  bool reserves = false;
  bool copies_hints = false;
  bool compacts_on_request = false;
  bool agrees_on_time = false;
  bool gathers_requests = false;
  Duration scrub_interval{};
  u32 minor = kOldestMinor;  // to wire::kFrameMinor
  // Since generator version 11. They need minor 5.
  u32 founders = 0;
  bool joint_changes = true;
  bool leases = false;
  u32 lease_drift_ppm = 50'000;
  u32 older_starts = 0;  // for a user's type with versions
  u32 varied_ppm = 0;    // since generator version 13
  u32 power_trials_ppm = 0;
  bool connection_trial = false;
  bool records_log_end = false;  // since generator version 14
  // NOLINTNEXTLINE(readability-function-size): one row an option.
  static constexpr auto fields_with(auto... bounds) {
    return field_list(
        Field{"election_timeout_min_ns", &NodeTimes::election_timeout_min,
              "The shortest election timeout"},
        Field{"election_timeout_max_ns", &NodeTimes::election_timeout_max,
              "The longest election timeout"},
        Field{"heartbeat_interval_ns", &NodeTimes::heartbeat_interval,
              "Time between two heartbeats of a leader"},
        Field{"park_timeout_ns", &NodeTimes::park_timeout, "How long a request waits for a leader"},
        Field{"request_timeout_ns", &NodeTimes::request_timeout,
              "How long a write may take before its outcome is unknown"},
        Field{"segment_bytes", &NodeTimes::segment_bytes, "Size of a log segment"},
        Field{"batch_bytes_max", &NodeTimes::batch_bytes_max,
              "The largest payload that is written at once"},
        Field{"value_cache_bytes", &NodeTimes::value_cache_bytes, "Memory for values"},
        Field{"introductions", &NodeTimes::introductions,
              "Nodes begin without the ids of each other's directories, as those of a new cluster "
              "do, and introduce themselves"},
        Field{"check_quorum", &NodeTimes::check_quorum,
              "A leader that no majority answers steps down"},
        Field{"leader_stickiness", &NodeTimes::leader_stickiness,
              "A node that hears a leader gives no other node its vote"},
        Field{"compacts", &NodeTimes::compacts,
              "Nodes take snapshots and merge files, so that their logs stay short"},
        Field{"compacts_on_request", &NodeTimes::compacts_on_request,
              "Entries leave a log only by the step compact, and exactly as far as it says"},
        Field{"repairs", &NodeTimes::repairs, "Nodes repair damaged data from their peers"},
        Field{"reserves", &NodeTimes::reserves,
              "Nodes keep room on their disks for deletions and merges"},
        Field{"agrees_on_time", &NodeTimes::agrees_on_time,
              "Leaders stamp entries by the wall clocks of a majority, from snowflk 0.2 on"},
        Field{"gathers_requests", &NodeTimes::gathers_requests,
              "Nodes are told with each request that more follow, as by a server under load"},
        Field{"copies_hints", &NodeTimes::copies_hints,
              "Nodes keep a copy of each hint, from which they rebuild a lost one"},
        Field{"records_log_end", &NodeTimes::records_log_end,
              "Nodes record the durable end of their logs in the file LOG_END, as a server does"},
        Field{"scrub_interval_ns", &NodeTimes::scrub_interval,
              "Pause between two readings of all data by a node that repairs; 0s: there are none"},
        Field{
            "minor", &NodeTimes::minor,
            "The release as a minor version of the wire format: 4 is 0.1, 5 is 0.2, and 6 is 0.3"},
        Field{"founders", &NodeTimes::founders,
              "How many nodes, the first ones, are members at the start; the others wait until "
              "they are added. 0: all"},
        Field{"joint_changes", &NodeTimes::joint_changes,
              "A change of one voter goes through a joint configuration too, and is not a single "
              "entry"},
        Field{"leases", &NodeTimes::leases, "A leader answers reads by a lease"},
        Field{"lease_drift_ppm", &NodeTimes::lease_drift_ppm,
              "The largest error of a clock's rate that leases allow for"},
        Field{
            "older_starts", &NodeTimes::older_starts,
            "How many of a node's starts, the first, third, fifth and so on, run an older version "
            "of a user's type. The last of them is one version behind the newest, the one before "
            "it two, and so on. After the healing all run the newest"},
        Field{"varied_ppm", &NodeTimes::varied_ppm,
              "Share of a server's settings that each start of a node draws anew, within these "
              "times and sizes"},
        Field{"power_trials_ppm", &NodeTimes::power_trials_ppm,
              "How much work the trials `comes_back`, `damage_is_noticed` and `ends_in_time` may "
              "do, as a share of the work of the run"},
        Field{"connection_trial", &NodeTimes::connection_trial,
              "The check `connection_order` runs before the healing"},
        bounds...);
  }
  static constexpr auto fields() {
    return []<std::size_t... kAt>(std::index_sequence<kAt...>) {
      return fields_with(Field<NodeTimes, u64>{
          kBoundRows[kAt].field.name, kBoundRows[kAt].field.member, kBoundRows[kAt].field.help}...);
    }(std::make_index_sequence<kBoundRows.size()>{});
  }
};

/// What a node's directory holds at the start, as if the node had run before.
struct StartingLog {
  Term term;                      // at least the last of `entry_terms`
  NodeId voted_for;               // in `term`
  std::vector<Term> entry_terms;  // of entries 1, 2, 3 …; each a SET of key "x" to its index
  LogIndex commit_index;          // as the node knew it
  /// By index: these entries are configurations of the founders instead (configuration_text.hpp).
  std::map<u64, std::string> members{};
};

class System;
/// Our own node with its storage engine, which is the default system.
const System& full_system();

struct WorldOptions {
  static constexpr std::string_view kName = "world";
  const machine::Type* type = &kv::key_value_type();  // what the nodes replicate; not a field
  const System* system = &full_system();              // what is tested; not a field
  const AnyProtocol* user_code = nullptr;  // the user's Raft or store that the system runs
  Scope scope;                             // not a field
  u64 seed = 1;
  u32 nodes = 3;                           // 1 to 9; their ids are 1 to nodes
  Duration chaos = seconds(10);            // how long faults happen
  Duration converge_within = seconds(30);  // after the healing
  NetworkOptions network;
  DiskOptions disk;
  ClockOptions clock;
  FaultOptions faults;
  WorkloadOptions workload;
  NodeTimes node;
  std::vector<StartingLog> start;  // by id - 1; may be shorter than the cluster; not a field
  std::vector<i64> versions;       // likewise: at the start (sim/base/versions.hpp)
  bool safety_only = false;        // faults are too strong to recover from: it need not converge
  bool check_expensive_invariants = true;
  static constexpr auto fields() {
    return field_list(Field{"seed", &WorldOptions::seed}, Field{"nodes", &WorldOptions::nodes},
                      Field{"chaos_ns", &WorldOptions::chaos},
                      Field{"converge_within_ns", &WorldOptions::converge_within},
                      Field{"network", &WorldOptions::network}, Field{"disk", &WorldOptions::disk},
                      Field{"clock", &WorldOptions::clock}, Field{"faults", &WorldOptions::faults},
                      Field{"workload", &WorldOptions::workload},
                      Field{"node", &WorldOptions::node},
                      Field{"safety_only", &WorldOptions::safety_only});
  }
};

/// What is wrong with `options`, in a sentence; nothing if they are valid.
std::optional<std::string> invalid(const WorldOptions& options);
/// The same for the starting log of a node in a cluster of `nodes` nodes.
std::optional<std::string> invalid_start(const StartingLog& start, u32 nodes);

/// The same for the starting logs together: two of them may contradict each other.
std::optional<std::string> contradiction_at_start(const WorldOptions& options);

/// The cluster id of every simulated cluster.
inline constexpr u64 kClusterIdOfWorlds = 0x736e6f77666c6bULL;

/// The options of node `self` in such a world. REQUIRES: 1 <= self <= nodes.
node::Options node_options(const WorldOptions& options, NodeId self);

/// How many nodes are members at the start.
inline u32 founders_of(const WorldOptions& options) {
  return options.node.founders == 0 ? options.nodes : options.node.founders;
}

inline bool members_may_change(const WorldOptions& options) {
  return options.node.founders != 0 || options.faults.change_every != Duration{0};
}

/// The options of its disk, until the healing.
DiskOptions disk_options(const WorldOptions& options, NodeId self);

/// The version that the cluster uses at first: that of its oldest node, and at most 0.
i64 first_version(const WorldOptions& options);

}  // namespace snowflk::sim
