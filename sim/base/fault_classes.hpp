// The classes of random faults: how often they happen, whom they hit, how long they last.
//
// To add a class, add an option with its field and an enumerator with its row here, and a
// FaultEffect to sim/faults or to a system. Scenarios, reports, fault coverage and the shrinker
// read these lists. Only a new generator version may draw the new class (sim/swarm/table.cpp).
#pragma once

#include <array>
#include <string_view>
#include <type_traits>

#include "core/base/describe.hpp"
#include "core/base/types.hpp"

namespace snowflk::sim {

/// How often random faults happen, and how long they last. An interval of zero switches its class
/// off; any other is at least a millisecond. Times are drawn around the mean.
struct FaultOptions {
  static constexpr std::string_view kName = "faults";
  Duration process_crash_every;  // as kill -9 does: the page cache stays
  Duration machine_crash_every;  // power fails: what was not synced may be lost
  Duration power_cut_every;
  Duration down_mean = milliseconds(500);
  Duration pause_every;
  Duration pause_mean = milliseconds(300);
  Duration partition_every;
  Duration one_way_every;
  Duration client_cut_every;  // what clients sent meanwhile arrives later
  Duration jam_every;
  Duration cut_mean = milliseconds(800);
  Duration reset_every;
  Duration clock_jump_every;
  Duration clock_leap;  // since generator version 12
  Duration stall_every;
  Duration stall_mean = milliseconds(400);
  Duration disk_full_every;
  Duration disk_full_mean = milliseconds(1500);
  Duration rot_every;
  u32 rot_nodes_max = 0;
  // Since generator version 2. Those that damage disks hit only the nodes that rot may hit. When
  // faults stop, all of this damage but wipes is undone.
  Duration shape_every;
  Duration swizzle_every;
  Duration drift_change_every;
  Duration effect_crash_every;
  Duration bad_sector_every;  // may hit any node, for the disk reports the error
  Duration stale_read_every;
  Duration misdirected_read_every;
  Duration misdirected_write_every;
  Duration lost_file_every;
  Duration wipe_every;
  // Since version 4.
  Duration coup_every;
  Duration relapse_every;
  Duration relapse_mean = milliseconds(200);
  Duration lost_vote_every;
  // Since version 5.
  u32 left_out_max = 0;
  u32 bad_sector_meta_ppm = 0;
  u32 lost_vote_unreadable_ppm = 0;
  Duration upgrade_every;
  u32 upgrade_ahead_max = 1;
  // Since version 7.
  Duration kind_loss_every;
  // Since version 8.
  u32 stale_last_ppm = 0;
  bool stale_once = false;
  bool rot_spares_metadata = false;
  bool spares_new_cluster = false;  // since version 10
  u32 wrong_start_ppm = 0;
  Duration stop_every;
  bool stop_one_by_one = false;
  u32 wrong_members_ppm = 0;
  u32 recent_pages_ppm = 0;
  u32 relapse_power_ppm = 0;
  u32 lost_vote_file_ppm = 0;
  u32 lost_ids_ppm = 0;
  u32 left_out_stalled_ppm = 0;
  Duration mistake_every;
  // Since version 9. These hit only the nodes that rot may hit
  // (sim/systems/full/faults/tampering.hpp).
  Duration roll_back_every;
  Duration diverge_every;
  // Since version 10.
  Duration lane_stall_every;
  Duration io_error_every;
  Duration command_every;
  Duration aimed_every;
  // Since version 11.
  Duration change_every;
  Duration transfer_every;
  // Since version 14.
  Duration damaged_range_every;
  // NOLINTNEXTLINE(readability-function-size): one row an option.
  static constexpr auto fields() {
    return field_list(
        Field{"process_crash_every_ns", &FaultOptions::process_crash_every,
              "Mean time between two crashes of a node's process"},
        Field{"machine_crash_every_ns", &FaultOptions::machine_crash_every,
              "Mean time between two crashes of a node's machine"},
        Field{"power_cut_every_ns", &FaultOptions::power_cut_every,
              "Mean time between two power cuts of all nodes at once"},
        Field{"down_mean_ns", &FaultOptions::down_mean, "How long a crashed node is down"},
        Field{"pause_every_ns", &FaultOptions::pause_every,
              "Mean time between two pauses of a node"},
        Field{"pause_mean_ns", &FaultOptions::pause_mean, "How long a pause lasts"},
        Field{"partition_every_ns", &FaultOptions::partition_every,
              "Mean time between two partitions"},
        Field{"one_way_every_ns", &FaultOptions::one_way_every,
              "Mean time between two cuts of one direction"},
        Field{"jam_every_ns", &FaultOptions::jam_every,
              "Mean time between two jams: a link holds messages and releases them later"},
        Field{"client_cut_every_ns", &FaultOptions::client_cut_every,
              "Mean time between two cuts of a node from all its clients"},
        Field{"cut_mean_ns", &FaultOptions::cut_mean, "How long partitions, cuts and jams last"},
        Field{"reset_every_ns", &FaultOptions::reset_every,
              "Mean time between two breaks of a stream"},
        Field{"clock_jump_every_ns", &FaultOptions::clock_jump_every,
              "Mean time between two jumps of a wall clock"},
        Field{
            "clock_leap_ns", &FaultOptions::clock_leap,
            "A wall clock jumps ahead by this much, and back with the next jump; 0: by up to 10 s"},
        Field{"stall_every_ns", &FaultOptions::stall_every,
              "Mean time between two stalls of a disk"},
        Field{"stall_mean_ns", &FaultOptions::stall_mean, "How long a stall lasts"},
        Field{"disk_full_every_ns", &FaultOptions::disk_full_every,
              "Mean time between two shortages of space on a disk"},
        Field{"disk_full_mean_ns", &FaultOptions::disk_full_mean, "How long a disk stays full"},
        Field{"rot_every_ns", &FaultOptions::rot_every,
              "Mean time between two flipped bits on a platter"},
        Field{"rot_nodes_max", &FaultOptions::rot_nodes_max,
              "The largest number of nodes with damaged disks, by rot or otherwise"},
        Field{"shape_every_ns", &FaultOptions::shape_every,
              "Mean time between two shapes of the network: a bridge, a ring, a node with one "
              "friend"},
        Field{"swizzle_every_ns", &FaultOptions::swizzle_every,
              "Mean time between two swizzles: nodes are cut off one by one, and joined in another "
              "order"},
        Field{"drift_change_every_ns", &FaultOptions::drift_change_every,
              "Mean time between two changes of the rate of a node's clock"},
        Field{"effect_crash_every_ns", &FaultOptions::effect_crash_every,
              "Mean time between two crashes of a node right before or after one of its effects, "
              "such as a sync or a message"},
        Field{"bad_sector_every_ns", &FaultOptions::bad_sector_every,
              "Mean time between two sectors on a node's disk that become unreadable"},
        Field{"stale_read_every_ns", &FaultOptions::stale_read_every,
              "Mean time between two stale reads: a page of a segment reads as it was before its "
              "last write"},
        Field{"misdirected_read_every_ns", &FaultOptions::misdirected_read_every,
              "Mean time between two misdirected reads: a page of a segment reads as another page"},
        Field{"misdirected_write_every_ns", &FaultOptions::misdirected_write_every,
              "Mean time between two misdirected writes: the bytes of a page of a segment went to "
              "another page"},
        Field{"lost_file_every_ns", &FaultOptions::lost_file_every,
              "Mean time between two power cuts in which a file is lost"},
        Field{"wipe_every_ns", &FaultOptions::wipe_every,
              "Mean time between two wipes of a node's directory"},
        Field{"coup_every_ns", &FaultOptions::coup_every,
              "Mean time between two coups: the leader is cut off, and when it is back, its "
              "successor is cut off"},
        Field{"relapse_every_ns", &FaultOptions::relapse_every,
              "Mean time between two relapses: a node crashes, is back at once, and crashes again"},
        Field{"relapse_mean_ns", &FaultOptions::relapse_mean,
              "How long a relapsing node is up between two crashes"},
        Field{"lost_vote_every_ns", &FaultOptions::lost_vote_every,
              "Mean time between two lost votes: power fails after a vote, and both copies of it "
              "are lost"},
        Field{
            "left_out_max", &FaultOptions::left_out_max,
            "The largest number of nodes that stay in a fault for good when the others are healed"},
        Field{"bad_sector_meta_ppm", &FaultOptions::bad_sector_meta_ppm,
              "Share of the bad sectors that lie in the metadata"},
        Field{"lost_vote_unreadable_ppm", &FaultOptions::lost_vote_unreadable_ppm,
              "Share of the lost votes whose sectors are unreadable until disks are healed; the "
              "others rot"},
        Field{"upgrade_every_ns", &FaultOptions::upgrade_every,
              "Mean time between two upgrades or downgrades: a node restarts in another version"},
        Field{"upgrade_ahead_max", &FaultOptions::upgrade_ahead_max,
              "How many releases a node may be ahead of node.release; with 2, some nodes cannot "
              "talk to each other"},
        Field{
            "kind_loss_every_ns", &FaultOptions::kind_loss_every,
            "Mean time between two losses of one kind: for a while, links lose all messages of one "
            "kind, such as votes, and no others"},
        Field{
            "stale_last_ppm", &FaultOptions::stale_last_ppm,
            "Share of the stale reads that hit the page that was written last, on a node that was "
            "idle for a second"},
        Field{"stale_once", &FaultOptions::stale_once,
              "All stale pages are stale for one read only; otherwise half of them are"},
        Field{"rot_spares_metadata", &FaultOptions::rot_spares_metadata,
              "No bit flips in the files with votes and ids, which no peer can repair"},
        Field{"wrong_start_ppm", &FaultOptions::wrong_start_ppm,
              "Share of the wiped nodes that are started with --bootstrap, as if they were new"},
        Field{"stop_every_ns", &FaultOptions::stop_every,
              "Mean time between two clean stops of a node, which starts again"},
        Field{"stop_one_by_one", &FaultOptions::stop_one_by_one,
              "A node is stopped only while all nodes follow one leader, as in a rolling restart"},
        Field{"wrong_members_ppm", &FaultOptions::wrong_members_ppm,
              "Share of the restarts that first name other members than the cluster has"},
        Field{"recent_pages_ppm", &FaultOptions::recent_pages_ppm,
              "Share of the stale and misdirected reads that hit one of the last pages of the log"},
        Field{"relapse_power_ppm", &FaultOptions::relapse_power_ppm,
              "Share of the crashes of a relapse in which power fails; with 0, each relapse has "
              "crashes of one kind"},
        Field{"lost_vote_file_ppm", &FaultOptions::lost_vote_file_ppm,
              "Share of the lost votes of which one copy is lost with its whole file"},
        Field{"lost_ids_ppm", &FaultOptions::lost_ids_ppm,
              "Share of the lost files that hold the ids of the members' directories"},
        Field{"left_out_stalled_ppm", &FaultOptions::left_out_stalled_ppm,
              "Share of the nodes left out of the healing whose disks stall; the others have a "
              "drawn fault"},
        Field{"mistake_every_ns", &FaultOptions::mistake_every,
              "Mean time between two mistakes of an operator, who orders the replacement of a "
              "healthy member"},
        Field{"roll_back_every_ns", &FaultOptions::roll_back_every,
              "Mean time between two steps of an operator who copies a follower's directory, later "
              "sets it back to that copy, and admits it again. With other faults the copy may go "
              "unnoticed, and then any check can fail"},
        Field{"diverge_every_ns", &FaultOptions::diverge_every,
              "Mean time between two silent changes of a node's state"},
        Field{"lane_stall_every_ns", &FaultOptions::lane_stall_every,
              "Mean time between two stalls of a disk's reads, or of one of its two lanes; the "
              "rest goes on"},
        Field{"io_error_every_ns", &FaultOptions::io_error_every,
              "Mean time between two errors of a disk: its next operation of some kind fails, or "
              "several reads of one place do"},
        Field{"command_every_ns", &FaultOptions::command_every,
              "Mean time between two commands of an operator, each of any kind and at any moment"},
        Field{
            "aimed_every_ns", &FaultOptions::aimed_every,
            "Mean time between two faults, of any class, that are made ready. Each then waits for "
            "a rare event of a node, so a quiet cluster gets few"},
        Field{"spares_new_cluster", &FaultOptions::spares_new_cluster,
              "No disk is damaged, and no node is left out, until the cluster has begun and uses "
              "its version: it needs all nodes for that"},
        Field{"change_every_ns", &FaultOptions::change_every,
              "Mean time between two commands that add, promote or remove members"},
        Field{"transfer_every_ns", &FaultOptions::transfer_every,
              "Mean time between two commands that let the leader hand over"},
        Field{"damaged_range_every_ns", &FaultOptions::damaged_range_every,
              "Mean time between two power cuts after which a range of a file is zeroed, stale or "
              "cut off"});
  }
};

/// The number of a class keys its random streams, so a new class comes last.
enum class FaultClass : u8 {
  process_crash,
  machine_crash,
  power_cut,
  pause,
  partition,
  one_way,
  jam,
  client_cut,
  reset,
  clock_jump,
  stall,
  disk_full,
  rot,
  shape,
  swizzle,
  drift_change,
  effect_crash,
  bad_sector,
  stale_read,
  misdirected_read,
  misdirected_write,
  lost_file,
  wipe,
  coup,
  relapse,
  lost_vote,
  upgrade,
  kind_loss,
  stop,
  mistake,
  roll_back,
  diverge,
  lane_stall,
  io_error,
  command,
  aimed,
  change,
  transfer,
  damaged_range,
};

/// Whom the faults of a class hit. Half of those with `one_node` or `each_node` are aimed at the
/// leader.
enum class Hits : u8 {
  cluster,          // links between nodes, or all nodes
  one_node,         // a node; the interval is that of the cluster
  each_node,        // a node; the interval is that of each node
  each_node_alike,  // likewise, but the leader no more often than others
  damaged_node,     // one of those whose disks may be damaged
};

struct FaultRow {
  FaultClass kind = FaultClass::process_crash;
  Duration FaultOptions::* every = nullptr;
  Hits hits = Hits::cluster;
  Duration FaultOptions::* lasts = nullptr;  // the mean length; null: none, or drawn otherwise
  /// Its weight among the aimed faults, even where the class is off. Only a class that is within
  /// the bounds of every world has one. Any other class has the weight 1 where it is on.
  u32 aimed = 0;
};

inline constexpr std::array kFaultRows = [] {
  using enum FaultClass;
  using O = FaultOptions;
  return std::array{
      FaultRow{process_crash, &O::process_crash_every, Hits::each_node, nullptr, 3},
      FaultRow{machine_crash, &O::machine_crash_every, Hits::each_node, nullptr, 5},
      FaultRow{power_cut, &O::power_cut_every, Hits::cluster, nullptr, 1},
      FaultRow{pause, &O::pause_every, Hits::each_node, &O::pause_mean, 1},
      FaultRow{partition, &O::partition_every, Hits::cluster, &O::cut_mean, 3},
      FaultRow{one_way, &O::one_way_every, Hits::cluster, &O::cut_mean, 1},
      FaultRow{jam, &O::jam_every, Hits::cluster, &O::cut_mean},
      FaultRow{client_cut, &O::client_cut_every, Hits::one_node, &O::cut_mean},
      FaultRow{reset, &O::reset_every, Hits::cluster, nullptr, 1},
      FaultRow{clock_jump, &O::clock_jump_every, Hits::each_node_alike},
      FaultRow{stall, &O::stall_every, Hits::each_node, &O::stall_mean, 1},
      FaultRow{disk_full, &O::disk_full_every, Hits::each_node, &O::disk_full_mean, 2},
      FaultRow{rot, &O::rot_every, Hits::damaged_node},
      FaultRow{shape, &O::shape_every, Hits::cluster, &O::cut_mean},
      FaultRow{swizzle, &O::swizzle_every, Hits::cluster, &O::cut_mean},
      FaultRow{drift_change, &O::drift_change_every, Hits::each_node},
      FaultRow{effect_crash, &O::effect_crash_every, Hits::each_node},
      FaultRow{bad_sector, &O::bad_sector_every, Hits::each_node},
      FaultRow{stale_read, &O::stale_read_every, Hits::damaged_node},
      FaultRow{misdirected_read, &O::misdirected_read_every, Hits::damaged_node},
      FaultRow{misdirected_write, &O::misdirected_write_every, Hits::damaged_node},
      FaultRow{lost_file, &O::lost_file_every, Hits::damaged_node},
      FaultRow{wipe, &O::wipe_every, Hits::damaged_node},
      FaultRow{coup, &O::coup_every, Hits::cluster, nullptr, 1},
      FaultRow{relapse, &O::relapse_every, Hits::one_node, &O::relapse_mean, 1},
      FaultRow{lost_vote, &O::lost_vote_every, Hits::damaged_node},
      FaultRow{upgrade, &O::upgrade_every, Hits::each_node},
      FaultRow{kind_loss, &O::kind_loss_every, Hits::cluster, &O::cut_mean},
      FaultRow{stop, &O::stop_every, Hits::each_node, nullptr, 2},
      FaultRow{mistake, &O::mistake_every, Hits::one_node},
      FaultRow{roll_back, &O::roll_back_every, Hits::damaged_node},
      FaultRow{diverge, &O::diverge_every, Hits::damaged_node},
      FaultRow{lane_stall, &O::lane_stall_every, Hits::each_node, &O::stall_mean, 3},
      FaultRow{io_error, &O::io_error_every, Hits::each_node, nullptr, 3},
      FaultRow{command, &O::command_every, Hits::one_node, nullptr, 2},
      FaultRow{aimed, &O::aimed_every, Hits::cluster},
      FaultRow{change, &O::change_every, Hits::one_node},
      FaultRow{transfer, &O::transfer_every, Hits::one_node},
      FaultRow{damaged_range, &O::damaged_range_every, Hits::damaged_node},
  };
}();
inline constexpr unsigned kFaultClassCount = kFaultRows.size();
constexpr const FaultRow& row_of(FaultClass kind) {
  return kFaultRows[static_cast<unsigned>(kind)];
}
static_assert(
    [] {
      for (unsigned at = 0; at < kFaultClassCount; ++at) {
        if (kFaultRows[at].kind != static_cast<FaultClass>(at)) return false;
      }
      return true;
    }(),
    "a row stands at the number of its class");

/// The name of its option without "_every_ns".
constexpr std::string_view name_of(FaultClass kind) {
  constexpr std::string_view kSuffix = "_every_ns";
  if (static_cast<unsigned>(kind) >= kFaultClassCount) return "?";
  std::string_view name;
  const auto look_at = [&]<class Member>(const Field<FaultOptions, Member>& field) {
    if constexpr (std::is_same_v<Member, Duration>) {
      if (field.member == row_of(kind).every) name = field.name;
    }
  };
  with_fields<FaultOptions>([&](const auto&... field) { (look_at(field), ...); });
  return name.substr(0, name.size() - kSuffix.size());
}
static_assert(name_of(FaultClass::process_crash) == "process_crash");

}  // namespace snowflk::sim
