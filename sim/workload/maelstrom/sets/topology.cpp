#include "sim/workload/maelstrom/sets/topology.hpp"

#include <numeric>
#include <vector>

namespace snowflk::sim::maelstrom {
namespace {

/// The indexes of a node's neighbours, in Maelstrom's order. Some may be outside the cluster.
std::vector<int> neighbours_of(int node, int count, std::string_view topology) {
  if (topology == "line") return {node - 1, node + 1};
  if (topology == "grid") {
    int side = 1;
    while (side * side < count) side += 1;
    return {node + side, node - side, (node + 1) % side == 0 ? -1 : node + 1,
            node % side == 0 ? -1 : node - 1};
  }
  const bool is_total = topology == "total";
  const int children = topology == "tree" ? 2 : topology.back() - '0';
  std::vector<int> neighbours(static_cast<std::size_t>(is_total ? count : children));
  std::iota(neighbours.begin(), neighbours.end(), is_total ? 0 : node * children + 1);
  if (!is_total) neighbours.insert(neighbours.begin(), (node - 1) / children);
  return neighbours;
}

}  // namespace

nlohmann::json topology_of(std::string_view name, std::span<const std::string> nodes) {
  nlohmann::json topology;
  const auto count = static_cast<int>(nodes.size());
  for (int node = 0; const std::string& node_name : nodes) {
    nlohmann::json& names = topology[node_name] = nlohmann::json::array();
    for (const int other : neighbours_of(node, count, name)) {
      if (other < 0 || other >= count || other == node) continue;
      names.push_back(nodes[static_cast<std::size_t>(other)]);
    }
    node += 1;
  }
  return topology;
}

}  // namespace snowflk::sim::maelstrom
