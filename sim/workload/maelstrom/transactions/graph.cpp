#include "sim/workload/maelstrom/transactions/graph.hpp"

#include <algorithm>
#include <deque>

namespace snowflk::sim::maelstrom {
namespace {

/// Each node has two states. The odd one is reached by an anti-dependency, if the rule forbids a
/// second one after it.
class CycleSearch {
 public:
  CycleSearch(std::span<const DependencyEdge> edges, CycleRule rule) : edges_(edges), rule_(rule) {
    for (u32 at = 0; at < edges.size(); ++at) {
      const DependencyEdge& edge = edges[at];
      if ((rule.kinds & dependency_mask(edge.kind)) == 0) continue;
      const std::size_t nodes = std::max(edge.from, edge.to) + std::size_t{1};
      if (outgoing_.size() < nodes) outgoing_.resize(nodes);
      outgoing_[edge.from].push_back(at);
    }
  }

  /// The states of any one cycle, by a depth-first search.
  [[nodiscard]] std::vector<u32> any_cycle() const {
    enum class Visit : u8 { none, open, done };
    std::vector<Visit> visits(states());
    std::vector<u32> edges_tried(states());
    std::vector<u32> path;
    for (u32 root = 0; root < states(); ++root) {
      if (visits[root] == Visit::none) path.push_back(root);
      while (!path.empty()) {
        const u32 state = path.back();
        visits[state] = Visit::open;
        if (edges_tried[state] == outgoing_[state / 2].size()) {
          visits[state] = Visit::done;
          path.pop_back();
          continue;
        }
        const u32 next = follow(state, outgoing_[state / 2][edges_tried[state]++]);
        if (next == kNowhere || visits[next] == Visit::done) continue;
        if (visits[next] == Visit::open) return {std::ranges::find(path, next), path.end()};
        path.push_back(next);
      }
    }
    return {};
  }

  /// By a breadth-first search in which time passes for free. REQUIRES: `start` is on a cycle.
  [[nodiscard]] std::vector<DependencyEdge> shortest_cycle_through(u32 start) const {
    struct Arrival {
      u32 state = kNowhere;
      u32 previous = kNowhere;
      u32 edge = 0;
    };
    std::vector<Arrival> arrivals(states());
    std::deque<Arrival> queue{{.state = start}};
    while (arrivals[start].previous == kNowhere) {
      const Arrival arrival = queue.front();
      queue.pop_front();
      if (arrivals[arrival.state].previous != kNowhere) continue;
      arrivals[arrival.state] = arrival;
      for (const u32 edge : outgoing_[arrival.state / 2]) {
        const Arrival next{follow(arrival.state, edge), arrival.state, edge};
        if (next.state == kNowhere) continue;
        edges_[edge].kind == Dependency::real_time ? queue.push_front(next) : queue.push_back(next);
      }
    }
    std::vector<DependencyEdge> cycle;
    for (u32 state = start; cycle.empty() || state != start; state = arrivals[state].previous) {
      cycle.push_back(edges_[arrivals[state].edge]);
    }
    std::ranges::reverse(cycle);
    return cycle;
  }

 private:
  static constexpr u32 kNowhere = UINT32_MAX;

  [[nodiscard]] u32 states() const { return static_cast<u32>(outgoing_.size() * 2); }
  [[nodiscard]] u32 follow(u32 state, u32 edge) const {
    const bool is_limited =
        edges_[edge].kind == Dependency::read_write && !rule_.allows_adjacent_anti_dependencies;
    if (is_limited && state % 2 == 1) return kNowhere;
    return edges_[edge].to * 2 + (is_limited ? 1 : 0);
  }

  std::span<const DependencyEdge> edges_;
  CycleRule rule_;
  std::vector<std::vector<u32>> outgoing_;  // by node: indexes into `edges_`
};

}  // namespace

std::vector<DependencyEdge> find_cycle(std::span<const DependencyEdge> edges, CycleRule rule) {
  constexpr std::size_t kStartsMax = 8;
  const auto length = [](const std::vector<DependencyEdge>& cycle) {
    return std::ranges::count_if(cycle, [](auto& it) { return it.kind != Dependency::real_time; });
  };
  const CycleSearch search{edges, rule};
  const std::vector<u32> states = search.any_cycle();
  std::vector<DependencyEdge> best;
  // The last states are nearest to the edge that has closed the cycle.
  for (const u32 start : std::span{states}.last(std::min(states.size(), kStartsMax))) {
    std::vector<DependencyEdge> cycle = search.shortest_cycle_through(start);
    if (best.empty() || length(cycle) < length(best)) best = std::move(cycle);
  }
  return best;
}

}  // namespace snowflk::sim::maelstrom
