// A scenario's format version selects the default node options.
#include "sim/scenario/file/defaults.hpp"

#include <string>

#include "sim/base/releases.hpp"
#include "sim/scenario/file/write.hpp"
#include "sim/scenario/run/run.hpp"
#include "tests/catch.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

const std::string kExpiringKey = R"("script": [{"until": "leader"},
    {"propose": ["SET", "x", "1", "PX", 2000], "as": "set"}, {"run": "5s"},
    {"propose": ["GET", "x"], "as": "get"}, {"run": "1s"}],
    "expect": {"reply": {"set": "OK", "get": null}})";

/// The parse error or warning for the file, or an empty string.
std::string remark_on(const std::string& members) {
  const auto scenario = parse(R"({"story": "s", )" + members + "}");
  if (!scenario) return describe("refused", scenario.error());
  const auto note = find_feature_needing_newer_release(*scenario);
  return note ? describe("noted", *note) : "";
}

/// The options of a run that differ from the defaults of format version 1.
std::string spelled_out(const Scenario& scenario) {
  WorldOptions options = run_options(scenario, scenario.seed);
  options.safety_only = false;
  return write_with_options(Scenario{}, options);
}

TEST_CASE("keys expire in format 2, and an unversioned file runs as format 1") {
  CHECK_FALSE(run(scenario_of(R"("form": 2, )" + kExpiringKey), 1, nullptr).violation);
  const RunResult without = run(scenario_of(kExpiringKey), 1, nullptr);
  CHECK(without.violation);
  CHECK(without.digest == run(scenario_of(R"("form": 1, )" + kExpiringKey), 1, nullptr).digest);
}

TEST_CASE("in format 2 the wall clocks agree, so a new key outlives its leader") {
  const std::string script = R"("script": [{"until": "leader", "as": "first"},
      {"propose": ["SET", "x", "1", "EXAT", 1700000020], "as": "set"}, {"until": "answered"},
      {"crash": "first"}, {"until": "leader"},
      {"propose": ["GET", "x"], "as": "get"}, {"until": "answered"}],
      "heal": false, "expect": {"reply": {"set": "OK", "get": "1"}})";
  const auto failures = [&](const std::string& members) {
    const Scenario scenario = scenario_of(members + script);
    int count = 0;
    for (u64 seed = 1; seed <= 100; ++seed) count += run(scenario, seed, nullptr).violation ? 1 : 0;
    return count;
  };
  CHECK(failures(R"("form": 2, )") == 0);
  CHECK(failures(R"("form": 2, "clock": {"synchronized": false}, )") > 0);
}

TEST_CASE("the defaults of format 2 never change") {
  CHECK(spelled_out(scenario_of(R"("form": 2)")) == spelled_out(scenario_of(R"(
      "duration": "0s", "clock": {"synchronized": true}, "node": {
      "minor": 5, "election_timeout_min": "500ms", "election_timeout_max": "1s",
      "heartbeat_interval": "100ms", "park_timeout": "2s", "request_timeout": "5s",
      "compacts": true, "repairs": true, "reserves": true, "copies_hints": true,
      "agrees_on_time": true, "scrub_interval": "1h", "lease_drift": "1%"})")));
}

TEST_CASE("a setting that contradicts a default of format 2 is refused") {
  for (const std::string setting :
       {R"("election_timeout_min": "2s")", R"("election_timeout_max": "300ms")",
        R"("heartbeat_interval": "2s")"}) {
    CAPTURE(setting);
    CHECK(remark_on(R"("form": 2, "node": {)" + setting + "}").starts_with("refused:1: $.node"));
  }
  CHECK(remark_on(R"("form": 2, "node": {"election_timeout_max": "2s"})").empty());
  CHECK(remark_on(R"("form": 2, "mode": "protocol")").empty());
}

TEST_CASE("no world of a swarm in format 2 begins in an older release") {
  const Scenario scenario = scenario_of(R"("form": 2, "swarm": true)");
  for (u64 seed = 1; seed <= 500; ++seed) {
    const WorldOptions options = run_options(scenario, seed);
    CHECK(i64{options.node.minor} + first_version(options) >= 5);
    CHECK_FALSE(invalid(options));
  }
}

TEST_CASE("an unknown format version is rejected before the other keys") {
  CHECK(remark_on(R"("later": 1, "form": 3)") ==
        "refused:1: $.form: format version (\"form\") 3 needs a newer snowflk: this one reads "
        "versions 1 to 2");
  CHECK(remark_on(R"("form": 0)") == "refused:1: $.form: expected an integer from 1 to 2, found 0");
  CHECK(remark_on(R"("form": "2")").starts_with("refused:1: $.form: expected an integer"));
}

TEST_CASE("a file without a form gets advice if it needs a newer release") {
  const std::string advice = R"(without "release": "current", the nodes run snowflk 0.1)";
  CHECK(remark_on(kExpiringKey) == "noted:2: $.script[1]: this needs a newer release: " + advice);
  for (const std::string members :
       {R"("script": [{"transfer": 2}])", R"("workload": {"session": "50%"})",
        R"("faults": {"change_every": "1s"})", R"("node": {"leases": true})",
        R"("node": {"founders": 2})"}) {
    CAPTURE(members);
    CHECK(remark_on(members).ends_with(advice));
    CHECK(remark_on(R"("form": 2, )" + members).empty());
    CHECK(remark_on(R"("release": "current", )" + members).empty());
    CHECK_FALSE(remark_on(R"("form": 1, )" + members).ends_with(advice));
  }
  CHECK(remark_on(R"("node": {"release": "0.1"}, )" + kExpiringKey).empty());
  CHECK(remark_on(R"("script": [{"propose": ["SET", "x", 1, "KEEPTTL"]}])").empty());
  CHECK_FALSE(remark_on(R"("node": {"founders": 4})").ends_with(advice));
}

TEST_CASE("a release is another name for a protocol version") {
  CHECK(
      remark_on(R"("node": {"release": 0.2})").ends_with(R"(expected "0.2" in quotes, found 0.2)"));
  CHECK(run_options(scenario_of(R"("node": {"release": "0.2"})"), 1).node.minor == 5);
  CHECK(run_options(scenario_of(R"("form": 2, "node": {"release": "0.1"})"), 1).node.minor == 4);
  CHECK(remark_on(R"("node": {"release": "7.0"})").starts_with("refused:1: $.node.release: "));
  CHECK(remark_on(R"("node": {"release": "0.2", "minor": 5})")
            .starts_with("refused:1: $.node.minor: "));
  CHECK(release_text(5) == "snowflk 0.2");
  CHECK(release_text(wire::kProtocolVersion + 1) == "a future snowflk");
}

TEST_CASE("a format 2 scenario keeps its meaning when written") {
  for (const std::string members :
       {R"("nodes": 5)", R"("node": {"release": "0.1", "compacts": false})",
        R"("node": {"segment_bytes": 65536, "batch_bytes_max": 16384})", R"("mode": "protocol")",
        R"("swarm": true)", R"("swarm": true, "mode": "beyond")",
        R"("swarm": true, "mode": "protocol")"}) {
    Scenario scenario = scenario_of(R"("form": 2, )" + members);
    for (scenario.seed = 1; scenario.seed <= (scenario.swarm ? 40U : 1U); ++scenario.seed) {
      CAPTURE(members, scenario.seed);
      const WorldOptions options = run_options(scenario, scenario.seed);
      const Scenario again = parse(write_with_options(scenario, options)).value();
      CHECK(format_version_of(again) == 2);
      CHECK(spelled_out(again) == spelled_out(scenario));
      if (scenario.swarm) continue;
      CHECK(spelled_out(parse(write(scenario, options, "{}")).value()) == spelled_out(scenario));
    }
  }
}

}  // namespace
}  // namespace snowflk::sim::scenario
