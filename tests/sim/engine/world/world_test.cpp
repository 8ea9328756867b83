#include <array>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/engine/world/script_controls.hpp"
#include "sim/engine/world/state.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tests/catch.hpp"
#include "tests/sim/checkers/checked_run.hpp"

namespace snowflk::sim {

namespace {

/// Three nodes, some clients, no fault.
WorldOptions quiet(u64 seed = 1) {
  WorldOptions options;
  options.seed = seed;
  options.workload.operations = 60;
  options.workload.think_mean = milliseconds(5);
  return options;
}

void run_until(World& world, VirtualTime end) {
  while (world.step(end)) {
  }
}

void run_for(World& world, Duration span) { run_until(world, world.now() + span); }

std::size_t answered(const World& world) {
  std::size_t count = 0;
  for (const Operation& operation : world.history().operations()) {
    if (operation.outcome == Outcome::ok) count += 1;
  }
  return count;
}

LogIndex commit_of(const World& world, u32 id) {
  const raft::Raft* raft = full_node(world, NodeId{id}).raft();
  return raft == nullptr ? LogIndex{} : raft->commit_index();
}

/// Runs until some node leads; it must be within ten seconds.
NodeId elect(World& world) {
  while (world.leader().nobody()) {
    REQUIRE(world.now() < VirtualTime{10'000'000'000});
    run_for(world, milliseconds(10));
  }
  return world.leader();
}

}  // namespace

TEST_CASE("A quiet cluster elects one leader and answers every operation once it has booted") {
  World world{quiet()};
  run_until(world, VirtualTime{seconds(20).value});
  CHECK_FALSE(world.leader().nobody());
  CHECK(world.history().operations().size() == 60);
  for (const Operation& operation : world.history().operations()) {
    const bool before_boot = operation.invoked_at < Instant{milliseconds(20).value};
    CHECK((operation.outcome == Outcome::ok || before_boot));
  }
  CHECK(commit_of(world, 1).value > 20);
  CHECK(commit_of(world, 1) == commit_of(world, 2));
  CHECK(commit_of(world, 2) == commit_of(world, 3));
  CHECK(full_node(world, NodeId{1}).state_digest() == full_node(world, NodeId{2}).state_digest());
}

TEST_CASE("Equal seeds give equal digests, and different seeds give different ones") {
  const auto digest_of = [](u64 seed) {
    World world{swarm_options(seed)};
    run_until(world, VirtualTime{seconds(3).value});
    return world.digest();
  };
  CHECK(digest_of(11) == digest_of(11));
  CHECK_FALSE(digest_of(11) == digest_of(12));
}

TEST_CASE("A copy of a world behaves like the original, event by event") {
  for (u64 seed = 20; seed < 26; ++seed) {
    World world{swarm_options(seed)};
    run_until(world, VirtualTime{seconds(2).value});
    World copy = world;
    for (int i = 0; i < 3000; ++i) {
      const auto a = world.step();
      const auto b = copy.step();
      REQUIRE(a.has_value() == b.has_value());
      if (!a) break;
      REQUIRE(a->at == b->at);
      REQUIRE(world.digest() == copy.digest());
    }
    CHECK(state::equal(world, copy));
  }
}

TEST_CASE("Every event names an earlier one as its cause, or none") {
  World world{swarm_options(31)};
  u64 with_cause = 0;
  for (u64 i = 1; i <= 5000; ++i) {
    const auto record = world.step();
    if (!record) break;
    REQUIRE(record->event.value == i);
    REQUIRE(record->cause < record->event);
    with_cause += record->cause.value != 0 ? 1U : 0U;
  }
  CHECK(with_cause > 4000);
}

TEST_CASE("A leader that is cut off is replaced, and follows when its links are restored") {
  World world{quiet(3)};
  const NodeId old = elect(world);
  ScriptControls{world}.isolate(old);
  run_for(world, seconds(3));
  const NodeId fresh = world.leader();
  REQUIRE_FALSE(fresh.nobody());
  CHECK(fresh != old);
  CHECK(full_node(world, old).raft()->role() != raft::Role::leader);  // check-quorum
  ScriptControls{world}.heal_all();
  run_for(world, seconds(2));
  CHECK(full_node(world, old).raft()->leader() == world.leader());
}

TEST_CASE("Committed entries survive a power cut of all machines") {
  World world{quiet(4)};
  run_until(world, VirtualTime{seconds(10).value});
  const LogIndex commit = commit_of(world, 1);
  REQUIRE(commit.value > 10);
  ScriptControls{world}.power_cut(Unsynced::lost, true);
  run_for(world, seconds(10));
  REQUIRE_FALSE(world.leader().nobody());
  for (u32 id = 1; id <= 3; ++id) {
    CHECK(commit_of(world, id) >= commit);
    CHECK(std::as_const(world).host(NodeId{id}).starts == 2);
  }
}

TEST_CASE("A node that crashed comes back with its log and catches up") {
  World world{quiet(5)};
  const NodeId leader = elect(world);
  const NodeId victim{leader.value % 3 + 1};
  ScriptControls{world}.crash(victim, CrashKind::process);
  const auto crash = world.step_scripted();
  REQUIRE(crash);
  CHECK(std::holds_alternative<NodeCrashed>(crash->what));
  CHECK_FALSE(world.is_up(victim));
  run_for(world, seconds(2));
  ScriptControls{world}.restart(victim);
  run_for(world, seconds(2));
  REQUIRE(world.is_up(victim));
  CHECK(commit_of(world, victim.value) == commit_of(world, leader.value));
}

TEST_CASE("A paused node takes no steps, and catches up when it is resumed") {
  World world{quiet(6)};
  const NodeId leader = elect(world);
  const NodeId victim{leader.value % 3 + 1};
  ScriptControls{world}.pause(victim);
  const VirtualTime end = world.now() + seconds(1);
  while (const auto record = world.step(end)) {
    REQUIRE_FALSE((record->stepped && record->node == victim));
  }
  ScriptControls{world}.resume(victim);
  run_for(world, seconds(1));
  CHECK(commit_of(world, victim.value) == commit_of(world, leader.value));
}

TEST_CASE("A crash trigger kills a node right after the effect that it names") {
  World world{quiet(7)};
  ScriptControls{world}.arm_crash_trigger(
      CrashTrigger{.node = NodeId{2}, .effect = "sync", .nth = 3, .before = false});
  bool fired = false;
  EventId unheard;  // the last sync whose completion the node never saw
  while (const auto record = world.step(VirtualTime{seconds(5).value})) {
    const auto* done = std::get_if<DiskOpFinished>(&record->what);
    if (done != nullptr && done->action == DiskActionKind::sync && !record->stepped) {
      unheard = record->event;
    }
    if (!record->stopped) continue;
    fired = true;
    CHECK(record->node == NodeId{2});
    CHECK(std::holds_alternative<NodeCrashed>(record->what));
    CHECK(record->cause == unheard);
    CHECK(record->event.value == unheard.value + 1);
    CHECK(record->effects->events.empty());
  }
  CHECK(fired);
  CHECK_FALSE(world.is_up(NodeId{2}));
}

TEST_CASE("A script can deliver, double or drop messages that are held") {
  World world{quiet(8)};
  elect(world);
  ScriptControls{world}.hold_messages(
      MessageFilter{.from = {}, .to = {}, .kind = "append_entries_reply"});
  run_for(world, milliseconds(300));
  REQUIRE(world.links().holds().messages().size() >= 2);
  const HeldMessage first = world.links().holds().messages()[0];
  CHECK(first.kind == "append_entries_reply");
  ScriptControls{world}.deliver(first.number, true);
  ScriptControls{world}.drop(world.links().holds().messages()[0].number);
  bool delivered = false;
  const VirtualTime end = world.now();
  while (const auto record = world.step(end)) {
    const auto* frame = std::get_if<FrameDelivered>(&record->what);
    if (frame != nullptr && record->node == first.to && frame->from == first.from) delivered = true;
  }
  CHECK(delivered);
}

TEST_CASE("A fault can make links lose the messages of one kind, and no others, for a while") {
  WorldOptions options = quiet(12);
  options.faults.message_type_loss_every = milliseconds(300);
  World world{options};
  std::vector<MessageTypeDropped> losses;
  u64 lost = 0;
  while (const auto record = world.step(VirtualTime{seconds(10).value})) {
    if (const auto* loss = std::get_if<MessageTypeDropped>(&record->what)) {
      const auto same = [&](const MessageTypeDropped& other) {
        return other.from == loss->from && other.to == loss->to && other.message == loss->message;
      };
      if (loss->over) {
        losses.erase(std::ranges::find_if(losses, same));
      } else {
        losses.push_back(*loss);
      }
    }
    for (std::size_t at = 0; at < record->notes.size(); ++at) {
      const node::Send& send = record->effects->sends[at];
      const bool is_lost = std::ranges::any_of(losses, [&](const MessageTypeDropped& loss) {
        return (loss.from.nobody() || loss.from == record->node) &&
               (loss.to.nobody() || loss.to == send.to) &&
               wire::frame_kind(send.frame) == loss.message;
      });
      CHECK((record->notes[at].fate == SendOutcome::lost) == is_lost);
      if (is_lost) lost += 1;
    }
  }
  CHECK(lost > 0);
}

TEST_CASE("While timers and messages are held, a script can have a chosen node elected") {
  WorldOptions options = quiet(9);
  options.workload.clients = 0;
  World world{options};
  for (u32 id = 1; id <= 3; ++id) ScriptControls{world}.hold_timers(NodeId{id}, true);
  ScriptControls{world}.hold_messages(MessageFilter{});
  run_for(world, seconds(1));
  REQUIRE(world.leader().nobody());
  for (int round = 0; round < 40 && world.leader().nobody(); ++round) {
    if (round == 0) ScriptControls{world}.fire_next_timer(NodeId{2});
    while (!world.links().holds().messages().empty()) {
      ScriptControls{world}.deliver(world.links().holds().messages()[0].number);
      run_for(world, milliseconds(50));
    }
    run_for(world, milliseconds(50));
  }
  CHECK(world.leader() == NodeId{2});
}

TEST_CASE("A node starts with the log, the term and the vote that it is given") {
  WorldOptions options = quiet(10);
  options.workload.clients = 0;
  options.start.push_back(StartingLog{.term = Term{4},
                                      .voted_for = NodeId{2},
                                      .entry_terms = {Term{1}, Term{1}, Term{3}},
                                      .commit_index = LogIndex{1}});
  World world{options};
  ScriptControls{world}.hold_timers(NodeId{1}, true);
  ScriptControls{world}.isolate(NodeId{1});
  run_for(world, milliseconds(100));
  const raft::Raft* raft = full_node(world, NodeId{1}).raft();
  REQUIRE(raft != nullptr);
  CHECK(raft->hard_state().current_term == Term{4});
  CHECK(raft->hard_state().voted_for == NodeId{2});
  REQUIRE(raft->log().last_index() == LogIndex{3});
  CHECK(raft->log().term_at(LogIndex{3}) == Term{3});
}

TEST_CASE("A script's proposal is answered and recorded in the history") {
  WorldOptions options = quiet(11);
  options.workload.clients = 0;
  World world{options};
  const NodeId leader = elect(world);
  const std::string_view set[] = {"SET", "k", "v"};
  const OperationId id = ScriptControls{world}.propose(leader, set, seconds(2));
  run_for(world, seconds(1));
  CHECK(world.history().operation(id).outcome == Outcome::ok);
  CHECK(world.history().reply(world.history().operation(id)) == "+OK\r\n");
}

TEST_CASE("A failed sync stops the node, and it recovers when it restarts") {
  World world{quiet(12)};
  const NodeId leader = elect(world);
  ScriptControls{world}.fail_next(leader, DiskActionKind::sync);
  run_for(world, seconds(10));
  CHECK(world.counters().halts == 1);
  CHECK(world.is_up(leader));
  CHECK(std::as_const(world).host(leader).starts == 2);
  CHECK(commit_of(world, 1) == commit_of(world, 2));
}

TEST_CASE("A node that finds corruption in its log refuses to serve, and the others continue") {
  World world{quiet(13)};
  const NodeId leader = elect(world);
  const NodeId victim{leader.value % 3 + 1};
  run_for(world, seconds(2));
  REQUIRE(ScriptControls{world}.corrupt_entry(victim, LogIndex{3}));
  ScriptControls{world}.isolate(victim);  // Otherwise its peers would repair it at once.
  ScriptControls{world}.crash(victim, CrashKind::machine, Unsynced::lost, true);
  run_for(world, seconds(5));
  CHECK(full_node(world, victim).phase() == node::Phase::refusing);
  CHECK(answered(world) > 0);
  CHECK_FALSE(world.leader().nobody());
  ScriptControls{world}.heal_all();
  run_for(world, seconds(5));
  CHECK(full_node(world, victim).phase() == node::Phase::running);
}

TEST_CASE("Each class of faults is on in some seeds, and off in most") {
  std::map<std::string, int> on;
  for (u64 seed = 1; seed <= 1000; ++seed) {
    const WorldOptions options = swarm_options(seed);
    REQUIRE_FALSE(invalid(options));
    REQUIRE(options.seed == seed);
    on["loss"] += options.network.loss_ppm != 0 ? 1 : 0;
    on["flip"] += options.network.flip_ppm != 0 ? 1 : 0;
    on["crash"] += options.faults.process_crash_every != Duration{0} ? 1 : 0;
    on["power"] += options.faults.machine_crash_every != Duration{0} ? 1 : 0;
    on["partition"] += options.faults.partition_every != Duration{0} ? 1 : 0;
    on["sync_error"] += options.disk.sync_error_ppm != 0 ? 1 : 0;
    on["flip_bit"] += options.faults.bit_rot_every != Duration{0} ? 1 : 0;
  }
  for (const auto& [name, count] : on) {
    INFO(name);
    // Stress profiles use few fault classes, and they are about half of the worlds.
    CHECK(count > 125);
    CHECK(count < 500);
  }
}

TEST_CASE("Fifty worlds of the swarm run, heal and answer their clients") {
  u64 crashes = 0;
  for (u64 seed = 1; seed <= 50; ++seed) {
    INFO("seed " << seed);
    testing::CheckedRun checked{swarm_options(seed)};
    World& world = checked.world;
    REQUIRE(checked.run_for(world.options().chaos));
    world.heal();
    world.limit_operations(10);
    const VirtualTime end = world.now() + world.options().converge_within;
    while (world.now() < end && (world.leader().nobody() || !world.clients().done())) {
      REQUIRE(checked.run_for(milliseconds(50)));
    }
    crashes += world.counters().crashes;
    // A single node has no peer to repair its log from.
    if (world.size() == 1 && world.options().faults.corruptible_nodes_max != 0) continue;
    u32 out = 0;
    for (u32 id = 1; id <= world.size(); ++id) {
      const bool refuses = full_node(world, NodeId{id}).phase() == node::Phase::refusing;
      if (refuses || std::as_const(world).host(NodeId{id}).rejected_directory) out += 1;
    }
    CHECK(out * 2 < world.size());
    CHECK(world.clients().done());
    CHECK_FALSE(world.leader().nobody());
  }
  CHECK(crashes > 50);
}

TEST_CASE("A leader with a full disk steps down when it cannot store new entries") {
  WorldOptions options = quiet();
  options.workload.operations = 0;
  options.node.segment_bytes = 64ULL << 10;
  options.node.batch_bytes_max = 16ULL << 10;
  World world{options};
  const NodeId full = elect(world);
  run_for(world, milliseconds(100));
  const std::string half(12'000, 'x');
  const auto set = [&](NodeId at, std::string_view key) {
    const std::array<std::string_view, 3> words{"SET", key, half};
    const OperationId operation = ScriptControls{world}.propose(at, words, seconds(5));
    run_for(world, seconds(1));
    return world.history().operation(operation).outcome;
  };
  ScriptControls{world}.fill_disk(full, true);
  // The first few values still fit. Then some space is left, but too little for another one.
  for (int i = 0; i < 8; ++i) set(full, "k");
  CHECK(world.leader() != full);
  REQUIRE_FALSE(world.leader().nobody());
  CHECK(set(world.leader(), "after") == Outcome::ok);
}

TEST_CASE("Forks of a world are equal if their numbers are, and else differ") {
  World world{swarm_options(3)};
  run_for(world, milliseconds(500));
  const World untouched = world;
  std::set<std::pair<u64, u64>> ends;
  for (const u64 number : {u64{1}, u64{2}, u64{1}, u64{2}}) {
    World fork = world;
    fork.fork(number);
    CHECK(state::digest_of(fork) != state::digest_of(world));
    run_for(fork, seconds(1));
    const Digest end = state::digest_of(fork);
    ends.insert({end.high, end.low});
  }
  CHECK(ends.size() == 2);
  CHECK(state::digest_of(world) == state::digest_of(untouched));
}

}  // namespace snowflk::sim
