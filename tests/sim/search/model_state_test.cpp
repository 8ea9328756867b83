// The model checker's abstract state is invariant under node renaming, survives serialization, and
// agrees with full nodes. Its checks detect violations.
#include <algorithm>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include "core/base/prng.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/search/exhaustive/canonical.hpp"
#include "sim/search/exhaustive/replay.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::exhaustive {
namespace {

constexpr Bounds kRich{.terms = 3,
                       .entries = 2,
                       .crashes = 2,
                       .drops = 2,
                       .duplicates = 1,
                       .overtakes = 1,
                       .heartbeats = 1};

/// Three initial members and two joining nodes.
constexpr Bounds kChanging{
    .nodes = 5, .terms = 3, .entries = 1, .crashes = 1, .changes = 3, .joining_nodes = 2};

/// A random walk through the state space, without symmetry reduction.
class Walk {
 public:
  Walk(const Bounds& bounds, u64 seed) : bounds_(bounds), stepper_(bounds), draw_(seed, 0, 0) {
    const std::vector<ModelState> firsts = initial_states(bounds);
    world_ = firsts[draw_.below(firsts.size())];
  }

  /// Does one more action; false: none is possible.
  bool step() {
    enabled_actions(world_, bounds_, actions_);
    while (!actions_.empty()) {
      const std::size_t drawn = draw_.below(actions_.size());
      ReplayStep step{.action = actions_[drawn], .before = world_, .after = world_, .sent = {}};
      actions_.erase(actions_.begin() + static_cast<std::ptrdiff_t>(drawn));
      stepper_.record_sends(&step.sent);
      if (stepper_.apply(step.after, step.action) != StepResult::done) continue;
      world_ = step.after;
      way_.push_back(step);
      return true;
    }
    return false;
  }
  [[nodiscard]] const ModelState& world() const { return world_; }
  [[nodiscard]] const std::vector<ReplayStep>& way() const { return way_; }
  Prng& draw() { return draw_; }

 private:
  Bounds bounds_;
  Stepper stepper_;
  Prng draw_;
  ModelState world_;
  std::vector<Action> actions_;
  std::vector<ReplayStep> way_;
};

std::vector<u8> bytes_of(const Bounds& bounds, const ModelState& world) {
  CanonicalEncoder canonical{bounds};
  canonical.encode(world);
  return canonical.bytes();
}

u8 renamed(u8 node, const NodePermutation& names) { return node == kNobody ? node : names[node]; }

u8 renamed_mask(u8 mask, const NodePermutation& names) {
  u8 result = 0;
  for (u32 node = 0; node < kNodesMax; ++node) {
    if ((u32{mask} >> node & 1U) != 0) result = static_cast<u8>(result | 1U << names[node]);
  }
  return result;
}

ModelState renamed(const ModelState& world, const NodePermutation& names) {
  ModelState result = world;
  for (u8 id = 0; id < kNodesMax; ++id) {
    ModelNode& node = result.nodes[names[id]];
    node = world.nodes[id];
    node.now.vote = renamed(node.now.vote, names);
    node.stored.vote = renamed(node.stored.vote, names);
    node.leader = renamed(node.leader, names);
    node.leader_of_term = renamed(node.leader_of_term, names);
    node.votes = renamed_mask(node.votes, names);
    for (u8 other = 0; other < kNodesMax; ++other) {
      node.peers[names[other]] = world.nodes[id].peers[other];
      result.links[names[id]][names[other]] = world.links[id][other];
    }
  }
  for (u8& leader : result.leader_by_term) leader = renamed(leader, names);
  for (ModelConfiguration& each : result.configurations.at) {
    for (u8* part : {&each.members, &each.voters, &each.outgoing}) {
      *part = renamed_mask(*part, names);
    }
  }
  return result;
}

Action renamed(Action action, const NodePermutation& names) {
  action.node = names[action.node];
  action.other = names[action.other];
  action.asked = renamed_mask(action.asked, names);
  return action;
}

ModelLog log_of(std::initializer_list<u8> terms) {
  ModelLog log;
  for (const u8 term : terms) log.push(static_cast<u8>(term * 2));
  return log;
}

ModelState quiet_world() {
  ModelState world;
  world.leader_by_term.fill(kNobody);
  return world;
}

void holds(ModelNode& node, u8 term, const ModelLog& log) {
  node.now.term = term;
  node.now.log = log;
  node.stored = node.now;
}

void leads(ModelNode& node) { node.role = static_cast<u8>(raft::Role::leader); }

std::string property_of(const std::optional<PropertyViolation>& violated) {
  return violated ? violated->property : "none";
}

}  // namespace

TEST_CASE("a world with renamed nodes is the same world, and so are its next states") {
  for (u64 seed = 1; seed <= 60; ++seed) {
    Walk walk{kRich, seed};
    NodePermutation names{0, 1, 2, 3, 4};
    for (u32 left = 3; left > 1; --left) std::swap(names[left - 1], names[walk.draw().below(left)]);
    Stepper stepper{kRich};
    for (u32 steps = 0; steps < 40 && walk.step(); ++steps) {
      const ReplayStep& step = walk.way().back();
      ModelState other = renamed(step.before, names);
      REQUIRE(bytes_of(kRich, other) == bytes_of(kRich, step.before));
      REQUIRE(stepper.apply(other, renamed(step.action, names)) == StepResult::done);
      REQUIRE(bytes_of(kRich, other) == bytes_of(kRich, step.after));
    }
  }
}

TEST_CASE("what a world's encoding leaves out does not affect its next states") {
  for (u64 seed = 1; seed <= 60; ++seed) {
    Walk walk{kRich, seed};
    Stepper stepper{kRich};
    CanonicalEncoder canonical{kRich};
    for (u32 steps = 0; steps < 40 && walk.step(); ++steps) {
      const ReplayStep& step = walk.way().back();
      canonical.encode(step.before);
      ModelState read;
      canonical.decode(canonical.bytes(), read);
      NodePermutation places{};
      for (u8 at = 0; at < kRich.nodes; ++at) places[canonical.order()[at]] = at;
      REQUIRE(bytes_of(kRich, read) == canonical.bytes());
      REQUIRE(stepper.apply(read, renamed(step.action, places)) == StepResult::done);
      REQUIRE(bytes_of(kRich, read) == bytes_of(kRich, step.after));
    }
  }
}

TEST_CASE("while members change, renaming and encoding do not affect the next states either") {
  u64 joint = 0;
  for (u64 seed = 1; seed <= 100; ++seed) {
    Walk walk{kChanging, seed};
    Stepper stepper{kChanging};
    CanonicalEncoder canonical{kChanging};
    const NodePermutation names{2, 0, 1, 4, 3};
    for (u32 steps = 0; steps < 80 && walk.step(); ++steps) {
      const ReplayStep& step = walk.way().back();
      canonical.encode(renamed(step.before, names));
      REQUIRE(canonical.bytes() == bytes_of(kChanging, step.before));
      ModelState read;
      canonical.decode(canonical.bytes(), read);
      NodePermutation places{};
      for (u8 at = 0; at < kChanging.nodes; ++at) places[canonical.order()[at]] = at;
      REQUIRE(stepper.apply(read, renamed(renamed(step.action, names), places)) ==
              StepResult::done);
      REQUIRE(bytes_of(kChanging, read) == bytes_of(kChanging, step.after));
    }
    for (const ModelConfiguration& each : walk.world().configurations) {
      joint += each.outgoing != 0 ? 1U : 0U;
    }
  }
  CHECK(joint > 20);
}

TEST_CASE("crashes are distributed over initial and joining nodes in every way") {
  // Both crashes go to one initial member or one joining node, to two of a kind, or one to each.
  CHECK(initial_states({.nodes = 4, .crashes = 2, .changes = 1, .joining_nodes = 2}).size() == 5);
  CHECK(initial_states({.nodes = 4, .crashes = 2}).size() == 2);
}

// With --old-messages, only messages that can have no effect may be discarded.
TEST_CASE("a forgotten message would have had no effect") {
  Bounds bounds = kRich;
  bounds.delivers_stale_messages = true;
  u64 forgotten = 0;
  for (u64 seed = 1; seed <= 200; ++seed) {
    Walk walk{bounds, seed};
    Stepper stepper{bounds};
    for (u32 steps = 0; steps < 40 && walk.step(); ++steps) {
      const ReplayStep& step = walk.way().back();
      for (u8 from = 0; from < bounds.nodes; ++from) {
        for (u8 to = 0; to < bounds.nodes; ++to) {
          for (const ModelMessage& message : step.before.links[from][to]) {
            const ModelState::Link& left = step.after.links[from][to];
            if (std::ranges::find(left, message) != left.end() || from == to) continue;
            // Reinserts the message, alone on its link, whether it was delivered or discarded.
            ModelState again = step.after;
            again.links[from][to] = {};
            again.links[from][to].push(message);
            ModelState without = again;
            without.links[from][to] = {};
            const bool taken = step.action.node == to && step.action.other == from;
            if (taken) continue;
            forgotten += 1;
            REQUIRE(
                stepper.apply(again, {.kind = ActionKind::deliver, .node = to, .other = from}) ==
                StepResult::done);
            if (without.nodes[to].down != 0) without.nodes[to].down = 0;
            REQUIRE(bytes_of(bounds, again) == bytes_of(bounds, without));
          }
        }
      }
    }
  }
  CHECK(forgotten > 100);
}

// Real nodes with disks, a network and recovery take the same path, and must end in the same state.
TEST_CASE("real nodes that take the same path end in the same state") {
  Bounds bounds = kRich;
  bounds.heartbeats = 0;  // the abstract model has no clock
  u64 said = 0;
  for (u64 seed = 1; seed <= 120; ++seed) {
    Walk walk{bounds, seed};
    for (u32 steps = 0; steps < 30 && walk.step(); ++steps) {
    }
    const Replay replay{.steps = walk.way(), .property = "none", .sentence = "a walk"};
    auto text = scenario_of(bounds, replay);
    if (!text) continue;  // a message between others
    said += 1;
    nlohmann::ordered_json expected;
    for (u32 id = 0; id < bounds.nodes; ++id) {
      const ModelNode& node = walk.world().nodes[id];
      if (node.down != 0) continue;
      const std::string name = std::to_string(id + 1);
      expected["term"][name] = node.now.term;
      expected["vote"][name] = node.now.vote == kNobody ? 0 : node.now.vote + 1;
      expected["commit"][name] = node.commit;
      expected["log"][name] = nlohmann::ordered_json::array();
      for (const u8 entry : node.now.log) expected["log"][name].push_back(term_of_entry(entry));
    }
    const auto end = text->find("\n  ],\n");
    text->insert(end, fmt::format(",\n    {{\"expect\": {}}}", expected.dump()));
    const auto scenario = scenario::parse(*text);
    INFO(*text);
    REQUIRE(scenario.has_value());
    const scenario::RunResult result = scenario::run(*scenario, 1, nullptr);
    INFO("seed " << seed << ": " << (result.violation ? result.violation->sentence : ""));
    CHECK_FALSE(result.violation);
  }
  CHECK(said > 60);
}

TEST_CASE("two leaders of a term are detected, even if the first has stepped down") {
  ModelState world = quiet_world();
  CHECK(property_of(became_leader(world, 0, 1)) == "none");
  CHECK(property_of(became_leader(world, 0, 1)) == "none");
  CHECK(property_of(became_leader(world, 1, 2)) == "none");
  CHECK(property_of(became_leader(world, 2, 1)) == "election_safety");
}

TEST_CASE("logs that agree on an entry but not on those before it are detected") {
  ModelState world = quiet_world();
  holds(world.nodes[0], 3, log_of({1, 3}));
  holds(world.nodes[1], 3, log_of({1, 3, 3}));
  holds(world.nodes[2], 3, log_of({2, 2}));
  CHECK(property_of(check_properties(world, 3, 0)) == "none");
  holds(world.nodes[2], 3, log_of({2, 3}));
  CHECK(property_of(check_properties(world, 3, 2)) == "log_matching");
}

TEST_CASE("a committed entry that is not on a majority's disks is detected") {
  ModelState world = quiet_world();
  for (u32 id = 0; id < 2; ++id) holds(world.nodes[id], 1, log_of({1}));
  world.nodes[0].commit = 1;
  CHECK(property_of(check_properties(world, 3, 0)) == "none");
  world = quiet_world();
  for (u32 id = 0; id < 2; ++id) holds(world.nodes[id], 1, log_of({1}));
  world.nodes[1].stored.log = {};
  world.nodes[0].commit = 1;
  CHECK(property_of(check_properties(world, 3, 0)) == "committed_is_stored");
}

TEST_CASE("a committed entry needs both majorities of a joint configuration, and no learner") {
  for (const u32 holders : {0b00111U, 0b11001U, 0b01011U}) {
    ModelState world = quiet_world();
    world.configurations.push({.members = 0b11111, .voters = 0b01001, .outgoing = 0b00111});
    ModelLog log = log_of({1});
    log.at[0] |= 1U << 5U;
    for (u32 id = 0; id < 5; ++id) {
      if ((holders >> id & 1U) != 0) holds(world.nodes[id], 1, log);
    }
    world.nodes[0].commit = 1;
    CHECK(property_of(check_properties(world, 5, 0)) ==
          (holders == 0b01011U ? "none" : "committed_is_stored"));
  }
}

TEST_CASE("two different entries committed at one index are detected") {
  ModelState world = quiet_world();
  for (u32 id = 0; id < 2; ++id) holds(world.nodes[id], 2, log_of({1}));
  world.nodes[0].commit = 1;
  CHECK(property_of(check_properties(world, 3, 0)) == "none");
  holds(world.nodes[1], 2, log_of({2}));
  holds(world.nodes[2], 2, log_of({2}));
  world.nodes[2].commit = 1;
  CHECK(property_of(check_properties(world, 3, 2)) == "state_machine_safety");
}

TEST_CASE("a leader of a later term that lacks a committed entry is detected") {
  ModelState world = quiet_world();
  for (u32 id = 0; id < 2; ++id) holds(world.nodes[id], 2, log_of({2}));
  world.nodes[0].commit = 1;
  CHECK(property_of(check_properties(world, 3, 0)) == "none");
  holds(world.nodes[2], 1, log_of({1}));
  leads(world.nodes[2]);
  CHECK(property_of(check_properties(world, 3, 2)) == "none");
  holds(world.nodes[2], 3, log_of({1, 3}));
  CHECK(property_of(check_properties(world, 3, 2)) == "leader_completeness");
}

}  // namespace snowflk::sim::exhaustive
