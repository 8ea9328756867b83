#include "sim/check/rest/timely_expiry.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "sim/history/linearizability.hpp"

namespace snowflk::sim {
namespace {

std::string reply_at(WatchedWorld& trial, NodeId node, const std::vector<std::string_view>& words) {
  return reply_text(trial.reply_to(node, words));
}

std::string flaw_of_expiry(WatchedWorld& trial) {
  const World& world = trial.world();
  const NodeId node = world.member_ids().back();
  const auto deadlines_of = [&](NodeId id) -> const bitcask::Keydir& {
    return world.node(id).replica().records().deadlines().keys();
  };
  std::vector<std::string> keys;
  deadlines_of(node).for_each([&](Bytes key, u64) { keys.emplace_back(as_text(key)); });
  if (keys.empty() && world.options().workload.keyspace_ppm == 0) return "";
  for (const std::string& key : keys) reply_at(trial, node, {"PEXPIRE", key, "20"});
  if (reply_at(trial, node, {"SET", "brief", "1", "PX", "400"}) != "OK") return "";
  trial.run_for(milliseconds(200));
  const auto left = parse_integer(reply_at(trial, node, {"PTTL", "brief"}));
  // Without the agreement of a majority, time stands still under a leader whose clock is behind.
  if (!world.options().node.agrees_on_time) {
    for (const std::string& key : keys) reply_at(trial, node, {"PERSIST", key});
    reply_at(trial, node, {"DEL", "brief"});
    return "";
  }
  if (left && *left > 230) return fmt::format("a key had {} of 400 ms left after 200 ms", *left);
  trial.run_for(milliseconds(260));
  if (reply_at(trial, node, {"EXISTS", "brief"}) == "1") return "a key outlived its deadline";
  const bool is_reaped = trial.wait(seconds(10), [&] {
    return std::ranges::all_of(world.member_ids(),
                               [&](NodeId id) { return deadlines_of(id).size() == 0; });
  });
  return is_reaped ? "" : "a node keeps expired keys";
}

}  // namespace

Finding judge_expiry(WatchedWorld& trial) {
  const std::string flaw = flaw_of_expiry(trial);
  if (flaw.empty() || trial.violation() || trial.found_damage()) return std::nullopt;
  return Violation{.property = "timely_expiry",
                   .kind = ViolationKind::liveness,
                   .sentence = "the cluster was at rest, but " + flaw};
}

}  // namespace snowflk::sim
