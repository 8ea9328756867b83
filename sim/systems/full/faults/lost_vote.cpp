#include "sim/systems/full/faults/lost_vote.hpp"

#include "sim/systems/full/node/store_files.hpp"

namespace snowflk::sim {
namespace {

// Ways to lose a metadata copy, stored in Fault::nth.
constexpr u32 kBitFlipped = 0;
constexpr u32 kUnreadable = 1;
constexpr u32 kFileLost = 2;

}  // namespace

bool arm_lost_vote_trigger(World& world, const Fault& fault, StepRecord& /*record*/) {
  constexpr Duration kTriggerLifetime = seconds(4);
  world.supervisor().crash_triggers().arm(
      CrashTrigger{.node = fault.node,
                   .effect = std::string{raft::RequestVoteReply::kName},
                   .crash = CrashKind::machine,
                   .auto_restart = true,
                   .until = world.now() + kTriggerLifetime,
                   .loses_vote = true});
  return false;
}

void schedule_vote_corruption(World& world, NodeId node) {
  Faults& faults = world.faults();
  const bool makes_unreadable = chance_ppm(faults.target_stream(FaultClass::lost_vote),
                                           faults.options().lost_vote_unreadable_ppm);
  const bool loses_file =
      chance_ppm(faults.target_stream(FaultClass::lost_vote), faults.options().lost_vote_file_ppm);
  for (u32 copy = 0; copy < bitcask::kMetaFiles; ++copy) {
    Fault vote_copy_fault;
    vote_copy_fault.kind = FaultClass::lost_vote;
    vote_copy_fault.node = node;
    vote_copy_fault.part = copy;
    vote_copy_fault.nth = makes_unreadable ? kUnreadable : kBitFlipped;
    if (loses_file && copy + 1 == bitcask::kMetaFiles) vote_copy_fault.nth = kFileLost;
    world.ongoing().add({.fault = vote_copy_fault, .next_phase_duration = Duration{0}}, Duration{0},
                        world.event_context());
  }
}

bool corrupt_vote_copy(World& world, const OngoingFault& ongoing, u64 /*place*/,
                       StepRecord& record) {
  const Fault& vote_copy_fault = ongoing.fault;
  Host& node_host = world.host(vote_copy_fault.node);
  record.node = node_host.id;
  const auto slot = vote_slot(node_host.disk);
  if (!slot) return false;
  const u64 byte = *slot + world.faults().target_stream(FaultClass::lost_vote).below(64);
  const bitcask::FileId file{bitcask::FileKind::meta, vote_copy_fault.part};
  if (vote_copy_fault.nth == kFileLost) {
    // With priority scheduling the node may already have restarted and listed its files.
    if (node_host.running || !node_host.disk.lose_file(file)) return false;
    record.what = FileLost{.file = file};
    return true;
  }
  if (vote_copy_fault.nth == kUnreadable) {
    const auto injected_fault =
        node_host.disk.inject_sector_fault_at(SectorFaultKind::bad_sector, file, *slot, 1, false);
    if (injected_fault) record.what = *injected_fault;
    return injected_fault.has_value();
  }
  if (!node_host.disk.flip_bit_at(file, byte)) return false;
  record.what = DiskBitFlipped{.file = file, .offset = byte};
  return true;
}

}  // namespace snowflk::sim
