// Checks that in a healthy cluster with no writes, a key's TTL counts down, the key expires on
// time, and its memory is freed. Early expiry is checked by NoEarlyExpiry.
#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "core/node/membership/versions.hpp"
#include "sim/checkers/history/linearizability.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {
namespace {

std::string reply_text_from(ProbeWorld& probe, NodeId node,
                            const std::vector<std::string_view>& words) {
  return reply_text(probe.reply_to(node, words));
}

/// Sets a TTL, idles, and restarts all nodes. The restart may extend the TTL by only about a
/// second. Returns a description of the failure, or an empty string.
std::string ttl_failure_after_restart(ProbeWorld probe) {
  constexpr i64 kLongProbeTtlMs = 60'000;  // must match the PX argument below
  constexpr Duration kIdleBeforeRestart = milliseconds(2500);
  constexpr Duration kClusterDowntime = seconds(2);
  constexpr i64 kLeaderWaitElectionTimeouts = 4;
  constexpr i64 kClockPollWaitHeartbeats = 22;  // The leader polls clocks every 20 heartbeats.
  constexpr i64 kSlowestClockPercent = 95;      // Clocks drift by at most 5%.
  constexpr i64 kRestartTtlGainMsMax = 1100;    // one second, plus slack
  constexpr i64 kLogClockLagMsMax = 1000;       // relative to a majority's wall clocks
  const World& world = probe.world();
  const NodeId node = world.member_ids().back();
  probe.begin_stage("sets a TTL and restarts all nodes");
  if (reply_text_from(probe, node, {"SET", "lasting", "1", "PX", "60000"}) != "OK") return "";
  probe.run_for(kIdleBeforeRestart);
  for (const NodeId id : world.member_ids()) probe.controls().crash(id, CrashKind::process);
  probe.run_for(kClusterDowntime);
  for (const NodeId id : world.member_ids()) probe.controls().restart(id);
  const NodeSettings& options = world.options().node;
  const auto has_leader = [&] {
    const raft::Raft* raft = world.is_up(node) ? full_node(world, node).raft() : nullptr;
    return raft != nullptr && !raft->leader().nobody();
  };
  if (!probe.wait(options.election_timeout_max * kLeaderWaitElectionTimeouts, has_leader)) {
    return "";
  }
  const Duration clock_poll_time = options.heartbeat_interval * kClockPollWaitHeartbeats;
  probe.run_for(clock_poll_time);
  // A node under repair reports no time, so there may be no majority to advance the log's clock.
  if (probe.found_damage()) return "";
  const i64 min_elapsed_ms = (kIdleBeforeRestart + clock_poll_time).value / milliseconds(1).value *
                             kSlowestClockPercent / 100;
  const i64 remaining_ttl_ms =
      parse_integer(reply_text_from(probe, node, {"PTTL", "lasting"})).value_or(0);
  if (const i64 gained_ms = remaining_ttl_ms + min_elapsed_ms - kLongProbeTtlMs;
      remaining_ttl_ms > 0 && gained_ms > kRestartTtlGainMsMax) {
    return fmt::format("a restart extended a key's TTL by {} ms, expected at most {} ms", gained_ms,
                       kRestartTtlGainMsMax);
  }
  const WallTime majority_wall_time = world.members().majority_reached(
      [&](NodeId id) { return world.host(id).clock.wall(world.now()); });
  if (reply_text_from(probe, node, {"DEL", "lasting"}).empty() ||
      reply_text_from(probe, node, {"EXISTS", "lasting"}) != "0" || probe.found_damage()) {
    return "";
  }
  const i64 lag_ms =
      majority_wall_time.value - full_node(world, node).replica().records().expiries().time().value;
  return lag_ms > kLogClockLagMsMax ? fmt::format(
                                          "after a restart, log timestamps stayed {} ms behind the "
                                          "wall clocks, expected at most {} ms",
                                          lag_ms, kLogClockLagMsMax)
                                    : "";
}

std::string describe_expiry_failure(ProbeWorld& probe) {
  constexpr i64 kHalfShortTtlMs = 200;      // half of the PX argument below
  constexpr i64 kTtlCountdownSlackMs = 30;  // how much too high PTTL may be
  constexpr i64 kExpiryLatenessMsMax = 60;  // how long a key may outlive its TTL
  constexpr Duration kExpiredKeyReclaimTimeout = seconds(10);
  const World& world = probe.world();
  const NodeId node = world.member_ids().back();
  const auto expiring_keys_of = [&](NodeId id) -> const bitcask::Keydir& {
    return full_node(world, id).replica().records().expiries().keys();
  };
  std::vector<std::string> keys;
  expiring_keys_of(node).for_each([&](Bytes key, u64) { keys.emplace_back(as_text(key)); });
  if (keys.empty() && world.options().workload.keyspace_ppm == 0) return "";
  for (const std::string& key : keys) reply_text_from(probe, node, {"PEXPIRE", key, "20"});
  if (reply_text_from(probe, node, {"SET", "brief", "1", "PX", "400"}) != "OK") {
    probe.checked().skip("timely_expiry", SkipReason::no_answer);
    return "";
  }
  probe.run_for(milliseconds(kHalfShortTtlMs));
  const auto remaining_ttl_ms = parse_integer(reply_text_from(probe, node, {"PTTL", "brief"}));
  if (remaining_ttl_ms && *remaining_ttl_ms > kHalfShortTtlMs + kTtlCountdownSlackMs) {
    return fmt::format("a key had {} of 400 ms left after 200 ms, expected a PTTL of at most {}",
                       *remaining_ttl_ms, kHalfShortTtlMs + kTtlCountdownSlackMs);
  }
  probe.run_for(milliseconds(kHalfShortTtlMs + kExpiryLatenessMsMax));
  if (reply_text_from(probe, node, {"EXISTS", "brief"}) == "1") {
    return fmt::format(
        "a key outlived its expiry time: \"brief\" still exists on n{} {} ms after its TTL ran out",
        node.value, kExpiryLatenessMsMax);
  }
  const bool is_expired_key_deleted = probe.wait(kExpiredKeyReclaimTimeout, [&] {
    return std::ranges::all_of(world.member_ids(),
                               [&](NodeId id) { return expiring_keys_of(id).size() == 0; });
  });
  if (!is_expired_key_deleted) return "a node keeps expired keys in memory 10 s after they expired";
  probe.checked().note("timely_expiry");
  return ttl_failure_after_restart(probe);
}

}  // namespace

Finding check_expiry(ProbeWorld& probe) {
  const std::string failure = describe_expiry_failure(probe);
  if (failure.empty() || probe.violation() || probe.found_damage()) return std::nullopt;
  return violation_of("timely_expiry", "the cluster was quiescent, but " + failure);
}

}  // namespace snowflk::sim
