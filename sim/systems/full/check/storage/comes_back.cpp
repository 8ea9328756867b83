#include "sim/systems/full/check/storage/comes_back.hpp"

#include <fmt/format.h>

#include "core/bitcask/recovery/classify.hpp"
#include "core/node/membership/member_directories.hpp"
#include "sim/systems/full/check/node/leases.hpp"
#include "sim/systems/full/check/storage/file_damage.hpp"
#include "sim/systems/full/check/storage/lone_node.hpp"
#include "sim/systems/full/faults/tampering.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/node/knowledge.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {
namespace {

std::optional<SkipReason> reason_to_skip_host(const World& world, const Host& host) {
  const node::Phase phase = host.node->phase();
  const bool takes_part = phase == node::Phase::running || phase == node::Phase::booting;
  if (!host.has_started || host.forgot || host.misled || !host.running || !takes_part) {
    return SkipReason::no_case;
  }
  if (host.runs_older_type(world.options())) return SkipReason::older_release;
  if (host.rolled_back || any_has_diverged(world)) return SkipReason::tampered;
  if (host.disk.is_lying() || host.disk.counters().lies != 0) return SkipReason::beyond_bounds;
  if (!host.disk.damages().empty()) return SkipReason::damaged_disk;
  return std::nullopt;
}

/// Crashes and restarts the node, interrupting recovery up to twice. Returns the number of
/// interrupted recoveries.
u64 crash_and_start(Prng prng, LoneNode& start) {
  constexpr Unsynced kFates[] = {Unsynced::drawn, Unsynced::drawn, Unsynced::lost, Unsynced::kept};
  constexpr u64 kOperationsOfStart = 24;
  const u64 further = prng.chance({1, 2}) ? 0 : 1 + prng.below(2);
  for (u64 left = further; left > 0; --left) {
    const CrashKind kind = prng.chance({1, 2}) ? CrashKind::machine : CrashKind::process;
    const Unsynced fate = kFates[prng.below(std::size(kFates))];
    start.disk().crash(kind, fate);
    start.start(1 + prng.below(kOperationsOfStart));
  }
  start.disk().crash(CrashKind::machine, kFates[prng.below(std::size(kFates))]);
  start.start();
  return further;
}

/// Describes why recovery failed. Empty if the node is running or had dropped its data to free
/// space. `was_damaged` is needed because recovery may already have deleted the corrupt file.
std::string flaw_of_start(const LoneNode& start, bool was_damaged = false) {
  const node::Node& node = start.node();
  const bitcask::Rot* rot = node.store().rot();
  if (!start.halt().empty()) return "it halts: " + start.halt();
  if (rot != nullptr && rot->rule == bitcask::rules::kDropped) return "";
  if (rot != nullptr) return fmt::format("it refuses: {}", node.refusing_reason());
  if (node.raft() == nullptr) return "it does not start";
  if (has_event<node::SnapshotDamaged>(start.events()) && !was_damaged &&
      start.disk().damages().empty()) {
    return "it needs the backup copy of a hint file";
  }
  return node.applied_index() < node.raft()->commit_index() ? "it does not apply its log" : "";
}

std::string broken_promise(const World& world, const Host& host, const LoneNode& start,
                           const NodePromises& promises) {
  const node::Node& node = start.node();
  if (node.raft() == nullptr) return "";
  StepView view;
  view.node = host.id;
  view.at = Instant{world.now().value};
  view.events = start.events();
  view.term = node.raft()->hard_state().current_term;
  view.voted_for = node.raft()->hard_state().voted_for;
  view.log = &node.raft()->log();
  view.state = &node;
  Finding finding = VoteOnce{promises.votes}.observe(view);
  if (!finding) finding = AcknowledgedEntries{promises.entries}.observe(view);
  if (!finding) finding = StateDigest{promises.digests}.observe(view);
  if (finding) return finding->sentence;
  if (view.log->last_index() < host.node->applied_index()) {
    return "it lacks an entry that it has applied";
  }
  // A node that lost both id files has a new identity, so no member counts its vote.
  const bool is_stranger = !start.disk().damages().empty() &&
                           node.directories().own() != full_node(host).directories().own();
  if (!is_stranger && breaks_a_lease(world, host, *node.raft())) {
    return "it is free to vote during a lease";
  }
  // A single voter may commit more in the probe than in the run.
  if (node.applied_index() <= promises.applied && !has_event<node::ValueLacked>(start.events())) {
    promises.model.observe_probe(node, start.disk(), view.at);
  }
  return "";
}

/// If the node had no pending disk operations, its recovered state must equal its state before the
/// crash. Describes the first difference, if any.
std::string lost_knowledge(const node::Node& before, const node::Node& after) {
  if (before.raft() == nullptr || after.raft() == nullptr || !before.disk_is_settled() ||
      before.store().durable_ticket() < before.store().ticket() ||
      before.applied_index() != after.applied_index()) {
    return "";
  }
  const auto knowledge = [](const node::Node& node) {
    return state::own_knowledge(node) + state::shared_knowledge(node);
  };
  const auto difference = state::first_difference(knowledge(before), knowledge(after));
  if (!difference) return "";
  return fmt::format("{} changes from {} to {}", difference->part, difference->a, difference->b);
}

Finding unnoticed_damage(const World& world, const Host& host, const std::string& flaw,
                         const std::string& damage) {
  if (flaw.empty()) return std::nullopt;
  return violation_of(
      "damage_is_noticed",
      fmt::format("if node {} crashes at {} and starts with damage, {} ({})", host.id.value,
                  text_of(Instant{world.now().value}), flaw, damage));
}

// Corrupts one file. If it has a redundant copy, the node must start and repair it, so that it also
// survives losing the copy next. Otherwise the node may refuse to run, but must not run with
// acknowledged state missing.
Finding try_damage(const World& world, const Host& host, u64 draw, const NodePromises& promises) {
  promises.checked.note("damage_is_noticed");
  LoneNode start{host, world.options(), world.now(), draw};
  Prng prng{draw, 2, 0};
  Disk& disk = start.disk();
  disk.crash(CrashKind::machine, Unsynced::drawn);
  const bitcask::FileId file = draw_file(disk, prng);
  auto twin = twin_of(disk, file);
  std::string damage = damage_file(file, prng, disk);
  if (twin && prng.chance({1, 4})) {
    damage += ", " + damage_file(*std::exchange(twin, std::nullopt), prng, disk);
  }
  const auto flaw_after_start = [&] {
    start.start();
    const std::string flaw = twin ? flaw_of_start(start) : "";
    return flaw.empty() ? broken_promise(world, host, start, promises) : flaw;
  };
  std::string flaw = flaw_after_start();
  if (flaw.empty() && twin && audits(host.node->options()) && start.work_on()) {
    disk.crash(CrashKind::machine, Unsynced::drawn);
    damage += ", it starts, " + damage_file(*twin, prng, disk);
    flaw = flaw_after_start();
  }
  promises.checked.add_work(start.work());
  return unnoticed_damage(world, host, flaw, damage);
}

// Like `try_damage`, but corrupts a byte range. Corruption of LOG_END or the space reserve file
// must not prevent the node from starting.
Finding try_damaged_range(const World& world, const Host& host, u64 draw,
                          const NodePromises& promises) {
  LoneNode start{host, world.options(), world.now(), draw};
  Prng prng{draw, 3, 0};
  Disk& disk = start.disk();
  disk.crash(CrashKind::machine, Unsynced::drawn);
  const auto range = disk.draw_range(prng);
  if (!range || !disk.is_detectable(*range, full_node(host).directories().own())) {
    return std::nullopt;
  }
  promises.checked.note("damage_is_noticed");
  const bool must_start = twin_of(disk, range->file) || range->file == bitcask::kLogEndFile ||
                          range->file.kind == bitcask::FileKind::reserve;
  disk.damage_range(*range);
  start.start();
  promises.checked.add_work(start.work());
  std::string flaw = must_start ? flaw_of_start(start, true) : "";
  if (flaw.empty()) flaw = broken_promise(world, host, start, promises);
  return unnoticed_damage(world, host, flaw, describe_range(*range));
}

}  // namespace

Finding comes_back(const World& world, NodeId id, u64 draw, const NodePromises& promises) {
  const Host& host = world.host(id);
  if (const auto why = reason_to_skip_host(world, host)) {
    promises.checked.skip("damage_is_noticed", *why);
    return promises.checked.skip("comes_back", *why);
  }
  promises.checked.note("comes_back");
  LoneNode start{host, world.options(), world.now(), draw};
  // Sometimes finish a snapshot or merge first, which persists any incorrect in-memory state.
  const bool works = draw % 3 == 0 && full_node(host).can_compact() && !host.paused &&
                     !full_node(host).is_installing() && !world.lives().has_sprung();
  if (works && !start.finish_work(world.schedule(), draw % 2 == 0)) {
    return violation_of(
        {"comes_back", ViolationKind::liveness},
        fmt::format(
            "node {} would never finish a snapshot or a merge, with a healthy disk from {} on",
            id.value, text_of(Instant{world.now().value})));
  }
  const u64 further = crash_and_start(Prng{draw, 1, 0}, start);
  promises.checked.add_work(start.work());
  std::string flaw = flaw_of_start(start);
  if (flaw.empty()) flaw = broken_promise(world, host, start, promises);
  if (flaw.empty() && !works) flaw = lost_knowledge(full_node(host), start.node());
  if (flaw.empty()) {
    if (draw % 3 == 2 && host.node->raft() != nullptr && host.node->options().records_log_end) {
      return try_damaged_range(world, host, draw, promises);
    }
    const bool damages = draw % 3 == 1 && host.node->raft() != nullptr;
    return damages ? try_damage(world, host, draw, promises) : std::nullopt;
  }
  return violation_of("comes_back",
                      fmt::format("if node {} {} at {}{}, {}", id.value,
                                  works ? "compacts and then crashes" : "crashes",
                                  text_of(Instant{world.now().value}),
                                  further == 0 ? "" : " and again while it starts", flaw));
}

}  // namespace snowflk::sim
