// The second phase of a run: faults stop, and within a bounded time there must be one leader, equal
// logs, and answers for all clients.
//
// Some nodes may not take part. A node that found rot refuses; if nodes repair, it must come back
// once a leader can give it a snapshot. The healing leaves out other nodes, drawn or named by the
// script: they keep their fault. If these are fewer than half, the others must converge and serve.
// If not, there can be no majority: a certificate must prove that
// (sim/check/convergence/certificate.hpp), and only safety is checked. In a run beyond the bounds
// (safety_only) the cluster may converge, but need not.
#include <algorithm>
#include <array>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include "core/base/quantity.hpp"
#include "sim/check/convergence/certificate.hpp"
#include "sim/check/convergence/type_switch.hpp"
#include "sim/check/rest/rest.hpp"
#include "sim/check/state/keydir_matches_map.hpp"
#include "sim/scenario/converge/dispute.hpp"
#include "sim/scenario/run/run_state.hpp"
#include "sim/scenario/run/stable_leader.hpp"
#include "sim/scenario/run/unrest.hpp"
#include "sim/world/faults/tampering.hpp"
#include "sim/world/script/replacement.hpp"

namespace snowflk::sim::scenario {
namespace {

/// After the healing each client begins this many operations, to show that the cluster works.
constexpr u32 kOperationsAfterHealing = 5;
/// An answer takes a fraction of this: a client that waits this long gets it if there is one.
constexpr Duration kAnswerTimeout = seconds(3);

void say_rest(RunState& run) {
  const NodeId leader = run.world.leader();
  const RaftView raft = *run.world.raft(leader);
  const u32 core = core_size(run.world);
  const std::string whose =
      core == run.world.member_ids().size() ? "all" : fmt::format("the other {}", core);
  run.say(fmt::format("all is at rest: {} leads term {}, {} logs end at {} and are committed",
                      run.bindings.print(leader), raft.term.value, whose,
                      raft.log->last_index().value));
}

/// For a cluster in which no majority takes part. False: nothing proves that none can, and the run
/// is not beyond the bounds.
bool is_excused(RunState& run) {
  const Certificate certificate = certify(run.world, run.checks.committed_log());
  const auto why = why_invalid(certificate, run.world, run.checks.committed_log());
  if (!why) {
    run.excuse = print(certificate);
    run.say(run.excuse);
  } else if (run.world.options().safety_only) {
    run.say(fmt::format("no majority takes part, which is allowed beyond the bounds: {}", *why));
  } else {
    run.fail(ViolationKind::liveness, "convergence",
             fmt::format("no majority takes part, and the damage does not explain it: {}", *why));
  }
  return !run.violation;
}

/// Whether the node is on its way up with a new directory.
bool starts_anew(const World& world, NodeId node) {
  const Host& host = world.host(node);
  if ((!(host.wiped && host.bootstraps) && !host.rolled_back) || host.given_up) return false;
  return !world.is_up(node) || host.node.phase() == node::Phase::booting;
}

/// An operator admits the new directories of nodes that have lost theirs and were started as if
/// they were new, and older copies. Without a majority of the others, that is impossible.
bool admit_new_directories(RunState& run, VirtualTime limit) {
  constexpr Duration kPause = milliseconds(500);
  for (const NodeId node : run.world.nodes()) {
    if (run.world.is_left_out(node) || !run.world.members().has(node)) continue;
    while (starts_anew(run.world, node) && run.world.now() < limit) {
      if (!run.run_for(kPause)) return false;
    }
    while (waits_for_replacement(run.world, node) && majority_is_possible(run.world)) {
      if (run.world.now() >= limit) return true;  // find_rest() says what is missing.
      ask_to_replace(run.world, run.controls(), node, directory_of(run.world, node));
      if (!run.run_for(kPause)) return false;
    }
  }
  return true;
}

void let_go(RunState& run) {
  ScriptControls controls = run.controls();
  controls.stop_holding_all();
  controls.hold_streams(false);
  std::vector<u64> held;
  for (const HeldMessage& message : run.world.links().holds().messages())
    held.push_back(message.number);
  for (const u64 number : held) controls.deliver(number);
  for (const NodeId id : run.world.nodes()) {
    controls.hold_timers(id, false);
    controls.hold_disk(id, bitcask::Lane::log, false);
    controls.hold_disk(id, bitcask::Lane::background, false);
    controls.hold_reads(id, false);
    controls.fill_disk(id, false);
  }
}

bool leave_out_drawn(RunState& run) {
  for (const LeftOut& left_out : draw_left_out(run.change())) {
    run.controls().leave_out(left_out.node, left_out.fault);
  }
  return run.settle();
}

/// An operator who has given up members upgrades them afterwards.
bool upgrade_given_up(RunState& run) {
  if (!run.world.healing().may_have_given_up()) return true;
  i64 newest = -kVersionsAway;
  for (const NodeId id : run.world.nodes()) {
    newest = std::max(newest, run.world.host(id).newest_version);
  }
  for (const NodeId id : run.world.nodes()) {
    const bool is_older = run.world.host(id).next_version < newest;
    if (is_older && !run.world.is_left_out(id)) run.controls().upgrade(id, newest);
  }
  return run.settle();
}

/// Ends the nodes that run an older version of a user's type. The healing starts them again.
bool end_older_types(RunState& run) {
  bool any = false;
  for (const NodeId id : run.world.nodes()) {
    if (!run.world.is_up(id) || !run.world.host(id).runs_older_type(run.world.options())) continue;
    if (run.world.is_left_out(id)) continue;
    run.controls().upgrade(id, run.world.host(id).next_version);
    any = true;
  }
  return !any || run.settle();
}

bool anybody_is_left_out(const World& world) {
  return std::ranges::any_of(world.nodes(), [&](NodeId id) { return world.is_left_out(id); });
}

/// The outcome of a write that a new client sends to `node`.
Outcome try_to_write(RunState& run, NodeId node) {
  constexpr Duration kPause = milliseconds(20);
  const std::string value = run.bindings.print(node);
  const OperationId asked = run.controls().propose(
      node, std::array<std::string_view, 3>{"SET", "served", value}, kAnswerTimeout);
  const auto outcome = [&] { return run.world.history().operation(asked).outcome; };
  while (outcome() == Outcome::pending && run.run_for(kPause)) {
  }
  return outcome();
}

/// If nodes were left out, each of the others must take a write in the end. A write may fail first:
/// it can be the one that shows that the leader's disk does not work.
bool serves_writes(RunState& run, VirtualTime limit) {
  if (!anybody_is_left_out(run.world) || run.world.options().safety_only) return true;
  for (const NodeId node : run.world.nodes()) {
    while (is_in_core(run.world, node) && try_to_write(run, node) != Outcome::ok) {
      if (run.violation) return false;
      if (!majority_is_possible(run.world)) return true;
      if (run.world.now() < limit) continue;
      run.fail(ViolationKind::liveness, "serving",
               fmt::format("{} after the healing, n{} takes part but accepts no write",
                           print(run.world.options().converge_within), node.value));
      return false;
    }
  }
  return find_rest(run, limit);
}

/// Whether the read names a key whose value the only node has lost.
bool reads_a_lost_value(const World& world, const Clients::FinalRead& read) {
  if (world.options().protocol || !world.members().is_only_voter(world.leader())) return false;
  std::vector<std::string_view> words;
  world.history().words(world.history().operation(read.operation), words);
  return std::any_of(words.begin() + 1, words.end(), [&](std::string_view key) {
    return has_lost_value(world.host(read.node), key);
  });
}

/// The final read that must have an answer and has none. The exceptions:
/// - an impatient client may leave while its answer is under way;
/// - a read may find rot, and then that node stops answering others too;
/// - a single node refuses the read of a damaged value;
/// - the clients can send more reads at once than a node lets wait.
std::optional<Clients::FinalRead> unanswered(const World& world) {
  const WorkloadOptions& workload = world.options().workload;
  const NodeBounds& bounds = world.options().node;
  const u64 at_once = u64{workload.clients} * workload.pipeline;
  const bool may_be_busy = at_once > std::min(bounds.pending_reads_max, bounds.peer_reads_max);
  const bool impatient = workload.timeout < kAnswerTimeout;
  for (const Clients::FinalRead& read : world.clients().final_reads()) {
    const Outcome outcome = world.history().operation(read.operation).outcome;
    if (outcome == Outcome::ok || !is_in_core(world, read.node)) continue;
    if (outcome == Outcome::failed && (may_be_busy || reads_a_lost_value(world, read))) continue;
    if (outcome != Outcome::unknown || !impatient) return read;
  }
  return std::nullopt;
}

/// The term of the leader; 0: there is none.
Term leading_term(const World& world) {
  const NodeId leader = world.leader();
  return leader.nobody() ? Term{} : world.raft(leader)->term;
}

bool all_follow(const World& world, NodeId leader) {
  return std::ranges::all_of(world.nodes(), [&](NodeId node) {
    const auto raft = world.raft(node);
    return !is_in_core(world, node) || (raft && raft->leader == leader);
  });
}

/// A sum that changes when a node starts again, as after a repair.
u64 incarnations(const World& world) {
  u64 sum = 0;
  for (const NodeId node : world.nodes()) sum += world.node(node).incarnation().value;
  return sum;
}

/// The cluster is at rest, so each node that takes part must answer a read. The reads are repeated
/// - if they began soon after the healing: a node that had heard no heartbeat for a while may still
///   ask for an election;
/// - if a node had not yet heard the leader, as right after an install;
/// - if the leader changes: its disk may keep a fault, and then it must step down;
/// - if one of them has found damage, which was repaired.
bool final_reads(RunState& run, VirtualTime limit) {
  const WorldOptions& options = run.world.options();
  const VirtualTime settled =
      limit - options.converge_within + options.node.election_timeout_max * 2;
  for (;;) {
    const u32 core = core_size(run.world);
    const NodeId leader = run.world.leader();
    const bool core_leads = leader.value != 0 && is_in_core(run.world, leader);
    const Term term = leading_term(run.world);
    const u64 started = options.node.repairs ? incarnations(run.world) : 0;
    const bool soon = run.world.now() < settled;
    const bool followed = all_follow(run.world, leader);
    run.change().begin_final_reads(std::max(Duration{0}, limit - run.world.now()));
    if (!find_rest(run, limit)) return false;
    if (options.safety_only || !core_leads || core_size(run.world) != core) return true;
    const auto read = unanswered(run.world);
    if (!read) return true;
    const bool repaired = options.node.repairs && incarnations(run.world) != started;
    const bool changed = repaired || !followed || leading_term(run.world) != term;
    if (soon || (changed && run.world.now() < limit)) continue;
    run.fail(ViolationKind::liveness, "serving",
             fmt::format("the cluster was at rest, but n{} did not answer operation {}",
                         read->node.value, read->operation.value + 1));
    return false;
  }
}

/// The members tell their versions on streams, which may take a while to recover.
bool switches_type(RunState& run, VirtualTime limit) {
  const World& world = run.world;
  if (world.options().safety_only || core_size(world) != world.member_ids().size()) return true;
  if (!missing_type_switch(world)) return true;
  while (missing_type_switch(world) && world.now() < limit) {
    if (!run.run_for(world.options().node.heartbeat_interval)) return false;
  }
  run.violation = missing_type_switch(world);
  return !run.violation && find_rest(run, limit);
}

/// A healthy cluster wastes nothing. Damaged disks, left-out nodes and a dispute may cost more.
bool rests_well(RunState& run) {
  const World& world = run.world;
  if (world.options().safety_only || core_size(world) != world.member_ids().size()) return true;
  if (!unrest(run).empty() || is_split(world)) return true;
  run.violation = judge_rest(world, run.checks);
  return !run.violation;
}

/// Waits until a leader has committed a new write, and the cluster is at rest under it. A Raft
/// without no-ops needs that write to commit the entries of earlier terms.
bool rests_after_write(RunState& run, VirtualTime limit) {
  constexpr Duration kPause = milliseconds(20);
  const World& world = run.world;
  Term written;
  while (written != leading_term(world) || !unrest(run).empty()) {
    const NodeId leader = world.leader();
    const Term term = leading_term(world);
    const bool is_new = !leader.nobody() && is_in_core(world, leader) && term != written;
    if (world.now() >= limit) {
      const std::string idle =
          fmt::format("n{} leads term {} and has committed no new write", leader.value, term.value);
      return fails_to_converge(run, is_new ? idle : unrest(run));
    }
    if (is_new && try_to_write(run, leader) == Outcome::ok) written = term;
    if (run.violation || !run.run_for(kPause)) return false;
  }
  return true;
}

bool protocol_converges(RunState& run, VirtualTime limit) {
  const WorldOptions& options = run.world.options();
  hasten(run.change());
  run.change().hurry_clients(options.node.heartbeat_interval);
  const EventId calm_since{run.world.counters().events};
  if (!majority_is_possible(run.world)) return find_rest(run, limit) && is_excused(run);
  const bool needs_write = options.raft != nullptr || anybody_is_left_out(run.world);
  // Logs can be equal while election timers still run from before the healing. A write resets them,
  // and so does a round of heartbeats.
  if (!needs_write && !run.run_for(options.node.heartbeat_interval * 2)) return false;
  if (!(needs_write ? rests_after_write : find_rest)(run, limit)) return false;
  const bool reads = options.raft == nullptr && options.workload.clients > 0;
  if (reads && !final_reads(run, limit)) return false;
  say_rest(run);
  return leader_stays(run, calm_since);
}

}  // namespace

bool converge(RunState& run) {
  if (!leave_out_drawn(run) || !upgrade_given_up(run) || !end_older_types(run)) return false;
  run.say("faults stop: links are joined, and nodes that are down start");
  let_go(run);
  run.change().heal();
  run.change().limit_operations(kOperationsAfterHealing * run.world.options().workload.clients);
  // Each client must be able to end in time, however long it thought before.
  run.change().hurry_clients(run.world.options().converge_within / (8 * kOperationsAfterHealing));
  const VirtualTime limit = run.world.now() + run.world.options().converge_within;
  if (!run.settle()) return false;  // nodes that read wrong data from their disks start again
  if (run.world.options().protocol) return protocol_converges(run, limit);
  if (!admit_new_directories(run, limit)) return false;
  if (!find_rest(run, limit)) return false;
  const auto waits_as_copy = [&](NodeId node) {
    const bool is_new =
        run.world.host(node).rolled_back || node.value > founders_of(run.world.options());
    return is_new && waits_for_replacement(run.world, node);
  };
  // An older copy may have learned only now what it is, and a node may have been added only now.
  if (std::ranges::any_of(run.world.nodes(), waits_as_copy)) {
    if (!admit_new_directories(run, limit) || !find_rest(run, limit)) return false;
  }
  if (!majority_is_possible(run.world)) {
    return is_excused(run);
  }
  if (!switches_type(run, limit) || !serves_writes(run, limit)) return false;
  if (!majority_is_possible(run.world)) return is_excused(run);
  if (run.world.options().workload.clients > 0) {
    if (!final_reads(run, limit)) return false;
  }
  if (run.world.options().safety_only && !unrest(run).empty()) {
    run.say(fmt::format("not at rest, which is allowed beyond the bounds: {}", unrest(run)));
  } else if (majority_is_possible(run.world)) {
    say_rest(run);
  }
  return rests_well(run);
}

}  // namespace snowflk::sim::scenario
