// The configuration of a simulated world: sizes, timing, workload and faults.
//
// A run is identified by (build, these options, seed). Probabilities are
// integers in parts per million. Each option is documented once, in its `Field`, which scenarios,
// their schema and reports all use. `invalid()` validates user input; sim/workload/swarm/swarm.hpp
// generates random options.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/bounds.hpp"
#include "core/base/describe.hpp"
#include "core/base/types.hpp"
#include "core/wire/frame.hpp"
#include "sim/base/fault_classes.hpp"
#include "sim/base/scope.hpp"

namespace snowflk {
struct AnyProtocol;
namespace machine {
class Type;
}
}  // namespace snowflk

namespace snowflk::sim {

inline constexpr u32 kNodesMax = 9;
/// The engine's own limit, which a system without Raft may use (SystemTraits::nodes_max). A set of
/// nodes is a mask of 32 bits.
inline constexpr u32 kHostsMax = 31;

/// A message in the tail of the latencies takes this many times as long.
inline constexpr i64 kTailLatencyFactor = 100;

/// Applies to each directed link between nodes. Client connections use only the delays.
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
  u32 straggler_ppm = 0;
  Duration straggler_delay = seconds(1);
  u32 late_answer_ppm = 0;
  Duration late_answer_delay = milliseconds(200);
  u32 forged_message_ppm = 0;
  bool isolated_get_duplicates = false;
  bool has_uniform_delay = false;  // Internal: from 0 to twice `delay_mean`, instead of geometric.
  static constexpr auto fields() {
    return field_list(
        Field{"loss_ppm", &NetworkOptions::loss_ppm, "Share of peer messages that are lost"},
        Field{"duplicate_ppm", &NetworkOptions::duplicate_ppm,
              "Share of peer messages that arrive more than once"},
        Field{"reorder_ppm", &NetworkOptions::reorder_ppm,
              "Share of peer messages that later ones may overtake"},
        Field{"tail_ppm", &NetworkOptions::tail_ppm,
              "Share of peer messages whose delay is 100 times the usual one (tail latency)"},
        Field{"flip_ppm", &NetworkOptions::flip_ppm,
              "Share of peer messages in which one bit is flipped"},
        Field{"delay_min_ns", &NetworkOptions::delay_min, "Minimum message delay"},
        Field{"delay_mean_ns", &NetworkOptions::delay_mean,
              "Mean random message delay, added to delay_min"},
        Field{"bytes_per_second", &NetworkOptions::bytes_per_second,
              "Bandwidth of a link; 0: unlimited"},
        Field{"queue_max", &NetworkOptions::queue_max,
              "Maximum number of in-flight messages per link; 0: unlimited"},
        Field{"drop_oldest", &NetworkOptions::drop_oldest,
              "A full link drops its oldest message instead of a random one"},
        Field{"straggler_ppm", &NetworkOptions::straggler_ppm,
              "Share of peer messages that are delivered again after a long delay"},
        Field{"straggler_delay_ns", &NetworkOptions::straggler_delay,
              "Mean delay of a straggler (a late duplicate of a message)"},
        Field{"late_reply_ppm", &NetworkOptions::late_answer_ppm,
              "Share of peer replies that are delivered again after a long delay"},
        Field{"late_reply_delay_ns", &NetworkOptions::late_answer_delay,
              "Mean delay of a late duplicate of a reply"},
        Field{"forged_ppm", &NetworkOptions::forged_message_ppm,
              "Share of peer messages that are replaced by a message that violates the protocol"},
        Field{"isolated_get_duplicates", &NetworkOptions::isolated_get_duplicates,
              "The late duplicates of `straggler` and `late_reply` still reach a node whose "
              "incoming links have all been cut since they were sent"});
  }
};

struct DiskOptions {
  static constexpr std::string_view kName = "disk";
  Duration write_mean = microseconds(30);
  Duration sync_mean = microseconds(500);
  Duration read_mean = microseconds(80);
  u32 write_error_ppm = 0;
  u32 sync_error_ppm = 0;
  u32 read_error_ppm = 0;  // transient: a retry may succeed
  u32 short_ppm = 0;
  u32 writeback_ppm = 0;
  u64 capacity_bytes = 0;
  u32 garbage_ppm = 0;     // outside the fault model: recovery is not required
  u32 lying_sync_ppm = 0;  // never enabled in generated worlds
  u32 weak_nodes = 0;
  u64 weak_capacity_bytes = 0;
  Duration weak_delay{};
  Duration background_delay{};
  u32 slow_read_ppm = 0;
  Duration slow_read_delay_max = milliseconds(400);
  bool is_strict = false;
  // Internal, for recorded schedules. At a crash, the first operation in a manually scheduled disk
  // queue counts as in flight.
  bool queued_counts_as_in_flight = false;
  static constexpr auto fields() {
    return field_list(
        Field{"write_mean_ns", &DiskOptions::write_mean, "Mean write latency"},
        Field{"sync_mean_ns", &DiskOptions::sync_mean, "Mean sync latency"},
        Field{"read_mean_ns", &DiskOptions::read_mean, "Mean read latency"},
        Field{"write_error_ppm", &DiskOptions::write_error_ppm, "Share of writes that fail"},
        Field{"sync_error_ppm", &DiskOptions::sync_error_ppm,
              "Share of syncs that fail; their pages then count as clean, but are not durable"},
        Field{"read_error_ppm", &DiskOptions::read_error_ppm, "Share of reads that fail once"},
        Field{"short_ppm", &DiskOptions::short_ppm,
              "Share of reads and writes that are short (transfer only part of the data)"},
        Field{"writeback_ppm", &DiskOptions::writeback_ppm,
              "Share of dirty pages that are written back to disk before any sync"},
        Field{"capacity_bytes", &DiskOptions::capacity_bytes,
              "Space for all files of a node; 0: unlimited"},
        Field{"garbage_ppm", &DiskOptions::garbage_ppm,
              "Share of unsynced sectors that a power cut leaves as garbage"},
        Field{"lying_sync_ppm", &DiskOptions::lying_sync_ppm,
              "Share of syncs that report success and make nothing durable"},
        Field{"weak_nodes", &DiskOptions::weak_nodes,
              "Number of nodes, counted from the highest id, with a weak (small or slow) disk "
              "until faults are healed"},
        Field{"weak_capacity_bytes", &DiskOptions::weak_capacity_bytes,
              "Capacity of the disks selected by weak_nodes; 0: same as the other disks"},
        Field{"weak_delay_ns", &DiskOptions::weak_delay,
              "Extra mean write latency of the disks selected by weak_nodes"},
        Field{"slow_read_ppm", &DiskOptions::slow_read_ppm,
              "Share of reads that take up to slow_read_delay_max longer"},
        Field{"slow_read_delay_max_ns", &DiskOptions::slow_read_delay_max,
              "Longest extra delay of a slow read"},
        Field{"background_delay_ns", &DiskOptions::background_delay,
              "Extra mean latency of background disk operations (snapshots, merges, segment "
              "creation) until faults are healed"},
        Field{"strict", &DiskOptions::is_strict,
              "For --server: a power cut keeps only what POSIX promises, not all that ext4 would"});
  }
};

struct ClockOptions {
  static constexpr std::string_view kName = "clock";
  u32 drift_ppm_max = 200;  // 0 to 50,000
  bool synchronized = false;
  Duration wall_offset_max;
  bool majority_is_accurate = false;
  Duration tick{};
  Duration wake_delay_max{};
  [[nodiscard]] bool may_be_inaccurate(NodeId node) const {
    return !majority_is_accurate || node.value % 3 == 0;
  }
  static constexpr auto fields() {
    return field_list(
        Field{"drift_ppm_max", &ClockOptions::drift_ppm_max,
              "Maximum clock drift, in parts per million"},
        Field{"synchronized", &ClockOptions::synchronized,
              "All wall clocks begin at the same time. If false, each begins up to 1000 s ahead"},
        Field{"wall_offset_max_ns", &ClockOptions::wall_offset_max,
              "Maximum initial wall clock skew"},
        Field{"majority_accurate", &ClockOptions::majority_is_accurate,
              "Keep a majority of clocks accurate: only nodes 3, 6 and 9 get drift, skew and clock "
              "faults"},
        Field{"wake_delay_max_ns", &ClockOptions::wake_delay_max,
              "Maximum delay of a node's wake-up until faults are healed, so that other inputs "
              "interleave with its work; at most 20ms"},
        Field{"tick_ns", &ClockOptions::tick,
              "Until faults are healed, round event times up to a multiple of this, so that many "
              "events coincide; at most 10ms"});
  }
};

/// Closed-loop clients: each waits for a think time, sends a request, and awaits the reply or a
/// timeout.
struct WorkloadOptions {
  static constexpr std::string_view kName = "workload";
  u32 clients = 3;       // 0 to 64
  u32 operations = 200;  // total across all clients
  u32 keys = 5;          // 1 to 100,000
  u32 value_bytes = 16;  // 0 to 60,000
  Duration think_mean = milliseconds(20);
  Duration timeout = milliseconds(3000);
  u32 empty_ppm = 0;
  u32 pinned_client_ppm = 0;
  u32 msetnx_ppm = 0;
  u32 any_command_ppm = 0;
  u32 long_value_bytes = 0;  // 0 to 1,000,000
  u32 pipeline = 1;          // 1 to 1000
  u32 readers = 0;           // number of read-only clients
  u32 session_ppm = 0;
  u32 keyspace_ppm = 0;
  u32 exec_ro_ppm = 0;
  u32 edge_ppm = 0;
  u32 command_bias_seed = 0;
  u32 colliding_keys = 0;
  u32 distinct_values = 0;
  u32 odd_text_ppm = 0;
  u32 write_ppm = 0;
  u32 burst_ppm = 0;
  bool chases_stale_reads = false;
  static constexpr auto fields() {
    return field_list(
        Field{"clients", &WorkloadOptions::clients, "How many clients there are"},
        Field{"operations", &WorkloadOptions::operations,
              "Total number of operations across all clients"},
        Field{"keys", &WorkloadOptions::keys, "How many keys the clients share"},
        Field{"value_bytes", &WorkloadOptions::value_bytes, "Approximate value size"},
        Field{"think_mean_ns", &WorkloadOptions::think_mean,
              "Mean client think time between a reply and the next request"},
        Field{"timeout_ns", &WorkloadOptions::timeout,
              "Client timeout, after which an operation's outcome is recorded as unknown"},
        Field{"empty_ppm", &WorkloadOptions::empty_ppm, "Share of values that are empty"},
        Field{"pinned_clients_ppm", &WorkloadOptions::pinned_client_ppm,
              "Share of clients that are pinned to one node"},
        Field{"msetnx_ppm", &WorkloadOptions::msetnx_ppm,
              "Share of multi-key writes that use MSETNX"},
        Field{"any_command_ppm", &WorkloadOptions::any_command_ppm,
              "Share of operations chosen from the commands without expiry or transactions, with "
              "random arguments"},
        Field{"long_value_bytes", &WorkloadOptions::long_value_bytes,
              "Maximum size of occasional large values in the operations that `any_command` and "
              "`keyspace` "
              "enable; 0: none"},
        Field{"pipeline", &WorkloadOptions::pipeline,
              "Pipeline depth: maximum number of outstanding commands per client"},
        Field{"readers", &WorkloadOptions::readers, "How many of the clients only read"},
        Field{"session_ppm", &WorkloadOptions::session_ppm,
              "Share of clients that write in an exactly-once session and retry unanswered writes"},
        Field{
            "keyspace_ppm", &WorkloadOptions::keyspace_ppm,
            "Share of operations chosen from all commands, including key expiry and transactions"},
        Field{"exec_ro_ppm", &WorkloadOptions::exec_ro_ppm,
              "Share of `keyspace` operations that are read-only transactions (SNOWFLK.EXEC_RO)"},
        Field{"edge_ppm", &WorkloadOptions::edge_ppm,
              "Share of edge-case arguments: sizes near a node limit and imminent expiry times. "
              "Clients then also read within sessions and close them"},
        Field{"command_bias_seed", &WorkloadOptions::command_bias_seed,
              "Seed that selects four commands to make up half of the `any_command` and `keyspace` "
              "operations; 0: no bias"},
        Field{"colliding_keys", &WorkloadOptions::colliding_keys,
              "How many of the keys, at most, are chosen to have the same hash"},
        Field{"distinct_values", &WorkloadOptions::distinct_values,
              "Write only so many different values, again and again; 0: each value is unique"},
        Field{"odd_text_ppm", &WorkloadOptions::odd_text_ppm,
              "Share of unique values that are long or have quotes, separators, control characters "
              "or non-ASCII text. If it is not 0, keys and repeated values are unusual too"},
        Field{"write_ppm", &WorkloadOptions::write_ppm,
              "Share of operations that are a plain SET instead of the usual mix"},
        Field{"burst_ppm", &WorkloadOptions::burst_ppm,
              "Share of the idle clients that send a request just as a random fault begins"},
        Field{"chases_stale_reads", &WorkloadOptions::chases_stale_reads,
              "During a random partition, writers use only its larger side. When another node "
              "begins to acknowledge writes, all readers read at once"});
  }
};

/// The configuration of the simulated nodes (see core/node/api/options.hpp). The short timeouts are
/// the basis of generated worlds; a scenario starts from scenario::default_node_settings().
struct NodeSettings : NodeBounds {
  static constexpr std::string_view kName = "node";
  Duration election_timeout_min = milliseconds(150);
  Duration election_timeout_max = milliseconds(300);
  Duration heartbeat_interval = milliseconds(50);
  Duration park_timeout = milliseconds(600);
  Duration request_timeout = milliseconds(2000);
  u64 segment_bytes = 256ULL << 10;
  u64 batch_bytes_max = 64ULL << 10;
  u64 value_cache_bytes = 64ULL << 10;
  bool bootstraps = false;
  bool check_quorum = true;
  bool leader_stickiness = true;
  bool compacts_on_request = false;
  bool batches_requests = false;
  Duration scrub_interval = seconds(3600);
  u32 initial_members = 0;
  bool joint_changes = true;
  bool leases = false;
  u32 lease_drift_ppm = 50'000;
  u32 older_version_starts = 0;  // starts with an older version of a user-defined state machine
  u32 randomized_settings_ppm = 0;
  u32 crash_probe_budget_ppm = 0;
  bool runs_connection_probe = false;
  // NOLINTNEXTLINE(readability-function-size): one entry per option.
  static constexpr auto fields_with_bounds(auto... bounds) {
    return field_list(
        Field{"election_timeout_min_ns", &NodeSettings::election_timeout_min,
              "The shortest election timeout"},
        Field{"election_timeout_max_ns", &NodeSettings::election_timeout_max,
              "The longest election timeout"},
        Field{"heartbeat_interval_ns", &NodeSettings::heartbeat_interval,
              "Time between heartbeats of a leader"},
        Field{"park_timeout_ns", &NodeSettings::park_timeout,
              "How long a node queues a client request while it knows no leader"},
        Field{"request_timeout_ns", &NodeSettings::request_timeout,
              "How long a write may take before its outcome is unknown"},
        Field{"segment_bytes", &NodeSettings::segment_bytes, "Size of a log segment"},
        Field{"batch_bytes_max", &NodeSettings::batch_bytes_max,
              "Maximum payload size of a log batch (group commit)"},
        Field{"value_cache_bytes", &NodeSettings::value_cache_bytes, "Size of the value cache"},
        Field{"bootstraps", &NodeSettings::bootstraps,
              "Nodes form the cluster as servers do: they exchange directory ids, and the first "
              "leader appends a version entry. If false, the cluster has already formed, as it has "
              "in a scenario with `start` or `manual`"},
        Field{"check_quorum", &NodeSettings::check_quorum,
              "A leader steps down if it does not hear from a majority"},
        Field{"leader_stickiness", &NodeSettings::leader_stickiness,
              "A node that has recently heard from a leader rejects vote requests"},
        Field{"compacts_on_request", &NodeSettings::compacts_on_request,
              "Compact the log only at a scenario's `compact` step, and exactly up to its index"},
        Field{"batches_requests", &NodeSettings::batches_requests,
              "Tell nodes that more requests are queued, so that they batch requests as a busy "
              "server does"},
        Field{"scrub_interval_ns", &NodeSettings::scrub_interval,
              "Pause between background scans for corruption; 0s: no scans"},
        Field{"initial_members", &NodeSettings::initial_members,
              "Number of initial members, counted from node 1; the other nodes wait to be added. "
              "0: all"},
        Field{"joint_changes", &NodeSettings::joint_changes,
              "Use joint consensus even for a membership change of a single voter"},
        Field{"leases", &NodeSettings::leases, "Enable lease-based reads on the leader"},
        Field{"lease_drift_ppm", &NodeSettings::lease_drift_ppm,
              "Maximum clock drift that leases tolerate"},
        Field{"older_version_starts", &NodeSettings::older_version_starts,
              "Tests upgrades of a user-defined state machine. With a value of N, a node runs N "
              "versions behind the newest at its first start, N-1 at its third, and so on. Once "
              "faults are healed, all nodes run the newest"},
        Field{"randomized_settings_ppm", &NodeSettings::randomized_settings_ppm,
              "Share of server settings that are randomized at each node start, within the "
              "configured timeouts and sizes"},
        Field{"crash_probe_budget_ppm", &NodeSettings::crash_probe_budget_ppm,
              "Work budget of the probes `comes_back`, `damage_is_noticed` and `ends_in_time`, as "
              "a share of the run's own work"},
        Field{"connection_probe", &NodeSettings::runs_connection_probe,
              "Run the `connection_order` check before faults are healed"},
        bounds...);
  }
  static constexpr auto fields() {
    return []<std::size_t... kAt>(std::index_sequence<kAt...>) {
      return fields_with_bounds(Field<NodeSettings, u64>{
          kBoundRows[kAt].field.name, kBoundRows[kAt].field.member, kBoundRows[kAt].field.help}...);
    }(std::make_index_sequence<kBoundRows.size()>{});
  }
};

/// Raft state that is preloaded into a node's data directory before its first start.
struct StartingLog {
  Term term;         // current term; at least the last of `entry_terms`
  NodeId voted_for;  // the node's vote in `term`
  // Terms of entries 1, 2, 3 and so on. Each entry sets the key "x" to its own index.
  std::vector<Term> entry_terms;
  LogIndex commit_index;  // the node's last known commit index
  /// Configuration entries by log index, which replace the SET there. They may name only initial
  /// members (syntax: raft_text.hpp).
  std::map<u64, std::string> members{};
};

struct System;
/// The default system under test: the full snowflk node with its storage engine.
const System& full_system();
/// The key-value store.
const machine::Type& built_in_state_machine();

struct WorldOptions {
  static constexpr std::string_view kName = "world";
  const machine::Type* type = &built_in_state_machine();  // state machine; not serialized
  const System* system = &full_system();                  // system under test; not serialized
  const AnyProtocol* user_code = nullptr;  // the user's Raft or store that the system runs
  Scope scope;                             // not serialized
  u64 seed = 1;
  u32 nodes = 3;                           // their ids are 1 to nodes
  Duration chaos = seconds(10);            // length of the fault phase
  Duration converge_within = seconds(30);  // measured from the end of the fault phase
  NetworkOptions network;
  DiskOptions disk;
  ClockOptions clock;
  FaultOptions faults;
  WorkloadOptions workload;
  NodeSettings node;
  std::vector<StartingLog> start;  // by node id - 1; may omit nodes; not serialized
  std::vector<u16> versions;       // see initial_version()
  bool safety_only = false;        // skip liveness checks: the faults may be unrecoverable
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

/// Returns an error message if `options` are invalid.
std::optional<std::string> invalid(const WorldOptions& options);
/// Returns an error message if `start` is invalid for a cluster of `nodes` nodes.
std::optional<std::string> validate_starting_log(const StartingLog& start, u32 nodes);

/// Returns an error message if Raft could not have produced two of the starting logs together.
std::optional<std::string> starting_log_conflict(const WorldOptions& options);

/// The cluster id of every simulated cluster.
inline constexpr u64 kSimulatedClusterId = 0x736e6f77666c6bULL;

/// How many nodes are members at the start.
inline u32 initial_member_count(const WorldOptions& options) {
  return options.node.initial_members == 0 ? options.nodes : options.node.initial_members;
}

/// Their ids.
std::vector<NodeId> initial_members(const WorldOptions& options);

inline bool members_may_change(const WorldOptions& options) {
  return options.node.initial_members != 0 || options.faults.membership_change_every != Duration{0};
}

/// The disk options of node `self` during the fault phase.
DiskOptions disk_options(const WorldOptions& options, NodeId self);

/// The highest protocol version that `node` offers at its first start. The previous release is
/// this build, capped at `wire::kPreviousProtocolVersion`.
inline u16 initial_version(const WorldOptions& options, NodeId node) {
  return node.value <= options.versions.size() ? options.versions[node.value - 1]
                                               : wire::kProtocolVersion;
}
/// The lowest initial_version() of all nodes.
u16 lowest_initial_version(const WorldOptions& options);

}  // namespace snowflk::sim
