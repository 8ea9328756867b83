#include "sim/systems/maelstrom/statistics.hpp"

#include <fmt/format.h>

#include "sim/systems/maelstrom/maelstrom_node.hpp"
#include "sim/systems/maelstrom/test_options.hpp"
#include "sim/workload/maelstrom/sets/elements.hpp"
#include "sim/workload/maelstrom/workloads.hpp"

namespace snowflk::sim::maelstrom {

std::string statistics_of(const World& world) {
  const WorkloadSpec* const workload = current_test()->workload;
  u64 messages = 0;
  for (const Host& host : world.supervisor().hosts()) {
    messages += host.node->as<MaelstromNode>().server_messages();
  }
  // In Maelstrom, a commit is part of its poll.
  const u64 operations =
      world.history().operations().size() - calls_of(world.history(), "commit_offsets").size();
  const u64 hundredths = (messages * 100 + operations / 2) / std::max<u64>(operations, 1);
  std::string line = fmt::format("operations={} server_messages={} msgs_per_op={}.{:02}",
                                 operations, messages, hundredths / 100, hundredths % 100);
  if (workload != &kBroadcast && workload != &kGSet) return line;
  const std::vector<Duration> latencies = stable_latencies(world.history());
  if (latencies.empty()) return line;
  for (const auto& [name, percent] :
       {std::pair{"median", 50U}, {"p95", 95U}, {"p99", 99U}, {"max", 100U}}) {
    const Duration latency =
        latencies[std::min(latencies.size() * percent / 100, latencies.size() - 1)];
    line += fmt::format(" stable_latency_{}={}ms", name, latency.value / milliseconds(1).value);
  }
  return line;
}

}  // namespace snowflk::sim::maelstrom
