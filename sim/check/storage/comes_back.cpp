#include "sim/check/storage/comes_back.hpp"

#include <fmt/format.h>

#include "core/bitcask/recovery/classify.hpp"
#include "sim/base/cues.hpp"
#include "sim/check/raft/leases.hpp"
#include "sim/check/storage/lone_node.hpp"
#include "sim/world/faults/tampering.hpp"
#include "sim/world/world.hpp"

namespace snowflk::sim {
namespace {

std::optional<Excuse> excuse_of_host(const World& world, const Host& host) {
  const node::Phase phase = host.node.phase();
  const bool takes_part = phase == node::Phase::running || phase == node::Phase::booting;
  if (!host.has_started || host.forgot || host.misled || !host.running || !takes_part) {
    return Excuse::no_case;
  }
  if (host.runs_older_type(world.options())) return Excuse::older_release;
  if (host.rolled_back || any_has_diverged(world)) return Excuse::tampered;
  if (host.disk.is_lying() || host.disk.counters().lies != 0) return Excuse::beyond_bounds;
  if (!host.disk.damages().empty()) return Excuse::damaged_disk;
  return std::nullopt;
}

/// Returns how many starts were cut short.
u64 crash_and_start(Prng prng, LoneNode& start) {
  constexpr Unsynced kFates[] = {Unsynced::drawn, Unsynced::drawn, Unsynced::lost, Unsynced::kept};
  constexpr u64 kOperationsOfStart = 24;
  const u64 further = prng.chance({1, 2}) ? 0 : 1 + prng.below(2);
  for (u64 left = further; left > 0; --left) {
    const CrashKind kind = prng.chance({1, 2}) ? CrashKind::machine : CrashKind::process;
    const Unsynced fate = kFates[prng.below(std::size(kFates))];
    start.restart(kind, fate, 1 + prng.below(kOperationsOfStart));
  }
  start.restart(CrashKind::machine, kFates[prng.below(std::size(kFates))]);
  return further;
}

/// Empty if the node runs, or has dropped its data for room.
std::string flaw_of_start(const LoneNode& start) {
  const node::Node& node = start.node();
  const bitcask::Rot* rot = node.store().rot();
  if (!start.halt().empty()) return "it halts: " + start.halt();
  if (rot != nullptr && rot->rule == bitcask::rules::kDropped) return "";
  if (rot != nullptr) return fmt::format("it refuses: {}", node.refusing_reason());
  if (node.raft() == nullptr) return "it does not start";
  const auto is_damage = [](const node::Event& event) {
    return std::get_if<node::SnapshotDamaged>(std::get_if<node::NodeEvent>(&event)) != nullptr;
  };
  if (std::ranges::any_of(start.events(), is_damage)) return "it needs the copy of a hint";
  return node.applied_index() < node.raft()->commit_index() ? "it does not apply its log" : "";
}

std::string broken_promise(const World& world, const Host& host, const LoneNode& start,
                           const ComesBack::Promises& promises) {
  const node::Node& node = start.node();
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
  if (view.log->last_index() < host.node.applied_index()) {
    return "it lacks an entry that it has applied";
  }
  if (breaks_a_lease(world, host, *node.raft())) return "it is free to vote during a lease";
  // A single voter may commit more in the trial than in the run.
  if (node.applied_index() <= promises.applied) {
    promises.model.observe_trial(node, start.disk(), view.at);
  }
  return "";
}

}  // namespace

// Each kind of cue gets about as many trials, however often it comes.
bool ComesBack::is_due(const StepView& view, const node::Effects& effects, u32 work_ppm) {
  credit_ += static_cast<i64>(work_of(effects) * work_ppm);
  u32 rarest = UINT32_MAX;
  for_each_cue(view.node, view.state->phase(), view.raft, effects, [&](std::size_t cue) {
    if (seen_.size() <= cue) seen_.resize(cue + 1);
    rarest = std::min(rarest, ++seen_[cue]);
  });
  return credit_ > 0 && mix64(view.event ^ static_cast<u64>(view.at.value)) % rarest < 2;
}

Finding ComesBack::try_out(const World& world, NodeId id, u64 draw, const Promises& promises) {
  const Host& host = world.host(id);
  if (const auto why = excuse_of_host(world, host)) {
    return promises.judged.excuse("comes_back", *why);
  }
  promises.judged.note("comes_back");
  LoneNode start{host, world.options(), world.now(), draw};
  // Work in the background writes down what is wrong in memory.
  const bool works = draw % 3 == 0 && host.node.whole().can_compact() && !host.paused &&
                     !host.node.whole().is_installing() && !world.lives().has_sprung();
  if (works && !start.finish_work(world.schedule(), draw % 2 == 0)) {
    return Violation{
        .property = "comes_back",
        .kind = ViolationKind::liveness,
        .sentence = fmt::format(
            "node {} would never finish a snapshot or a merge, with a sound disk from {} on",
            id.value, text_of(Instant{world.now().value}))};
  }
  const u64 further = crash_and_start(Prng{draw, 1, 0}, start);
  promises.judged.add_work(start.work());
  credit_ -= static_cast<i64>(start.work() * kMillion);
  std::string flaw = flaw_of_start(start);
  if (flaw.empty() && start.node().raft() != nullptr) {
    flaw = broken_promise(world, host, start, promises);
  }
  if (flaw.empty()) return std::nullopt;
  return Violation{.property = "comes_back",
                   .kind = ViolationKind::safety,
                   .sentence = fmt::format("if node {} {} at {}{}, {}", id.value,
                                           works ? "compacts and then crashes" : "crashes",
                                           text_of(Instant{world.now().value}),
                                           further == 0 ? "" : " and again while it starts", flaw)};
}

}  // namespace snowflk::sim
