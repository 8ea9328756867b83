// A script step either takes effect, or the run reports why it cannot.
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

/// The scenario's parse error or failure message, or an empty string if it passes.
std::string complaint_of(const std::string& members) {
  const auto scenario = parse(R"({"format": 3, "story": "s", )" + members + "}");
  if (!scenario) return scenario.error().text;
  return run(*scenario, 1, nullptr).violation.value_or(Violation{}).sentence;
}

/// n1 leads, and all have applied two entries. Then `steps` follow.
std::string after_a_write(const std::string& head, const std::string& steps) {
  return complaint_of(head + R"("quiesce_after_steps": true, "manual": ["timers"], "script": [
    {"campaign": 1}, {"propose": ["SET", "x", 1]}, {"campaign": 1}, )" +
                      steps + "]");
}

constexpr const char* kLenient = R"("lenient": true, )";
constexpr const char* kOnRequest = R"("node": {"compacts_on_request": true}, )";

TEST_CASE(
    "a step that changes nothing is an error, unless it is optional or the scenario is lenient") {
  for (const std::string step :
       {R"("heal": "all")", R"("heal": "1->2")", R"("restart": "all")", R"("resume": "all")",
        R"("release": "any")", R"("release_disk": 1)", R"("free": 1)", R"("resume_syncs": 1)",
        R"("clear_disk_faults": 1)", R"("split": "all")", R"("jump": 1, "ms": 0)"}) {
    CAPTURE(step);
    CHECK(after_a_write("", "{" + step + "}").ends_with("step has no effect"));
    CHECK(after_a_write("", "{" + step + R"(, "optional": true})").empty());
    CHECK(after_a_write(kLenient, "{" + step + "}").empty());
  }
  for (const std::string step : {R"({"cut": "1->2"})", R"({"isolate": 2})", R"({"crash": 2})",
                                 R"({"hold_disk": 2})", R"({"fill": 2})", R"({"jam": "1->2"})"}) {
    CAPTURE(step);
    CHECK(after_a_write("", step).empty());
    CHECK(after_a_write("", step + ", " + step).starts_with("$.script[4]"));
  }
}

TEST_CASE("compact says why a node takes no snapshot") {
  CHECK(complaint_of(R"("script": [{"run": "100ms"}, {"compact": 1}])")
            .contains("n1 takes no snapshot until it has applied the version entry"));
  CHECK(after_a_write("", R"({"crash": 2}, {"compact": 2})").ends_with("n2 is not running"));
  CHECK(after_a_write("", R"({"compact": 1, "up_to": 1})").contains("compacts_on_request"));
  CHECK(after_a_write(kOnRequest, R"({"compact": 1, "up_to": 9})").contains("has not applied"));
  CHECK(after_a_write(kOnRequest, R"({"compact": 1}, {"compact": 1, "up_to": 1})")
            .contains("no longer has"));
}

TEST_CASE("expectations on the first index, the voters and one node's events can fail") {
  const auto expecting = [](const std::string& claim) {
    return after_a_write("", R"({"expect": {)" + claim + "}}");
  };
  CHECK(expecting(R"("first_index": {"1": 2})").ends_with("of n1 is 1, expected 2"));
  CHECK(expecting(R"("voters": {"2": [3, 1, 2]}, "joint": {"2": false})").empty());
  CHECK(expecting(R"("voters": {"2": [1, 2]})").ends_with("expected the voters [1, 2]"));
  CHECK(expecting(R"("joint": {"2": true})").ends_with("expected a joint configuration"));
  CHECK(expecting(R"("events_min_at": {"2": {"became_leader": 1}})").contains("at n2 0 times"));
  CHECK(expecting(R"("events_max_at": {"1": {"became_leader": 0}})").contains("at n1 1 times"));
}

TEST_CASE("a transfer goes to the node that is asked") {
  CHECK(after_a_write("", R"({"transfer": 2, "ask": 3}, {"expect": {"leader": 2}})").empty());
  CHECK(after_a_write("", R"({"crash": 3}, {"transfer": 2, "ask": 3}, {"expect": {"leader": 1}})")
            .empty());
}

TEST_CASE("an initial state with impossible learners or an impossible snapshot is refused") {
  const auto starting = [](const std::string& head, const std::string& state) {
    return complaint_of(head + R"("start": {"1": {)" + state + "}}");
  };
  CHECK(starting("", R"("learners": [3])").contains("\"log\" must not be empty"));
  CHECK(starting("", R"("log": [1], "learners": [1, 2, 3])").contains("needs at least one voter"));
  CHECK(starting("", R"("log": [1], "snapshot": 1)").contains("compacts_on_request"));
  CHECK(starting(kOnRequest, R"("log": [1], "snapshot": 2)").contains("a committed entry"));
  CHECK(starting(kOnRequest, R"("log": [1, 1], "commit": 1, "snapshot": 2)")
            .contains("a committed entry"));
}

TEST_CASE(
    "an initial state is refused if the nodes that lack a committed entry can elect a leader") {
  const std::string start = R"("start": {"1": {"log": [1], "learners": [3]})";
  CHECK(complaint_of(start + "}").contains("a majority of nodes lacks it"));
  CHECK(complaint_of(start + R"(, "2": {"log": [1], "learners": [3]}})").empty());
  CHECK(complaint_of(start + R"(}, "manual": ["timers"], "heal": false)").empty());
}

TEST_CASE("a downgrade is outside the fault model once all nodes have run the current version") {
  const auto downgrade_in = [](const std::string& head) {
    return run(scenario_of(head + R"("heal": false, "script": [
      {"run": "3s"}, {"upgrade": 1, "version": 6}])"),
               1, nullptr);
  };
  CHECK(downgrade_in("").is_outside_fault_model);
  CHECK(!downgrade_in(R"("versions": {"2": 6}, )").is_outside_fault_model);
}

TEST_CASE("a follower gets a snapshot, however many entries a script has left in the log") {
  std::string steps = R"({"crash": 3}, {"propose": ["SET", "x", 2]}, {"compact": 1})";
  for (int write = 0; write < 20; ++write) steps += R"(, {"propose": ["INCR", "x"]})";
  CHECK(after_a_write(kOnRequest, steps).empty());
}

TEST_CASE("a cluster is not idle while a node compacts") {
  CHECK(complaint_of(std::string{kOnRequest} + R"("script": [{"until": {"applied": {"1": 1}}},
    {"run": "1s"}, {"compact": 1, "up_to": 1}, {"until": "idle"},
    {"expect": {"first_index": {"1": 2}}}])")
            .empty());
}

TEST_CASE("random worlds keep the nodes and logs of an initial state") {
  const std::string log = R"({"log": [1, 1], "learners": [3], "commit": 0})";
  const Scenario scenario = scenario_of(R"("swarm": true, "mode": "lite", "duration": "1s",
    "start": {"1": )" + log + R"(, "2": )" +
                                        log + R"(, "3": )" + log + "}");
  for (u64 seed = 1; seed <= 20; ++seed) {
    const auto violation = run(scenario, seed, nullptr).violation;
    INFO("seed " << seed << ": " << violation.value_or(Violation{}).sentence);
    CHECK(!violation);
  }
}

TEST_CASE("a recorded schedule adds no node with a wrong directory") {
  const std::string head = R"("nodes": 4, "node": {"initial_members": 3}, )";
  const std::string step = R"({"propose": ["RAFT.CHANGE", "add", 4, 1, "n4:1"]})";
  CHECK(after_a_write(head, step).contains("after the healing"));
  CHECK(after_a_write(head + R"("recorded": true, )", step).empty());
}

TEST_CASE("adding a node before it has stored its directory id is outside the fault model") {
  const auto add_and_crash = [](const std::string& first_steps) {
    const std::string head = R"("nodes": 2, "recorded": true,
      "manual": ["timers", "messages", "disks"],
      "node": {"initial_members": 1}, "script": [)";
    const std::string last_steps =
        R"(, {"propose": ["RAFT.CHANGE", "add", "2", "19944976631609123", "n2:2"]}, {"crash": 2}])";
    return run(scenario_of(head + first_steps + last_steps), 155, nullptr);
  };
  const RunResult stored = add_and_crash(R"({"release_disk": 1}, {"release_disk": 2})");
  CHECK(stored.skipped_step_indexes.empty());
  CHECK(!stored.violation);
  CHECK(!stored.is_outside_fault_model);
  const RunResult unstored = add_and_crash(R"({"release_disk": 1})");
  CHECK(unstored.violation.value_or(Violation{}).property == "convergence");
  CHECK(unstored.is_outside_fault_model);
}

TEST_CASE("a command argument can hold arbitrary bytes") {
  CHECK(after_a_write("", R"({"propose": ["SET", "y", {"hex": "00ff"}]},
    {"propose": ["GET", "y"], "as": "r"}, {"expect": {"reply": {"r": {"hex": "00ff"}}}})")
            .empty());
  CHECK(after_a_write("", R"({"propose": ["GET", {"hex": "f"}]})").contains("two hexadecimal"));
}

TEST_CASE("a long argument has a short form") {
  const auto with_size = [](const std::string& size) {
    return after_a_write("",
                         R"({"propose": ["SET", "y", {"text": "ab", "padded_to": )" + size + R"(}]},
      {"propose": ["GET", "y"], "as": "r"}, {"expect": {"reply": {"r": "ab..."}}})");
  };
  CHECK(with_size("5").empty());
  CHECK(!with_size("6").empty());
  for (const char* wrong : {"1", "-1", "4194305", "null", "\"5\""}) {
    CHECK(with_size(wrong).contains("a size from its length to 4 MiB"));
  }
  std::string many = "5";
  for (int word = 0; word < 64; ++word) many += R"(}, {"text": "", "padded_to": 4194304)";
  CHECK(with_size(many).contains("the strings expanded by \"padded_to\" total more than"));
}

}  // namespace
}  // namespace snowflk::sim::scenario
