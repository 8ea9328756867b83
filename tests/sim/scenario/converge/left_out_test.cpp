// Nodes whose faults are never healed. The rest of the cluster must keep making progress.
#include <set>

#include "sim/engine/world/script_controls.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/scenario/syntax/words.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/workload/swarm/swarm.hpp"
#include "tests/catch.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

/// Records the final world, the nodes that were not healed, and all output.
class Last final : public Watcher {
 public:
  void event(const World&, const StepRecord& record) override {
    const auto* out = std::get_if<NodeFailedPermanently>(&record.what);
    if (out != nullptr) left_out.push_back({.node = record.node, .fault = out->fault});
  }
  void narrate(const World&, std::string_view text) override { said.emplace_back(text); }
  void ended(const World& world) override { last.emplace(world); }
  std::optional<World> last;
  std::vector<FaultyNode> left_out;
  std::vector<std::string> said;
};

RunResult run_of(const Scenario& scenario, Last& last, u64 seed = 1) {
  RunResult result = run(scenario, seed, &last);
  if (result.violation) UNSCOPED_INFO(result.violation->sentence);
  return result;
}

/// Three nodes under load, whose leader stays faulty.
Scenario leader_left_out(std::string_view how, const std::string& more = {}) {
  return scenario_of(R"("workload": {"clients": 3, "operations": 200, "think_mean": "10ms"},
      "script": [{"until": "leader", "as": "old"}, {"run": "300ms"},
                 {"fail_permanently": "old", "how": ")" +
                     std::string{how} + R"("}, {"run": "300ms"})" + more + "]");
}

NodeId left_out(const World& world) {
  for (const NodeId node : world.nodes()) {
    if (world.has_permanent_fault(node)) return node;
  }
  return {};
}

TEST_CASE("whatever lasting fault the leader has, the other nodes agree and serve") {
  for (const std::string_view how : kPermanentFaultNames) {
    CAPTURE(how);
    Last last;
    CHECK_FALSE(run_of(leader_left_out(how), last).violation);
    REQUIRE(last.last);
    const World& world = *last.last;
    const NodeId out = left_out(world);
    REQUIRE(out != NodeId{});
    CHECK(name_of(world.host(out).permanent_fault) == how);
    CHECK(world.healed());
    const bool may_lead = how == "disk_full" || how == "disk_stalled";
    CHECK((world.leader() != out || may_lead));
    CHECK(last.said.back().find("the other 2 logs end at") != std::string::npos);
    for (const NodeId node : world.nodes()) {
      if (node == out) continue;
      CHECK(full_node(world, node).applied_index() ==
            full_node(world, world.leader()).applied_index());
    }
    // At the end, each of the others accepted a write.
    u64 served = 0;
    const History& history = world.history();
    for (const Operation& operation : history.operations()) {
      const bool is_final = history.word(operation, 1) == "served";
      served += is_final && operation.outcome == Outcome::ok ? 1 : 0;
    }
    CHECK(served == 2);
  }
}

TEST_CASE("clients leave a node that is left out, even if they have used no other") {
  const Scenario scenario = scenario_of(
      R"("workload": {"clients": 6, "operations": 400, "think_mean": "10ms",
                      "pinned_clients": "1/1"},
         "script": [{"until": "leader"}, {"run": "500ms"},
                    {"fail_permanently": 2, "how": "frozen"}])");
  Last last;
  CHECK_FALSE(run_of(scenario, last).violation);
  REQUIRE(last.last);
  const auto reads = last.last->clients().final_reads();
  CHECK(reads.size() > 3);
  for (const Clients::FinalRead& read : reads) CHECK(read.node != NodeId{2});
}

TEST_CASE("if all nodes are left out, clients may ask any of them") {
  World world{WorldOptions{}};
  for (const NodeId node : world.nodes()) {
    ScriptControls{world}.fail_permanently(node, PermanentFault::deaf);
  }
  while (world.step_scripted()) {
  }
  world.heal();
  while (world.step(VirtualTime{seconds(8).value})) {
  }
  CHECK(world.history().operations().size() > 3);
}

TEST_CASE("healing does not change a node that is left out") {
  const std::string heal = R"(, {"heal": "all", "optional": true}, {"run": "100ms"})";
  const auto after = [&](std::string_view how) {
    Last last;
    CHECK_FALSE(run_of(leader_left_out(how, heal), last).violation);
    return *std::move(last.last);
  };
  const auto links = [](const World& world, bool from) {
    const NodeId out = left_out(world);
    std::set<LinkState> states;
    for (const NodeId other : world.nodes()) {
      if (other == out) continue;
      states.insert(from ? world.links().network().link(out, other)
                         : world.links().network().link(other, out));
    }
    return states;
  };
  const std::set cut{LinkState::drop};
  const std::set open{LinkState::open};
  const World isolated = after("isolated");
  CHECK((links(isolated, true) == cut && links(isolated, false) == cut));
  CHECK(isolated.host(left_out(isolated)).clients_partitioned);
  const World deaf = after("deaf");
  CHECK((links(deaf, true) == open && links(deaf, false) == cut));
  const World mute = after("mute");
  CHECK((links(mute, true) == cut && links(mute, false) == open));
  const World frozen = after("frozen");
  CHECK(frozen.is_paused(left_out(frozen)));
  CHECK((links(frozen, true) == open && links(frozen, false) == open));
  const World down = after("down");
  CHECK_FALSE(down.is_up(left_out(down)));
  const World full = after("disk_full");
  CHECK(full.host(left_out(full)).disk_full);
}

TEST_CASE("a node that is left out cannot be restored, nor left out again") {
  const auto mistake = [](std::string_view how, const std::string& step) {
    Last last;
    const RunResult result = run(leader_left_out(how, step), 1, &last);
    REQUIRE(result.violation);
    CHECK(result.violation->kind == ViolationKind::mistake);
    return result.violation->sentence;
  };
  CHECK(mistake("down", R"(, {"restart": "old"})").ends_with(" is permanently down"));
  CHECK(mistake("frozen", R"(, {"resume": "old"})").ends_with(" is permanently paused"));
  CHECK(mistake("deaf", R"(, {"fail_permanently": "old", "how": "mute"})")
            .ends_with(" already has a permanent fault"));
  const auto refusal = [](const std::string& step) {
    const auto scenario = parse(R"({"format": 3, "story": "s", "script": [)" + step + "]}");
    return scenario ? std::string{"none"} : scenario.error().text;
  };
  CHECK(refusal(R"({"fail_permanently": 1})") ==
        "\"fail_permanently\" needs \"how\" (the kind of permanent fault)");
  CHECK(refusal(R"({"fail_permanently": 1, "how": "frosen"})").find("frozen") != std::string::npos);
  CHECK(refusal(R"({"crash": 1, "how": "down"})") == "\"how\" cannot be combined with \"crash\"");
}

TEST_CASE("if no majority is left, a certificate says so, and only safety is checked") {
  Last last;
  const Scenario scenario = scenario_of(
      R"("workload": {"clients": 2, "operations": 50, "think_mean": "10ms"},
         "script": [{"until": "leader"}, {"run": "1s"},
                    {"fail_permanently": [1, 3], "how": "frozen"}])");
  const RunResult result = run_of(scenario, last);
  CHECK_FALSE(result.violation);
  CHECK(result.convergence_skip_reason.starts_with(
      "no majority is possible: 2 of 3 nodes refuse to participate or "
      "are permanently faulty; entry "));
  CHECK(result.convergence_skip_reason.ends_with(
      "n1 is permanently paused. n3 is permanently paused"));
}

TEST_CASE("the leader is left out more often than any other node") {
  constexpr u64 kWorlds = 100;
  u64 first_leads = 0;
  WorldOptions options;
  options.nodes = 5;
  options.faults.permanent_faults_max = 2;
  options.check_expensive_invariants = false;
  for (u64 seed = 1; seed <= kWorlds; ++seed) {
    options.seed = seed;
    World world{options};
    while (world.leader().nobody() && world.step()) {
    }
    const std::vector<FaultyNode> drawn = world.system().faults->choose_permanent_faults(world);
    REQUIRE_FALSE(drawn.empty());
    first_leads += drawn.front().node == world.leader() ? 1U : 0U;
  }
  CHECK(first_leads > kWorlds * 2 / 5);  // by chance it would be 1/5
  CHECK(first_leads < kWorlds * 4 / 5);
}

TEST_CASE("a node with a good disk is not left out if a majority needs it") {
  for (u64 seed = 1; seed <= 20; ++seed) {
    WorldOptions options;
    options.seed = seed;
    options.nodes = 5;
    options.faults.permanent_faults_max = 2;
    World world{options};
    while (world.step(VirtualTime{seconds(2).value})) {
    }
    for (const u32 id : {1U, 2U}) {
      REQUIRE(ScriptControls{world}.corrupt_byte(NodeId{id},
                                                 bitcask::FileId{bitcask::FileKind::meta, 0}, 0));
    }
    for (const FaultyNode& out : world.system().faults->choose_permanent_faults(world)) {
      CHECK(out.node <= NodeId{2});
    }
  }
}

TEST_CASE("seeds draw every lasting fault, and leave out only a minority") {
  std::set<PermanentFault> kinds;
  const Scenario scenario =
      scenario_of(R"("swarm": true, "nodes": 5, "faults": {"permanent_faults_max": 2})");
  const Scenario without =
      scenario_of(R"("swarm": true, "nodes": 5, "faults": {"permanent_faults_max": 0})");
  for (u64 seed = 1; seed <= 40; ++seed) {
    CAPTURE(seed);
    Last last;
    CHECK_FALSE(run_of(scenario, last, seed).violation);
    CHECK(last.left_out.size() <= 2);
    for (const FaultyNode& out : last.left_out) kinds.insert(out.fault);
    Last none;
    CHECK_FALSE(run_of(without, none, seed).violation);
    CHECK(none.left_out.empty());
  }
  CHECK(kinds.size() == kPermanentFaultCount);
  CHECK_FALSE(
      parse(R"({"format": 3, "story": "s", "nodes": 4, "faults": {"permanent_faults_max": 2}})"));
}

}  // namespace
}  // namespace snowflk::sim::scenario
