// The trace exported for TLC has every variable of every server, and no server receives a message
// that was not sent.
#include <map>
#include <set>
#include <sstream>

#include <nlohmann/json.hpp>

#include "sim/engine/world/world.hpp"
#include "sim/report/trace_file/tla.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "tests/catch.hpp"

namespace snowflk::sim::trace_file {
namespace {

using nlohmann::json;

Identity identity() {
  return {.build = "b", .scenario = "s", .scenario_text = "", .scenario_hash = 0, .seed = 1};
}

std::vector<json> lines_of(const std::string& text) {
  std::vector<json> lines;
  std::istringstream in{text};
  for (std::string line; std::getline(in, line);) lines.push_back(json::parse(line));
  return lines;
}

/// A server's state, reconstructed from the exported trace.
struct TlaOutput {
  u64 term = 0;
  u64 vote = 0;
  u64 commit = 0;
  std::string state = "Follower";
  std::vector<u64> log;

  void take(const json& line) {
    term = line.at("currentTerm");
    vote = line.at("votedFor");
    commit = line.at("commitIndex");
    state = line.at("state");
    if (!line.contains("logAdded")) return;
    log.resize(line.at("logKept").get<std::size_t>());
    for (const u64 added : line.at("logAdded")) log.push_back(added);
  }
};

/// A world with elections and log conflicts. Its members are fixed, as in the specification, and
/// its segments are so large that the logs stay whole.
WorldOptions faulty_world(u64 seed) {
  WorldOptions options;
  options.seed = seed;
  options.nodes = seed % 2 == 0 ? 3 : 5;
  options.node.bootstraps = true;
  options.node.segment_bytes = 8 << 20;
  options.network.loss_ppm = 50'000;
  options.network.delay_mean = milliseconds(10);
  options.faults.process_crash_every = seconds(4);
  options.faults.partition_every = seconds(2);
  options.faults.forced_leader_change_every = seconds(2);
  options.faults.down_mean = milliseconds(100);
  return options;
}

/// Runs the world for `span` and returns the lines that describe it.
std::string written(World& world, Duration span) {
  std::string text;
  TlaWriter writer{text, identity(), world.size()};
  while (const auto record = world.step(VirtualTime{} + span)) {
    if (record->stepped) writer.observe(world.view(*record), record->cause.value);
  }
  return text;
}

TEST_CASE("the lines for TLC contain all variables of all servers") {
  for (const u64 seed : {3U, 5U, 8U}) {
    World world{faulty_world(seed)};
    const auto lines = lines_of(written(world, seconds(4)));
    CHECK(lines.at(0).at("schema") == kTlaSchema);
    CHECK(lines.at(0).at("Server").size() == world.size());
    std::map<u32, TlaOutput> servers;
    std::set<std::string> actions;
    for (std::size_t at = 1; at < lines.size(); ++at) {
      const std::string action = lines[at].at("action");
      actions.insert(action);
      if (action != "Send") servers[lines[at].at("server")].take(lines[at]);
    }
    CHECK(actions.contains("BecomeLeader"));
    for (const NodeId id : world.nodes()) {
      const raft::Raft* raft = full_node(world, id).raft();
      if (!world.is_up(id) || raft == nullptr) continue;
      INFO("seed " << seed << " node " << id.value);
      const TlaOutput& told = servers[id.value];
      CHECK(told.term == raft->hard_state().current_term.value);
      CHECK(told.vote == raft->hard_state().voted_for.value);
      CHECK(told.commit == raft->commit_index().value);
      CHECK((told.state == "Leader") == (raft->role() == raft::Role::leader));
      REQUIRE(told.log.size() == raft->log().last_index().value);
      for (std::size_t i = 0; i < told.log.size(); ++i) {
        CHECK(told.log[i] == raft->log().term_at(LogIndex{i + 1}).value);
      }
    }
  }
}

TEST_CASE("in the lines for TLC no message is received before it was sent") {
  World world{faulty_world(5)};
  std::set<std::string> sent;
  u64 heard = 0;
  const auto lines = lines_of(written(world, seconds(4)));
  const auto key = [](const json& event, const json& from, const json& to, const json& message) {
    return event.dump() + ":" + from.dump() + ">" + to.dump() + message.dump();
  };
  for (std::size_t at = 1; at < lines.size(); ++at) {
    const json& line = lines[at];
    if (!line.contains("message")) continue;
    if (line.at("action") == "Send") {
      sent.insert(key(line.at("event"), line.at("server"), line.at("to"), line.at("message")));
    } else {
      heard += 1;
      CHECK(sent.contains(
          key(line.at("sent"), line.at("from"), line.at("server"), line.at("message"))));
    }
  }
  CHECK(heard > 50);
}

TEST_CASE("the lines for TLC have refused votes, and every term that was received") {
  u64 refused = 0;
  u64 terms = 0;
  // Pre-vote makes a refused vote rare, so this may take more than four worlds.
  for (u64 seed = 1; seed <= 4 || (seed <= 200 && (refused == 0 || terms == 0)); ++seed) {
    World world{faulty_world(seed)};
    std::set<std::string> requests;  // handled requests
    const auto lines = lines_of(written(world, seconds(8)));
    for (std::size_t at = 1; at < lines.size(); ++at) {
      const json& line = lines[at];
      const std::string action = line.at("action");
      if (action == "HandleRequestVoteRequest") {
        requests.insert(line.at("server").dump() + ">" + line.at("from").dump());
      }
      if (action == "UpdateTerm") {
        const bool is_specified = line.contains("message");
        terms += is_specified ? 0 : 1;
        CHECK((is_specified ? line.at("message") : line).at("mterm") == line.at("currentTerm"));
      }
      if (action != "Send" || line.at("message").at("mtype") != "RequestVoteResponse") continue;
      refused += line.at("message").at("mvoteGranted").get<bool>() ? 0U : 1U;
      CHECK(requests.contains(line.at("server").dump() + ">" + line.at("to").dump()));
    }
  }
  CHECK(refused > 0);
  CHECK(terms > 0);
}

TEST_CASE("the lines for TLC end at a step that the specification does not allow") {
  std::string text;
  TlaWriter writer{text, identity(), 3};
  const raft::Log log;
  StepView view;
  view.node = NodeId{2};
  view.log = &log;
  view.term = Term{4};
  writer.observe(view, 1);
  writer.observe(view, 1);
  const auto lines = lines_of(text);
  REQUIRE(lines.size() == 2);
  CHECK(lines[1]
            .at("violation")
            .get<std::string>()
            .starts_with("node 2 moved from term 0 to term 4 without an election timeout"));
}

}  // namespace
}  // namespace snowflk::sim::trace_file
