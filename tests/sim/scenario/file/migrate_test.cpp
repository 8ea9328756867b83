// The defaults of the current format, and the migration of files in older formats.
#include <string>
#include <vector>

#include <nlohmann/json.hpp>

#include "core/node/api/options.hpp"
#include "sim/scenario/file/migrate.hpp"
#include "sim/scenario/file/write.hpp"
#include "tests/sim/scenario/file/options_text.hpp"
#include "tests/sim/scenario/scenario_of.hpp"

namespace snowflk::sim::scenario {
namespace {

/// A file with these members. Unlike scenario_of(), this adds no format.
std::string file_with(const std::string& members) { return R"({"story": "s", )" + members + "}"; }

Scenario loaded_with(const std::string& members) {
  auto scenario = parse(file_with(members));
  if (!scenario) FAIL(describe(members, scenario.error()));
  return *std::move(scenario);
}

/// The parse error for a file with these members, or an empty string.
std::string load_error_with(const std::string& members) {
  const auto scenario = parse(file_with(members));
  return scenario ? "" : describe("x", scenario.error());
}

std::string migrated_text(const std::string& text) {
  Value file = parse_json(text).value();
  if (const auto error = migrate(file, nullptr)) FAIL(describe(text, *error));
  return write(file);
}

nlohmann::json migrated_with(const std::string& members) {
  return nlohmann::json::parse(migrated_text(file_with(members)));
}

std::string options_with(const std::string& members) {
  return options_text(run_options(loaded_with(members), 1));
}

// ---- The current format ------------------------------------------------------------------------

TEST_CASE("format 3 has a server's timeouts, synchronised clocks and a real bootstrap") {
  CHECK(options_with(R"("format": 3)") == options_with(R"("format": 3, "duration": "0s",
      "clock": {"synchronized": true}, "versions": {"1": 7, "2": 7, "3": 7}, "node": {
      "election_timeout_min": "500ms", "election_timeout_max": "1s", "heartbeat_interval": "100ms",
      "park_timeout": "2s", "request_timeout": "5s", "scrub_interval": "1h", "lease_drift": "11%",
      "bootstraps": true})"));
  for (const std::string formed :
       {R"("manual": ["timers"])", R"("start": {"1": {"log": [1], "commit": 0}})"}) {
    CHECK_FALSE(run_options(loaded_with(R"("format": 3, )" + formed), 1).node.bootstraps);
  }
}

TEST_CASE("in format 3 the wall clocks agree, so a new key outlives its leader") {
  const std::string script = R"("script": [{"until": "leader", "as": "first"},
      {"propose": ["SET", "x", "1", "EXAT", 1700000020], "as": "set"}, {"until": "answered"},
      {"crash": "first"}, {"until": "leader"},
      {"propose": ["GET", "x"], "as": "get"}, {"until": "answered"}],
      "heal": false, "expect": {"reply": {"set": "OK", "get": "1"}})";
  const auto failures = [&](const std::string& members) {
    const Scenario scenario = loaded_with(members + script);
    int count = 0;
    for (u64 seed = 1; seed <= 100; ++seed) count += run(scenario, seed, nullptr).violation ? 1 : 0;
    return count;
  };
  CHECK(failures(R"("format": 3, )") == 0);
  CHECK(failures(R"("format": 3, "clock": {"synchronized": false}, )") > 0);
}

TEST_CASE("a setting that contradicts a default of format 3 is refused") {
  for (const std::string setting :
       {R"("election_timeout_min": "2s")", R"("election_timeout_max": "300ms")",
        R"("heartbeat_interval": "2s")"}) {
    CAPTURE(setting);
    CHECK(load_error_with(R"("format": 3, "node": {)" + setting + "}").starts_with("x:1: $.node"));
  }
  CHECK(load_error_with(R"("format": 3, "node": {"election_timeout_max": "2s"})") == "");
  CHECK(load_error_with(R"("format": 3, "mode": "protocol")") == "");
}

// ---- Names -------------------------------------------------------------------------------------

struct Renaming {
  std::string context;  // the members of a file; @ stands for the name
  std::string from;
  std::string to;
};

std::vector<Renaming> all_renamings() {
  const auto in = [](const char* group, const char* value) {
    return fmt::format(R"("{}": {{"@": {}}})", group, value);
  };
  const auto step = [](const char* members) { return fmt::format(R"("script": [{}])", members); };
  const char* share = R"("10%")";
  const char* time = R"("3s")";
  return {
      {R"("@": ["timers"])", "by_hand", "manual"},
      {R"("@": true)", "under_way", "in_flight"},
      {R"("@": true)", "rest_after_steps", "quiesce_after_steps"},
      {R"("@": true)", "few_answers", "expects_unavailability"},
      {step(R"({"@": ["timers"]})"), "by_hand", "manual"},
      {step(R"({"crash": 1, "@": "log"})"), "under_way", "in_flight"},
      {step(R"({"@": 1, "entry": 2})"), "rot", "flip_bit"},
      {step(R"({"@": 1})"), "mend", "clear_disk_faults"},
      {step(R"({"@": 12})"), "redraw", "reseed"},
      {step(R"({"propose": ["GET", "x"], "as": "r"}, {"@": "r"})"), "give_up", "disconnect_client"},
      {step(R"({"@": 1, "how": "down"})"), "leave_out", "fail_permanently"},
      {step(R"({"@": 1})"), "lie", "ignore_syncs"},
      {step(R"({"@": 1})"), "honest", "resume_syncs"},
      {step(R"({"deliver": "any", "@": "leaps_in_terms"})"), "impossible", "forge"},
      {step(R"({"power_cut": 1, "unsynced": "@"})"), "drawn", "random"},
      {step(R"({"heal": "all", "order": "@"})"), "drawn", "random"},
      {in("network", share), "impossible", "forged"},
      {in("network", share), "late_answer", "late_reply"},
      {in("network", time), "late_answer_delay", "late_reply_delay"},
      {in("clock", "true"), "majority_right", "majority_accurate"},
      {in("workload", time), "patience", "timeout"},
      {in("workload", share), "loyal", "pinned_clients"},
      {in("workload", share), "newest", "msetnx"},
      {in("workload", share), "any", "any_command"},
      {in("workload", "7"), "favourites", "command_bias_seed"},
      {in("node", "true"), "introductions", "bootstraps"},
      {in("node", "true"), "gathers_requests", "batches_requests"},
      {in("node", "2"), "founders", "initial_members"},
      {in("node", "0"), "older_starts", "older_version_starts"},
      {in("node", share), "varied", "randomized_settings"},
      {in("node", share), "power_trials", "crash_probe_budget"},
      {in("node", "true"), "connection_trial", "connection_probe"},
      {in("faults", time), "rot_every", "bit_flip_every"},
      {in("faults", "1"), "rot_nodes_max", "corruptible_nodes_max"},
      {in("faults", "true"), "rot_spares_metadata", "bit_flips_skip_metadata"},
      {in("faults", time), "shape_every", "partial_partition_every"},
      {in("faults", time), "coup_every", "leader_change_every"},
      {in("faults", time), "relapse_every", "crash_loop_every"},
      {in("faults", time), "relapse_mean", "crash_loop_uptime_mean"},
      {in("faults", share), "relapse_power", "crash_loop_power_loss"},
      {in("faults", "1"), "left_out_max", "permanent_faults_max"},
      {in("faults", share), "left_out_stalled", "permanent_stall"},
      {in("faults", time), "kind_loss_every", "message_type_loss_every"},
      {in("faults", share), "wrong_start", "wrong_bootstrap"},
      {in("faults", time), "mistake_every", "operator_error_every"},
      {in("faults", time), "aimed_every", "targeted_fault_every"},
      {in("faults", "true"), "spares_new_cluster", "waits_for_bootstrap"},
      {in("faults", time), "change_every", "membership_change_every"},
  };
}

TEST_CASE("each renamed key and verb is migrated, and format 3 knows only its new name") {
  for (const Renaming& renaming : all_renamings()) {
    const auto named = [&](const std::string& name) {
      return std::string{renaming.context}.replace(renaming.context.find('@'), 1, name);
    };
    CAPTURE(named(renaming.from));
    CHECK(load_error_with(named(renaming.from)) == "");
    CHECK(migrated_with(named(renaming.from)) == migrated_with(named(renaming.to)));
    CHECK(load_error_with(R"("format": 3, )" + named(renaming.to)) == "");
    CHECK(load_error_with(R"("format": 3, )" + named(renaming.from)) != "");
  }
}

TEST_CASE("a name is migrated only where it was renamed") {
  const std::string script = R"([{"propose": ["SET", "rot", "drawn"], "as": "lie"},
      {"deliver": "any", "newest": true}, {"expect": {"value": {"rot": "drawn"}}}])";
  CHECK(migrated_with(R"("script": )" + script).at("script") == nlohmann::json::parse(script));
}

TEST_CASE("the keys that selected a release or its features are dropped") {
  const std::string now = options_with(R"("form": 2)");
  for (const std::string members :
       {R"("release": "current")", R"("release": "0.2")", R"("generator": 9)",
        R"("node": {"release": "0.1"})", R"("node": {"minor": 4})",
        R"("node": {"compacts": false, "repairs": false, "reserves": false, "copies_hints": false,
                    "agrees_on_time": false, "records_log_end": false})",
        R"("duration": "0s", "faults": {"upgrade_ahead_max": 2})"}) {
    CAPTURE(members);
    CHECK(options_with(R"("form": 2, )" + members) == now);
    CHECK(load_error_with(R"("format": 3, )" + members).contains("no such key"));
  }
}

// ---- Defaults ----------------------------------------------------------------------------------

TEST_CASE("the defaults of form 1 are spelled out") {
  const auto expected = nlohmann::json::parse(R"({"format": 3, "story": "s", "nodes": 3,
      "duration": "0s", "clock": {"synchronized": false}, "node": {
      "election_timeout_min": "150ms", "election_timeout_max": "300ms",
      "heartbeat_interval": "50ms", "park_timeout": "600ms", "request_timeout": "2s",
      "bootstraps": false}})");
  CHECK(migrated_with(R"("nodes": 3)") == expected);
  CHECK(migrated_with(R"("form": 1, "nodes": 3)") == expected);
  CHECK(run_options(loaded_with(R"("workload": {})"), 1).chaos == seconds(10));
}

TEST_CASE("the defaults of form 2 and of a named release are spelled out") {
  const auto expected =
      nlohmann::json::parse(R"({"format": 3, "story": "s", "node": {"bootstraps": false}})");
  CHECK(migrated_with(R"("form": 2)") == expected);
  CHECK(migrated_with(R"("release": "0.3")") == expected);
  for (const std::string members : {R"("mode": "protocol")", R"("by_hand": ["timers"])"}) {
    CHECK_FALSE(migrated_with(R"("form": 2, )" + members).contains("node"));
  }
}

TEST_CASE("a file keeps the lease drift that it defaulted to") {
  const auto drift_with = [](const std::string& members) {
    return run_options(loaded_with(members + R"("node": {"leases": true})"), 1)
        .node.lease_drift_ppm;
  };
  CHECK(drift_with("") == 50'000);
  CHECK(drift_with(R"("form": 2, )") == 10'000);
  CHECK(drift_with(R"("release": "0.2", )") == 10'000);
  CHECK(drift_with(R"("release": "0.4", )") == node::Options{}.drift_ppm_max);
}

TEST_CASE("old defaults replace neither a file's own settings nor generated ones") {
  const WorldOptions own = run_options(loaded_with(R"("clock": {"synchronized": true},
      "node": {"park_timeout": "1s", "introductions": true})"),
                                       1);
  CHECK(own.clock.synchronized);
  CHECK(own.node.park_timeout == seconds(1));
  CHECK(own.node.bootstraps);
  CHECK(options_with(R"("swarm": true)") == options_with(R"("format": 3, "swarm": true)"));
}

TEST_CASE("only in form 1 may a step have no effect") {
  const std::string script = R"("script": [{"heal": "all"}])";
  CHECK_FALSE(run(loaded_with(script), 1, nullptr).violation);
  CHECK(run(loaded_with(R"("form": 2, )" + script), 1, nullptr).violation);
}

TEST_CASE("a file of any form runs the current release, in which keys expire") {
  for (const std::string form : {"", R"("form": 2, )", R"("node": {"release": "0.1"}, )"}) {
    CAPTURE(form);
    const Scenario scenario = loaded_with(form + R"("script": [{"until": "leader"},
        {"propose": ["SET", "x", "1", "PX", 2000], "as": "set"}, {"run": "5s"},
        {"propose": ["GET", "x"], "as": "get"}, {"run": "1s"}],
        "expect": {"reply": {"set": "OK", "get": null}})");
    CHECK_FALSE(run(scenario, 1, nullptr).violation);
  }
}

// ---- Versions ----------------------------------------------------------------------------------

TEST_CASE("the lowest version offset becomes the previous release, and all others the current") {
  const auto versions_with = [](const std::string& members) {
    return loaded_with(members).versions;
  };
  using Versions = std::vector<u16>;
  CHECK(versions_with(R"("nodes": 3)").empty());
  CHECK(versions_with(R"("versions": {"2": -1})") == Versions{7, 6, 7});
  CHECK(versions_with(R"("versions": {"2": 1})") == Versions{6, 7, 6});
  CHECK(versions_with(R"("nodes": 2, "versions": {"n1": 1})") == Versions{7, 6});
  CHECK(versions_with(R"("versions": {"1": -2, "2": 2})") == Versions{6, 7, 7});
  CHECK(versions_with(R"("versions": {"1": -1, "2": -1, "3": -1})") == Versions{7, 7, 7});
  CHECK(versions_with(R"("faults": {"upgrade_every": "1s"})") == Versions{6, 6, 6});
  CHECK(versions_with(R"("faults": {"upgrade_every": "0s"})").empty());

  const Scenario rolling =
      loaded_with(R"("script": [{"upgrade": 1, "version": 1}, {"upgrade": 1, "version": 0}])");
  CHECK(rolling.versions == Versions{6, 6, 6});
  CHECK(rolling.script.at(0).args<CrashArgs>().version == 7);
  CHECK(rolling.script.at(1).args<CrashArgs>().version == 6);
}

// ---- The migration as a whole ------------------------------------------------------------------

TEST_CASE("migrating a second time changes nothing, and the result loads like the original") {
  for (const std::string members :
       {R"("nodes": 5)", R"("form": 2, "node": {"founders": 2, "leases": true})",
        R"("versions": {"2": -1}, "script": [{"upgrade": 2, "version": 0}, {"lie": 1}])",
        R"("recorded": true, "by_hand": ["timers"], "script": [{"campaign": 1}])",
        R"("swarm": true, "generator": 9, "seed": 4)", R"("mode": "protocol")"}) {
    CAPTURE(members);
    const std::string once = migrated_text(file_with(members));
    CHECK(migrated_text(once) == once);
    const auto again = parse(once);
    REQUIRE(again);
    CHECK(run(*again, 1, nullptr).digest == run(loaded_with(members), 1, nullptr).digest);
  }
}

TEST_CASE("the format becomes the first key, after the schema") {
  CHECK(loaded_with(R"("nodes": 3)").file.keys.front() == "format");
  const Value file = parse_json(migrated_text(R"({"$schema": "x", "story": "s"})")).value();
  CHECK(file.keys.at(0) == "$schema");
  CHECK(file.keys.at(1) == "format");
}

TEST_CASE("bad input survives the migration, and is refused with its place") {
  const auto is_refused_at = [](const std::string& members, const std::string& place) {
    const std::string error = load_error_with(members);
    CAPTURE(members, error);
    CHECK(error.starts_with("x:" + place));
  };
  for (const std::string form : {"0", "3", "-1", R"("2")", "null", "[2]"}) {
    is_refused_at(R"("form": )" + form, "1: $.form: expected 1 or 2");
  }
  for (const std::string key : {"node", "clock", "faults", "versions", "script", "nodes"}) {
    for (const std::string value : {"null", "-7", R"("x")", "[null]", "[[]]", "true"}) {
      is_refused_at(fmt::format(R"("{}": {})", key, value), "1: $." + key);
    }
  }
  is_refused_at(R"("versions": {"1": 3})", "1: $.versions.1: ");
  is_refused_at(R"("versions": {"1": "1"})", "1: $.versions.1: ");
  is_refused_at(R"("versions": {"4": 1})", "1: $.versions.4: ");
  is_refused_at(R"("script": [{"upgrade": 1, "version": null}])", "1: $.script[0].version: ");
  is_refused_at(R"("by_hand": [], "manual": [])", "1: $.by_hand: ");
  is_refused_at("\n\"faults\": {\n\"coup_every\": 1}", "3: $.faults.leader_change_every: ");
  for (const char* text : {"[]", "7", "null", "{}"}) CHECK_FALSE(parse(text));
}

TEST_CASE("an old key in the current format is refused with its new name") {
  CHECK(load_error_with(R"("format": 3, "faults": {"coup_every": "1s"})") ==
        R"(x:1: $.faults.coup_every: this key is now named "leader_change_every")");
  CHECK(load_error_with(R"("format": 3, "script": [{"run": "1s"}, {"mend": 1}])") ==
        R"(x:1: $.script[1].mend: this key is now named "clear_disk_faults")");
  CHECK(load_error_with(R"("by_hand": [], "manual": [])") ==
        R"(x:1: $.by_hand: this key is now named "manual", which is also given)");
}

TEST_CASE("a newer format is refused before the other keys") {
  CHECK(load_error_with(R"("later": 1, "format": 4)") ==
        "x:1: $.format: format 4 needs a newer snowflk: this one reads formats up to 3");
  for (const std::string format : {"2", "0", R"("3")", "null"}) {
    CHECK(load_error_with(R"("format": )" + format).starts_with("x:1: $.format: expected"));
  }
  CHECK(load_error_with(R"("format": 3, "form": 2)").starts_with("x:1: $.form: "));
}

/// Why a run without a violation is inconclusive, or an empty string. The migrated text must agree.
std::string why_inconclusive(const std::string& members) {
  const auto reason_in = [](const Scenario& scenario) {
    RunResult result = run(scenario, scenario.seed, nullptr);
    CHECK_FALSE(result.violation);
    return result.evidence.warnings[kInconclusiveWarning] +
           result.evidence.warnings["stale_schedule"];
  };
  std::string reason = reason_in(loaded_with(members));
  CHECK(reason_in(parse(migrated_text(file_with(members))).value()).empty() == reason.empty());
  return reason;
}

TEST_CASE("a recorded schedule of any format that skips a step is inconclusive") {
  const std::string head = R"("recorded": true, "heal": false, "manual": ["timers", "messages"],
      "script": [{"run": "10ms"}, {"campaign": 1})";
  const std::string stale = R"(, {"deliver": "append_entries", "link": "2->3")";
  CHECK(why_inconclusive(head + "]") == "");
  CHECK(why_inconclusive(head + stale + "}]").starts_with("1 of the 3 recorded steps no longer"));
  CHECK(why_inconclusive(R"("form": 2, )" + head + stale + "}]") != "");
  CHECK(why_inconclusive(R"("mode": "protocol", )" + head + stale + "}]") != "");
  CHECK(why_inconclusive(head + stale + R"(, "optional": true}])") == "");
  CHECK(why_inconclusive(R"("format": 3, )" + head + stale + "}]") != "");
  CHECK(why_inconclusive(R"("format": 3, "lenient": true, )" + head + stale + "}]") == "");
}

TEST_CASE("an old random world with a seed is inconclusive") {
  const std::string swarm = R"("swarm": true, "mode": "lite", )";
  CHECK(why_inconclusive(swarm + R"("generator": 14, "seed": 42)").contains("from seed 42"));
  CHECK(why_inconclusive(swarm + R"("generator": 14)") == "");
  CHECK(why_inconclusive(swarm + R"("seed": 42)").contains("from seed 42"));
  CHECK(why_inconclusive(swarm + R"("format": 3, "seed": 42)") == "");
  // This file spells out its world.
  CHECK(why_inconclusive(R"("generator": 14, "seed": 42, "nodes": 3)") == "");
}

}  // namespace
}  // namespace snowflk::sim::scenario
