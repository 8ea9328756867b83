// Verbs that partition and heal the network.
#include <array>

#include <fmt/format.h>

#include "sim/engine/network/cuts.hpp"
#include "sim/scenario/syntax/shapes.hpp"
#include "sim/scenario/verbs/verbs.hpp"

namespace snowflk::sim::scenario {
namespace {

NodeOrder to_node_order(const std::vector<NodeId>& nodes) {
  NodeOrder order;
  for (const NodeId node : nodes) {
    if (order.count == order.ids.size()) break;
    order.ids[order.count] = static_cast<u8>(node.value);
    order.count += 1;
  }
  return order;
}

ReleaseOrder release_order(const HealArgs& heal) {
  if (heal.order == "kept") return ReleaseOrder::kept;
  if (heal.order == "reversed") return ReleaseOrder::reversed;
  return ReleaseOrder::drawn;
}

bool do_isolate(RunState& run, const Step& step) {
  for (const NodeId node : nodes_of(run, step)) run.controls().isolate(node);
  return true;
}

bool do_cut(RunState& run, const Step& step) {
  const LinkState state = step.verb == Verb::jam ? LinkState::jam : LinkState::drop;
  for (const auto& [from, to] : links_of(run, step)) run.controls().cut(from, to, state);
  return true;
}

bool do_heal(RunState& run, const Step& step) {
  const ReleaseOrder order = release_order(step.args<HealArgs>());
  if (step.all_nodes) run.controls().heal_all(order);
  for (const auto& [from, to] : links_of(run, step)) run.controls().heal_link(from, to, order);
  for (const NodeRef& node : step.nodes) run.controls().rejoin(run.bindings.node(node), order);
  return true;
}

bool do_split(RunState& run, const Step& step) {
  u32 side = 0;
  for (const NodeId node : nodes_of(run, step)) side |= node_mask_of(node);
  run.controls().split(side);
  return true;
}

bool do_bridge(RunState& run, const Step& step) {
  const NodeId bridge = node_of(run, step);
  std::vector<NodeId> nodes{bridge};
  for (const NodeId node : run.world.nodes()) {
    if (node != bridge) nodes.push_back(node);
  }
  if (run.controls().shape(NetworkShape::bridge, to_node_order(nodes))) return true;
  return run.mistake(step, "a bridge needs three nodes or more");
}

bool do_ring(RunState& run, const Step& step) {
  const std::vector<NodeId> nodes = nodes_of(run, step);
  u32 seen_node_mask = 0;
  for (const NodeId node : nodes) {
    if ((seen_node_mask & node_mask_of(node)) != 0) {
      return run.mistake(step, fmt::format("{} is in the ring twice", run.bindings.print(node)));
    }
    seen_node_mask |= node_mask_of(node);
  }
  if (nodes.size() == run.world.size() &&
      run.controls().shape(NetworkShape::ring, to_node_order(nodes))) {
    return true;
  }
  return run.mistake(step, "a ring must list all nodes, and needs at least four");
}

constexpr std::array kLinkVerbs{
    verb_spec(Verb::isolate, "isolate", kNodesShape, do_isolate,
              "Cuts each of these nodes off from all others and from clients",
              {.is_fault = always,
               .story = "isolated from peers and clients",
               .must_change_world = true}),
    verb_spec(Verb::cut, "cut", kLinksShape, do_cut,
              "Drops all messages on these links from now on",
              {.value = field<&Step::links>,
               .is_fault = always,
               .story = "cut",
               .must_change_world = true}),
    verb_spec<HealArgs>(
        Verb::heal, "heal", kNodesOrLinksShape, do_heal,
        "Restores the given links (\"1->2\"), all links of the given nodes, or the whole network "
        "(\"all\")",
        {.optional_keys = {"order"}, .story = "partition healed", .must_change_world = true}),
    verb_spec(Verb::split, "split", kNodesShape, do_split,
              "Splits the network into two sides: these nodes, and all others",
              {.is_fault = always, .story = "split off", .must_change_world = true}),
    verb_spec(Verb::bridge, "bridge", kNodeShape, do_bridge,
              "Partitions the other nodes into two halves by id; only this node reaches both",
              {.is_fault = always,
               .story = "partitioned into two halves, bridged only by",
               .must_change_world = true}),
    verb_spec(
        Verb::ring, "ring", kNodesShape, do_ring,
        "Arranges these nodes in a ring, where each reaches only its two neighbours; \"all\": "
        "in id order",
        {.is_fault = always, .story = "partitioned into a ring", .must_change_world = true}),
    verb_spec(Verb::jam, "jam", kLinksShape, do_cut,
              "Buffers messages on these links until the links are healed",
              {.value = field<&Step::links>,
               .is_fault = always,
               .story = "jammed",
               .must_change_world = true}),
};

}  // namespace

std::span<const VerbSpec> link_verb_specs() { return kLinkVerbs; }

}  // namespace snowflk::sim::scenario
