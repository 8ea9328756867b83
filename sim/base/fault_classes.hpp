// The classes of random faults, with their frequency, targets and duration.
//
// To add a class, add an option with its field and an enumerator with its FaultClassSpec here, and
// a FaultEffect to sim/engine/faults or to a system. Scenarios, reports, fault coverage and the
// shrinker read these lists. A step in sim/workload/swarm/table.cpp enables it in generated worlds.
#pragma once

#include <array>
#include <string_view>
#include <type_traits>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim {

/// Mean intervals and durations of random faults. An interval of zero disables its fault class; any
/// other interval must be at least a millisecond.
struct FaultOptions {
  static constexpr std::string_view kName = "faults";
  Duration process_crash_every;  // like kill -9: the page cache survives
  Duration machine_crash_every;  // power fails: what was not synced may be lost
  Duration power_cut_every;
  Duration down_mean = milliseconds(500);
  Duration pause_every;
  Duration pause_mean = milliseconds(300);
  Duration partition_every;
  Duration one_way_every;
  Duration client_cut_every;  // client requests are delayed until the partition heals
  Duration jam_every;
  Duration cut_mean = milliseconds(800);
  Duration reset_every;
  Duration clock_jump_every;
  Duration clock_leap;
  Duration stall_every;
  Duration stall_mean = milliseconds(400);
  Duration disk_full_every;
  Duration disk_full_mean = milliseconds(1500);
  Duration bit_rot_every;
  u32 corruptible_nodes_max = 0;
  // Disk corruption is confined to the `corruptible_nodes_max` eligible
  // nodes. These disk faults, except wipes, are undone when faults are healed.
  Duration partial_partition_every;
  Duration swizzle_every;
  Duration drift_change_every;
  Duration effect_crash_every;
  Duration bad_sector_every;  // may hit any node, because the error is not silent
  Duration stale_read_every;
  Duration misdirected_read_every;
  Duration misdirected_write_every;
  Duration lost_file_every;
  Duration wipe_every;
  Duration forced_leader_change_every;
  Duration crash_loop_every;
  Duration crash_loop_uptime_mean = milliseconds(200);
  Duration lost_vote_every;
  u32 permanent_faults_max = 0;
  u32 bad_sector_meta_ppm = 0;
  u32 lost_vote_unreadable_ppm = 0;
  Duration upgrade_every;
  Duration message_type_loss_every;
  u32 stale_last_ppm = 0;
  bool stale_once = false;
  bool bit_rot_skips_metadata = false;
  bool waits_for_bootstrap = false;
  u32 wrong_bootstrap_ppm = 0;
  Duration stop_every;
  bool stop_one_by_one = false;
  u32 wrong_members_ppm = 0;
  u32 recent_pages_ppm = 0;
  u32 crash_loop_power_loss_ppm = 0;
  u32 lost_vote_file_ppm = 0;
  u32 lost_ids_ppm = 0;
  u32 permanent_stall_ppm = 0;
  Duration operator_error_every;
  // Confined to the `corruptible_nodes_max` nodes that are eligible for corruption
  // (sim/systems/full/faults/tampering.hpp).
  Duration roll_back_every;
  Duration diverge_every;
  Duration lane_stall_every;
  Duration io_error_every;
  Duration command_every;
  Duration targeted_fault_every;
  Duration membership_change_every;
  Duration transfer_every;
  Duration damaged_range_every;
  bool shifting_partitions = false;
  u32 fault_after_request_ppm = 0;
  u32 partial_step_ppm = 0;
  u32 crash_at_partition_ppm = 0;
  bool drifts_at_partition = false;
  // NOLINTNEXTLINE(readability-function-size): one entry per option.
  static constexpr auto fields() {
    return field_list(
        Field{"process_crash_every_ns", &FaultOptions::process_crash_every,
              "Mean time between process crashes of each node"},
        Field{"machine_crash_every_ns", &FaultOptions::machine_crash_every,
              "Mean time between power failures of each node"},
        Field{"power_cut_every_ns", &FaultOptions::power_cut_every,
              "Mean time between power failures of all nodes at once"},
        Field{"down_mean_ns", &FaultOptions::down_mean, "How long a crashed node is down"},
        Field{"pause_every_ns", &FaultOptions::pause_every,
              "Mean time between process pauses of each node"},
        Field{"pause_mean_ns", &FaultOptions::pause_mean, "How long a pause lasts"},
        Field{"partition_every_ns", &FaultOptions::partition_every, "Mean time between partitions"},
        Field{"one_way_every_ns", &FaultOptions::one_way_every,
              "Mean time between one-way partitions"},
        Field{"jam_every_ns", &FaultOptions::jam_every,
              "Mean time between link jams: a link buffers messages and delivers them later"},
        Field{"client_cut_every_ns", &FaultOptions::client_cut_every,
              "Mean time between partitions that separate a node from its clients"},
        Field{"cut_mean_ns", &FaultOptions::cut_mean,
              "Mean duration of partitions and link stalls"},
        Field{"reset_every_ns", &FaultOptions::reset_every,
              "Mean time between resets of a peer or client connection"},
        Field{"clock_jump_every_ns", &FaultOptions::clock_jump_every,
              "Mean time between wall clock jumps of each node"},
        Field{"clock_leap_ns", &FaultOptions::clock_leap,
              "Size of a forward wall clock jump, which the next jump undoes; 0: random jumps of "
              "up to 10 s"},
        Field{"stall_every_ns", &FaultOptions::stall_every,
              "Mean time between stalls of each disk"},
        Field{"stall_mean_ns", &FaultOptions::stall_mean, "How long a stall lasts"},
        Field{"disk_full_every_ns", &FaultOptions::disk_full_every,
              "Mean time between out-of-space periods of each disk"},
        Field{"disk_full_mean_ns", &FaultOptions::disk_full_mean, "How long a disk stays full"},
        Field{"bit_flip_every_ns", &FaultOptions::bit_rot_every,
              "Mean time between bit flips in durable data (bit rot)"},
        Field{"corruptible_nodes_max", &FaultOptions::corruptible_nodes_max,
              "Maximum number of nodes whose disks may be corrupted or lose data"},
        Field{"partial_partition_every_ns", &FaultOptions::partial_partition_every,
              "Mean time between partial partitions: two halves bridged by one node, a ring, or a "
              "node that reaches only one peer"},
        Field{"swizzle_every_ns", &FaultOptions::swizzle_every,
              "Mean time between swizzles: nodes are isolated one by one, then reconnected in "
              "random order"},
        Field{"drift_change_every_ns", &FaultOptions::drift_change_every,
              "Mean time between changes of each node's clock drift"},
        Field{"effect_crash_every_ns", &FaultOptions::effect_crash_every,
              "Mean time between crashes placed right before or after an I/O action, such as a "
              "sync or a message send"},
        Field{"bad_sector_every_ns", &FaultOptions::bad_sector_every,
              "Mean time between new unreadable sectors on each disk"},
        Field{"stale_read_every_ns", &FaultOptions::stale_read_every,
              "Mean time between stale reads: a page of a segment reads as it was before its last "
              "write"},
        Field{"misdirected_read_every_ns", &FaultOptions::misdirected_read_every,
              "Mean time between misdirected reads: a page of a segment reads as another page"},
        Field{"misdirected_write_every_ns", &FaultOptions::misdirected_write_every,
              "Mean time between misdirected writes: a write to a segment lands on the wrong disk "
              "page"},
        Field{"lost_file_every_ns", &FaultOptions::lost_file_every,
              "Mean time between power failures that lose a durable file"},
        Field{"wipe_every_ns", &FaultOptions::wipe_every,
              "Mean time between losses of a node's entire data directory"},
        Field{"leader_change_every_ns", &FaultOptions::forced_leader_change_every,
              "Mean time between forced leader changes: the leader is partitioned away, and once "
              "it has rejoined, so is its successor"},
        Field{"crash_loop_every_ns", &FaultOptions::crash_loop_every,
              "Mean time between crash loops: a node crashes, restarts at once, and crashes again"},
        Field{"crash_loop_uptime_mean_ns", &FaultOptions::crash_loop_uptime_mean,
              "Mean uptime between the crashes of a crash loop"},
        Field{"lost_vote_every_ns", &FaultOptions::lost_vote_every,
              "Mean time between power failures that destroy both on-disk copies of a vote just "
              "cast"},
        Field{"permanent_faults_max", &FaultOptions::permanent_faults_max,
              "Maximum number of nodes that stay faulty after all other faults are healed"},
        Field{"bad_sector_meta_ppm", &FaultOptions::bad_sector_meta_ppm,
              "Share of bad sectors that are placed in a node's metadata files"},
        Field{"lost_vote_unreadable_ppm", &FaultOptions::lost_vote_unreadable_ppm,
              "Share of lost-vote faults that make the vote's sectors unreadable until faults are "
              "healed; the rest are silently corrupted"},
        Field{"upgrade_every_ns", &FaultOptions::upgrade_every,
              "Mean time between upgrades or downgrades: a node restarts in the other "
              "protocol version. Some nodes must start in the previous one; see `versions`"},
        Field{"message_type_loss_every_ns", &FaultOptions::message_type_loss_every,
              "Mean time between periods in which links drop all messages of one type, such as "
              "RequestVote"},
        Field{"stale_last_ppm", &FaultOptions::stale_last_ppm,
              "Share of stale-read faults that target the most recently written disk page. These "
              "are skipped unless the node has been idle for a second"},
        Field{"stale_once", &FaultOptions::stale_once,
              "Make every stale-read fault transient (one read only). If false, half of them "
              "persist"},
        Field{"bit_flips_skip_metadata", &FaultOptions::bit_rot_skips_metadata,
              "Do not flip bits in the files that store votes and directory ids, which peers "
              "cannot repair"},
        Field{"wrong_bootstrap_ppm", &FaultOptions::wrong_bootstrap_ppm,
              "Share of the wiped nodes that are started with --bootstrap, as if they were new"},
        Field{"stop_every_ns", &FaultOptions::stop_every,
              "Mean time between graceful restarts of each node"},
        Field{"stop_one_by_one", &FaultOptions::stop_one_by_one,
              "A node is stopped only while all nodes follow one leader, as in a rolling restart"},
        Field{"wrong_members_ppm", &FaultOptions::wrong_members_ppm,
              "Share of restarts that are first attempted with a wrong member list"},
        Field{"recent_pages_ppm", &FaultOptions::recent_pages_ppm,
              "Share of the stale and misdirected reads that hit one of the last pages of the log"},
        Field{"crash_loop_power_loss_ppm", &FaultOptions::crash_loop_power_loss_ppm,
              "Share of the crashes in a crash loop that are power failures; 0: all crashes of one "
              "loop are of the same kind"},
        Field{"lost_vote_file_ppm", &FaultOptions::lost_vote_file_ppm,
              "Share of lost-vote faults that delete one of the two metadata files entirely"},
        Field{"lost_ids_ppm", &FaultOptions::lost_ids_ppm,
              "Share of file losses that hit a file with the members' directory ids"},
        Field{"permanent_stall_ppm", &FaultOptions::permanent_stall_ppm,
              "Share of permanently faulty nodes that get a stalled disk; the rest get a random "
              "fault"},
        Field{"operator_error_every_ns", &FaultOptions::operator_error_every,
              "Mean time between operator errors that request the replacement of a healthy member"},
        Field{"roll_back_every_ns", &FaultOptions::roll_back_every,
              "Mean time between the steps of a rollback: an operator copies a follower's data "
              "directory, later restores that stale copy, and readmits the node. Combined with "
              "other faults, a rollback may go undetected and fail any check"},
        Field{"diverge_every_ns", &FaultOptions::diverge_every,
              "Mean time between silent corruptions of a node's state machine"},
        Field{"lane_stall_every_ns", &FaultOptions::lane_stall_every,
              "Mean time between stalls of a single disk queue: reads, log writes or background "
              "writes"},
        Field{"io_error_every_ns", &FaultOptions::io_error_every,
              "Mean time between I/O errors: the next disk operation of a random kind fails, or "
              "several reads of one location fail"},
        Field{"command_every_ns", &FaultOptions::command_every,
              "Mean time between random admin commands"},
        Field{"targeted_fault_every_ns", &FaultOptions::targeted_fault_every,
              "Mean time between arming targeted faults of any class. An armed fault fires at a "
              "rare node event, so an idle cluster gets few"},
        Field{"waits_for_bootstrap", &FaultOptions::waits_for_bootstrap,
              "Inject no disk corruption or permanent fault until the cluster has bootstrapped and "
              "activated its protocol version, which needs all nodes"},
        Field{"membership_change_every_ns", &FaultOptions::membership_change_every,
              "Mean time between membership changes (add, promote or remove)"},
        Field{"transfer_every_ns", &FaultOptions::transfer_every,
              "Mean time between leadership transfers"},
        Field{
            "damaged_range_every_ns", &FaultOptions::damaged_range_every,
            "Mean time between power failures that leave a file range zeroed, stale or truncated"},
        Field{"shifting_partitions", &FaultOptions::shifting_partitions,
              "Each partition lasts until the next one, and connects another bare majority"},
        Field{"fault_after_request_ppm", &FaultOptions::fault_after_request_ppm,
              "The probability of a fault of any class at a node or its peer, right after the node "
              "takes a request that it cannot answer at once, and again after its answer"},
        Field{
            "partial_step_ppm", &FaultOptions::partial_step_ppm,
            "For a user's node: the probability of a crash where its output is ahead of its disk "
            "or of its other output. A crash between any other two calls is 32 times less likely"},
        Field{"crash_at_partition_ppm", &FaultOptions::crash_at_partition_ppm,
              "The probability that a partition's larger side loses power as it begins"},
        Field{"drifts_at_partition", &FaultOptions::drifts_at_partition,
              "As a partition begins, the clocks on its smaller side become as slow as they may "
              "be, and the others as fast"});
  }
};

/// The enumerator's value seeds the random streams of its class, so append new classes at the end.
/// `FaultOptions::fields()` describes each class.
enum class FaultClass : u8 {
  process_crash,
  machine_crash,
  power_cut,
  pause,
  partition,
  one_way_partition,
  jam,
  client_partition,
  reset,
  clock_jump,
  stall,
  disk_full,
  rot,
  shape,
  rolling_partition,
  drift_change,
  crash_at_io,
  bad_sector,
  stale_read,
  misdirected_read,
  misdirected_write,
  lost_file,
  wipe,
  forced_leader_change,
  crash_loop,
  lost_vote,
  upgrade,
  message_type_loss,
  stop,
  operator_error,
  roll_back,
  diverge,
  lane_stall,
  io_error,
  command,
  targeted,
  change,
  transfer,
  damaged_range,
};

/// What a fault class targets. With `one_node` and `each_node`, half of the faults go to the leader
/// and the rest to a random node.
enum class FaultTarget : u8 {
  cluster,            // links between nodes, or all nodes
  one_node,           // one node; the interval is cluster-wide
  each_node,          // one node; the interval is per node
  each_node_uniform,  // like `each_node`, without a bias towards the leader
  damaged_node,       // a node that is eligible for disk corruption
};

struct FaultClassSpec {
  FaultClass kind = FaultClass::process_crash;
  Duration FaultOptions::* every = nullptr;
  FaultTarget target_kind = FaultTarget::cluster;
  Duration FaultOptions::* mean_duration = nullptr;  // null if the class has no duration option
  /// Selection weight for targeted faults, which applies even if the class is disabled. Nonzero
  /// only for classes that every world must tolerate. Other classes have weight 1 when enabled.
  u32 targeted = 0;
};

inline constexpr std::array kFaultClassSpecs = [] {
  using enum FaultClass;
  using O = FaultOptions;
  return std::array{
      FaultClassSpec{process_crash, &O::process_crash_every, FaultTarget::each_node, nullptr, 3},
      FaultClassSpec{machine_crash, &O::machine_crash_every, FaultTarget::each_node, nullptr, 5},
      FaultClassSpec{power_cut, &O::power_cut_every, FaultTarget::cluster, nullptr, 1},
      FaultClassSpec{pause, &O::pause_every, FaultTarget::each_node, &O::pause_mean, 1},
      FaultClassSpec{partition, &O::partition_every, FaultTarget::cluster, &O::cut_mean, 3},
      FaultClassSpec{one_way_partition, &O::one_way_every, FaultTarget::cluster, &O::cut_mean, 1},
      FaultClassSpec{jam, &O::jam_every, FaultTarget::cluster, &O::cut_mean},
      FaultClassSpec{client_partition, &O::client_cut_every, FaultTarget::one_node, &O::cut_mean},
      FaultClassSpec{reset, &O::reset_every, FaultTarget::cluster, nullptr, 1},
      FaultClassSpec{clock_jump, &O::clock_jump_every, FaultTarget::each_node_uniform},
      FaultClassSpec{stall, &O::stall_every, FaultTarget::each_node, &O::stall_mean, 1},
      FaultClassSpec{disk_full, &O::disk_full_every, FaultTarget::each_node, &O::disk_full_mean, 2},
      FaultClassSpec{rot, &O::bit_rot_every, FaultTarget::damaged_node},
      FaultClassSpec{shape, &O::partial_partition_every, FaultTarget::cluster, &O::cut_mean},
      FaultClassSpec{rolling_partition, &O::swizzle_every, FaultTarget::cluster, &O::cut_mean},
      FaultClassSpec{drift_change, &O::drift_change_every, FaultTarget::each_node},
      FaultClassSpec{crash_at_io, &O::effect_crash_every, FaultTarget::each_node},
      FaultClassSpec{bad_sector, &O::bad_sector_every, FaultTarget::each_node},
      FaultClassSpec{stale_read, &O::stale_read_every, FaultTarget::damaged_node},
      FaultClassSpec{misdirected_read, &O::misdirected_read_every, FaultTarget::damaged_node},
      FaultClassSpec{misdirected_write, &O::misdirected_write_every, FaultTarget::damaged_node},
      FaultClassSpec{lost_file, &O::lost_file_every, FaultTarget::damaged_node},
      FaultClassSpec{wipe, &O::wipe_every, FaultTarget::damaged_node},
      FaultClassSpec{forced_leader_change, &O::forced_leader_change_every, FaultTarget::cluster,
                     nullptr, 1},
      FaultClassSpec{crash_loop, &O::crash_loop_every, FaultTarget::one_node,
                     &O::crash_loop_uptime_mean, 1},
      FaultClassSpec{lost_vote, &O::lost_vote_every, FaultTarget::damaged_node},
      FaultClassSpec{upgrade, &O::upgrade_every, FaultTarget::each_node},
      FaultClassSpec{message_type_loss, &O::message_type_loss_every, FaultTarget::cluster,
                     &O::cut_mean},
      FaultClassSpec{stop, &O::stop_every, FaultTarget::each_node, nullptr, 2},
      FaultClassSpec{operator_error, &O::operator_error_every, FaultTarget::one_node},
      FaultClassSpec{roll_back, &O::roll_back_every, FaultTarget::damaged_node},
      FaultClassSpec{diverge, &O::diverge_every, FaultTarget::damaged_node},
      FaultClassSpec{lane_stall, &O::lane_stall_every, FaultTarget::each_node, &O::stall_mean, 3},
      FaultClassSpec{io_error, &O::io_error_every, FaultTarget::each_node, nullptr, 3},
      FaultClassSpec{command, &O::command_every, FaultTarget::one_node, nullptr, 2},
      FaultClassSpec{targeted, &O::targeted_fault_every, FaultTarget::cluster},
      FaultClassSpec{change, &O::membership_change_every, FaultTarget::one_node},
      FaultClassSpec{transfer, &O::transfer_every, FaultTarget::one_node},
      FaultClassSpec{damaged_range, &O::damaged_range_every, FaultTarget::damaged_node},
  };
}();
inline constexpr unsigned kFaultClassCount = kFaultClassSpecs.size();
constexpr const FaultClassSpec& row_of(FaultClass kind) {
  return kFaultClassSpecs[static_cast<unsigned>(kind)];
}
static_assert(
    [] {
      for (unsigned at = 0; at < kFaultClassCount; ++at) {
        if (kFaultClassSpecs[at].kind != static_cast<FaultClass>(at)) return false;
      }
      return true;
    }(),
    "kFaultClassSpecs must be in the order of FaultClass");

/// Returns the name of the class's interval option without the suffix "_every_ns".
constexpr std::string_view name_of(FaultClass kind) {
  constexpr std::string_view kSuffix = "_every_ns";
  if (static_cast<unsigned>(kind) >= kFaultClassCount) return "?";
  std::string_view name;
  const auto match_field = [&]<class Member>(const Field<FaultOptions, Member>& field) {
    if constexpr (std::is_same_v<Member, Duration>) {
      if (field.member == row_of(kind).every) name = field.name;
    }
  };
  apply_to_fields<FaultOptions>([&](const auto&... field) { (match_field(field), ...); });
  return name.substr(0, name.size() - kSuffix.size());
}
static_assert(name_of(FaultClass::process_crash) == "process_crash");

}  // namespace snowflk::sim
