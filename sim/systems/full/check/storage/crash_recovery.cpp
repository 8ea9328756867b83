#include "sim/systems/full/check/storage/crash_recovery.hpp"

#include <fmt/format.h>

#include "core/bitcask/recovery/classify.hpp"
#include "core/node/membership/member_directories.hpp"
#include "sim/engine/world/world.hpp"
#include "sim/systems/full/check/node/leases.hpp"
#include "sim/systems/full/check/storage/isolated_node.hpp"
#include "sim/systems/full/faults/tampering.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/state_dump.hpp"
#include "sim/systems/full/node/store_files.hpp"

namespace snowflk::sim {
namespace {

// The stages of a probe: a plain recovery, and then sometimes one with a corrupt file.
constexpr u32 kPlainRecoveryStage = 1;
constexpr u32 kCorruptFileStage = 2;

std::optional<SkipReason> reason_to_skip_host(const World& world, const Host& host) {
  if (!host.has_started || host.lost_state_before_rejoin || host.has_wrong_member_list ||
      !host.running || host.node->phase() == node::Phase::waiting) {
    return SkipReason::no_case;
  }
  if (host.replica().runs_older_state_machine(world.options())) return SkipReason::older_release;
  if (host.rolled_back || any_node_has_diverged(world)) return SkipReason::tampered;
  if (host.disk.ignores_syncs() || host.disk.counters().ignored_syncs != 0) {
    return SkipReason::beyond_bounds;
  }
  if (world.options().safety_only && !host.disk.damages().empty()) return SkipReason::beyond_bounds;
  return std::nullopt;
}

/// Crashes and restarts the node, interrupting recovery up to twice. Returns the number of
/// interrupted recoveries.
u64 crash_and_restart(Prng prng, IsolatedNode& isolated_node) {
  constexpr Unsynced kUnsyncedOutcomes[] = {Unsynced::drawn, Unsynced::drawn,  Unsynced::lost,
                                            Unsynced::kept,  Unsynced::chosen, Unsynced::chosen};
  constexpr u64 kRecoveryOperationsMax = 24;
  const u64 extra_crashes = prng.chance({1, 2}) ? 0 : 1 + prng.below(2);
  for (u64 crashes_left = extra_crashes; crashes_left > 0; --crashes_left) {
    const CrashKind kind = prng.chance({1, 2}) ? CrashKind::machine : CrashKind::process;
    const Unsynced unsynced_outcome = kUnsyncedOutcomes[prng.below(std::size(kUnsyncedOutcomes))];
    isolated_node.crash(kind, unsynced_outcome);
    isolated_node.start(1 + prng.below(kRecoveryOperationsMax));
  }
  isolated_node.crash(CrashKind::machine,
                      kUnsyncedOutcomes[prng.below(std::size(kUnsyncedOutcomes))]);
  isolated_node.start();
  return extra_crashes;
}

/// Describes why recovery failed. Empty if the node is running or had dropped its data to free
/// space. `was_damaged` is needed because recovery may already have deleted the corrupt file.
std::string recovery_failure(const IsolatedNode& isolated_node, bool was_damaged = false) {
  const node::Node& node = isolated_node.node();
  const bitcask::Corruption* corruption = node.store().corruption();
  if (!isolated_node.halt().empty()) return "it halts: " + isolated_node.halt();
  if (corruption != nullptr && corruption->rule == bitcask::rules::kDataDropped) return "";
  if (corruption != nullptr) {
    return fmt::format("it refuses to participate: {}", node.refusing_reason());
  }
  if (node.raft() == nullptr) return "it does not start";
  if (has_event<node::SnapshotDamaged>(isolated_node.events()) && !was_damaged &&
      isolated_node.disk().damages().empty()) {
    return "it needs the backup copy of a hint file";
  }
  if (node.applied_index() >= node.raft()->commit_index()) return "";
  return fmt::format("it does not apply its log: its applied index is {}, expected {}",
                     node.applied_index().value, node.raft()->commit_index().value);
}

std::string describe_lost_durable_state(const World& world, const Host& host,
                                        const IsolatedNode& isolated_node,
                                        const RecoveryExpectations& expectations,
                                        RecoveryStage stage) {
  const node::Node& node = isolated_node.node();
  if (node.raft() == nullptr) return "";
  StepView view;
  view.node = host.id;
  view.at = Instant{world.now().value};
  view.events = isolated_node.events();
  view.term = node.raft()->hard_state().current_term;
  view.voted_for = node.raft()->hard_state().voted_for;
  view.log = &node.raft()->log();
  view.state = &node;
  Finding finding = VoteOnce{expectations.votes}.observe(view);
  if (!finding) finding = AcknowledgedEntries{expectations.entries}.observe(view);
  if (!finding) finding = StateDigest{expectations.digests}.observe(view);
  if (finding) return finding->sentence;
  if (view.log->last_index() < host.replica().applied_index()) {
    return fmt::format(
        "it lacks an entry that it has applied: the recovered log ends at {}, expected at least {}",
        view.log->last_index().value, host.replica().applied_index().value);
  }
  // A node that lost both id files has a new identity, so no member counts its vote.
  const bool has_new_identity = !isolated_node.disk().damages().empty() &&
                                node.directories().own() != full_node(host).directories().own();
  if (!has_new_identity && breaks_a_lease(world, host, *node.raft())) {
    return "it could vote while a leader's lease is still valid";
  }
  // A sole voter can commit more entries in the probe than in the run; the model lacks those.
  if (node.applied_index() <= expectations.applied && host.disk.damages().empty() &&
      !has_event<node::CorruptValueSkipped>(isolated_node.events())) {
    expectations.model.observe_probe(node, isolated_node.disk(), view.at,
                                     EventId{world.counters().events}, stage);
  }
  return "";
}

/// If the node had no pending disk operations, its recovered state must equal its state before the
/// crash. Describes the first difference, if any.
std::string describe_state_change(const node::Node& before, const node::Node& after) {
  if (before.raft() == nullptr || after.raft() == nullptr || !before.disk_is_idle() ||
      before.store().durable_ticket() < before.store().ticket() ||
      before.applied_index() != after.applied_index()) {
    return "";
  }
  const auto dump_state = [](const node::Node& node) {
    return state::dump_persistent_state(node) + state::dump_replicated_state(node);
  };
  const auto difference = state::first_difference(dump_state(before), dump_state(after));
  if (!difference) return "";
  return fmt::format("{} changes from {} to {}", difference->part, difference->a, difference->b);
}

Finding unnoticed_damage_violation(const World& world, const Host& host, const std::string& failure,
                                   const std::string& damage) {
  if (failure.empty()) return std::nullopt;
  return violation_of(
      "damage_is_noticed",
      fmt::format("if node {} crashes at {} and restarts with a damaged file, {} ({})",
                  host.id.value, text_of(Instant{world.now().value}), failure, damage));
}

// Corrupts one file. If it has a redundant copy, the node must start and repair it, so that it also
// survives losing the copy next. Otherwise the node may refuse to run, but must not run with
// acknowledged state missing.
Finding probe_damaged_file(const World& world, const Host& host, u64 probe_seed,
                           const RecoveryExpectations& expectations, ProbeTrace* trace) {
  expectations.checked.note("damage_is_noticed");
  IsolatedNode isolated_node{
      host, world.options(), world.now(), probe_seed,
      NodeProbeView::begin(trace, world, host.id, "restarts it with a damaged file")};
  Prng prng{probe_seed, 2, 0};
  Disk& disk = isolated_node.disk();
  isolated_node.crash(CrashKind::machine, Unsynced::drawn);
  const bitcask::FileId file = pick_random_file(disk, prng);
  auto redundant_copy = redundant_copy_of(disk, file);
  std::string damage = damage_file(file, prng, disk);
  if (redundant_copy && prng.chance({1, 4})) {
    damage += ", " + damage_file(*std::exchange(redundant_copy, std::nullopt), prng, disk);
  }
  isolated_node.narrate(damage);
  const auto failure_after_restart = [&] {
    isolated_node.start();
    std::string failure = redundant_copy ? recovery_failure(isolated_node) : "";
    if (!failure.empty()) return failure;
    return describe_lost_durable_state(world, host, isolated_node, expectations,
                                       {probe_seed, kCorruptFileStage});
  };
  std::string failure = failure_after_restart();
  if (failure.empty() && redundant_copy && isolated_node.run_background_work()) {
    isolated_node.crash(CrashKind::machine, Unsynced::drawn);
    const std::string second_damage = damage_file(*redundant_copy, prng, disk);
    isolated_node.narrate(second_damage);
    damage += ", the node restarts, then " + second_damage;
    failure = failure_after_restart();
  }
  expectations.checked.add_work(isolated_node.work());
  return unnoticed_damage_violation(world, host, failure, damage);
}

// Like `probe_damaged_file`, but corrupts a byte range. Corruption of LOG_END or the space reserve
// file must not prevent the node from starting.
Finding probe_damaged_range(const World& world, const Host& host, u64 probe_seed,
                            const RecoveryExpectations& expectations, ProbeTrace* trace) {
  IsolatedNode isolated_node{
      host, world.options(), world.now(), probe_seed,
      NodeProbeView::begin(trace, world, host.id, "restarts it with a damaged range of a file")};
  Prng prng{probe_seed, 3, 0};
  Disk& disk = isolated_node.disk();
  const u64 directory = full_node(host).directories().own();
  const bool is_killed = probe_seed % 2 == 0 && recorded_log_end(disk, directory).has_value();
  isolated_node.crash(is_killed ? CrashKind::process : CrashKind::machine, Unsynced::drawn);
  const auto range = disk.draw_range_to_damage(prng);
  if (!range) return std::nullopt;
  // Only a power loss excuses a node for missing the loss of a batch that it knew to be durable.
  const bitcask::LogEndRecord& last = full_node(host).store().log_end().latest();
  const bool hits_durable_batch =
      range->file.kind == bitcask::FileKind::segment &&
      std::pair{range->file.number, range->offset} <= std::pair{last.segment, last.offset};
  if (!(is_killed && hits_durable_batch) && !is_detectable(disk, *range, directory)) {
    return std::nullopt;
  }
  expectations.checked.note("damage_is_noticed");
  const bool must_start_despite_damage = redundant_copy_of(disk, range->file) ||
                                         range->file == bitcask::kLogEndFile ||
                                         range->file.kind == bitcask::FileKind::reserve;
  disk.damage_range(*range);
  const std::string damage = describe_range(*range);
  isolated_node.narrate(damage);
  isolated_node.start();
  expectations.checked.add_work(isolated_node.work());
  std::string failure = must_start_despite_damage ? recovery_failure(isolated_node, true) : "";
  if (failure.empty()) {
    failure = describe_lost_durable_state(world, host, isolated_node, expectations,
                                          {probe_seed, kCorruptFileStage});
  }
  return unnoticed_damage_violation(world, host, failure, damage);
}

// A node with a damaged disk may refuse to run after a crash, in particular one that interrupts its
// repair. But it must not run with acknowledged state missing.
Finding probe_damaged_host(const World& world, const Host& host, u64 probe_seed,
                           const RecoveryExpectations& expectations, ProbeTrace* trace) {
  expectations.checked.skip("damage_is_noticed", SkipReason::damaged_disk);
  IsolatedNode isolated_node{
      host, world.options(), world.now(), probe_seed,
      NodeProbeView::begin(trace, world, host.id, "crashes it while its disk is damaged")};
  crash_and_restart(Prng{probe_seed, 1, 0}, isolated_node);
  expectations.checked.add_work(isolated_node.work());
  const std::string failure = describe_lost_durable_state(world, host, isolated_node, expectations,
                                                          {probe_seed, kPlainRecoveryStage});
  if (failure.empty()) return std::nullopt;
  return violation_of("comes_back",
                      fmt::format("if node {} crashes at {} with a damaged disk, {}", host.id.value,
                                  text_of(Instant{world.now().value}), failure));
}

}  // namespace

Finding probe_crash_recovery(const World& world, NodeId id, u64 probe_seed,
                             const RecoveryExpectations& expectations, ProbeTrace* trace) {
  const Host& host = world.host(id);
  if (const auto why = reason_to_skip_host(world, host)) {
    expectations.checked.skip("damage_is_noticed", *why);
    return expectations.checked.skip("comes_back", *why);
  }
  expectations.checked.note("comes_back");
  if (!host.disk.damages().empty()) {
    return probe_damaged_host(world, host, probe_seed, expectations, trace);
  }
  IsolatedNode isolated_node{
      host, world.options(), world.now(), probe_seed,
      NodeProbeView::begin(trace, world, host.id, "tests its crash recovery")};
  // Sometimes finish a snapshot or merge first, which persists any incorrect in-memory state.
  const bool compacts_first = probe_seed % 3 == 0 && full_node(host).can_compact() &&
                              !host.paused && !full_node(host).is_installing() &&
                              !world.supervisor().crash_is_triggered();
  if (compacts_first) isolated_node.narrate("the probe first lets it compact");
  if (compacts_first && !isolated_node.run_until_compacted(world.schedule(), probe_seed % 2 == 0)) {
    return violation_of({"comes_back", ViolationKind::liveness},
                        fmt::format("node {} would never finish a snapshot or a merge, even if its "
                                    "disk had no faults after {}",
                                    id.value, text_of(Instant{world.now().value})));
  }
  const u64 extra_crashes = crash_and_restart(Prng{probe_seed, 1, 0}, isolated_node);
  expectations.checked.add_work(isolated_node.work());
  std::string failure = recovery_failure(isolated_node);
  if (failure.empty()) {
    failure = describe_lost_durable_state(world, host, isolated_node, expectations,
                                          {probe_seed, kPlainRecoveryStage});
  }
  if (failure.empty() && !compacts_first) {
    failure = describe_state_change(full_node(host), isolated_node.node());
  }
  if (failure.empty()) {
    if (probe_seed % 3 == 2 && host.replica().raft() != nullptr) {
      return probe_damaged_range(world, host, probe_seed, expectations, trace);
    }
    const bool injects_damage = probe_seed % 3 == 1 && host.replica().raft() != nullptr;
    return injects_damage ? probe_damaged_file(world, host, probe_seed, expectations, trace)
                          : std::nullopt;
  }
  return violation_of("comes_back",
                      fmt::format("if node {} {} at {}{}, {}", id.value,
                                  compacts_first ? "compacts and then crashes" : "crashes",
                                  text_of(Instant{world.now().value}),
                                  extra_crashes == 0 ? "" : " and again while it starts", failure));
}

}  // namespace snowflk::sim
