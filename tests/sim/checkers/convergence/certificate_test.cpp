// When a node may stop serving because of corruption, and what proves a cluster unrecoverable.
#include "sim/checkers/convergence/certificate.hpp"
#include "sim/engine/world/script_controls.hpp"
#include "sim/scenario/run/run.hpp"
#include "sim/systems/full/check/storage/refusals.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/raft/raft_checks.hpp"
#include "tests/catch.hpp"
#include "tests/sim/checkers/checked_run.hpp"

namespace snowflk::sim {
using snowflk::sim::testing::CheckedRun;

namespace {

WorldOptions small_world() {
  WorldOptions options;
  options.workload.operations = 40;
  options.workload.think_mean = milliseconds(2);
  return options;
}

/// The node restarts in isolation, so that its peers cannot repair it.
void restart_after_power_cut(CheckedRun& run, NodeId node) {
  ScriptControls{run.world}.isolate(node);
  ScriptControls{run.world}.crash(node, CrashKind::machine);
  CHECK(run.run_for(Duration{0}));
  ScriptControls{run.world}.restart(node);
  CHECK(run.run_for(seconds(2)));
}

/// Flips a bit in entry 2 on all nodes but `one`, so that they report corruption.
void corrupt_all_but(CheckedRun& run, NodeId one) {
  for (const NodeId node : run.world.nodes()) {
    if (node == one) continue;
    REQUIRE(ScriptControls{run.world}.corrupt_entry(node, LogIndex{2}));
    restart_after_power_cut(run, node);
    REQUIRE(refuses(run.world, node));
  }
}

/// A run in which the first two of three nodes report corruption.
CheckedRun two_of_three_refuse() {
  CheckedRun run{small_world()};
  REQUIRE(run.run_for(seconds(3)));
  corrupt_all_but(run, NodeId{3});
  return run;
}

}  // namespace

TEST_CASE("corruption exempts a node that refuses to serve, and enough of them a stuck cluster") {
  CheckedRun run{small_world()};
  REQUIRE(run.run_for(seconds(3)));
  const auto why = [&] {
    const CommittedLog& committed = committed_log_of(*run.checks);
    return why_invalid(certify_quorum_loss(run.world, committed), run.world, committed);
  };
  CHECK(why() == "the other 3 of 3 nodes are a majority");
  REQUIRE(ScriptControls{run.world}.corrupt_entry(NodeId{1}, LogIndex{2}));
  restart_after_power_cut(run, NodeId{1});
  CHECK(refuses(run.world, NodeId{1}));
  CHECK_FALSE(find_unexplained_refusal(run.world, false));
  CHECK(why() == "the other 2 of 3 nodes are a majority");

  const CheckedRun stuck = two_of_three_refuse();
  const Certificate certificate = certify_quorum_loss(stuck.world, committed_log_of(*stuck.checks));
  CHECK_FALSE(why_invalid(certificate, stuck.world, committed_log_of(*stuck.checks)));
  CHECK(certificate.holders == std::vector<NodeId>{NodeId{3}});
  CHECK(certificate.entry == full_node(stuck.world, NodeId{3}).applied_index());
  CHECK(certificate.missing == LogIndex{});
  CHECK(certificate.refusals[0].damages.size() == 1);
  CHECK(print(certificate).starts_with("no majority is possible: 2 of 3 nodes refuse; entry "));
}

TEST_CASE("damage elsewhere on the disk gives no exemption") {
  CheckedRun run = two_of_three_refuse();
  Certificate certificate = certify_quorum_loss(run.world, committed_log_of(*run.checks));
  // Corruption in another file, or that was never injected, does not justify the node's report.
  const DiskDamage real = certificate.refusals[0].damages[0];
  DiskDamage& claimed = certificate.refusals[0].damages[0];
  const auto why = [&] {
    return why_invalid(certificate, run.world, committed_log_of(*run.checks));
  };
  claimed.offset += 1;
  CHECK(why()->starts_with("n1 refuses to participate, but not because of this damage"));
  claimed = real;
  claimed.file.kind = bitcask::FileKind::meta;
  CHECK(why()->starts_with("n1 refuses to participate, but not because of this damage"));
  claimed = real;
  CHECK_FALSE(why());

  // The location must match, not just the disk: corrupt metadata does not explain a corrupt log.
  REQUIRE(ScriptControls{run.world}.corrupt_byte(NodeId{1},
                                                 bitcask::FileId{bitcask::FileKind::meta, 0}, 0));
  CHECK(damage_explaining_refusal(run.world, NodeId{1}) == std::vector<DiskDamage>{real});
}

TEST_CASE("every claim of a certificate is checked against the world") {
  const CheckedRun run = two_of_three_refuse();
  const Certificate certificate = certify_quorum_loss(run.world, committed_log_of(*run.checks));
  const auto why = [&](auto change) {
    Certificate changed = certificate;
    change(changed);
    return why_invalid(changed, run.world, committed_log_of(*run.checks)).value_or("valid");
  };
  CHECK(why([](Certificate&) {}) == "valid");
  CHECK(why([](Certificate& c) { c.nodes = 4; }) ==
        "the certificate is for a cluster of a different size: 4 nodes, expected 3");
  CHECK(why([](Certificate& c) { c.refusals.pop_back(); }) ==
        "the other 2 of 3 nodes are a majority");
  CHECK(why([](Certificate& c) { c.refusals[1] = c.refusals[0]; }) ==
        "n1 is counted twice in the quorum-loss certificate");
  CHECK(why([](Certificate& c) { c.refusals[1].node = NodeId{3}; }) ==
        "n3 is listed as refusing to participate, but it participates");
  CHECK(why([](Certificate& c) { c.refusals[1].reason = "no"; }) ==
        "n2 refuses to participate because of \"" + certificate.refusals[1].reason +
            "\", but the certificate says \"no\"");
  CHECK(
      why([](Certificate& c) {
        c.refusals[1].damages.clear();
      }).starts_with("n2 reported corruption at a place where the simulator injected none: seg-"));
  CHECK(why([](Certificate& c) { c.holders.clear(); }).starts_with("n3 holds entry "));
  CHECK(why([](Certificate& c) {
          c.holders.push_back(NodeId{1});
        }).starts_with("n1 does not hold entry "));
  CHECK(why([](Certificate& c) {
          c.entry = LogIndex{999'999};
          c.term = Term{77};
          c.holders.clear();
        }).starts_with("the newest committed entry is "));
  CHECK(why([](Certificate& c) { c.entry = LogIndex{1}; }).ends_with(", not 1 of term 1"));
  CHECK(why([](Certificate& c) {
          c.term = Term{2};
        }).ends_with(" of term 1, not " + std::to_string(certificate.entry.value) + " of term 2"));
  CHECK(why([](Certificate& c) { c.missing = LogIndex{1}; }) ==
        "committed entry 1 is in the log of a participating node, contrary to the certificate");
  CHECK(why([](Certificate& c) { c.missing = c.entry.next(); }).ends_with(" was never committed"));
}

TEST_CASE("a certificate also claims which nodes are left out, and that is checked too") {
  CheckedRun run{small_world()};
  REQUIRE(run.run_for(seconds(3)));
  corrupt_all_but(run, NodeId{3});
  ScriptControls{run.world}.fail_permanently(NodeId{3}, PermanentFault::deaf);
  REQUIRE(run.run_for(Duration{0}));
  const Certificate certificate = certify_quorum_loss(run.world, committed_log_of(*run.checks));
  const auto why = [&](auto change) {
    Certificate changed = certificate;
    change(changed);
    return why_invalid(changed, run.world, committed_log_of(*run.checks)).value_or("valid");
  };
  REQUIRE(certificate.permanently_faulty.size() == 1);
  CHECK(certificate.holders.empty());
  CHECK(why([](Certificate&) {}) == "valid");
  CHECK(why([](Certificate& c) { c.permanently_faulty[0].fault = PermanentFault::mute; }) ==
        "it is not true that n3 can no longer send messages to its peers");
  CHECK(why([](Certificate& c) { c.permanently_faulty[0].node = NodeId{1}; }) ==
        "n1 refuses to participate, so it must not also count as permanently faulty");
  CHECK(why([](Certificate& c) { c.permanently_faulty.push_back(c.permanently_faulty[0]); }) ==
        "n3 is counted twice in the quorum-loss certificate");
  CHECK(print(certificate)
            .starts_with("no majority is possible: 3 of 3 nodes refuse to participate or are "
                         "permanently faulty; entry "));
}

TEST_CASE("a certificate names the first committed entry that no participating node can supply") {
  WorldOptions options = small_world();
  options.workload.operations = 10'000;
  options.workload.timeout = milliseconds(200);
  options.node.segment_bytes = 32 << 20;  // No snapshot replaces the entries.
  CheckedRun run{options};
  REQUIRE(run.run_for(milliseconds(600)));
  const NodeId behind{run.world.leader() == NodeId{3} ? 2U : 3U};
  ScriptControls{run.world}.isolate(behind);
  REQUIRE(run.run_for(seconds(1)));
  corrupt_all_but(run, behind);
  const CommittedLog& committed = committed_log_of(*run.checks);
  const LogIndex held = full_node(run.world, behind).raft()->log().last_index();
  Certificate certificate = certify_quorum_loss(run.world, committed);
  REQUIRE(held.next() < certificate.entry);
  CHECK(certificate.missing == held.next());
  CHECK(certificate.holders.empty());
  CHECK_FALSE(why_invalid(certificate, run.world, committed));
  const std::string number = std::to_string(held.value + 1);
  CHECK(print(certificate).find(", and entry " + number + " by nobody. ") != std::string::npos);
  certificate.missing = LogIndex{};
  CHECK(why_invalid(certificate, run.world, committed) ==
        "committed entry " + number +
            " is in the log of no participating node, contrary to the certificate");
  certificate.missing = held.next().next();
  CHECK(why_invalid(certificate, run.world, committed) ==
        "committed entry " + number +
            " is in the log of no participating node, contrary to the certificate");
}

TEST_CASE("a cluster counts as stuck only when all nodes have started") {
  const auto wiped = scenario::parse(R"({"format": 3, "story": "s", "nodes": 3,
    "node": {"bootstraps": false}, "script": [
    {"until": "leader"}, {"propose": ["SET", "x", 1], "as": "w"}, {"until": "answered"},
    {"run": "100ms"}, {"wipe": "all"}]})");
  REQUIRE(wiped);
  for (u64 seed = 1; seed <= 6; ++seed) {
    const scenario::RunResult result = scenario::run(*wiped, seed, nullptr);
    CHECK_FALSE(result.violation);
    INFO(result.convergence_skip_reason);
    CHECK(result.convergence_skip_reason.starts_with(
        "no majority is possible: 3 of 3 nodes refuse; entry 2 of term 1 is held by nobody"));
  }
  const auto before = scenario::parse(
      R"({"format": 3, "story": "s", "nodes": 3, "node": {"bootstraps": false},
          "script": [{"run": "10ms"}, {"wipe": "all"}]})");
  REQUIRE(before);
  const scenario::RunResult result = scenario::run(*before, 1, nullptr);
  INFO(result.convergence_skip_reason);
  CHECK(result.convergence_skip_reason.starts_with(
      "no majority is possible: 3 of 3 nodes refuse; nothing was committed. n1 refuses: "));
}

TEST_CASE("a flipped bit is recorded with its file") {
  CheckedRun run{small_world()};
  REQUIRE(run.run_for(seconds(1)));
  CHECK(run.world.host(NodeId{1}).disk.damages().empty());
  REQUIRE(ScriptControls{run.world}.corrupt_entry(NodeId{1}, LogIndex{2}));
  const std::vector<DiskDamage> damages = run.world.host(NodeId{1}).disk.damages();
  REQUIRE(damages.size() == 1);
  CHECK(damages[0].kind == DamageKind::flipped_bit);
  CHECK(damages[0].file.kind == bitcask::FileKind::segment);
  CHECK(format_damages(damages).ends_with(": a flipped bit"));
}

TEST_CASE("no false alarm if a segment loses its first batch, or an unlisted file comes back") {
  const auto swarm = scenario::parse(R"({"format": 3, "story": "s", "swarm": true})");
  REQUIRE(swarm);
  // In three of these worlds, the lost batch was the first of a segment, and the node reports it at
  // the end of the previous one. In the other, a lost file reappears that no manifest lists.
  for (const u64 seed : {6360U, 7099U, 19973U, 13339U}) {
    const scenario::RunResult result = scenario::run(*swarm, seed, nullptr);
    INFO("seed " << seed << ": " << (result.violation ? result.violation->sentence : ""));
    CHECK(!result.violation);
  }
}

}  // namespace snowflk::sim
