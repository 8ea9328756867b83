// A class of faults that is enabled but never occurs proves nothing. So over 800 seeds, each class
// must occur in at least a quarter of the seeds that enable it.
#include <map>
#include <string>
#include <string_view>

#include "sim/engine/world/world.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim {
namespace {

constexpr u64 kSeeds = 400;

struct Share {
  u64 enabled = 0;
  u64 fired = 0;
};

/// Keyed by fault class name.
using Shares = std::map<std::string, Share, std::less<>>;

void note(Shares& shares, std::string_view name, bool enabled, u64 times) {
  Share& share = shares[std::string{name}];
  if (!enabled) {
    INFO("class " << name << ", that is off");
    CHECK(times == 0);
    return;
  }
  share.enabled += 1;
  if (times > 0) share.fired += 1;
}

DiskCounters disks_of(const World& world) {
  DiskCounters sum;
  for (u32 id = 1; id <= world.size(); ++id) {
    const DiskCounters& one = world.host(NodeId{id}).disk.counters();
    sum.write_errors += one.write_errors;
    sum.sync_errors += one.sync_errors;
    sum.read_errors += one.read_errors;
    sum.short_writes += one.short_writes;
    sum.short_reads += one.short_reads;
    sum.writebacks += one.writebacks;
  }
  return sum;
}

void note_messages(Shares& shares, const World& world, const WorldOptions& options) {
  const NetworkOptions& network = options.network;
  const NetworkCounters& links = world.links().network().counters();
  const bool peers = options.nodes > 1;  // a single node has no links
  note(shares, "loss", peers && network.loss_ppm > 0, links.lost);
  note(shares, "duplicate", peers && network.duplicate_ppm > 0, links.duplicated);
  note(shares, "reorder", peers && network.reorder_ppm > 0, links.reorderable_datagrams);
  note(shares, "tail", peers && network.tail_ppm > 0, links.late);
  note(shares, "flip", peers && network.flip_ppm > 0, links.damaged);
  note(shares, "queue", peers && network.queue_max > 0, links.queue_drops);
}

void note_disks(Shares& shares, const World& world, const DiskOptions& disk) {
  const DiskCounters disks = disks_of(world);
  note(shares, "write_error", disk.write_error_ppm > 0, disks.write_errors);
  note(shares, "sync_error", disk.sync_error_ppm > 0, disks.sync_errors);
  note(shares, "read_error", disk.read_error_ppm > 0, disks.read_errors);
  note(shares, "short_write", disk.short_ppm > 0, disks.short_writes);
  note(shares, "short_read", disk.short_ppm > 0, disks.short_reads);
  note(shares, "writeback", disk.writeback_ppm > 0, disks.writebacks);
}

void note_classes(Shares& shares, const World& world) {
  for (unsigned at = 0; at < kFaultClassCount; ++at) {
    const auto kind = static_cast<FaultClass>(at);
    // A targeted fault may belong to a disabled class.
    if (!world.faults().enabled(kind) && world.faults().enabled(FaultClass::targeted)) continue;
    note(shares, name_of(kind), world.faults().enabled(kind), world.faults().counted(kind));
  }
}

/// These fault classes occur only in a stress profile, so they need more seeds.
void note_rare_classes(Shares& shares) {
  for (u64 seed = 2 * kSeeds + 1; seed <= kSeeds * 10; ++seed) {
    WorldOptions options = swarm_options(seed);
    const FaultOptions& faults = options.faults;
    if (faults.diverge_every == Duration{0} && faults.roll_back_every == Duration{0}) continue;
    options.check_expensive_invariants = false;
    World world{options};
    while (world.step(VirtualTime{options.chaos.value})) {
    }
    for (const FaultClass kind : {FaultClass::roll_back, FaultClass::diverge}) {
      if (!world.faults().enabled(kind)) continue;
      note(shares, name_of(kind), true, world.faults().counted(kind));
    }
  }
}

/// Counts the consequences of faults, including in worlds with a fault profile.
struct Effects {
  u64 torn_tails = 0;
  u64 truncations = 0;
  u64 rotten_bits = 0;
  u64 bandwidth_limited_worlds = 0;
  u64 congested_worlds = 0;
};

void note_effects(Effects& effects, const StepRecord& record) {
  if (std::holds_alternative<DiskBitFlipped>(record.what)) effects.rotten_bits += 1;
  if (!record.stepped) return;
  for (const node::Event& event : record.effects->events) {
    if (const auto* of_raft = std::get_if<raft::Event>(&event)) {
      if (std::holds_alternative<raft::LogTruncated>(*of_raft)) effects.truncations += 1;
    } else if (const auto* of_log = std::get_if<bitcask::Event>(&event)) {
      if (std::holds_alternative<bitcask::TornTailDropped>(*of_log)) effects.torn_tails += 1;
    }
  }
}

}  // namespace

TEST_CASE("Each class of faults occurs in at least a quarter of the seeds that enable it") {
  Shares shares;
  Effects effects;
  for (u64 seed = 1; seed <= 2 * kSeeds; ++seed) {
    WorldOptions options = swarm_options(seed);
    options.check_expensive_invariants = false;
    World world{options};
    while (const auto record = world.step(VirtualTime{options.chaos.value})) {
      note_effects(effects, *record);
    }
    if (options.network.bytes_per_second > 0) effects.bandwidth_limited_worlds += 1;
    if (world.links().network().counters().bandwidth_drops > 0) effects.congested_worlds += 1;
    note_classes(shares, world);
    note_messages(shares, world, options);
    note_disks(shares, world, options.disk);
  }
  note_rare_classes(shares);
  for (const auto& [name, share] : shares) {
    INFO(name << " fired in " << share.fired << " of " << share.enabled << " seeds");
    CHECK(share.enabled >= kSeeds / 10);
    CHECK(share.fired * 4 >= share.enabled);
  }
  // Faults must have consequences: torn batches, truncated logs, flipped bits.
  CHECK(effects.torn_tails >= 2 * kSeeds / 6);
  CHECK(effects.truncations >= 2 * kSeeds / 6);
  CHECK(effects.rotten_bits >= 2 * kSeeds / 2);
  // A bandwidth limit delays every datagram, but only a burst of large ones overflows the link.
  CHECK(effects.bandwidth_limited_worlds >= kSeeds / 10);
  CHECK(effects.congested_worlds * 25 >= effects.bandwidth_limited_worlds);
}

}  // namespace snowflk::sim
