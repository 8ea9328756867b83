// Checks that a SCAN returns each key exactly once, even if every call goes to a different member.
// Does not cover scans with concurrent writes.
#include <algorithm>
#include <iterator>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "core/wire/resp_reply.hpp"
#include "sim/engine/nodes/node_description.hpp"
#include "sim/systems/full/faults/tampering.hpp"
#include "sim/systems/full/node/full_node.hpp"
#include "sim/systems/full/probes/quiescent_probe.hpp"

namespace snowflk::sim {

Finding check_scan(ProbeWorld& probe) {
  const World& world = probe.world();
  if (world.options().workload.keyspace_ppm == 0) return std::nullopt;
  if (any_node_has_diverged(world)) return probe.checked().skip("whole_scan", SkipReason::tampered);
  NodeId node = world.member_ids().front();
  std::multiset<std::string> keys;
  full_node(world, node).replica().records().for_each([&](Bytes key, const auto&) {
    keys.emplace(as_text(key));
  });
  std::multiset<std::string> scanned_keys;
  std::string cursor = "0";
  do {
    node = world.membership().after(node);
    const std::string count = std::to_string(1 + keys.size() / (2 + node.value));
    const std::string reply = probe.reply_to(node, {"SCAN", cursor, "COUNT", count});
    wire::ReplyParser parser;
    if (parser.parse(as_bytes(reply)) != wire::ReplyParser::Status::reply) {
      return probe.checked().skip("whole_scan", SkipReason::no_answer);
    }
    const std::vector<wire::RespValue>& items = parser.reply().items;
    if (items.size() != 2) break;
    cursor = items[0].text;
    for (const wire::RespValue& key : items[1].items) scanned_keys.insert(key.text);
  } while (cursor != "0");
  probe.checked().note("whole_scan");
  if (scanned_keys == keys) return std::nullopt;
  std::vector<std::string> differing_keys;
  std::ranges::set_symmetric_difference(scanned_keys, keys, std::back_inserter(differing_keys));
  const std::string& differing_key = differing_keys.front();
  return violation_of(
      "whole_scan",
      fmt::format(
          "in a quiescent cluster, a scan has listed {} keys, which differ from the {} in the "
          "store: key {} was listed {} times, expected {}",
          scanned_keys.size(), keys.size(), quote_if_needed(differing_key),
          scanned_keys.count(differing_key), keys.count(differing_key)));
}

}  // namespace snowflk::sim
